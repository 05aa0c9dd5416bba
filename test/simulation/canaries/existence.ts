/** Defects in what a node says of sessions that it does not hold, and of itself when it has just started. */
import type { Canary } from "./patch.js";

const CORE = "packages/core/src";

/** Cuts that outlast sessions, and users who change sides. */
const CUTS: NonNullable<Canary["override"]> = {
  faultsMs: 14_000,
  clockErrorMsMax: 0,
  driftMax: 0,
  limits: { clockMarginMs: 200, collectIntervalMs: 200, goneAfterMs: 60_000 },
  nemesis: {
    weights: { halves: 4, isolation: 4 },
    pauseMs: 1_500,
    durationMsMax: 8_000,
    jumpMsMax: 0,
    areClocksFarOff: false,
  },
  workload: {
    users: 4,
    tabs: 1,
    pauseMs: 400,
    companionRate: 0.3,
    roamRate: 0.15,
    idleMs: 1_500,
    absoluteMs: 2_592_000_000,
    unknownWriteRate: 1,
    datedIdRate: 0,
  },
};

export const EXISTENCE_CANARIES: readonly Canary[] = [
  {
    name: "never-absent",
    says: "a session that no member holds counts as unknown",
    checkers: ["P8 recovery"],
    seedsMax: 20,
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: `if (missing.length === 0) return "absent";`,
        replace: "",
      },
    ],
  },
  {
    name: "impatient-pull",
    says: "a pull does not wait for a peer that answers",
    checkers: ["a returning visitor gets a session that keeps what is put into it"],
    seedsMax: 40,
    override: { ...CUTS, areDeadlinesFixed: true },
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: "pull.waitingFor.size === 0 || this.#expectsAnswer(pull)",
        replace: "pull.waitingFor.size === 0",
      },
    ],
  },
  {
    name: "expired-proof",
    says: "an expired copy is taken for proof that its session is over",
    checkers: ["no user with a live session is given another id", "P9"],
    seedsMax: 60,
    override: CUTS,
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: `  if (copy === "idle-expired" || bornAtMs === undefined) return "unknown";\n`,
        replace: `  if (copy === "idle-expired") return "absent";\n  if (bornAtMs === undefined) return "unknown";\n`,
      },
    ],
  },
  {
    name: "plain-regeneration",
    says: "an id that was replaced is reported as logged out",
    checkers: ["M13"],
    seedsMax: 40,
    override: { workload: { regenerateRate: 0.1, oldCookieRate: 0.5 } },
    edits: [
      {
        file: `${CORE}/local/local-sessions.ts`,
        find: "const regeneratedAtMs = isRegenerated ? nowMs : 0;",
        replace: "const regeneratedAtMs = 0;",
      },
    ],
  },
  {
    name: "hasty-verdict",
    says: "a node that was told of no other member yet calls absent what it does not hold",
    checkers: ["no user with a live session is given another id", "P9"],
    seedsMax: 120,
    override: {
      nodes: 3,
      seeding: "first",
      isReadinessIgnored: true,
      nemesis: { weights: { deploy: 4, halves: 2 }, pauseMs: 500 },
      workload: { pauseMs: 100, datedIdRate: 0 },
    },
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: `  if (!missing) return "unknown";\n`,
        replace: `  if (!missing) return "absent";\n`,
      },
    ],
  },
  {
    name: "forgotten-leaver",
    says: "a member that left never counts as a holder, although it may be back behind a cut",
    checkers: ["no user with a live session is given another id"],
    seedsMax: 200,
    override: {
      nodes: 2,
      faultsMs: 60_000,
      isReadinessIgnored: true,
      keepsNodeIds: true,
      disks: null,
      limits: { goneAfterMs: 600_000, auditIntervalMs: 10_000 },
      nemesis: {
        only: ["deploy", "halves"],
        pauseMs: 5_000,
        durationMsMax: 20_000,
      },
      workload: {
        ...CUTS.workload,
        users: 2,
        pauseMs: 1_000,
        idleMs: 86_400_000,
        datedIdRate: 1,
        roamRate: 1,
        logoutRate: 0.3,
        companionRate: 0,
        oldCookieRate: 0,
        burstRate: 0,
      },
    },
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: `  if (isNewer && copy === undefined) return "unknown";\n`,
        replace: "",
      },
    ],
  },
  {
    name: "shown-past",
    says: "a session that stands in for another shows what had expired",
    checkers: [
      "a returning visitor gets a session that keeps what is put into it",
      "P5 own commit",
    ],
    seedsMax: 60,
    override: CUTS,
    edits: [
      {
        file: `${CORE}/session/table/held-session.ts`,
        find: "return since === undefined ? this.open().root",
        replace: "return since === undefined || since > 0 ? this.open().root",
      },
    ],
  },
  {
    name: "idle-logout",
    says: "a logout ends only what is held and has not expired",
    checkers: ["a logout that was answered stays"],
    seedsMax: 60,
    override: { ...CUTS, workload: { ...CUTS.workload, logoutRate: 0.3 } },
    edits: [
      {
        file: `${CORE}/local/local-sessions.ts`,
        find: `    if (table.tombstone(session)) return { status: "gone" };\n`,
        replace: `    const state = this.get(session, "live");
    if (state.status !== "held" || state.lifetime !== "live") return { status: "gone" };\n`,
      },
    ],
  },
  {
    name: "early-ready",
    says: "a node that has just started is ready before it holds anything",
    checkers: ["P9 readiness"],
    seedsMax: 120,
    override: {
      nodes: 3,
      network: { latencyMs: 30, dialFailureRate: 0 },
      nemesis: { weights: { deploy: 4 }, pauseMs: 1_000 },
      workload: { pauseMs: 100 },
    },
    edits: [
      {
        file: `${CORE}/replication/bootstrap.ts`,
        find: "if (this.#graceLeftMs > 0 && !this.#syncWithAllPeers()) return;",
        replace: "",
      },
    ],
  },
];
