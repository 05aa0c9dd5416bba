/**
 * The asynchronous work that some functions have begun. A signal listener need not return its
 * promise, as Next's does not while it waits for `after()`. The event loop cannot tell that work
 * from a pool or an interval that never ends.
 */
import { AsyncLocalStorage, AsyncResource, createHook } from "node:async_hooks";
import { Server as HttpServer } from "node:http";
import { Server } from "node:net";

interface Resource {
  hasRef?(): boolean | undefined;
}

/** One runtime's way to see work. It watches from its creation until `stop`. */
interface Watch {
  isPending(): boolean;
  hasTimer(): boolean;
  run<T>(begin: () => T): T;
  stop(): void;
}

const { Bun: bun } = globalThis as { Bun?: { gc(isSynchronous: boolean): void } };

/** Bun runs this many times as long between two collections as the last one took. */
const COLLECTION_PAUSE = 10;

/** Watches from `run` until `stop`. That slows the process, so use it only for a shutdown. */
export class StartedWork {
  #watch: Watch | undefined;
  #unbind: (() => void) | undefined;

  /** Whether a promise, a file operation, or a timer or socket that keeps Node alive is left. */
  get isPending(): boolean {
    return this.#watch?.isPending() ?? false;
  }

  /** Whether a timer that keeps Node alive is among that work. */
  get hasTimer(): boolean {
    return this.#watch?.hasTimer() ?? false;
  }

  /** Calls `begin`, and counts all that follows from it. */
  run<T>(begin: () => T): T {
    this.#unbind ??= bindCloseCallbacks(bun ? HttpServer.prototype : Server.prototype);
    this.#watch ??= bun ? watchContexts(() => bun.gc(true)) : watchResources();
    return this.#watch.run(begin);
  }

  stop(): void {
    this.#watch?.stop();
    this.#unbind?.();
    this.#watch = this.#unbind = undefined;
  }
}

/** The callback of `server.close` would run in the context of the last connection. */
function bindCloseCallbacks(prototype: Server): () => void {
  const { close } = prototype;
  prototype.close = function (callback) {
    return close.call(this, callback && AsyncResource.bind(callback));
  };
  return () => void (prototype.close = close);
}

function watchResources(): Watch {
  const context = new AsyncLocalStorage<true>();
  const pending = new Map<number, Resource>();
  const timers = new WeakSet<Resource>();
  const done = (id: number): void => void pending.delete(id);
  const init = (id: number, type: string, _trigger: number, resource: Resource): void => {
    // Other resources end only when they are collected.
    const isWork = type === "PROMISE" || type.startsWith("FSREQ") || "hasRef" in resource;
    if (!isWork || !context.getStore()) return;
    pending.set(id, resource);
    if (type === "Timeout") timers.add(resource);
  };
  const hook = createHook({ init, destroy: done, promiseResolve: done }).enable();
  return {
    isPending: () => [...pending.values()].some((resource) => resource.hasRef?.() ?? true),
    hasTimer: () => [...pending.values()].some((each) => timers.has(each) && each.hasRef?.()),
    run: (begin) => context.run(true, begin),
    stop: () => void hook.disable(),
  };
}

/**
 * Bun has no async hooks. But whatever can still continue holds on to its context, so the work is
 * over once that context has been collected.
 */
function watchContexts(collect: () => void): Watch {
  const context = new AsyncLocalStorage<object | undefined>();
  let contexts: WeakRef<object>[] = [];
  let timers: (NodeJS.Timeout & { _destroyed?: boolean })[] = [];
  let collectsAtMs = 0;
  const run = <T>(begin: () => T): T => {
    const own = {};
    contexts.push(new WeakRef(own));
    return context.run(own, begin);
  };
  // A timer would hold its context even when it is cleared or unreferenced.
  const apply = (start: typeof setTimeout, _: unknown, args: Parameters<typeof start>): unknown => {
    const [callback, ...rest] = args;
    if (!context.getStore() || typeof callback !== "function") return start(...args);
    const fire = function (this: unknown, ...given: unknown[]): void {
      run(() => Reflect.apply(callback, this, given));
    };
    timers.push(context.run(undefined, () => start(fire, ...rest)));
    return timers.at(-1);
  };
  const originals = { setTimeout, setInterval };
  for (const [name, start] of Object.entries(originals)) {
    Reflect.set(globalThis, name, new Proxy(start, { apply }));
  }
  const isPending = (): boolean => {
    timers = timers.filter((timer) => !timer._destroyed);
    if (timers.some((timer) => timer.hasRef())) return true;
    const startedAtMs = performance.now();
    if (contexts.length > 0 && startedAtMs >= collectsAtMs) {
      collect();
      collectsAtMs = performance.now() + (performance.now() - startedAtMs) * COLLECTION_PAUSE;
      contexts = contexts.filter((own) => own.deref());
    }
    return contexts.length > 0;
  };
  const stop = (): void => void Object.assign(globalThis, originals);
  // The timers of node:timers/promises cannot be told from other work here.
  return { isPending, hasTimer: isPending, run, stop };
}
