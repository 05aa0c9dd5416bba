/**
 * Finds the HTTP servers of a framework that does not expose them. Node reports the server with
 * each request.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Server } from "node:http";
import type { Millis } from "@session-mesh/core";
import { ServerCloser } from "./server-closer.js";

const CHANNEL = "http.server.request.start";

const OURS = Symbol.for("session-mesh.server");

/** Marks a server of this package, which must stay open during the drain. */
export function ownServer<T extends object>(server: T): T {
  return Object.assign(server, { [OURS]: true });
}

/** Closes every other server of this process that has had a request. */
export class FrameworkServers {
  readonly #closers = new Map<Server, ServerCloser>();
  #isAnnounced = false;

  constructor() {
    subscribe(CHANNEL, this.#onRequest);
  }

  /** False once the framework has closed one of them. */
  get isListening(): boolean {
    return [...this.#closers.values()].every((closer) => closer.isListening);
  }

  announce(): void {
    this.#isAnnounced = true;
    for (const closer of this.#closers.values()) closer.announce();
  }

  async close(deadlineMs: Millis): Promise<void> {
    this.announce();
    await Promise.all([...this.#closers.values()].map((closer) => closer.close(deadlineMs)));
  }

  /** Stops watching. */
  detach(): void {
    unsubscribe(CHANNEL, this.#onRequest);
    for (const closer of this.#closers.values()) closer.detach();
  }

  /** Comes before the server's own event, so a new closer sees this request too. */
  readonly #onRequest = (message: unknown): void => {
    const { server } = message as { server: Server };
    if (OURS in server || this.#closers.has(server)) return;
    const closer = new ServerCloser(server);
    if (this.#isAnnounced) closer.announce();
    this.#closers.set(server, closer);
  };
}
