/**
 * A simulated request: read the session, fetch it if missing, change it, commit the difference, and
 * wait for the acknowledgement.
 */
import { diff, type JsonValue, type SessionId } from "@session-mesh/core";
import type { NodeRun } from "@session-mesh/sim";
import type { PromiseChecker } from "./promise-checker.js";

/** Changes the plain data of a session in place. */
export type Change = (value: Record<string, JsonValue>) => void;

const SESSION_BYTES_MAX = 1 << 20;

export class Requests {
  readonly #checker: PromiseChecker | undefined;

  /** The optional checker records acknowledged writes. */
  constructor(checker: PromiseChecker | undefined) {
    this.#checker = checker;
  }

  /** Changes a session, and creates it if no node has it. */
  change(run: NodeRun, session: SessionId, apply: Change): void {
    if (run.input((replica) => replica.describe(session))) {
      this.#commit(run, session, apply);
      return;
    }
    const ticket = run.ticket(() => this.#commit(run, session, apply));
    run.input((replica) => replica.pull(ticket, session));
  }

  /** Destroys a session. Completes when all reachable nodes have confirmed. */
  logOut(run: NodeRun, session: SessionId): void {
    const result = run.input((replica) => replica.destroy(session));
    if (result.status !== "committed") return;
    const ticket = run.ticket(() => undefined);
    run.input((replica) => replica.awaitAcks(ticket, { seq: result.seq, acks: "all" }));
  }

  #commit(run: NodeRun, session: SessionId, apply: Change): void {
    const read = run.input((replica) => replica.read(session));
    const draft = read.status === "found" ? read : run.input((replica) => replica.blank());
    apply(draft.value as Record<string, JsonValue>);
    const operations = diff(draft.base, draft.value, { bytesMax: SESSION_BYTES_MAX });
    const result = run.input((replica) => replica.commit(session, { operations, birth: {} }));
    if (result.status !== "committed") return;
    const { seq, rev } = result;
    const ticket = run.ticket((outcome) => {
      if (outcome.kind !== "acks" || outcome.acks === 0) return;
      this.#checker?.answered(run, session, { rev, acks: outcome.acks });
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: 1 }));
  }
}
