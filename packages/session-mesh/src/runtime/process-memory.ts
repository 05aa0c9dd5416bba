/** The limits on memory that fit this process, and a warning for those that were set higher. */
import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { type Bytes, DEFAULT_LIMITS, type Limits } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { cgroupMemoryBytes } from "./cgroup-memory.js";

const KIB = 1_024;
const MIB = 1_024 * KIB;

/** How much memory a process can use. */
export interface ProcessMemory {
  /** V8 ends the process when its heap reaches this size. */
  readonly heapBytes: Bytes;
  /** The memory of its container, or else of its machine. */
  readonly totalBytes: Bytes;
}

/**
 * The default of each limit as a share of the heap and of all memory. The rest belongs to the app
 * and the garbage collector. Packed sessions lie outside the heap, but a small heap is the only
 * sign of a small process that some platforms give.
 */
const SHARES = {
  hotBytesMax: { heap: 1 / 6, total: 1 / 10 },
  sessionsBytesMax: { heap: 1 / 2, total: 1 / 4 },
  tombstonesBytesMax: { heap: 1 / 16, total: 1 / 16 },
  changeLogBytesMax: { heap: 1 / 32, total: 1 / 32 },
} as const satisfies Partial<Record<keyof Limits, object>>;

type MemoryLimit = keyof typeof SHARES;

const MEMORY_LIMITS = Object.keys(SHARES) as MemoryLimit[];

/**
 * How much of the heap allows one more request to wait. A waiting Express request holds up to 20 KiB,
 * so these queues fill at most a third of the heap, even all at once.
 */
const HEAP_PER_WAITER = {
  ackWaitersMax: 128 * KIB,
  pullsMax: 256 * KIB,
  tokenWaitersMax: 256 * KIB,
} as const satisfies Partial<Record<keyof Limits, Bytes>>;

const WAITER_LIMITS = Object.keys(HEAP_PER_WAITER) as (keyof typeof HEAP_PER_WAITER)[];

/** A limit that was set by hand is too high above this multiple of its share. */
const TOLERANCE = 2;

/** The heap limit of this process, and the memory of its container or machine. */
export function processMemory(): ProcessMemory {
  // Without a container this is 0, undefined or 2^64, depending on Node and the kernel.
  const containerBytes = process.constrainedMemory?.() || Number.POSITIVE_INFINITY;
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    totalBytes: Math.min(containerBytes, cgroupMemoryBytes(), totalmem()),
  };
}

function shareOf(limit: MemoryLimit, { heapBytes, totalBytes }: ProcessMemory): Bytes {
  const { heap, total } = SHARES[limit];
  return Math.max(1, Math.floor(Math.min(heapBytes * heap, totalBytes * total) / MIB)) * MIB;
}

/** {@link DEFAULT_LIMITS}, lowered where the process is too small for them. */
export function defaultLimitsFor(memory: ProcessMemory): Limits {
  const limits = { ...DEFAULT_LIMITS };
  for (const limit of MEMORY_LIMITS) {
    limits[limit] = Math.min(limits[limit], shareOf(limit, memory));
  }
  const heapBytes = Math.min(memory.heapBytes, memory.totalBytes / 2);
  for (const limit of WAITER_LIMITS) {
    limits[limit] = Math.min(limits[limit], Math.ceil(heapBytes / HEAP_PER_WAITER[limit]));
  }
  return limits;
}

/** A log line for each limit that the process would not survive. */
export function limitsTooHighFor(memory: ProcessMemory, limits: Limits): string[] {
  return MEMORY_LIMITS.filter((limit) => limits[limit] > TOLERANCE * shareOf(limit, memory)).map(
    (limit) =>
      logLine("SM_LIMIT_ABOVE_MEMORY", {
        limit,
        value: Math.round(limits[limit] / MIB),
        heap: Math.round(memory.heapBytes / MIB),
        total: Math.round(memory.totalBytes / MIB),
        fitting: shareOf(limit, memory),
      }),
  );
}
