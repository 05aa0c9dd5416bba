/**
 * Draws a seed's cluster, network, limits and faults. Each fault has its own rate, and about half
 * are off. Most runs are short, and a few are long enough for slow timers.
 */
import {
  createPrng,
  DEFAULT_LIMITS,
  type Limits,
  type Millis,
  type Prng,
} from "@session-mesh/core";
import type { ClusterOptions, Seeding } from "./world/cluster.js";
import { FAULTS, type NemesisOptions } from "./faults/nemesis.js";
import type { NetworkOptions } from "./world/network.js";
import { type Override, overridden } from "./override.js";
import type { BulkSessionsOptions } from "./users/bulk-sessions.js";
import {
  ABSENT_USERS,
  OVERFLOWING_USERS,
  CUT_CROSSING_USERS,
  drawCrowd,
  drawWorkload,
  drawWorkloadLimits,
  UNDATED,
  type WorkloadOptions,
} from "./users/workload-draw.js";

/** The options that a seed draws. */
export interface SwarmOptions extends ClusterOptions {
  readonly nodes: number;
  readonly faultsMs: Millis;
  readonly network: NetworkOptions;
  readonly nemesis: NemesisOptions;
  readonly workload: WorkloadOptions;
  /** Sessions that nobody reads, beside those of the users. */
  readonly bulkSessions?: BulkSessionsOptions;
  /** How far clocks are off at most, and how fast they drift. */
  readonly clockErrorMsMax: Millis;
  readonly driftMax: number;
  /** How far the clock of one machine is off from its first start on, beyond the margin. */
  readonly wrongClock?: { readonly machine: string; readonly offsetMs: Millis };
}

type DiskSettings = NonNullable<ClusterOptions["disks"]>;

/** The share of seeds in which all users change one session, on both sides of cuts. */
const CROWD_RATE = 0.1;

/** The share of seeds in which all queues overflow again and again. */
const OVERFLOW_RATE = 0.08;

/** The share of seeds in which users stay away for longer than their sessions live. */
const ABSENCE_RATE = 0.06;

/** The share of seeds with cuts that outlast sessions, and users on both sides. */
const CUT_CROSSING_RATE = 0.08;

/**
 * The share of runs with long-lived sessions in which one clock is wrong from the start, and its
 * error.
 */
const WRONG_CLOCK_RATE = 0.05;
const WRONG_MS: Millis = 180_000;

/** The share of seeds with hundreds of sessions, and the link speed in half of them. */
const BULK_RATE = 0.08;
const SLOW_BYTES_PER_MS = 50;

const TINY_QUEUES: Partial<Limits> = {
  changeLogEntriesMax: 5,
  changeLogBytesMax: 1_000,
  pushWindowBytesMax: 300,
  pushBatchBytesMax: 300,
  syncChunkBytesMax: 300,
};

/** The ways to configure seeds. Common ones appear twice. */
const SEEDINGS: readonly Seeding[] = ["first", "first", "itself", "name", "others", "others"];

/** The share of seeds whose balancer sends requests to any running process, ready or not. */
const PLAIN_BALANCER_RATE = 0.3;

/** The highest weight of a fault. */
const WEIGHT_MAX = 4;

/** The smallest clock margin. It covers the drift in a run and the delay of a heartbeat. */
const MARGIN_MS_MIN: Millis = 1_500;

/** A clock that is an hour off would end sessions with a shorter lifetime. */
const FAR_OFF_LIFE_MS_MIN: Millis = 86_400_000;

/** Draws the options of a seed. */
export function drawOptions(seed: number): SwarmOptions {
  const random = createPrng(seed * 4_096 + 4_037);
  const drawn = overridden(drawSituation(seed), drawScale(random));
  const isReadGradually = random.chance(0.7) && drawn.workload.accounts === 0;
  if (!drawn.disks) return drawn;
  const disks = { ...drawn.disks, isReadGradually, hasNoJournal: random.chance(0.15) };
  const journal = random.chance(0.7) && { journalBytesMax: random.range(500, 40_000) };
  return { ...drawn, disks, limits: { ...drawn.limits, ...journal } };
}

/** Workers that share a computer, and now and then a large difference, which may travel slowly. */
function drawScale(random: Prng): Override<SwarmOptions> {
  const sharing = { workers: random.pick([1, 1, 2, 3]), areDeadlinesFixed: random.chance(0.5) };
  if (!random.chance(BULK_RATE)) return sharing;
  return {
    ...sharing,
    bulkSessions: { perWave: random.range(40, 160), waves: random.range(2, 5) },
    limits: { rangeChunkBytesMax: random.pick([400, 1_500]) },
    ...(random.chance(0.5) && { network: { bytesPerMs: SLOW_BYTES_PER_MS } }),
  };
}

