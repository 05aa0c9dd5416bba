/**
 * Counters in a session. A counter is a plain number whose changes are committed as increments, so
 * concurrent changes add up (M8).
 */
import { declareCounter, resetCounter, type Snapshot } from "@session-mesh/core";
import { errorText } from "../messages/mesh-error.js";

/** A counter in a session. Its changes are committed with the session. */
export interface CounterHandle {
  /** The current value, including uncommitted changes; 0 if the counter does not exist. */
  readonly value: number;
  /** Adds `by`, and returns the new value. */
  increment(by?: number): number;
  /** Subtracts `by`, and returns the new value. */
  decrement(by?: number): number;
  /** Resets the counter to 0, as an assignment of 0 does. Concurrent increments are kept. */
  reset(): void;
}

/** The counter at `path`; objects on the way to it are made when it is first changed. */
export function counterAt(path: readonly string[], snapshot: () => Snapshot): CounterHandle {
  if (path.length === 0 || path.some((part) => typeof part !== "string")) {
    throw new TypeError(errorText("SM_COUNTER_PATH", {}));
  }
  const name = path.at(-1) as string;
  const read = (): number => {
    const value = ownProperty(parentOf(snapshot().value, path, false), name);
    return typeof value === "number" ? value : 0;
  };
  const write = (value: number): number => {
    setOwn(parentOf(snapshot().value, path, true) as object, name, value);
    return value;
  };
  const add = (by: number): number => {
    if (!Number.isFinite(by)) {
      throw new TypeError(errorText("SM_COUNTER_AMOUNT", { amount: String(by) }));
    }
    const total = read() + by;
    const countsToZero = total === 0 && by !== 0;
    declareCounter(snapshot(), path, !countsToZero);
    return write(total);
  };
  return {
    get value() {
      return read();
    },
    increment: (by = 1) => add(by),
    decrement: (by = 1) => add(-by),
    reset() {
      resetCounter(snapshot(), path);
      write(0);
    },
  };
}

/** The object that holds the last part of `path`. */
function parentOf(
  root: object,
  path: readonly string[],
  createsMissing: boolean,
): object | undefined {
  let parent: object = root;
  for (const part of path.slice(0, -1)) {
    const next = ownProperty(parent, part);
    if (typeof next === "object" && next !== null) parent = next;
    else if (!createsMissing) return undefined;
    else {
      const made = {};
      setOwn(parent, part, made);
      parent = made;
    }
  }
  return parent;
}

function ownProperty(parent: object | undefined, name: string): unknown {
  if (parent === undefined || !Object.hasOwn(parent, name)) return undefined;
  return (parent as Record<string, unknown>)[name];
}

/** Sets an own property, even one called `__proto__`. */
export function setOwn(parent: object, name: string, value: unknown): void {
  // The property of a sealed object can be assigned, but not defined again.
  if (Object.isSealed(parent) && Object.hasOwn(parent, name) && Reflect.set(parent, name, value))
    return;
  Object.defineProperty(parent, name, {
    value,
    writable: true,
    enumerable: true,
    configurable: true,
  });
}
