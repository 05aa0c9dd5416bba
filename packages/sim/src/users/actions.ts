/**
 * What requests do with a session that they opened: change it, touch it, only show it, commit two drafts
 * at once, overwrite one key a thousand times.
 */
import type { Prng } from "@session-mesh/core";
import type { History } from "../model/history.js";
import type { SessionRecord } from "../model/ledger.js";
import type { Change, Commits, Made } from "./commits.js";
import { type Activity, type Draft, mutate } from "./mutations.js";
import type { NodePort } from "./node-port.js";
import type { RequestParts, Requests, Visit } from "./requests.js";
import type { WorkloadOptions } from "./workload-draw.js";

export interface ActionParts extends RequestParts {
  readonly history: History;
  readonly requests: Requests;
  readonly commits: Commits;
}

/** A change without counters, atomic values or moves. */
export const NO_INTENTS: Change["mutation"]["intents"] = {
  counters: new Map(),
  atomics: new Set(),
  moved: new Set(),
};

/** The actions of requests on opened sessions. */
export class Actions {
  readonly #parts: ActionParts;
  readonly #options: WorkloadOptions;
  readonly #random: Prng;
  readonly #bag: readonly Activity[];
  #writes = 0;

  constructor(parts: ActionParts, options: WorkloadOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#random = parts.simulator.fork();
    this.#bag = (Object.entries(options.activities) as [Activity, number][]).flatMap(
      ([activity, weight]) => Array.from({ length: weight }, () => activity),
    );
  }

  /** Changes what was read, and commits it. */
  change(visit: Visit, commit?: Change["commit"]): void {
    const record = this.#parts.ledger.record(visit.session);
    if (!record) return;
    const { run, found, view } = visit;
    const mutation = this.mutate(found.value as Draft);
    const read = found.revisions;
    const fields = this.#fields();
    const change = { snapshot: found, read, view, mutation, commit: { ...commit, ...fields } };
    this.make(
      run,
      record,
      change,
      (made) => this.#parts.requests.respond(visit, made.wrote),
      visit,
    );
  }

  /** Sometimes writes an envelope field of each kind of join. */
  #fields(): Change["commit"] {
    if (!this.#random.chance(this.#options.fieldsRate)) return undefined;
    const value = (): number => this.#random.range(0, 1_000);
    return {
      fields: new Map([
        ["most", { join: "max", value: value() }],
        ["least", { join: "min", value: value() }],
        ["latest", { join: "last", value: value() }],
      ]),
    };
  }

  /** Commits, waits for the acknowledgements, records them and calls `done`. */
  make(
    run: NodePort,
    record: SessionRecord,
    change: Change,
    done: (made: Made) => void,
    visit?: Visit,
  ): void {
    const { commits, requests, readYourWrites } = this.#parts;
    const made = commits.make(run, record, change);
    if (!made) return;
    const { traces } = change.mutation;
    for (const trace of traces) {
      if (trace.kind === "increment") record.incrementsTried += trace.by;
    }
    if (visit) readYourWrites.write(visit.jar, { ...visit, held: made.held }, visit.found);
    requests.settle(run, made, { record, traces }, () => done(made));
  }

  /** Changes plain data as the next write of the run. */
  mutate(draft: Draft): ReturnType<typeof mutate> {
    this.#writes += 1;
    const { blobBytesMax } = this.#options;
    return mutate(draft, this.#random, { number: this.#writes, bag: this.#bag, blobBytesMax });
  }

  /** Restarts the session's idle time. */
  touch(visit: Visit): void {
    const { ledger, requests } = this.#parts;
    const record = ledger.record(visit.session);
    const made = requests.touch(visit);
    if (!made || !record) return;
    const traces = [{ kind: "touch" as const }];
    requests.settle(visit.run, made, { record, traces }, () => requests.respond(visit, []));
  }

  /** Responds without a change. */
  view(visit: Visit): void {
    this.#parts.counts.views += 1;
    this.#parts.requests.respond(visit, []);
  }

  /** Changes something, and the idle time with it (M10). */
  changeIdle(visit: Visit): void {
    this.#parts.counts.idleChanges += 1;
    const factor = this.#random.pick([0.5, 2]);
    const idleMs = Math.max(2_000, Math.floor(this.#options.idleMs * factor));
    this.change(visit, { idleMs });
  }

  /** Reads the session once more, here or on another node, and commits both drafts at once. */
  drafts(visit: Visit): void {
    const { requests, cluster, counts } = this.#parts;
    const run = this.#random.pick(
      cluster.runs().filter((each) => each.isServing || each === visit.run),
    );
    requests.open(run, visit.session, visit.jar, (other) => {
      if (typeof other === "string" || !visit.run.isAlive || visit.run.isPaused) return;
      counts.drafts += 1;
      this.change(visit);
      this.change(other);
    });
  }

  /** Overwrites one key many times; the last overwrite is answered. */
  burst(visit: Visit): void {
    const { run, session } = visit;
    this.#parts.counts.bursts += 1;
    const record = this.#parts.ledger.record(session);
    for (let i = 1; i < this.#options.burstCommits && record; i++) {
      const found = run.input((replica) => replica.read(session));
      if (found.status !== "found") return;
      this.#writes += 1;
      (found.value as Draft).hot = this.#writes;
      const read = found.revisions;
      const view = this.#parts.laws.view(run, session, read);
      const mutation = { traces: [], intents: NO_INTENTS };
      this.#parts.commits.make(run, record, { snapshot: found, read, view, mutation });
    }
    this.change(visit);
  }
}