function drawSituation(seed: number): SwarmOptions {
  const drawn = drawCluster(seed);
  const random = createPrng(seed * 4_096 + 4_089);
  if (random.chance(ABSENCE_RATE)) return overridden(drawn, drawAbsences(random));
  if (random.chance(CUT_CROSSING_RATE)) return overridden(drawn, drawCutCrossing(random));
  const isLasting =
    Math.min(drawn.workload.idleMs, drawn.workload.absoluteMs) >= FAR_OFF_LIFE_MS_MIN;
  if (isLasting && random.chance(WRONG_CLOCK_RATE)) {
    return overridden(drawn, drawWrongClock(random));
  }
  // The creation time in an id is useless if clocks are far off.
  return drawn.nemesis.areClocksFarOff ? overridden(drawn, { workload: UNDATED }) : drawn;
}

/** One of two clocks is wrong all the time, or one of three. */
function drawWrongClock(random: Prng): Override<SwarmOptions> {
  const nodes = random.pick([2, 2, 3]);
  const offsetMs = random.pick([-WRONG_MS, WRONG_MS]);
  return {
    nodes,
    wrongClock: { machine: `n${random.range(1, nodes + 1)}`, offsetMs },
    nemesis: { areClocksFarOff: false, jumpMsMax: 0 },
    workload: UNDATED,
  };
}

/** Draws cuts that outlast idle sessions, with users that change sides. */
function drawCutCrossing(random: Prng): Override<SwarmOptions> {
  const deploys = random.chance(0.5) ? { crash: 1, deploy: 2 } : {};
  return {
    nodes: random.range(2, 6),
    faultsMs: 14_000,
    clockErrorMsMax: 0,
    driftMax: 0,
    limits: {
      clockMarginMs: 200,
      collectIntervalMs: 200,
      goneAfterMs: random.pick([3_000, 60_000, 60_000]),
    },
    nemesis: {
      weights: { halves: 4, isolation: 4, ...deploys },
      pauseMs: 1_500,
      durationMsMax: 8_000,
      jumpMsMax: 0,
      areClocksFarOff: false,
    },
    workload: CUT_CROSSING_USERS,
  };
}

/** Draws sessions that expire on the only side of a cut that has their last writes. */
function drawAbsences(random: Prng): Override<SwarmOptions> {
  return {
    nodes: random.range(3, 5),
    faultsMs: 14_000,
    clockErrorMsMax: 0,
    driftMax: 0,
    limits: { clockMarginMs: 200, collectIntervalMs: 200, goneAfterMs: 60_000 },
    nemesis: {
      weights: { halves: 4, isolation: 4 },
      pauseMs: 600,
      durationMsMax: 8_000,
      jumpMsMax: 0,
      areClocksFarOff: false,
    },
    workload: ABSENT_USERS,
  };
}

function drawCluster(seed: number): SwarmOptions {
  const random = createPrng(seed);
  const nodes = random.pick([2, 3, 3, 3, 3, 4, 4, 5, 6]);
  const errorMsMax = random.pick([0, 50, 5_000, 20_000]);
  const isLong = random.chance(0.06);
  const isShortLived = random.chance(0.2);
  // Sessions are dropped only after the clock margin, so some seeds have a short one.
  const isCollectedSoon = isShortLived && createPrng(seed * 4_096 + 4_093).chance(0.7);
  const clockErrorMsMax = isCollectedSoon ? Math.min(errorMsMax, 50) : errorMsMax;
  const drawn = drawWorkload(seed, { isShortLived });
  const crowds = createPrng(seed * 4_096 + 4_090);
  const isCrowded = crowds.chance(CROWD_RATE);
  const isOverflowing = !isCrowded && crowds.chance(OVERFLOW_RATE);
  const workload = {
    ...drawn,
    ...(isCrowded && drawCrowd(crowds)),
    ...(isOverflowing && OVERFLOWING_USERS),
  };
  // A clock that is an hour off ends short sessions for good. That is outside the fault model.
  const isOverSoon = workload.absoluteMs < FAR_OFF_LIFE_MS_MIN;
  const setups = createPrng(seed * 4_096 + 4_088);
  const isReadinessIgnored = setups.chance(PLAIN_BALANCER_RATE);
  return {
    nodes,
    faultsMs: isLong ? random.range(15_000, 45_000) : random.range(3_000, 9_000),
    network: drawNetwork(random),
    nemesis: {
      weights: drawWeights(random),
      pauseMs: random.pick([200, 500, 1_000, 2_500]),
      durationMsMax: random.pick([500, 2_000, isLong ? 30_000 : 6_000]),
      pauseMsMax: random.pick([500, 5_000, 60_000]),
      jumpMsMax: clockErrorMsMax,
      // Only readiness checks keep users away from a node with a wrong clock.
      areClocksFarOff: random.chance(0.5) && !isOverSoon && !isReadinessIgnored,
      isSealed: random.chance(0.5),
      nodesMax: nodes + 2,
      // Short, frequent cuts make concurrent writes meet often.
      ...(isCrowded && {
        weights: { halves: 3, isolation: 3 },
        pauseMs: 300,
        durationMsMax: 2_000,
      }),
    },
    workload,
    limits: {
      ...drawLimits(random, clockErrorMsMax),
      ...drawChunks(createPrng(seed * 4_096 + 4_091)),
      ...drawWorkloadLimits(seed),
      // Makes a new node receive the sessions of one partition in several chunks.
      ...(workload.areNeighbours && { rangeChunkBytesMax: 300 }),
      ...(isOverflowing && TINY_QUEUES),
      ...(isShortLived && { collectIntervalMs: random.range(300, 2_000) }),
      ...(isCollectedSoon && { clockMarginMs: clockErrorMsMax * 2 + MARGIN_MS_MIN }),
    },
    keepsNodeIds: random.chance(0.5),
    seeding: setups.pick(SEEDINGS),
    seedsMax: random.range(1, nodes + 1),
    isReadinessIgnored,
    clockErrorMsMax,
    driftMax: random.pick([0, 0.0001, 0.01]),
    ...(random.chance(0.4) && { disks: drawDisks(random) }),
  };
}

