/**
 * Finds the request that express-openid-connect saves for, since it gives its store only the data.
 * If that save fails after `writeHead`, Express would close the connection without an answer.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";

const STARTED = "http.server.request.start";
const FINISHED = "http.server.response.finish";

/** Node does not report an aborted response. They are looked for from this many responses on. */
const SWEEP_FROM_COUNT = 64;

/** The unfinished responses of this process, for as long as a store may need them. */
export class OpenResponses {
  /** Each with its connection, since a failed `pipeline(req, …)` sets `req.socket` to null. */
  readonly #responses = new Map<ServerResponse, Socket | undefined>();
  #sweepAtCount = SWEEP_FROM_COUNT;
  #isWatching = false;
  #isNeeded: boolean | undefined;
  #isOpen = false;

  /** The store's first call may already be a save that fails, so watching begins before it. */
  watchUntil(closed: Promise<void>): void {
    this.#isOpen = true;
    this.#update();
    void closed.then(() => {
      this.#isOpen = false;
      this.#update();
    });
  }

  /** Notes which library uses the store. It may serve express-openid-connect beside another. */
  noteCaller({ isOpenId }: { isOpenId: boolean }): void {
    this.#isNeeded ||= isOpenId;
    this.#update();
  }

  /** The request whose session is `data`, if it is too late for the application's error page. */
  answeredRequestOf(data: object): IncomingMessage | undefined {
    for (const { headersSent, req } of this.#responses.keys()) {
      // The application chooses the name of the session's property.
      if (headersSent && "oidc" in req && Object.values(req).includes(data)) return req;
    }
    return undefined;
  }

  #update(): void {
    const isWatching = this.#isOpen && this.#isNeeded !== false;
    if (isWatching === this.#isWatching) return;
    this.#isWatching = isWatching;
    const change = isWatching ? subscribe : unsubscribe;
    change(STARTED, this.#onStarted);
    change(FINISHED, this.#onFinished);
    this.#responses.clear();
  }

  readonly #onStarted = (message: unknown): void => {
    const started = message as { response: ServerResponse; socket?: Socket };
    const responses = this.#responses.set(started.response, started.socket);
    if (responses.size < this.#sweepAtCount) return;
    for (const [response, socket] of responses)
      if (socket?.destroyed ?? true) responses.delete(response);
    this.#sweepAtCount = Math.max(SWEEP_FROM_COUNT, 2 * responses.size);
  };

  readonly #onFinished = (message: unknown): void => {
    this.#responses.delete((message as { response: ServerResponse }).response);
  };
}
