/**
 * How two ends that cannot reach each other yet exchange an offer and an answer: by whatever passes
 * texts between them. A mesh does it over its links; tabs of one browser have their own ways.
 */
import { SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import type { Description } from "./simple-peer.js";

/** Carries texts of up to 16,384 characters between ends that know each other by name. */
export interface Signalling {
  /** What others call this end. */
  readonly name: string;
  /** Sends once and promises nothing; false where it is known not to arrive. */
  send(to: string, signal: string): boolean;
  /** Begins to hear what others send; what is returned ends it. */
  listen(received: (from: string, signal: string) => void): () => void;
}

const CALL_LENGTH_MAX = 32;

/** An offer or an answer, and to which call it belongs. */
export interface Signal extends Description {
  /** Chosen at random by the caller. */
  readonly call: string;
}

/** What a text from anybody says; undefined where it is no signal. */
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
