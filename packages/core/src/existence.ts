/**
 * Decides whether a session exists, once every member that can be reached was asked for it (P9). All
 * doors go by this one rule: Express, `MeshStore`, the sidecar and Tomcat.
 */
import type { Limits } from "./config.js";
import type { Millis, NodeId, SessionId } from "./ids.js";
import { type Lifetime, lifetimeAt } from "./session/envelope.js";
import type { SessionTable } from "./session/table.js";

/** `unknown`: a member that could not be asked may hold it. */
export type Existence = "found" | "absent" | "unknown";

/** What is known of a session and of the members that may hold it. */
export interface Evidence {
  /** The copy held here, after everyone who answered has sent theirs. */
  readonly held: Lifetime | "destroyed" | undefined;
  /** Members that may hold a copy and did not answer; undefined before a member has named them all. */
  readonly missing: readonly NodeId[] | undefined;
  /** When the session's id was made; undefined for ids that do not say. */
  readonly bornAtMs: Millis | undefined;
  /** When this node and a member were last seen to hold the same sessions; 0 for never. */
  readonly comparedAtMs: (member: NodeId) => Millis;
  /** By how much a time may be wrong that was noted elsewhere, or on the way. */
  readonly marginMs: Millis;
}

/** The rule. */
export function existenceOf(evidence: Evidence): Existence {
  const { held, missing, bornAtMs, comparedAtMs, marginMs } = evidence;
  if (held === "live") return "found";
  if (held === "destroyed" || held === "over") return "absent";
  if (!missing) return "unknown";
  if (missing.length === 0) return "absent";
  // A touch that only a missing member has heard of may have revived an expired copy.
  if (held === "idle-expired" || bornAtMs === undefined) return "unknown";
  const isOlder = missing.every((member) => comparedAtMs(member) > bornAtMs + marginMs);
  return isOlder ? "absent" : "unknown";
}

/** What judging needs of its replica. */
export interface ExistencePort {
  readonly limits: Limits;
  readonly table: SessionTable;
  meshMs(): Millis;
  /** Members that are neither left nor gone; undefined before a member has named them all. */
  expectedMembers(): readonly NodeId[] | undefined;
  comparedAtMs(member: NodeId, session: SessionId): Millis;
  /** Whether a copy is here that another build can read. */
  isUnreadable(session: SessionId): boolean;
}

/** What came of asking for a session. */
export interface Verdict {
  readonly status: Existence;
  /** No member that may hold a copy is missing. */
  readonly isCertain: boolean;
}

/** Collects the evidence and applies the rule. */
export class ExistenceJudge {
  readonly #port: ExistencePort;

  constructor(port: ExistencePort) {
    this.#port = port;
  }

  /** `answered`: the members that were asked and have sent what they hold. */
  judge(session: SessionId, answered: ReadonlySet<NodeId>, bornAtMs?: Millis): Verdict {
    const { limits, table } = this.#port;
    const missing = this.#port.expectedMembers()?.filter((member) => !answered.has(member));
    const copy = table.get(session);
    const held = copy
      ? lifetimeAt(copy.envelope, this.#port.meshMs())
      : table.tombstone(session) && "destroyed";
    const comparedAtMs = (member: NodeId): Millis => this.#port.comparedAtMs(member, session);
    // What a member held when it was compared with may have been on its way for a while.
    const marginMs = limits.clockMarginMs + limits.auditDeadlineMs;
    const status = existenceOf({ held, missing, bornAtMs, comparedAtMs, marginMs });
    const isThere = status === "absent" && !table.tombstone(session);
    if (isThere && this.#port.isUnreadable(session)) return { status: "unknown", isCertain: false };
    return { status, isCertain: missing?.length === 0 };
  }
}