function drawNetwork(random: Prng): NetworkOptions {
  const latencyMs = random.pick([0.2, 1, 5, 30]);
  return {
    latencyMs,
    jitterMs: random.pick([0, latencyMs, latencyMs * 5]),
    dialFailureRate: random.pick([0, 0.05, 0.3]),
    bytesPerMs: random.pick([1_000, 100_000]),
    sendBufferBytesMax: random.pick([8_192, 65_536, 4 * DEFAULT_LIMITS.frameBytesMax]),
  };
}

function drawDisks(random: Prng): DiskSettings {
  return {
    durability: random.pick(["memory", "disk", "disk"]),
    latencyMs: random.pick([0.1, 2, 10]),
    jitterMs: random.pick([0, 5, 50]),
    failureRate: random.pick([0, 0, 0.05]),
  };
}

function drawWeights(random: Prng): Record<string, number> {
  const on = FAULTS.filter(({ isRare }) => random.chance(isRare === true ? 0.2 : 0.4));
  const weights: Record<string, number> = {};
  for (const { name, isRare } of on) {
    weights[name] = isRare === true ? 1 : random.range(1, WEIGHT_MAX + 1);
  }
  // Most seeds with an upgrade also roll it back.
  const isDeployed = "upgrade" in weights || "upgrade-digests" in weights;
  if (isDeployed && random.chance(0.7)) weights["downgrade"] = WEIGHT_MAX;
  return weights;
}

/** Some seeds have tiny limits, so that they are reached. */
function drawLimits(random: Prng, clockErrorMsMax: Millis): Partial<Limits> {
  return {
    ...(random.chance(0.9) && { auditIntervalMs: random.range(500, 4_000) }),
    ...(random.chance(0.3) && { changeLogEntriesMax: random.range(4, 40) }),
    ...(random.chance(0.3) && { changeLogBytesMax: random.range(500, 4_000) }),
    ...(random.chance(0.3) && { pushWindowBytesMax: random.range(200, 2_000) }),
    ...(random.chance(0.3) && { pushBatchBytesMax: random.range(200, 2_000) }),
    ...(random.chance(0.3) && { syncChunkBytesMax: random.range(200, 2_000) }),
    ...(random.chance(0.1) && { hotSessionsMax: random.range(1, 6) }),
    ...(random.chance(0.3) && { coldDeltasMax: random.range(0, 4) }),
    ...(random.chance(0.5) && { clockMarginMs: clockErrorMsMax * 2 + 2_000 }),
    ...(random.chance(0.5) ? drawQuickVerdicts(random) : {}),
  };
}

/** Chunks so small that a few sessions take several. */
function drawChunks(random: Prng): Partial<Limits> {
  return {
    ...(random.chance(0.3) && { rangeChunkBytesMax: random.range(200, 2_000) }),
    ...(random.chance(0.3) && { persistBatchBytesMax: random.range(200, 4_000) }),
    ...(random.chance(0.1) && { hotBytesMax: random.range(2_000, 50_000) }),
    ...(random.chance(0.5) && { listRemovalsMax: 1 }),
  };
}

/** Short timers, so that members are suspected and given up in short runs too. */
function drawQuickVerdicts(random: Prng): Partial<Limits> {
  return {
    heartbeatIntervalMs: 250,
    suspectFloorMs: random.pick([500, 2_000]),
    suspicionMs: random.range(300, 1_000),
    goneAfterMs: random.chance(0.7) ? random.range(500, 2_500) : random.range(2_500, 60_000),
  };
}
