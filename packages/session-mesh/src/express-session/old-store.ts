/** The store that an app moves away from, or back to, with promises and a deadline. */
import type { Millis } from "@session-mesh/core";
import type { SessionData, Store } from "express-session";
import { errorText } from "../messages/mesh-error.js";

/** Redis clients queue commands for as long as their server is away. */
const ANSWER_MS: Millis = 2_000;

/** The methods of an express-session store that a migration calls. */
export type OtherStore = Pick<Store, "get" | "set" | "destroy" | "touch">;

type Done<T> = (error: unknown, result?: T) => void;

/** Every call rejects if the store fails or does not answer in time. */
export class OldStore {
  readonly #store: OtherStore;

  constructor(store: OtherStore) {
    this.#store = store;
  }

  async get(sid: string): Promise<SessionData | null> {
    return (await call<SessionData | null>((done) => this.#store.get(sid, done))) ?? null;
  }

  async set(sid: string, data: SessionData): Promise<void> {
    await call((done) => this.#store.set(sid, data, done));
  }

  async touch(sid: string, data: SessionData): Promise<void> {
    await call((done) =>
      this.#store.touch ? this.#store.touch(sid, data, done as () => void) : done(null),
    );
  }

  async destroy(sid: string): Promise<void> {
    await call((done) => this.#store.destroy(sid, done));
  }
}

function call<T>(work: (done: Done<T>) => void): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      reject(new Error(errorText("SM_OLD_STORE", { reason }), { cause }));
    };
    const timer = setTimeout(fail, ANSWER_MS, `no answer within ${ANSWER_MS} ms`).unref();
    work((error, result) => {
      clearTimeout(timer);
      // express-session takes this code to mean that there is no such session.
      const isMissing = (error as NodeJS.ErrnoException | null)?.code === "ENOENT";
      if (error && !isMissing) fail(error);
      else resolve(result);
    });
  });
}
