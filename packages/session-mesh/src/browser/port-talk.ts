/**
 * What a page and a worker say to each other about a transport that the page has and the worker uses.
 *
 * Connections are known by numbers: what the worker dials by positive ones, what the page accepts by
 * negative ones.
 */
import type { Bytes } from "@session-mesh/core";
import type { Closing } from "../transports/transport.js";

/** What is used here of a `MessagePort`, a browser's or Node's. */
export interface Port {
  postMessage(message: unknown, transfer: ArrayBuffer[]): void;
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  close(): void;
}

/** From the worker. */
export type Order =
  | { readonly order: "listen" | "end" }
  | { readonly order: "dial"; readonly id: number; readonly address: string }
  | { readonly order: "send"; readonly id: number; readonly frame: Uint8Array }
  | { readonly order: "trust"; readonly id: number }
  | { readonly order: "close"; readonly id: number; readonly reason: string };

/** From the page. */
export type Report =
  | { readonly report: "listening"; readonly address: string }
  | { readonly report: "deaf"; readonly reason: string }
  | { readonly report: "opened"; readonly id: number; readonly remote: string }
  | { readonly report: "failed"; readonly id: number; readonly detail: string }
  | { readonly report: "received"; readonly id: number; readonly frame: Uint8Array }
  /** How much of all that was sent has left the machine. */
  | { readonly report: "left"; readonly id: number; readonly bytes: Bytes }
  | { readonly report: "closed"; readonly id: number; readonly closing: Closing }
  | { readonly report: "ended" };

/** Says something; a frame is copied once, and its copy handed over. */
export function say(port: Port, said: Order | Report): void {
  if (!("frame" in said)) return port.postMessage(said, []);
  const frame = Uint8Array.from(said.frame);
  port.postMessage({ ...said, frame }, [frame.buffer]);
}
