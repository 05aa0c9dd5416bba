/**
 * A simulated request: open the session as an app does, change it, commit the difference, and wait
 * for the acknowledgement.
 */
import {
  beyond,
  joinVectors,
  type JsonValue,
  type SessionId,
  type VersionVector,
} from "@session-mesh/core";
import type { NodeRun } from "@session-mesh/sim";
import { operationsOf } from "../sources/edit.js";
import type { PromiseChecker } from "./promise-checker.js";

/** Changes the plain data of a session in place. */
export type Change = (value: Record<string, JsonValue>) => void;

const SESSION_BYTES_MAX = 1 << 20;

export class Requests {
  readonly #checker: PromiseChecker | undefined;
  readonly #refuse: (refusal: string) => void;
  /** What each session's user has seen. It stands for the version cookies. */
  readonly #seen = new Map<SessionId, VersionVector>();

  /** The optional checker records acknowledged writes. */
  constructor(checker: PromiseChecker | undefined, refuse: (refusal: string) => void) {
    this.#refuse = refuse;
    this.#checker = checker;
  }

  /** Changes a session, and creates it if no node has it. */
  change(run: NodeRun, session: SessionId, apply: Change): void {
    const reader = { seen: this.#seen.get(session), depth: "envelope" } as const;
    const { mustAsk } = run.input((replica) => replica.open(session, reader));
    if (!mustAsk) return this.#commit(run, session, apply);
    const ticket = run.ticket((answers) => {
      const seen = this.#seen.get(session);
      if (seen && answers.kind === "answers") this.#seen.set(session, beyond(seen, answers.lost));
      this.#commit(run, session, apply);
    });
    run.input((replica) => replica.ask(ticket, session, reader));
  }

  /** Destroys a session. Completes when all reachable nodes have confirmed. */
  logOut(run: NodeRun, session: SessionId): void {
    this.#seen.delete(session);
    const result = run.input((replica) => replica.destroy(session));
    if (result.status !== "committed") return;
    const ticket = run.ticket(() => undefined);
    run.input((replica) => replica.awaitAcks(ticket, { seq: result.seq, acks: "all" }));
  }

  #commit(run: NodeRun, session: SessionId, apply: Change): void {
    const read = run.input((replica) => replica.read(session));
    const draft = read.status === "found" ? read : run.input((replica) => replica.blank());
    apply(draft.value as Record<string, JsonValue>);
    const operations = operationsOf(draft, SESSION_BYTES_MAX);
    if ("refusal" in operations) return this.#refuse(operations.refusal);
    const result = run.input((replica) => replica.commit(session, { operations, birth: {} }));
    if (result.status !== "committed") return;
    const { seq, rev } = result;
    const shown = run.input((replica) => replica.describe(session))?.revisions ?? [];
    const ticket = run.ticket((outcome) => {
      this.#seen.set(session, joinVectors(this.#seen.get(session) ?? [], shown));
      if (outcome.kind !== "acks" || outcome.acks === 0) return;
      this.#checker?.answered(run, session, { rev, acks: outcome.acks });
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: 1 }));
  }
}
