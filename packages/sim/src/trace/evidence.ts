/** What a run has put to the test: the faults that happened, and the checks of each promise. */

/**
 * A promise of docs/reference/PROMISES.md that has a checker. `health` stands for the checkers of no
 * single promise: exceptions, deadlines, bounds and needless traffic.
 */
export type Subject = `P${1 | 2 | 3 | 4 | 5 | 7 | 8 | 9 | 10 | 11 | 13 | 14}` | "health";

export const FAULT_KINDS = [
  "partitions and slow networks",
  "broken connections",
  "crashes and other node failures",
  "deploys",
  "wrong clocks",
  "disk faults",
  "long absences",
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Evidence {
  readonly faults: Partial<Record<FaultKind, number>>;
  /** A check counts only if it had something to compare, such as a write that the node owed. */
  readonly checks: Partial<Record<Subject, number>>;
}

export const noEvidence = (): Evidence => ({ faults: {}, checks: {} });

/** Adds the counts of `more` to `sum`. */
export function addEvidence(sum: Evidence, more: Evidence): void {
  for (const kind of ["faults", "checks"] as const) {
    const counts: Record<string, number> = sum[kind];
    for (const [name, count] of Object.entries(more[kind])) {
      counts[name] = (counts[name] ?? 0) + count;
    }
  }
}
