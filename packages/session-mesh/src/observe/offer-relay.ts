/**
 * Receives an observer's WebRTC offer by HTTP, forwards it to the node that is to be watched, and
 * returns that node's answer.
 *
 *   observer ──POST offer──▶ a node that can be reached ──signal──▶ the node to be watched
 *            ◀─────answer───                            ◀─signal───
 */
import type { Millis } from "@session-mesh/core";
import { after } from "../runtime/timers.js";
import { parseSignal } from "../webrtc/signal.js";
import type { Signalling } from "../transports/signalling.js";

/** How long a node may take to answer an offer. */
const ANSWER_MS: Millis = 10_000;

/** Offers that wait for an answer at once. */
const OFFERS_MAX = 64;

type Received = (from: string, signal: string) => void;

/** Carries observers' offers to the node's transport, and its answers back. */
export class OfferRelay implements Signalling {
  readonly name: string;
  readonly #mesh: Signalling;
  /** The offers that wait for an answer, by the id of their call. */
  readonly #waiting = new Map<string, (answer: string | undefined) => void>();
  readonly #stop: () => void;
  #received: Received | undefined;

  constructor(mesh: Signalling) {
    this.name = mesh.name;
    this.#mesh = mesh;
    this.#stop = mesh.listen((from, signal) => this.#receive(from, signal));
  }

  /** Passes an offer on. Resolves with the answer; undefined if none comes. */
  ask(node: string, offer: string): Promise<string | undefined> {
    const { type, call = "" } = parseSignal(offer) ?? {};
    if (type !== "offer" || this.#waiting.has(call) || this.#waiting.size >= OFFERS_MAX) {
      return Promise.resolve(undefined);
    }
    return new Promise((resolve) => {
      const settle = (answer: string | undefined): void => {
        cancel();
        this.#waiting.delete(call);
        resolve(answer);
      };
      const cancel = after(ANSWER_MS, () => settle(undefined), { isAwaited: true });
      this.#waiting.set(call, settle);
      if (node === this.name) this.#received?.(this.name, offer);
      else if (!this.#mesh.send(node, offer)) settle(undefined);
    });
  }

  send(to: string, signal: string): boolean {
    if (to !== this.name) return this.#mesh.send(to, signal);
    this.#receive(to, signal);
    return true;
  }

  listen(received: Received): () => void {
    this.#received = received;
    return () => void (this.#received = undefined);
  }

  /** Passes nothing on any more. */
  close(): void {
    this.#stop();
    for (const settle of this.#waiting.values()) settle(undefined);
  }

  #receive(from: string, signal: string): void {
    const { type, call = "" } = parseSignal(signal) ?? {};
    if (type === "answer") this.#waiting.get(call)?.(signal);
    else if (type === "offer") this.#received?.(from, signal);
  }
}
