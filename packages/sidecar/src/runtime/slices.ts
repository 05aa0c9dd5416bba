/**
 * Runs long work in slices, so that other clients are served in between. Work is a generator that
 * yields nothing where it may be interrupted, or a promise that it has to wait for. One waiting job
 * continues in each iteration of the event loop, the oldest first.
 */
import type { Millis } from "session-mesh";

/** How long work may keep others waiting at a time. */
const SLICE_MS: Millis = 8;

/** Work in steps that finally returns a `T`. */
export type Steps<T> = Generator<Promise<unknown> | undefined, T>;

/** Runs the first slice at once. If the work is not done by then, the rest runs in later iterations. */
export function inSlices<T>(steps: Steps<T>): T | Promise<T> {
  const step = doSlice(steps);
  if (step.done) return step.value;
  const job = { steps, awaited: step.value, isTakenOver: false };
  const result = finish(job);
  jobs.set(result, job);
  return result;
}

interface Job<T> {
  readonly steps: Steps<T>;
  /** The promise that the job's first slice yielded, if any. */
  readonly awaited: Promise<unknown> | undefined;
  isTakenOver: boolean;
}

const jobs = new WeakMap<Promise<unknown>, Job<unknown>>();

/**
 * Waits for a result. If `inSlices` has just returned it, the remaining steps become the caller's,
 * and the promise never settles.
 */
export function* takeOver<T>(result: T | Promise<T>): Steps<T> {
  if (!(result instanceof Promise)) return result;
  const job = jobs.get(result) as Job<T> | undefined;
  if (job) {
    job.isTakenOver = true;
    yield job.awaited;
    return yield* job.steps;
  }
  let value: T | undefined;
  yield result.then((settled: T) => (value = settled));
  return value as T;
}

/** When the slice that begins now is over, in `performance.now()`. */
export function sliceEndMs(): Millis {
  return performance.now() + SLICE_MS;
}

const waiting: (() => void)[] = [];

/** Resolves when the caller may continue its long work. */
export function nextIteration(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    if (waiting.length === 1) setImmediate(resumeNext);
  });
}

function resumeNext(): void {
  waiting.shift()?.();
  if (waiting.length > 0) setImmediate(resumeNext);
}

async function finish<T>(job: Job<T>): Promise<T> {
  const { steps } = job;
  // The caller gets its chance to take the job over.
  await Promise.resolve();
  if (job.isTakenOver) return new Promise(() => {});
  for (let next = job.awaited; ;) {
    try {
      await (next ?? nextIteration());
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
