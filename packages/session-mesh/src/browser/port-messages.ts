/**
 * Messages that let a worker use a transport of its page. Outgoing connections have positive
 * numbers, and incoming ones negative numbers.
 */
import type { Bytes } from "@session-mesh/core";
import type { Closing } from "../transports/transport.js";

/** The part of `MessagePort` that is needed, in a browser or in Node. */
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
export type PageReport =
  | { readonly report: "listening"; readonly address: string }
  | { readonly report: "deaf"; readonly reason: string }
  | { readonly report: "opened"; readonly id: number; readonly remote: string }
  | { readonly report: "failed"; readonly id: number; readonly detail: string }
  | { readonly report: "received"; readonly id: number; readonly frame: Uint8Array }
  /** How much of all that was sent has left the machine. */
  | { readonly report: "left"; readonly id: number; readonly bytes: Bytes }
  | { readonly report: "closed"; readonly id: number; readonly closing: Closing }
  | { readonly report: "ended" };

/** Posts a message. A frame is copied once, and the copy is transferred. */
export function say(port: Port, said: Order | PageReport): void {
  if (!("frame" in said)) return port.postMessage(said, []);
  const frame = Uint8Array.from(said.frame);
  port.postMessage({ ...said, frame }, [frame.buffer]);
}
