/** The options of a MeshStore. They are checked once, when the store is created. */
import { isSessionId, type MergeRules, type Millis, type SessionId } from "@session-mesh/core";
import { errorText, meshError, RETRY_AFTER } from "../messages/mesh-error.js";
import { requireOptions } from "../values/required.js";
import { RAW_ID_LENGTH_MAX, STORE_PREFIX } from "../sessions/session-ids.js";
import { mergeRulesOf, type Together } from "../sessions/together.js";
import type { KoaStore, OtherStore } from "./old-store.js";

/** The options of a `MeshStore`. All are optional. */
export interface MeshStoreOptions {
  /**
   * Attributes that are counters, such as `"views"` or `"stats.views"`. The difference that a
   * request makes to such a number is added, so the increments of overlapping requests all count.
   * For other attributes, the later value wins.
   */
  readonly counters?: readonly string[];
  /**
   * Groups of attributes in which the changes of overlapping requests are never mixed, such as
   * `[["cart", "total"]]`. With "all", the whole session is one group. @default []
   */
  readonly together?: Together;
  /**
   * Asks all live peers at every read, and waits up to `pullDeadlineMs` for them. A request that
   * follows a redirect then sees the earlier write on any node. It costs one round trip for each
   * request. @default false
   */
  readonly freshReads?: boolean;
  /** How many peers must hold a write before `set` calls back. @default the mesh's `acks` if that is set, or else all reachable ones */
  readonly acks?: number | "all";
  /** Idle seconds of a session whose cookie has no `maxAge`. The mesh's `idleMs` does not apply. @default 86_400, one day */
  readonly ttl?: number;
  /** Keeps the sessions of several stores on one mesh apart. @default "sess:" */
  readonly prefix?: string;
  /**
   * Keys that are not sessions, such as the logout marks of OpenID Connect. They can be set again after
   * `destroy`, and a missing one is never answered with an empty session. @default /\|/
   */
  readonly reusableKeys?: RegExp | ((key: string) => boolean) | false;
  /** Moves sessions from another store to the mesh, or back, without logging users out. */
  readonly migration?: MigrationOptions | undefined;
}

/** One step of a migration. In both steps, writes and logouts go to both stores. */
export type MigrationOptions =
  /** The old store answers every read. */
  | { readonly store: OtherStore | KoaStore; readonly decides: "old" }
  /** The mesh answers reads. Until `adoptUntil`, it copies missing sessions from the old store. */
  | {
      readonly store: OtherStore | KoaStore;
      readonly decides: "mesh";
      readonly adoptUntil: Date | string;
    };

/** A checked step. */
export interface MigrationSettings {
  readonly store: OtherStore | KoaStore;
  readonly decides: "old" | "mesh";
  readonly adoptUntilMs: Millis;
}

/** Checked options, with their defaults. */
export interface StoreSettings {
  readonly counters: readonly (readonly string[])[];
  readonly rules: MergeRules | "fields";
  /** Called for an attribute that holds a type, such as `Map`, whose content JSON may drop. */
  readonly onStoredAsJson: (name: string, type: string) => void;
  readonly freshReads: boolean;
  readonly acks: number | "all" | undefined;
  readonly ttlMs: Millis;
  /** Returns `ttlMs` for a session that is about to get it, and reports if that is the default. */
  readonly useTtlMs: () => Millis;
  readonly prefix: string;
  readonly isReusable: (key: string) => boolean;
  readonly migration: MigrationSettings | undefined;
}

/** Why a session was not stored. */
export type MeshStoreErrorCode = "destroyed" | "full" | "id";

/** A session was not stored. Nothing was changed; the text names the remedy. */
export class MeshStoreError extends Error {
  override readonly name = "MeshStoreError";
  readonly code: MeshStoreErrorCode;
  /**
   * Set if `code` is "full". The error handlers of Express, Fastify and Koa use `status` and
   * `headers` for their response.
   */
  declare readonly status?: 503;
  declare readonly headers?: Readonly<Record<string, string>>;

  constructor(code: MeshStoreErrorCode, message: string) {
    super(message);
    this.code = code;
    if (code === "full") Object.assign(this, { status: 503, headers: RETRY_AFTER });
  }
}

const PREFIX_LENGTH_MAX = 64;
const SECONDS_A_DAY = 86_400;
const KNOWN = [
  "counters",
  "together",
  "freshReads",
  "acks",
  "ttl",
  "prefix",
  "reusableKeys",
  "migration",
];

