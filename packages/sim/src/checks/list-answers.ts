/**
 * Whether a list of sessions is answered with what differs: a node neither sends nor requests a
 * copy that is equal on both sides.
 *
 * Judged at the moment of the comparison: a copy may become equal while it is on its way.
 */
import { decodeFrame, type Message, type SessionId } from "@session-mesh/core";
import type { Course } from "../users/node-port.js";
import type { Endpoint } from "../world/endpoint.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";

/** Types of frames: a list, and what answers it. */
const LIST = 11;
const LISTED = 12;
const SYNC = 13;

type Entries = Extract<Message, { type: "list" }>["entries"];

/** A list that arrived after all other frames: what its receiver sends now answers it. */
interface Heard {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly entries: Entries;
}

/** Checks answers. */
export class ListAnswers {
  readonly #simulator: Course;
  #heard: Heard | undefined;

  constructor(simulator: Course) {
    this.#simulator = simulator;
  }

  /** Watches lists, and what is sent to whom they came from. */
  watch(network: Network): void {
    const { onReceive, onSend } = network;
    network.onReceive = (from, to, frame) => {
      onReceive?.(from, to, frame);
      const message = frame[1] === LIST ? decodeFrame(frame) : undefined;
      this.#heard = message?.type === "list" ? { from, to, entries: message.entries } : undefined;
    };
    network.onSend = (from, to, frame) => {
      onSend?.(from, to, frame);
      if (this.#heard?.to !== from || this.#heard.from !== to) return;
      if (frame[1] === LISTED || frame[1] === SYNC) this.#check(this.#heard, decodeFrame(frame));
    };
  }

  #check({ to, entries }: Heard, answer: Message | { readonly type: "decode-error" }): void {
    const asked = answer.type === "listed" ? answer.wanted : [];
    const sent = answer.type === "sync" ? answer.items.map(({ session }) => session) : [];
    const named = new Set<SessionId>([...asked, ...sent]);
    for (const { session, a, b } of entries) {
      const held = named.has(session) ? (to as NodeRun).replica.describe(session) : undefined;
      if (held?.digest.a !== a || held.digest.b !== b) continue;
      const does = sent.length > 0 ? "sends" : "asks for";
      const detail = `${to.machine} ${does} ${session}, which both hold alike`;
      this.#simulator.fail("repair in proportion", detail);
    }
  }
}
