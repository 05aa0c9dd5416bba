/** A request of a Node app, between its read and its save, under the rule for overlapping requests. */
import {
  assert,
  type CommitResult,
  diff,
  differenceOf,
  Footprint,
  type MergeRules,
  OverlapRule,
  Replica,
  type SessionId,
  type SessionState,
  type Snapshot,
} from "@session-mesh/core";
import type { NodeRun } from "../world/node-run.js";

const RULES: MergeRules = { groups: [], isExempt: () => false };
const LIMITS = { bytesMax: 1 << 20, rules: RULES, keepsOrder: () => true };

/** Reads a session when it is created. */
export class RunningRequest {
  readonly #run: NodeRun;
  readonly #id: SessionId;
  readonly #read: SessionState;
  readonly #snapshot: Snapshot;
  readonly #footprint: Footprint<Record<string, unknown>>;

  constructor(run: NodeRun, id: SessionId) {
    const read = run.input((replica) => replica.get(id, "value"));
    assert(read.status === "held", `${run.machine} has no session for a request`);
    this.#run = run;
    this.#id = id;
    this.#read = read;
    this.#snapshot = read.snapshot();
    this.#footprint = new Footprint(this.#snapshot.value);
  }

  /** The attributes, for the handler to read and change. */
  get session(): Record<string, unknown> {
    return this.#footprint.watched;
  }

  /** Commits the handler's changes, unless its process has ended. Call it once. */
  save(): CommitResult {
    const [run, id, footprint] = [this.#run, this.#id, this.#footprint];
    const { base, value } = this.#snapshot;
    if (!run.isAlive) return { status: "gone" };
    // The replica of an earlier version has no rule.
    if (!(run.replica instanceof Replica)) {
      const operations = (run.dialect?.diff ?? diff)(base, value, LIMITS);
      return run.input((replica) => replica.commit(id, { operations }));
    }
    const changes = differenceOf(base, value, LIMITS);
    const { difference, claim } = new OverlapRule(this.#read).apply(
      { base, value, footprint, limits: LIMITS, difference: changes },
      (read) => run.input((replica) => replica.since(id, read)),
    );
    const { operations } = difference;
    return run.input((replica) => replica.commit(id, { operations, base, claim }));
  }
}