/** Checks the options and fills in defaults. Throws a {@link MeshError} that names the remedy. */
export function storeSettings(
  options: MeshStoreOptions,
  onStoredAsJson: StoreSettings["onStoredAsJson"],
  onDefaultTtl: (ttlMs: Millis) => void,
): StoreSettings {
  requireOptions(options, KNOWN, "MeshStore");
  const {
    counters = [],
    freshReads = false,
    acks,
    ttl = SECONDS_A_DAY,
    prefix = STORE_PREFIX,
  } = options;
  check(
    Array.isArray(counters) && counters.every(isPath),
    "counters",
    'must be a list of attributes, such as ["views", "stats.views"]',
  );
  check(typeof freshReads === "boolean", "freshReads", "must be true or false");
  check(
    acks === undefined || acks === "all" || (Number.isSafeInteger(acks) && acks >= 0),
    "acks",
    'must be "all" or a whole number of at least 0',
  );
  check(
    Number.isFinite(ttl) && ttl > 0,
    "ttl",
    "must be a finite number of seconds above 0; sessions also end after `absoluteMs` of the mesh",
  );
  check(
    typeof prefix === "string" && prefix.length <= PREFIX_LENGTH_MAX,
    "prefix",
    `must be a string of at most ${PREFIX_LENGTH_MAX} characters`,
  );
  const paths = counters.map((path) => path.split("."));
  const ttlMs = ttl * 1_000;
  return {
    counters: paths,
    rules: mergeRulesOf(options.together),
    onStoredAsJson,
    freshReads,
    acks,
    ttlMs,
    useTtlMs: () => {
      if (options.ttl === undefined) onDefaultTtl(ttlMs);
      return ttlMs;
    },
    prefix,
    isReusable: reusableTest(options),
    migration: options.migration && migrationSettings(options.migration),
  };
}

function migrationSettings(options: MigrationOptions): MigrationSettings {
  requireOptions(options, ["store", "decides", "adoptUntil"], "`migration`");
  const { store, decides } = options;
  const isStore = [store?.get, store?.set, store?.destroy].every(
    (call) => typeof call === "function",
  );
  check(isStore, "migration.store", "must be the session store that the app has used");
  check(decides === "old" || decides === "mesh", "migration.decides", 'must be "old" or "mesh"');
  if (decides === "old") return { store, decides, adoptUntilMs: 0 };
  const { adoptUntil } = options;
  const isDate = adoptUntil instanceof Date || /^\d{4}-\d\d-\d\d/.test(String(adoptUntil));
  const adoptUntilMs = isDate ? new Date(adoptUntil).getTime() : Number.NaN;
  check(
    !Number.isNaN(adoptUntilMs),
    "migration.adoptUntil",
    'must be a date, such as "2030-01-31"',
  );
  return { store, decides, adoptUntilMs };
}

function reusableTest({ reusableKeys = /\|/ }: MeshStoreOptions): (key: string) => boolean {
  if (typeof reusableKeys === "function") return reusableKeys;
  if (reusableKeys === false) return () => false;
  check(
    reusableKeys instanceof RegExp,
    "reusableKeys",
    "must be a regular expression, a function or false",
  );
  // Unlike `test`, `search` keeps no position in an expression with the flag g.
  return (key) => key.search(reusableKeys) >= 0;
}

const HANDLE_PREFIX = "mesh-handle.";

/** What `all` gives in place of an id. A session's name is a keyed hash, which no cookie can use. */
export function handleOfName(name: SessionId): string {
  return HANDLE_PREFIX + name;
}

/** Undefined if `id` is no handle. */
export function nameInHandle(id: unknown): SessionId | undefined {
  if (typeof id !== "string" || !id.startsWith(HANDLE_PREFIX)) return undefined;
  const name = id.slice(HANDLE_PREFIX.length);
  return isSessionId(name) ? name : undefined;
}

/** The error of `set` for an invalid id. */
export function badIdError(sid: unknown, { prefix }: StoreSettings): MeshStoreError {
  if (nameInHandle(sid)) return new MeshStoreError("id", errorText("SM_STORE_HANDLE", {}));
  const length = RAW_ID_LENGTH_MAX - prefix.length;
  return new MeshStoreError("id", errorText("SM_STORE_ID", { length }));
}

/** The error of `set` for a destroyed id. */
export function destroyedError(): MeshStoreError {
  return new MeshStoreError("destroyed", errorText("SM_STORE_ID_DESTROYED", {}));
}

/** The error of `set` at a limit of the mesh. */
export function fullError(limit = "sessionsMax"): MeshStoreError {
  return new MeshStoreError("full", errorText("SM_SESSION_LIMIT", { limit }));
}

function isPath(path: unknown): boolean {
  return typeof path === "string" && path !== "" && !path.split(".").includes("");
}

function check(isValid: boolean, option: string, problem: string): void {
  if (!isValid) throw meshError("SM_INVALID_OPTION", { option, problem });
}
