/**
 * Keys of a store that are not sessions, such as the logout marks of OpenID Connect. Libraries
 * destroy them and set them again, which the id of a session does not allow (P3).
 *
 * Such a key is one attribute of a mesh session that is never destroyed: `set` and `destroy` both
 * overwrite it, and the later one wins (M2). Because every session ends some day, a key moves to
 * another one in each window of 30 days, and each of these sessions lasts for two windows.
 */
import { createHash } from "node:crypto";
import { atomic, type Millis } from "@session-mesh/core";
import type { SessionData } from "express-session";
import type { LoadResult } from "../sessions/session-handle.js";
import type { Sessions } from "../sessions/sessions.js";
import { fullError, type StoreSettings } from "./store-options.js";
import {
  attributesOf,
  cookieFieldsOf,
  hasLapsed,
  isPast,
  lifetimeMs,
  MIRRORED,
  toSessionData,
  toStoredValue,
} from "./stored-session.js";

const WINDOW_MS: Millis = 30 * 86_400_000;

/** The last write to a key. Its time makes a repeated value count as a change. */
interface LastWrite {
  readonly atMs: Millis;
  /** Null after `destroy`. */
  readonly value: Record<string, unknown> | null;
}

/** The mesh session of a key in one window. */
interface Place {
  readonly id: string;
  readonly loaded: LoadResult;
}

/** The reusable keys of one store. Writes wait for all reachable nodes. */
export class ReusableKeys {
  readonly #sessions: Sessions;
  readonly #settings: StoreSettings;
  readonly #nowMs: () => Millis;

  constructor(sessions: Sessions, settings: StoreSettings, nowMs: () => Millis) {
    this.#sessions = sessions;
    this.#settings = settings;
    this.#nowMs = nowMs;
  }

  /** Whether `key` is one of them. */
  includes(key: unknown): boolean {
    return typeof key === "string" && key !== "" && this.#settings.isReusable(key);
  }

  /** Null if no node that can be reached has the key. */
  async get(key: string): Promise<Record<string, unknown> | null> {
    for (const { loaded } of await this.#load(key)) {
      if (loaded.status !== "found") continue;
      const value = valueIn(loaded);
      if (!value || hasLapsed(value)) return null;
      return toSessionData(value, loaded.session.expiresAtMs - this.#nowMs());
    }
    return null;
  }

  /** Whether the key's value was set after `atMs`, and not as a copy of what an old store decides. */
  async isOwnSince(key: string, atMs: Millis): Promise<boolean> {
    const entry = (await this.#load(key)).map(({ loaded }) => entryIn(loaded)).find(Boolean);
    return !!entry?.value && entry.atMs > atMs && !(MIRRORED in entry.value);
  }

  async set(key: string, data: SessionData, maxAge: Millis | null): Promise<void> {
    const cookie = cookieFieldsOf(data.cookie);
    const lifeMs = lifetimeMs(cookie) ?? maxAge;
    if (isPast(data.cookie, lifeMs)) return this.destroy(key);
    const value = toStoredValue(
      attributesOf(data, this.#settings.onStoredAsJson),
      cookie ?? null,
      this.#settings.prefix,
    );
    if (this.#settings.migration?.decides === "old") value[MIRRORED] = 0;
    const [current, previous] = await this.#load(key);
    await this.#write(current, value, lifeMs ?? this.#settings.ttlMs);
    if (valueIn(previous.loaded)) await this.#write(previous, null, undefined);
  }

  async touch(key: string): Promise<void> {
    for (const { loaded } of await this.#load(key)) {
      if (loaded.status === "found" && valueIn(loaded)) loaded.session.touch();
    }
  }

  async destroy(key: string): Promise<void> {
    const [current, previous] = await this.#load(key);
    const { status } = current.loaded;
    // A node that cannot be reached may hold a value.
    if (status === "found") await this.#write(current, null, undefined);
    else if (status === "unknown") await this.#write(current, null, this.#settings.ttlMs);
    if (valueIn(previous.loaded)) await this.#write(previous, null, undefined);
  }

  /** The places of this window and of the previous one. */
  #load(key: string): Promise<[Place, Place]> {
    const named = JSON.stringify([this.#settings.prefix, key]);
    const hash = createHash("sha256").update(named).digest("base64url");
    const load = async (window: number): Promise<Place> => {
      const id = `\0key:${window}:${hash}`;
      return { id, loaded: await this.#sessions.load(id) };
    };
    const window = Math.floor(this.#nowMs() / WINDOW_MS);
    return Promise.all([load(window), load(window - 1)]);
  }

  async #write(
    { id, loaded }: Place,
    value: LastWrite["value"],
    lifeMs: Millis | undefined,
  ): Promise<void> {
    const handle =
      loaded.status === "found"
        ? loaded.session
        : this.#sessions.createUnder(id, { absoluteMs: 2 * WINDOW_MS });
    handle.value = { entry: atomic({ atMs: this.#nowMs(), value }) };
    const idleMs = lifeMs === undefined ? undefined : Math.max(1, Math.round(lifeMs));
    const { status, limit, acknowledged } = handle.write({ touch: true, acks: "all", idleMs });
    if (status === "full") throw fullError(limit);
    await acknowledged;
  }
}

function entryIn(loaded: LoadResult): LastWrite | undefined {
  return loaded.status === "found" ? (loaded.session.value["entry"] as LastWrite) : undefined;
}

function valueIn(loaded: LoadResult): LastWrite["value"] {
  return entryIn(loaded)?.value ?? null;
}
