/**
 * Defects in the read paths of core, the library and the sidecar, which a user would notice. Most
 * run with the ordinary draws, limited to its integration.
 */
import type { Override } from "@session-mesh/sim";
import type { AppsOptions } from "../apps/draw.js";
import { MIXED } from "../apps/whole-values.js";
import type { Canary, Edit } from "./patch.js";

const CORE = "packages/core/src";
const LIBRARY = "packages/session-mesh/src";
const SIDECAR = "packages/sidecar/src";
const KEYSPACE = `${SIDECAR}/keyspace`;

const OLDER = "an unmarked read is older than its cookies";
const LOGGED_OUT = "a session is read after its logout";
const EXPIRED = "a session is read after its idle time";
const OVERWRITTEN = "a late request overwrites the cookie of a new id";
const NEW_ID = "a live session gets a new id";

/** Nodes crash while writes are neither stored nor sent. */
const SLOW_DISKS: Override<AppsOptions> = {
  integration: "tomcat",
  acks: 0,
  disks: { durability: "disk", latencyMs: 50, jitterMs: 0, failureRate: 0 },
  network: { latencyMs: 60 },
  nemesis: { only: ["power-loss"], sequence: null, pauseMs: 500, durationMsMax: 500 },
};

function canary(
  name: string,
  says: string,
  checker: string,
  situation: AppsOptions["integration"] | Override<AppsOptions>,
  edit: Edit,
): Canary {
  const draw = typeof situation === "string" ? { integration: situation } : situation;
  const override: Override<AppsOptions> = { ...draw, keys: "none", returns: "none" };
  return { name, says, checkers: [checker], seedsMax: 200, isInApps: true, override, ...edit };
}

