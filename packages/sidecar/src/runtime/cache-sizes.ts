/** The sizes of the sidecar's own caches, which shrink in a small process as the node's limits do. */
import { processMemory } from "session-mesh/internal";

/**
 * In a process with this much heap and memory, the caches have their full sizes, about 200 MB in
 * all.
 */
const HEAP_BYTES = 1024 ** 3;
const TOTAL_BYTES = 2 * 1024 ** 3;

const { heapBytes, totalBytes } = processMemory();
const SHARE = Math.min(1, heapBytes / HEAP_BYTES, totalBytes / TOTAL_BYTES);

/** The size, in entries or bytes, that a cache of this full size has in this process. */
export function cacheSize(fullSize: number): number {
  return Math.ceil(fullSize * SHARE);
}
