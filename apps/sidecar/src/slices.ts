/**
 * Runs long work in slices, so that other clients are served in between. Work is a generator that
 * yields nothing where it may be interrupted, or a promise that it has to wait for. One waiting job
 * continues in each turn of the event loop, the oldest first.
 */
import type { Millis } from "session-mesh";

/** How long work may keep others waiting at a time. */
const SLICE_MS: Millis = 8;

/** Work that gives a `T` in the end. */
export type Steps<T> = Generator<Promise<unknown> | undefined, T>;

/** Does work at once where it is short, else a slice now and the rest in the turns to come. */
export function inSlices<T>(steps: Steps<T>): T | Promise<T> {
  const step = doSlice(steps);
  return step.done ? step.value : finish(steps, step.value);
}

/** When the slice that begins now is over, in `performance.now()`. */
export function sliceEndMs(): Millis {
  return performance.now() + SLICE_MS;
}

const waiting: (() => void)[] = [];

/** Resolves when it is the caller's turn to go on with long work. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    if (waiting.length === 1) setImmediate(giveTurn);
  });
}

function giveTurn(): void {
  waiting.shift()?.();
  if (waiting.length > 0) setImmediate(giveTurn);
}

async function finish<T>(steps: Steps<T>, awaited: Promise<unknown> | undefined): Promise<T> {
  for (let next = awaited; ;) {
    try {
      await (next ?? nextTurn());
    } catch (failure) {
      // Runs the work's `finally` blocks, which release its keys.
      steps.throw(failure);
      throw failure;
    }
    const step = doSlice(steps);
    if (step.done) return step.value;
    next = step.value;
  }
}

function doSlice<T>(steps: Steps<T>): IteratorResult<Promise<unknown> | undefined, T> {
  const endMs = sliceEndMs();
  for (;;) {
    const step = steps.next();
    if (step.done || step.value !== undefined || performance.now() >= endMs) return step;
  }
}
