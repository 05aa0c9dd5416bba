/**
 * Chooses the integrations, cluster, faults and users of a seed's runs with apps. Integrations and
 * situations take turns, so that any 78 consecutive seeds put each integration into each situation.
 */
import { createPrng, DEFAULT_LIMITS, type Millis } from "@session-mesh/core";
import {
  type ClusterOptions,
  type NemesisOptions,
  type NetworkOptions,
  type Override,
  overridden,
  SETTLED_MS,
} from "@session-mesh/sim";
import type { BrowserOptions } from "./browsers.js";
import { type IntegrationName, INTEGRATIONS } from "./integrations/list.js";

export interface AppsOptions extends ClusterOptions {
  readonly integration: IntegrationName;
  /** Whether clients of the sidecar's keys get a run after the apps, or in their place. */
  readonly keys: "none" | "also" | "only";
  /** The same for the run in which machines and clocks go away and return. */
  readonly returns: "none" | "also" | "only";
  /** The same for the run in which crawlers fill the nodes. */
  readonly crawlers: "none" | "also" | "only";
  readonly nodes: number;
  readonly acks: number | "all";
  /** The same for Redis and memcached. */
  readonly keyAcks: number | "all";
  readonly faultsMs: Millis;
  /** How long users run without faults at first. Nothing is excused in that time. */
  readonly calmMs: Millis;
  readonly network: NetworkOptions;
  readonly nemesis: NemesisOptions;
  readonly users: BrowserOptions;
}

/** Each seed uses one integration of the library and one of the sidecar. */
const INTEGRATION_TURNS: readonly (readonly IntegrationName[])[] = [
  ["adapter", "tomcat"],
  ["store", "redis"],
  ["adapter", "tomcat"],
  ["handles", "strings"],
  ["adapter", "tomcat"],
  ["jar", "memcached"],
];

/** The faults that an observer without access to the nodes can put into a schedule. */
const CUTS = ["halves", "isolation", "hole", "one-way", "reset"];
const OUTAGES = ["crash", "power-loss", "deploy", "pause"];

const DAY_MS: Millis = 86_400_000;
const SHORT_IDLE_MS: Millis = 3_000;

const LASTING = { idleMs: DAY_MS, absenceRate: 0 };
const IN_FAULT_MODEL = { goneAfterMs: DEFAULT_LIMITS.goneAfterMs };

/** Users cross a cut with many version cookies, and miss some responses. */
const CROSSED_CUTS: Override<AppsOptions> = {
  nodes: 3,
  limits: IN_FAULT_MODEL,
  nemesis: { only: ["isolation"], pauseMs: 800, durationMsMax: 8_000 },
  users: {
    ...LASTING,
    pauseMs: 200,
    logoutRate: 0.15,
    abortRate: 0.4,
    prefetchRate: 0.4,
    stickiness: 0.6,
  },
};

/** Nodes restart from disks that have missed logouts. */
const RESTARTS: Override<AppsOptions> = {
  nodes: 3,
  isReadinessIgnored: true,
  limits: IN_FAULT_MODEL,
  disks: { durability: "disk", latencyMs: 2, jitterMs: 2, failureRate: 0 },
  network: { latencyMs: 20, jitterMs: 5 },
  nemesis: { only: ["crash"], pauseMs: 1_500, durationMsMax: 2_000 },
  users: { ...LASTING, pauseMs: 200, logoutRate: 0.3, burstRate: 0 },
};

/** Two nodes need no version cookies, and one returns empty while the other does not answer. */
const EMPTY_RETURNS: Override<AppsOptions> = {
  nodes: 2,
  acks: 1,
  disks: null,
  isReadinessIgnored: true,
  limits: IN_FAULT_MODEL,
  nemesis: { sequence: ["pause", "crash"], pauseMs: 5, durationMsMax: 500, pauseMsMax: 30_000 },
  users: { ...LASTING, browsers: 5, pauseMs: 200, logoutRate: 0.08, revokeRate: 0, burstRate: 0 },
};

