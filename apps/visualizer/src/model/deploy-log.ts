/** The states of each machine's applications over time, put together from the verdicts. */
import type { Millis } from "@session-mesh/core";
import type { ApplicationRow, Verdict } from "./health.js";

/** The lanes show the time since the page opened, within these bounds. */
const SHOWN_MS = { min: 30_000, max: 900_000 } as const;

/** A time in which an application kept its state and release. Times are the page's. */
export interface Phase {
  readonly state: ApplicationRow["state"];
  readonly release: string;
  readonly fromMs: Millis;
  toMs: Millis;
}

/** One application in one Tomcat. */
export interface Lane {
  readonly now: ApplicationRow;
  /** Oldest first. */
  readonly phases: Phase[];
}

/** The figures of one verdict. Null means that no node has given them. */
export interface Sample {
  readonly atMs: Millis;
  readonly sessions: number | null;
  /** Since the page opened. */
  readonly degradedWrites: number | null;
}

export class DeployLog {
  lanes: ReadonlyMap<string, Lane> = new Map();
  samples: readonly Sample[] = [];
  /** The latest count of each node. */
  readonly #degraded = new Map<string, number>();
  #degradedWrites = 0;

  get span(): readonly [fromMs: Millis, toMs: Millis] {
    const toMs = this.samples.at(-1)?.atMs ?? 0;
    return [Math.min(this.samples[0]?.atMs ?? 0, toMs - SHOWN_MS.min), toMs];
  }

  /** Without a verdict, everything is unknown. */
  record(verdict: Pick<Verdict, "applications" | "counts"> | undefined, nowMs: Millis): void {
    const { applications = [], counts = [] } = verdict ?? {};
    const unknown = [...this.lanes.values()].map(
      ({ now: { node, tomcat, name } }): ApplicationRow => ({
        node,
        tomcat,
        name,
        state: "unknown",
      }),
    );
    // A machine that does not answer has one row, and keeps the lanes of all its Tomcats.
    const rows = applications.flatMap((row) => {
      const its = unknown.filter(({ node, name }) => node === row.node && name === row.name);
      return row.state === "unknown" && its.some(({ tomcat }) => tomcat) ? its : row;
    });
    const lanes = new Map<string, Lane>();
    for (const row of rows.length > 0 ? rows : unknown) {
      // Parallel versions in one Tomcat get a lane each.
      let key = JSON.stringify([row.name, row.node, row.tomcat]);
      while (lanes.has(key)) key += "+";
      lanes.set(key, { now: row, phases: extended(this.lanes.get(key)?.phases ?? [], row, nowMs) });
    }
    this.lanes = lanes;
    const sessions = counts.length > 0 ? Math.max(...counts.map((each) => each.sessions)) : null;
    this.samples = [
      ...this.samples.filter(({ atMs }) => nowMs - atMs < SHOWN_MS.max),
      { atMs: nowMs, sessions, degradedWrites: this.#countDegraded(counts) },
    ];
  }

  #countDegraded(counts: Verdict["counts"]): number | null {
    for (const { node, degradedWrites: count } of counts) {
      const before = this.#degraded.get(node) ?? count;
      // A node that has restarted counts from zero.
      this.#degradedWrites += count < before ? count : count - before;
      this.#degraded.set(node, count);
    }
    return counts.length > 0 ? this.#degradedWrites : null;
  }
}

function extended(phases: readonly Phase[], row: ApplicationRow, nowMs: Millis): Phase[] {
  const { state, release = "", forMs } = row;
  const kept = phases.filter(({ toMs }) => nowMs - toMs < SHOWN_MS.max);
  const last = kept.at(-1);
  if (last?.state === state && last.release === release) {
    last.toMs = nowMs;
    return kept;
  }
  const seenAtMs = last?.toMs ?? -Infinity;
  const fromMs = forMs === undefined ? (last?.toMs ?? nowMs) : Math.max(seenAtMs, nowMs - forMs);
  if (last) last.toMs = fromMs;
  return [...kept, { state, release, fromMs, toMs: nowMs }];
}
