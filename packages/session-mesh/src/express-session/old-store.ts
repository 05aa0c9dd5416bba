/** The store that an app moves away from, or back to, with promises and a deadline. */
import type { Millis } from "@session-mesh/core";
import type { SessionData, Store } from "express-session";
import { errorText } from "../messages/mesh-error.js";
import { expiryOf } from "./stored-session.js";

/** Redis clients queue commands for as long as their server is away. */
const ANSWER_MS: Millis = 2_000;

/** Listing reads the whole store. */
const LIST_MS: Millis = 60_000;

/** koa-session keeps a session this much longer than its cookie. */
export const KOA_GRACE_MS: Millis = 10_000;

/** The cookie field with a session's absolute end, after which it must not be adopted again. */
const ENDS_AT = "meshEndsAtMs";

/** A session of Koa has no cookie, and hides names that begin with an underscore. */
const KOA_ENDS_AT = `_${ENDS_AT}`;

/** The methods of an express-session store that a migration calls. */
export type OtherStore = Pick<Store, "get" | "set" | "destroy" | "touch">;

/** The methods of a koa-session store. They get no `ctx`, since some copies are made after a request. */
export interface KoaStore {
  get(key: string, maxAge: never, options: never): unknown;
  set(key: string, session: never, maxAge: never, options: never): unknown;
  destroy(key: string, options: never): unknown;
}

/** A session of the old store. */
export interface OldSession {
  readonly data: SessionData;
  readonly endsAtMs: Millis;
}

type OldStoreCallback<T> = (error: unknown, result?: T) => void;

/** Every call rejects if the store fails or does not answer in time. */
export class OldStore {
  readonly #store: OtherStore;
  readonly #hasKoaCalled: () => boolean;

  constructor(store: OtherStore | KoaStore, hasKoaCalled: () => boolean) {
    this.#store = store as OtherStore;
    this.#hasKoaCalled = hasKoaCalled;
  }

  /** Both kinds of store have the same methods, so only the caller tells them apart. */
  get #isOfKoa(): boolean {
    const store = this.#store;
    if (!this.#hasKoaCalled() || "createSession" in store) return false;
    const takesCallbacks = store.get.length === 2 && store.destroy.length === 2;
    return !takesCallbacks;
  }

  async get(sid: string): Promise<OldSession | undefined> {
    const found = await (this.#isOfKoa
      ? this.#askKoa<SessionData | null>("get", sid, undefined, { rolling: false })
      : call<SessionData | null>((done) => this.#store.get(sid, done)));
    return found ? this.#toSession(found) : undefined;
  }

  /** Every session with its id, or undefined if the store cannot tell. */
  async all(): Promise<(readonly [string, OldSession])[] | undefined> {
    const store = this.#store as Store;
    if (!("createSession" in store) || !store.all) return undefined;
    const listed = (await call<object | null>((done) => store.all?.(done), LIST_MS)) ?? [];
    // connect-redis gives a list and adds `id`. Other stores give an object, or no ids at all.
    const entries: [string, SessionData][] = Array.isArray(listed)
      ? listed.map((data) => [data?.id, data])
      : Object.entries(listed);
    if (entries.some(([sid]) => typeof sid !== "string")) return undefined;
    return entries.map(([sid, data]) => [sid, this.#toSession(data)]);
  }

  #toSession(found: SessionData): OldSession {
    if (this.#isOfKoa) {
      const [data, endsAtMs] = withoutEnd(found, KOA_ENDS_AT);
      return { data, endsAtMs };
    }
    const [cookie, endsAtMs] = withoutEnd(found.cookie, ENDS_AT);
    return { data: cookie === found.cookie ? found : { ...found, cookie }, endsAtMs };
  }

  async set(sid: string, data: SessionData, endsAtMs?: Millis): Promise<void> {
    const hasEnd = endsAtMs !== undefined;
    if (this.#isOfKoa) {
      const stored = hasEnd ? { ...data, [KOA_ENDS_AT]: endsAtMs } : data;
      const leftMs = leftMsOf(data);
      const maxAge = leftMs === undefined ? "session" : Math.max(1, leftMs);
      return this.#askKoa("set", sid, stored, maxAge, { changed: true, rolling: false });
    }
    const stored = hasEnd ? { ...data, cookie: { ...data.cookie, [ENDS_AT]: endsAtMs } } : data;
    await call((done) => this.#store.set(sid, stored, done));
  }

  async touch(sid: string, data: SessionData): Promise<void> {
    await call((done) =>
      this.#store.touch ? this.#store.touch(sid, data, done as () => void) : done(null),
    );
  }

  async destroy(sid: string): Promise<void> {
    if (this.#isOfKoa) return this.#askKoa("destroy", sid, {});
    await call((done) => {
      const result: unknown = this.#store.destroy(sid, done);
      // A script may end a session of Koa in a process that has served no request.
      if (result instanceof Promise && !("createSession" in this.#store)) settle(result, done);
    });
  }

  #askKoa<T>(method: keyof KoaStore, ...args: unknown[]): Promise<T | undefined> {
    const ask = async (): Promise<T> => Reflect.apply(this.#store[method], this.#store, args) as T;
    return call<T>((done) => settle(ask(), done));
  }
}

/** How long a store keeps a session from now, if the session says so. */
export function leftMsOf(data: SessionData): Millis | undefined {
  const koaExpiry: unknown = Reflect.get(data, "_expire");
  const isOfKoa = typeof koaExpiry === "number";
  const expiresAtMs = expiryOf(data.cookie) ?? (isOfKoa ? koaExpiry + KOA_GRACE_MS : undefined);
  return expiresAtMs === undefined ? undefined : expiresAtMs - Date.now();
}

function withoutEnd<T>(holder: T, name: string): [T, Millis] {
  const { [name]: endsAtMs, ...rest } = (holder ?? {}) as Record<string, unknown>;
  return typeof endsAtMs === "number" ? [rest as T, endsAtMs] : [holder, Infinity];
}

function settle<T>(answer: Promise<T>, done: OldStoreCallback<T>): void {
  answer.then(
    (result) => done(null, result),
    (error: unknown) => done(error ?? "no reason given"),
  );
}

function call<T>(
  work: (done: OldStoreCallback<T>) => void,
  waitMs = ANSWER_MS,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      reject(new Error(errorText("SM_OLD_STORE", { reason }), { cause }));
    };
    const timer = setTimeout(fail, waitMs, `no answer within ${waitMs} ms`).unref();
    work((error, result) => {
      clearTimeout(timer);
      // express-session takes this code to mean that there is no such session.
      const isMissing = (error as NodeJS.ErrnoException | null)?.code === "ENOENT";
      if (error && !isMissing) fail(error);
      else resolve(result);
    });
  });
}