/** Sessions are short. Users keep them alive by reading, or let them expire. */
const READERS: Override<AppsOptions> = {
  nodes: 2,
  calmMs: SETTLED_MS + 5 * SHORT_IDLE_MS,
  users: {
    browsers: 5,
    pauseMs: 300,
    idleMs: SHORT_IDLE_MS,
    absenceRate: 0.12,
    prefetchRate: 0,
    stickiness: 0.8,
    writeRate: 0.03,
    logoutRate: 0,
    revokeRate: 0,
    burstRate: 0,
  },
};

/** Users reach the next node before their writes do. */
const DISTANT_PEERS: Override<AppsOptions> = {
  nodes: 3,
  acks: 0,
  keyAcks: 0,
  network: { latencyMs: 40, jitterMs: 80 },
  users: {
    ...LASTING,
    pauseMs: 100,
    burstRate: 0,
    abortRate: 0.3,
    prefetchRate: 0.3,
    stickiness: 0.7,
  },
  faultsMs: 2_000,
};

/** Logouts exceed the budget of tombstones while a node with older copies is away. */
const FORGOTTEN_LOGOUTS: Override<AppsOptions> = {
  ...RESTARTS,
  acks: 1,
  limits: { ...IN_FAULT_MODEL, tombstonesMax: 3, regenerateGraceMs: 1_000, collectIntervalMs: 300 },
  nemesis: { only: ["crash", "isolation"], pauseMs: 2_500, durationMsMax: 8_000 },
};

/** Users stay on one side of a cut until their sessions have expired on the other, and then cross. */
const EXPIRY_BEHIND_CUTS: Override<AppsOptions> = {
  limits: IN_FAULT_MODEL,
  nemesis: { sequence: ["isolation"], pauseMs: 5, durationMsMax: 60_000 },
  users: {
    browsers: 6,
    idleMs: SHORT_IDLE_MS,
    pauseMs: 400,
    stickiness: 0.85,
    absenceRate: 0.06,
    prefetchRate: 0,
    logoutRate: 0,
    revokeRate: 0,
    burstRate: 0,
  },
};

/** With two nodes, most sessions are on both, so the sidecar leases and caches them. */
const LEASED_READERS: Override<AppsOptions> = {
  nodes: 2,
  acks: 1,
  limits: IN_FAULT_MODEL,
  nemesis: { only: ["isolation", "pause"], pauseMs: 2_500, durationMsMax: 8_000 },
  users: { ...LASTING, pauseMs: 120, stickiness: 0.5, writeRate: 0.15, burstRate: 0 },
};

/** A cut outlasts the minute of a version cookie, while some users are away. */
const LONG_CUTS: Override<AppsOptions> = {
  nodes: 2,
  faultsMs: 110_000,
  limits: IN_FAULT_MODEL,
  nemesis: { sequence: ["isolation"], pauseMs: 5, durationMsMax: 1e9 },
  users: {
    ...LASTING,
    browsers: 8,
    pauseMs: 1_500,
    absenceRate: 0.15,
    absenceMs: 70_000,
    burstRate: 0,
  },
};

/**
 * A node returns empty behind a cut. Its users have no version cookies, and write to provisional
 * sessions.
 */
const DEPLOYS_IN_CUTS: Override<AppsOptions> = {
  nodes: 2,
  acks: 1,
  disks: null,
  faultsMs: 18_000,
  isReadinessIgnored: true,
  limits: IN_FAULT_MODEL,
  nemesis: {
    sequence: ["isolation", "hasty-deploy"],
    pauseMs: 100,
    durationMsMax: 1e9,
  },
  users: {
    ...LASTING,
    browsers: 16,
    pauseMs: 3_000,
    stickiness: 0.6,
    writeRate: 0.4,
    burstRate: 0,
    logoutRate: 0,
    revokeRate: 0,
    prefetchRate: 0.5,
  },
};

