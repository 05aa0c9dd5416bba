/** A WebRTC offer or its answer, as the text that signalling carries. */
import { SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import type { Description } from "./simple-peer.js";

const CALL_LENGTH_MAX = 32;

/** An offer or an answer, and to which call it belongs. */
export interface Signal extends Description {
  /** Chosen at random by the caller. */
  readonly call: string;
}

/** Parses an untrusted text. Returns undefined if it is not a signal. */
export function parseSignal(text: string): Signal | undefined {
  if (text.length > SIGNAL_LENGTH_MAX) return undefined;
  let value: Partial<Record<keyof Signal, unknown>> | null;
  try {
    value = JSON.parse(text) as typeof value;
  } catch {
    return undefined;
  }
  const { call, type, sdp } = value ?? {};
  if (typeof call !== "string" || call.length > CALL_LENGTH_MAX) return undefined;
  if ((type !== "offer" && type !== "answer") || typeof sdp !== "string") return undefined;
  return { call, type, sdp };
}
