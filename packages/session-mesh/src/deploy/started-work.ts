/**
 * The asynchronous work that some functions have begun. A signal listener need not return its
 * promise, as Next's does not while it waits for `after()`. The event loop cannot tell that work
 * from a pool or an interval that never ends.
 */
import { AsyncLocalStorage, AsyncResource, createHook } from "node:async_hooks";
import { Server } from "node:net";

/** Watches from `run` until `stop`. That slows every promise, so use it only for a shutdown. */
export class StartedWork {
  readonly #context = new AsyncLocalStorage<true>();
  readonly #pending = new Set<number>();
  #stop: (() => void) | undefined;

  /** Whether a promise is left. A timer alone is no work: it may be a watchdog that ends in failure. */
  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Calls `begin`, and counts all that follows from it. */
  run<T>(begin: () => T): T {
    // Bun has no async hooks, and warns of their use.
    if (process.versions["bun"] === undefined) this.#stop ??= this.#watch();
    return this.#context.run(true, begin);
  }

  stop(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #watch(): () => void {
    const done = (id: number): void => void this.#pending.delete(id);
    const init = (id: number, type: string): void => {
      if (type === "PROMISE" && this.#context.getStore()) this.#pending.add(id);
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
