/**
 * How two ends without a connection exchange a WebRTC offer and its answer. Anything that carries
 * texts will do: a mesh uses its links, and the tabs of one browser have a channel of their own.
 */
import { SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import type { Description } from "./simple-peer.js";

/** Carries texts of up to 16,384 characters between ends that know each other by name. */
export interface Signalling {
  /** The name by which other ends address this one. */
  readonly name: string;
  /** Sends once, without a guarantee. Returns false if the signal cannot arrive. */
  send(to: string, signal: string): boolean;
  /** Listens for signals. Returns a function that stops listening. */
  listen(received: (from: string, signal: string) => void): () => void;
}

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
