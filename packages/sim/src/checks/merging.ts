/**
 * Checks the merge rules M1–M12, M14 and M15 at every read, against an independent model. A node
 * must show what follows from the commits that it holds, and must hold every commit that those
 * build on.
 */
import {
  type Hlc,
  type ReadResult,
  type SessionId,
  shownSince,
  type VersionVector,
} from "@session-mesh/core";
import type { History } from "../model/history.js";
import { unordered } from "../model/merge-facts.js";
import { type ModelView, textOf } from "../model/merge-model.js";
import type { Timeline, NodePort } from "../users/node-port.js";
import { ROUNDING_MS } from "./expiry.js";

/** The envelope fields that users write, one for each join (users/actions.ts). */
const FIELDS = ["most", "least", "latest"];

type Found = Extract<ReadResult, { status: "found" }>;

/** How much of two values a failure shows. */
const SHOWN_MAX = 600;

export class MergeChecker {
  readonly #simulator: Timeline;
  readonly #history: History;
  #modelCount = 0;

  constructor(simulator: Timeline, history: History) {
    this.#simulator = simulator;
    this.#history = history;
  }

  /** How many reads were compared with the model. */
  get modelCount(): number {
    return this.#modelCount;
  }

  /** Checks a session that a node shows. Returns the model's view of it, if it is modelled. */
  read(run: NodePort, session: SessionId, found: Found): ModelView | undefined {
    const history = this.#history.of(session);
    if (!history) return undefined;
    const { revisions, idleMs, value } = found;
    const unfounded = history.unfounded(revisions);
    if (unfounded) {
      const { writer, rev, past } = unfounded;
      const detail = `${session} holds ${writer}:${rev}, which follows ${past.join()}, with ${revisions.join()}`;
      this.#fail("P5 causal order", run, detail);
    }
    const idleDue = history.births > 1 ? undefined : history.idleMs(revisions);
    if (idleDue !== undefined && idleMs !== idleDue) {
      this.#fail("M10", run, `${session} has the idle time ${idleMs}, not ${idleDue}`);
    }
    this.#checkFields(run, session, revisions);
    this.#checkBirth(run, session, found);
    if (!history.isModelled) return undefined;
    const view = this.view(run, session, revisions);
    this.#modelCount += 1;
    // A vector has two entries for each writer.
    if (revisions.length > 2) this.#simulator.checked("P2");
    const [is, due] = [unordered(value), view ? textOf(view) : "{}"];
    if (is !== due) {
      const detail = `on ${run.machine}: ${session} at ${revisions.join()} ${differing(is, due)}`;
      this.#simulator.fail("M1-M12", detail, { expected: due, seen: is });
    }
    return view;
  }

  /** What shows of a session on a node that holds exactly these revisions, if it is modelled. */
  view(run: NodePort, session: SessionId, revisions: VersionVector): ModelView | undefined {
    const history = this.#history.of(session);
    if (history?.isModelled !== true) return undefined;
    return history.view(run, revisions, sinceOn(run, session));
  }

  /** Each field of the envelope must be the join of its values in the commits that the node holds. */
  #checkFields(run: NodePort, session: SessionId, revisions: VersionVector): void {
    const history = this.#history.of(session);
    if (history?.hasFields !== true) return;
    const fields = run.replica.describe(session)?.fields;
    for (const name of FIELDS) {
      const [is, due] = [fields?.get(name)?.value, history.field(name, revisions)];
      if (is !== due) {
        this.#fail(
          "fields join",
          run,
          `${session} at ${revisions.join()}: ${name} is ${is}, not ${due}`,
        );
      }
    }
  }

  /** A session that was created on several nodes has the earliest beginning and the earliest end. */
  #checkBirth(run: NodePort, session: SessionId, found: Found): void {
    const due = this.#history.of(session)?.birth(found.revisions);
    if (!due) return;
    for (const name of ["createdAtMs", "absoluteExpiresAtMs"] as const) {
      if (Math.abs(found[name] - due[name]) <= ROUNDING_MS) continue;
      const detail = `${session} at ${found.revisions.join()}: ${name} is ${found[name]}`;
      this.#fail("P4 births", run, `${detail}, not ${due[name]}`);
    }
  }

  /** Checks a commit with the clock `hlc` that is made on top of `held`. */
  commit(
    run: NodePort,
    session: SessionId,
    { held, hlc }: { held: VersionVector; hlc: Hlc },
  ): void {
    const seen = this.#history.of(session)?.hlcMax(held) ?? 0;
    if (hlc > seen) return;
    this.#fail("M2", run, `${session}: a commit at ${hlc} on top of what was written at ${seen}`);
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

/** The clock from which a node shows a session, if that is a provisional session. */
export function sinceOn(run: NodePort, session: SessionId): Hlc | undefined {
  const named = run.replica.describe(session)?.fields;
  return named && shownSince({ named });
}

/** Shows where two texts begin to differ. */
function differing(is: string, due: string): string {
  let at = 0;
  while (at < is.length && is[at] === due[at]) at += 1;
  const from = Math.max(0, at - 60);
  const cut = (text: string): string => text.slice(from, from + SHOWN_MAX);
  return `shows …${cut(is)}, by the laws …${cut(due)}`;
}