export const APP_CANARIES: readonly Canary[] = [
  canary("merged-assignment", "an assigned object merges field by field", MIXED, "handles", {
    file: `${CORE}/session/document/diff.ts`,
    find: "!this.#assignsAsWhole ||\n      keepsElements ||",
    replace: "true ||",
  }),
  canary("adapter-without-groups", "the adapters ignore `together`", MIXED, "adapter", {
    file: `${LIBRARY}/request/session-adapter.ts`,
    find: "mergeRulesOf(options.together)",
    replace: "mergeRulesOf()",
  }),
  canary("store-without-groups", "`MeshStore` ignores `together`", MIXED, "store", {
    file: `${LIBRARY}/express-session/store-options.ts`,
    find: "mergeRulesOf(options.together)",
    replace: "mergeRulesOf()",
  }),
  canary(
    "unmarked-provisional",
    "a provisional session is not marked while a member is missing",
    OLDER,
    "adapter",
    {
      file: `${CORE}/reads/open.ts`,
      find: "copy.isProvisional && this.#membership.view.isAnyoneMissing;",
      replace: "false;",
    },
  ),
  canary("ignored-full-jar", "the cookie of a full jar is ignored", OLDER, "adapter", {
    file: `${CORE}/reads/open.ts`,
    find: "reader.hasSeenMore === true && answers?.isCertain !== true;",
    replace: "false;",
  }),
  canary(
    "trusted-disk",
    "a restarted node serves what is on its disk without asking",
    LOGGED_OUT,
    "adapter",
    {
      file: `${CORE}/reads/missed-changes.ts`,
      find: "return this.isBehind && (this.#isPartlyCut || !this.#upToDateSessions.has(session));",
      replace: "return false;",
    },
  ),
  canary(
    "adapter-without-cookies",
    "the adapters do not pass version cookies on",
    OLDER,
    "adapter",
    {
      file: `${LIBRARY}/request/find-session.ts`,
      find: "seen: versionCookies.seenBeyond(id, held)",
      replace: "seen: []",
    },
  ),
  canary(
    "adapter-never-asks",
    "the adapters mark a response instead of asking the peers",
    "a healthy cluster marks a response as stale",
    "adapter",
    {
      file: `${LIBRARY}/request/find-session.ts`,
      find: "return mustAsk ? ",
      replace: "return false ? ",
    },
  ),
  canary(
    "unknown-is-absent",
    "the library gives a new id where a session may exist",
    NEW_ID,
    "adapter",
    {
      file: `${LIBRARY}/sessions/read-session.ts`,
      find: "isUnknown ? UNKNOWN : ",
      replace: "",
    },
  ),
  canary(
    "local-revoke",
    "a revoke ends only the sessions that its node holds",
    LOGGED_OUT,
    { integration: "adapter", users: { revokeRate: 0.05 } },
    {
      file: `${CORE}/revocations.ts`,
      find: "return cutoffMs !== undefined && sinceMs <= cutoffMs;",
      replace: "return false;",
    },
  ),
  canary(
    "login-dated-early",
    "a revoke ends the logins of the next 200 ms",
    NEW_ID,
    { integration: "adapter", users: { revokeRate: 0.05 } },
    {
      file: `${CORE}/revocations.ts`,
      find: "Math.max(this.#parts.wallMs(), cutoffMs + 1)",
      replace: "this.#parts.wallMs() - 200",
    },
  ),
  canary(
    "undated-login-dated-early",
    "a revoke ends the next second's logins on a node without `userAttribute`",
    NEW_ID,
    { integration: "adapter", users: { revokeRate: 0.05 } },
    {
      file: `${LIBRARY}/sessions/users.ts`,
      find: "marked.sinceMs : createdAtMs;",
      replace: "marked.sinceMs : createdAtMs - 1_000;",
    },
  ),
  canary("store-never-asks", "`MeshStore` answers from its own node alone", LOGGED_OUT, "store", {
    file: `${LIBRARY}/express-session/mesh-store.ts`,
    find: "if (!mustAsk) return",
    replace: "return",
  }),
  canary(
    "unmarked-sidecar",
    "the sidecar does not tell Tomcat that a session is stale",
    OLDER,
    "tomcat",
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
    "redis",
    {
      file: `${KEYSPACE}/keyspace.ts`,
      find: " || key.mayBeOutdated",
      replace: "",
    },
  ),
  canary(
    "untouched-reader",
    "a request that only reads does not restart the idle time",
    NEW_ID,
    "adapter",
    {
      file: `${LIBRARY}/request/current-id.ts`,
      find: "touch: !isFirstRequest,",
      replace: "touch: false,",
    },
  ),
  canary("expired-served", "the library hands out a session that has expired", EXPIRED, "adapter", {
    file: `${LIBRARY}/sessions/read-session.ts`,
    find: 'copy.lifetime !== "live"',
    replace: "false",
  }),
  canary(
    "unmarked-login",
    "a revoke misses sessions from before `userAttribute` was set",
    LOGGED_OUT,
    { integration: "adapter", users: { revokeRate: 0.05 } },
    {
      file: `${LIBRARY}/sessions/read-session.ts`,
      find: "users?.isCutOff(name, value, copy.createdAtMs) === true",
      replace: "false",
    },
  ),
  canary("stale-fresh-read", "`MeshStore` ignores `freshReads`", OLDER, "store", {
    file: `${LIBRARY}/express-session/mesh-store.ts`,
    find: "this.#settings.freshReads && ",
    replace: "false && ",
  }),
  canary(
    "skipped-for-good",
    "a peer that has missed one deadline is never awaited again",
    OLDER,
    { integration: "store", acks: 1, network: { latencyMs: 20 }, nemesis: { only: ["pause"] } },
    {
      file: `${CORE}/replication/pusher.ts`,
      find: "    stream.isLate = false;\n",
      replace: "",
    },
  ),
  canary("endless-lease", "a change does not end Tomcat's lease", OLDER, "tomcat", {
    file: `${KEYSPACE}/leases.ts`,
    find: "!this.#isOnlyRenewed(lease, session)",
    replace: "false",
  }),
  canary("outdated-reply", "a change does not end a cached reply", OLDER, "redis", {
    file: `${SIDECAR}/protocols/resp/reply-cache.ts`,
    find: "isUnchanged && ",
    replace: "",
  }),
  canary(
    "redis-trusts-miss",
    "a restarted sidecar does not ask for a key that it lacks",
    NEW_ID,
    "redis",
    {
      file: `${KEYSPACE}/keyspace.ts`,
      find: "key.mayExistOnPeer || ",
      replace: "",
    },
  ),
  canary(
    "unstored-reply",
    "with `acks: 0`, the sidecar replies before the write is on its disk",
    "a write is lost",
    SLOW_DISKS,
    {
      file: `${KEYSPACE}/acknowledgements.ts`,
      find: "if (this.#waiting) {",
      replace:
        "if (this.#acks === 0) return { acks: 0, degraded: false };\n    if (this.#waiting) {",
    },
  ),
  canary(
    "unnoticed-stall",
    "a node that stalled beside its peers serves its copies without asking",
    LOGGED_OUT,
    "adapter",
    {
      file: `${CORE}/reads/missed-changes.ts`,
      find: "if (this.#isInStall || !this.#hasStalled) return;",
      replace: "return;",
    },
  ),
  canary(
    "old-audit",
    "an audit that waited during a stall counts as missed changes",
    LOGGED_OUT,
    "tomcat",
    {
      file: `${CORE}/reads/missed-changes.ts`,
      find: "this.#peersAheadSince.get(peer) ?? this.#stalledAtMs;",
      replace: "-Infinity;",
    },
  ),
  canary(
    "unlinked-answer",
    "after a stall, a node answers before it has a new link",
    NEW_ID,
    "strings",
    {
      file: `${CORE}/members/membership-view.ts`,
      find: "if (relinkMs > 0 && ",
      replace: "if (false && ",
    },
  ),
  canary(
    "cached-while-behind",
    "a sidecar that has stalled repeats cached replies",
    LOGGED_OUT,
    "redis",
    {
      file: `${SIDECAR}/protocols/resp/reply-cache.ts`,
      find: " && !this.#keyspace.isBehind",
      replace: "",
    },
  ),
  canary("no-grace", "a request with a replaced id gets a new cookie", OVERWRITTEN, "adapter", {
    file: `${LIBRARY}/request/find-session.ts`,
    find: 'isRetired ? "retired" : "new"',
    replace: '"new"',
  }),
  canary(
    "endless-grace",
    "every logged-out id counts as replaced",
    "a visitor is given no session",
    "adapter",
    {
      file: `${LIBRARY}/request/find-session.ts`,
      find: "atMs > 0 && ageMs < mesh.sessions.regenerateGraceMs",
      replace: "true",
    },
  ),
  canary(
    "forgotten-request",
    "Express is not called after the peers were asked",
    "a request hangs",
    "adapter",
    {
      file: `${LIBRARY}/adapters/express.ts`,
      find: "loading.then(() => next(), next);",
      replace: "",
    },
  ),
  canary("short-cookie", "a version cookie lasts only a minute in a cut", OLDER, "adapter", {
    file: `${LIBRARY}/request/running-request.ts`,
    find: "isLasting ? this.adapter.mesh.limits.goneAfterMs : ",
    replace: "",
  }),
  canary("plain-provisional", "a provisional session shows what had expired", EXPIRED, "handles", {
    file: `${LIBRARY}/sessions/sessions.ts`,
    find: "isProvisional: !isNew || isUsed()",
    replace: "isProvisional: false",
  }),
  canary("kept-id", "`MeshStore` keeps an id after its logout", LOGGED_OUT, "store", {
    file: `${LIBRARY}/express-session/mesh-store.ts`,
    find: 'if (opened.status !== "found" && opened.status !== "unknown") return null;',
    replace: 'if (opened.status === "absent" || opened.status === "expired") return null;',
  }),
  canary("stale-lease", "the sidecar leases a session that is stale", OLDER, "tomcat", {
    file: `${KEYSPACE}/sessions.ts`,
    find: "if (this.#open(key, versionCookies).staleness) return 0;",
    replace: "",
  }),
  canary(
    "trusted-miss",
    "the sidecar does not ask for a key whose write is on its way",
    NEW_ID,
    "memcached",
    {
      file: `${KEYSPACE}/keyspace.ts`,
      find: 'access === "overwrites" && this.#waitsForAll && ',
      replace: "",
    },
  ),
];
