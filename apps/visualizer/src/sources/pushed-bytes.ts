/**
 * Estimates the traffic between live nodes from their writes, because nodes do not report frames.
 */
import type { Bytes, EventBody } from "@session-mesh/core";
import type { TraceEvent } from "@session-mesh/sim";

type Frame = Extract<TraceEvent, { type: "frame-sent" }>;

/** Sessions whose latest write is remembered; the oldest is forgotten first. */
const SESSIONS_MAX = 5_000;

/** The assumed size of a write that arrives before its commit is reported. */
const BYTES_USUAL: Bytes = 64;

/** The code of a push on the wire. */
const PUSH_CODE = 7;

export class PushedBytes {
  readonly #bytes = new Map<string, Bytes>();

  /** The frame that `node` must have received to emit this event, if any. */
  frameOf(node: string, event: EventBody): Frame | undefined {
    if (event.type === "session-committed") {
      this.#bytes.delete(event.session);
      this.#bytes.set(event.session, event.deltaBytes);
      const [oldest] = this.#bytes.keys();
      if (this.#bytes.size > SESSIONS_MAX && oldest !== undefined) this.#bytes.delete(oldest);
    }
    if (event.type !== "session-integrated" || event.path !== "push") return undefined;
    const bytes = this.#bytes.get(event.session) ?? BYTES_USUAL;
    return { type: "frame-sent", from: event.origin, to: node, code: PUSH_CODE, bytes };
  }
}
