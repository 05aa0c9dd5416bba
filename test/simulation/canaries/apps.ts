/**
 * Defects in the read paths of core, the library and the sidecar, which a user would notice. Each
 * makes its situation frequent, so that it does not depend on what one seed draws.
 */
import type { Override } from "@session-mesh/sim";
import type { AppsOptions } from "../apps/draw.js";
import type { Canary, Edit } from "./patch.js";

const CORE = "packages/core/src";
const LIBRARY = "packages/session-mesh/src";
const KEYSPACE = "apps/sidecar/src/keyspace";

const OLDER = "an unmarked read is older than its cookies";
const LOGGED_OUT = "a session is read after its logout";
const NEW_ID = "a live session gets a new id";

type Situation = Override<AppsOptions>;

const only = (weights: Record<string, number>): Record<string, number> => ({
  ...Object.fromEntries(
    [
      "halves",
      "isolation",
      "hole",
      "one-way",
      "reset",
      "crash",
      "power-loss",
      "deploy",
      "pause",
    ].map((name) => [name, 0]),
  ),
  ...weights,
});

const LASTING = { idleMs: 86_400_000, absenceRate: 0 };

const CUTS: Situation = {
  nodes: 3,
  limits: { goneAfterMs: 600_000 },
  nemesis: { weights: only({ isolation: 1 }), pauseMs: 800, durationMsMax: 8_000 },
  users: { ...LASTING, pauseMs: 200, logoutRate: 0.15 },
};

const RESTARTS: Situation = {
  nodes: 3,
  isReadinessIgnored: true,
  limits: { goneAfterMs: 600_000 },
  disks: { durability: "disk", latencyMs: 2, jitterMs: 2, failureRate: 0 },
  network: { latencyMs: 20, jitterMs: 5 },
  nemesis: { weights: only({ crash: 1 }), pauseMs: 1_500, durationMsMax: 2_000 },
  users: { ...LASTING, browsers: 3, pauseMs: 200, logoutRate: 0.3, burstRate: 0 },
};

/** Two nodes need no version cookies, and one comes back empty while the other is out of reach. */
const EMPTY_BEHIND_CUT: Situation = {
  ...CUTS,
  door: "adapter",
  nodes: 2,
  acks: 1,
  disks: null,
  isReadinessIgnored: true,
  nemesis: { weights: only({ crash: 1, pause: 1 }), pauseMs: 400, durationMsMax: 500 },
  users: { ...LASTING, browsers: 6, pauseMs: 200, logoutRate: 0, revokeRate: 0, burstRate: 0 },
};

const SLOW_PEERS: Situation = { nodes: 3, acks: 0, network: { latencyMs: 20 }, users: LASTING };

function canary(
  name: string,
  says: string,
  checker: string,
  override: Situation,
  edit: Edit,
): Canary {
  return { name, says, checkers: [checker], seedsMax: 60, isInApps: true, override, edits: [edit] };
}

export const APP_CANARIES: readonly Canary[] = [
  canary(
    "unmarked-stand-in",
    "a stand-in is not marked while a member is missing",
    OLDER,
    EMPTY_BEHIND_CUT,
    {
      file: `${CORE}/open.ts`,
      find: "copy.isStandIn && this.#membership.isAnyoneMissing;",
      replace: "false;",
    },
  ),
  canary(
    "ignored-full-jar",
    "the cookie of a full jar is ignored",
    OLDER,
    { ...CUTS, door: "adapter" },
    {
      file: `${CORE}/open.ts`,
      find: "reader.hasSeenMore === true && answers?.isCertain !== true;",
      replace: "false;",
    },
  ),
  canary(
    "trusted-disk",
    "a restarted node serves what is on its disk without asking",
    LOGGED_OUT,
    { ...RESTARTS, door: "adapter" },
    {
      file: `${CORE}/catch-up.ts`,
      find: "return this.isBehind && !this.#current.has(session);",
      replace: "return false;",
    },
  ),
  canary(
    "adapter-without-cookies",
    "the adapters do not pass version cookies on",
    OLDER,
    { ...SLOW_PEERS, door: "adapter" },
    {
      file: `${LIBRARY}/adapters/request-session.ts`,
      find: "seen: this.#tokens.seenBeyond(id, held)",
      replace: "seen: []",
    },
  ),
  canary(
    "adapter-never-asks",
    "the adapters mark a response instead of asking the peers",
    "a healthy cluster marks a response as stale",
    { ...SLOW_PEERS, door: "adapter" },
    {
      file: `${LIBRARY}/adapters/request-session.ts`,
      find: "return mustAsk ? ",
      replace: "return false ? ",
    },
  ),
  canary(
    "unknown-is-absent",
    "the library gives a new id where a session may exist",
    NEW_ID,
    { ...CUTS, door: "adapter" },
    {
      file: `${LIBRARY}/sessions/sessions.ts`,
      find: "isUnknown ? UNKNOWN : ",
      replace: "",
    },
  ),
  canary(
    "local-revoke",
    "a revoke ends only the sessions that its node holds",
    LOGGED_OUT,
    {
      ...CUTS,
      door: "adapter",
      users: { ...LASTING, browsers: 4, pauseMs: 400, logoutRate: 0, revokeRate: 0.15 },
    },
    {
      file: `${CORE}/revocations.ts`,
      find: "return cutoffMs !== undefined && sinceMs <= cutoffMs;",
      replace: "return false;",
    },
  ),
  canary(
    "store-never-asks",
    "`MeshStore` answers from its own node alone",
    LOGGED_OUT,
    { ...RESTARTS, door: "store" },
    {
      file: `${LIBRARY}/express-session/mesh-store.ts`,
      find: "if (!mustAsk) return",
      replace: "return",
    },
  ),
  canary(
    "unmarked-sidecar",
    "the sidecar does not tell Tomcat that a session is stale",
    OLDER,
    { ...CUTS, door: "tomcat" },
    {
      file: `${KEYSPACE}/sessions.ts`,
      find: "staleness !== undefined;",
      replace: "false;",
    },
  ),
  canary(
    "redis-never-asks",
    "a restarted sidecar serves keys from its disk without asking",
    LOGGED_OUT,
    { ...RESTARTS, door: "redis" },
    {
      file: `${KEYSPACE}/keyspace.ts`,
      find: " || key.mustCatchUp",
      replace: "",
    },
  ),
];