/** A node stalls until its peers have closed its links, and misses logouts. */
const STALLS: Override<AppsOptions> = {
  nodes: 3,
  faultsMs: 12_000,
  limits: IN_FAULT_MODEL,
  network: { latencyMs: 20, jitterMs: 5 },
  nemesis: { sequence: ["pause"], pauseMs: 5, pauseMsMax: 1e9 },
  users: {
    ...LASTING,
    browsers: 8,
    pauseMs: 400,
    logoutRate: 0.05,
    writeRate: 0.05,
    burstRate: 0,
    prefetchRate: 0.3,
  },
};

/** An empty situation keeps the random draw. */
const SITUATIONS = [
  {},
  CROSSED_CUTS,
  RESTARTS,
  {},
  EMPTY_RETURNS,
  READERS,
  STALLS,
  DISTANT_PEERS,
  FORGOTTEN_LOGOUTS,
  EXPIRY_BEHIND_CUTS,
  LEASED_READERS,
  LONG_CUTS,
  DEPLOYS_IN_CUTS,
];

export function integrationsOf(seed: number): readonly IntegrationName[] {
  return INTEGRATION_TURNS[seed % INTEGRATION_TURNS.length] ?? [];
}

export function drawAppsOptions(seed: number, integration: IntegrationName): AppsOptions {
  // The two lists have no common divisor, so every pair comes up.
  return overridden(drawRandom(seed, integration), SITUATIONS[seed % SITUATIONS.length]);
}

function drawRandom(seed: number, integration: IntegrationName): AppsOptions {
  const random = createPrng(seed * 4_096 + 4_086);
  const nodes = random.pick([2, 3, 3, 4]);
  const faults = random.pick([CUTS, OUTAGES, [...CUTS, ...OUTAGES]]);
  const idleMs = random.chance(0.25) ? SHORT_IDLE_MS : DAY_MS;
  const latencyMs = random.pick([0.5, 5, 20]);
  const durability = random.pick(["memory", "disk"] as const);
  return {
    integration,
    keys: seed % 5 < 2 ? "also" : "none",
    returns: seed % 5 >= 3 ? "also" : "none",
    crawlers: seed % 5 === 2 ? "also" : "none",
    nodes,
    acks: random.pick([0, 1, 1]),
    keyAcks: "all",
    calmMs: SETTLED_MS + 2_000,
    faultsMs: 8_000,
    limits: {
      auditIntervalMs: 2_000,
      regenerateGraceMs: 3_000,
      // Some runs leave the fault model.
      goneAfterMs: random.chance(0.15) ? 2_000 : DEFAULT_LIMITS.goneAfterMs,
    },
    keepsNodeIds: random.chance(0.5),
    seedsMax: nodes,
    isReadinessIgnored: random.chance(0.7),
    ...(random.chance(0.5) && { disks: { durability, latencyMs: 2, jitterMs: 2, failureRate: 0 } }),
    network: { latencyMs, jitterMs: latencyMs, bytesPerMs: 100_000, dialFailureRate: 0 },
    nemesis: {
      weights: Object.fromEntries(faults.map((name) => [name, random.range(0, 3)])),
      pauseMs: random.pick([800, 2_500]),
      durationMsMax: random.pick([2_000, 8_000]),
      pauseMsMax: 8_000,
      jumpMsMax: 0,
      areClocksFarOff: false,
      isSealed: true,
      nodesMax: nodes,
    },
    users: {
      browsers: 3,
      pauseMs: random.pick([200, 400]),
      thinkMs: random.pick([0, 20]),
      burstRate: random.pick([0, 0.05]),
      logoutRate: random.pick([0.02, 0.15]),
      revokeRate: random.pick([0, 0.05]) * Number(INTEGRATIONS[integration].canRevoke),
      regenerateShare: INTEGRATIONS[integration].canRegenerate ? 0.4 : 0,
      stickiness: random.pick([0, 0, 0.7]),
      absenceRate: idleMs < DAY_MS ? 0.04 : 0,
      writeRate: 0.5,
      abortRate: random.pick([0, 0.2]),
      prefetchRate: random.pick([0, 0.2]),
      absenceMs: SHORT_IDLE_MS,
      idleMs,
    },
  };
}
