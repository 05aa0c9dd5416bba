/** Waiting until the peers have a write or a logout. */
import type { AckOutcome, CommitResult, Millis, WantedAcks } from "@session-mesh/core";
import type { SessionContext } from "./session-context.js";

/** How many peers confirmed a write or a logout. */
export interface AckResult {
  readonly acks: number;
  /**
   * True if fewer peers confirmed than requested. After a logout, and with `acks: "all"`, it is also
   * true if no peer confirmed although other members remain.
   */
  readonly degraded: boolean;
}

/** The result of {@link SessionHandle.commit}. */
export interface CommitOutcome extends AckResult {
  /**
   * `unchanged`: there was nothing to commit. `gone`: the session has ended meanwhile, so the
   * change is discarded (M9). `full`: a limit refused the change, and nothing was written.
   */
  readonly status: "committed" | "unchanged" | "gone" | "full";
  /** The name of the limit that refused the change. */
  readonly limit?: string;
}

export const NO_ACKS: AckResult = { acks: 0, degraded: false };

/** Waits for the acknowledgements of a commit, if it wrote anything. */
export function outcomeOf(
  context: SessionContext,
  result: CommitResult,
  options: AckOptions,
): Promise<CommitOutcome> {
  if (result.status !== "committed") return Promise.resolve({ ...NO_ACKS, ...result });
  const wanted = wantedAcks(context, result.seq, options);
  return new Promise((resolve, reject) => {
    const settle = ({ acks, degraded }: AckOutcome): void =>
      resolve({ status: "committed", acks, degraded });
    context.runtime.request<AckOutcome>(
      { kind: "acks", resolve: settle, reject },
      (replica, ticket) => replica.awaitAcks(ticket, wanted),
    );
  });
}

interface AckOptions {
  readonly acks?: number | "all" | undefined;
  readonly deadlineMs?: Millis | undefined;
}

function wantedAcks({ acks }: SessionContext, seq: number, options: AckOptions): WantedAcks {
  return { seq, acks: options.acks ?? acks, deadlineMs: options.deadlineMs };
}

/** Waits until enough peers hold this node's change number `seq`. */
export function awaitAcks(
  context: SessionContext,
  seq: number,
  options: AckOptions,
): Promise<AckResult> {
  const wanted = wantedAcks(context, seq, options);
  return context.runtime.ask<AckOutcome>("acks", (replica, ticket) =>
    replica.awaitAcks(ticket, wanted),
  );
}

/**
 * Waits for all reachable peers in place of a version cookie (P5). A peer that misses the deadline
 * does not make the write count as degraded.
 */
export function awaitShared({ runtime }: SessionContext, seq: number): Promise<AckResult> {
  const wanted = { seq, acks: "all", isUncounted: true } as const;
  return runtime.ask<AckOutcome>("acks", (replica, ticket) => replica.awaitAcks(ticket, wanted));
}

export async function awaitLogout(
  context: SessionContext,
  seq: number,
  deadlineMs: Millis | undefined,
): Promise<AckResult> {
  const { acks, degraded } = await awaitAcks(context, seq, { acks: "all", deadlineMs });
  return { acks, degraded };
}
