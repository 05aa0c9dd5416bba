/** Finds the places where the product calls a library, and makes one of them fail. */
import { relative } from "node:path";
import { fileURLToPath } from "node:url";

type Call = (this: unknown, ...args: unknown[]) => unknown;

/** What a call does when it fails. `proceed` makes the real call. */
export type Failure = (target: never, proceed: () => unknown) => unknown;

const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));

/** Each place as `file:line function`. */
const reached = new Set<string>();

let failingPlace: string | undefined;

export const throws: Failure = () => {
  throw Object.assign(new Error("EIO: i/o error"), { code: "EIO" });
};

export const rejects: Failure = async (target, proceed) => throws(target, proceed);

/** Wraps a function or a constructor. Calls by tests and by other libraries never fail. */
export function failable<T>(name: string, real: T, failure: Failure): T {
  const attempt = (target: unknown, proceed: () => unknown, trap: Function): unknown => {
    const caller = callerOf(trap);
    if (caller === undefined) return proceed();
    reached.add(`${caller} ${name}`);
    if (failingPlace !== `${caller} ${name}`) return proceed();
    failingPlace = undefined;
    return failure(target as never, proceed);
  };
  const apply = (call: Call, target: unknown, args: unknown[]): unknown =>
    attempt(target, () => call.apply(target, args), apply);
  const construct = (call: Call, args: unknown[]): object =>
    attempt(undefined, () => Reflect.construct(call, args), construct) as object;
  return new Proxy(real as Call, { apply, construct }) as T;
}

/** Wraps methods in place. */
export function failMethods<T extends object>(target: T, failures: Record<string, Failure>): T {
  for (const [name, failure] of Object.entries(failures)) {
    Reflect.set(target, name, failable(name, Reflect.get(target, name), failure));
  }
  return target;
}

/**
 * Runs a job undisturbed, and then once for each place that it reaches, with that place failing once.
 * Vitest fails the run if an error reaches the event loop. Returns what went wrong, by place.
 */
export async function failEachCall(files: RegExp, job: () => Promise<void>): Promise<string[]> {
  await job();
  const problems: string[] = [];
  let failedCount = 0;
  // The set grows while this loop runs, as failures lead to further calls.
  for (const place of reached) {
    if (!files.test(place) || tried.has(place)) continue;
    failingPlace = place;
    await job().catch((error: unknown) => problems.push(`${place}: ${String(error)}`));
    if (failingPlace === undefined) {
      tried.add(place);
      failedCount += 1;
    }
    failingPlace = undefined;
  }
  return failedCount === 0 ? ["no call failed"] : problems;
}

/** The places that were made to fail. */
export const tried = new Set<string>();

function callerOf(trap: Function): string | undefined {
  const trace = { stack: "" };
  Error.captureStackTrace(trace, trap);
  const place = /(\/[^\s()]+:\d+):\d+\)?$/.exec(trace.stack.split("\n")[1] ?? "")?.[1];
  const file = relative(ROOT, place ?? "/");
  return /^(packages|apps)\/[^/]+\/src\//.test(file) ? file : undefined;
}
