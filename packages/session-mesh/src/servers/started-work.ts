/**
 * The asynchronous work that some functions have begun. A signal listener need not return its
 * promise, as Next's does not while it waits for `after()`. The event loop cannot tell that work
 * from a pool or an interval that never ends.
 */
import { AsyncLocalStorage, AsyncResource, createHook } from "node:async_hooks";
import { Server } from "node:net";

interface Resource {
  hasRef?(): boolean | undefined;
}

/** Watches from `run` until `stop`. That slows every promise, so use it only for a shutdown. */
export class StartedWork {
  readonly #context = new AsyncLocalStorage<true>();
  readonly #pending = new Map<number, Resource>();
  #stop: (() => void) | undefined;
  #isUnseen = false;

  /** Whether a promise, a file operation, or a timer or socket that keeps Node alive is left. */
  get isPending(): boolean {
    if (this.#isUnseen) return true;
    return [...this.#pending.values()].some((resource) => resource.hasRef?.() ?? true);
  }

  /** Calls `begin`, and counts all that follows from it. */
  run<T>(begin: () => T): T {
    if (process.versions["bun"] === undefined) {
      this.#stop ??= this.#watch();
      return this.#context.run(true, begin);
    }
    // Bun has no async hooks. There, work whose promise was not returned counts as running until
    // the process has nothing left to do.
    const result = begin();
    if (!(result instanceof Promise)) this.#isUnseen = true;
    return result;
  }

  stop(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #watch(): () => void {
    const done = (id: number): void => void this.#pending.delete(id);
    const init = (id: number, type: string, _trigger: number, resource: Resource): void => {
      // Other resources end only when they are collected.
      const isWork = type === "PROMISE" || type.startsWith("FSREQ") || "hasRef" in resource;
      if (isWork && this.#context.getStore()) this.#pending.set(id, resource);
    };
    const hook = createHook({ init, destroy: done, promiseResolve: done }).enable();
    // The callback of `server.close` would run in the context of the last connection.
    const { close } = Server.prototype;
    Server.prototype.close = function (callback) {
      return close.call(this, callback && AsyncResource.bind(callback));
    };
    return () => {
      hook.disable();
      Server.prototype.close = close;
    };
  }
}
