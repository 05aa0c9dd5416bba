/**
 * One thing that lives or has ended, as a session of the library, a Redis key or a Tomcat's
 * session.
 */
import type { Millis } from "@session-mesh/core";
import { keyIdOf } from "../../../../packages/sidecar/src/keyspace/key.js";
import type { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import type { Key } from "../../../../packages/sidecar/src/keyspace/key.js";

export type Seen = "found" | "marked" | "gone";

export interface Integration {
  /** Creates it, or gives it another lifetime. */
  write(keyspace: Keyspace, name: string, lifeMs: Millis, isNew: boolean): Promise<unknown>;
  end(keyspace: Keyspace, name: string): Promise<unknown>;
  read(keyspace: Keyspace, name: string): Promise<Seen>;
  /** Restarts the lifetime that the client knows, as a page does that only reads. */
  use(keyspace: Keyspace, name: string, lifeMs: Millis): Promise<unknown>;
  leftMs(keyspace: Keyspace, name: string): Promise<Millis>;
}

const VALUE = Uint8Array.of(1);
const NO_COOKIES = { lease: undefined, versionCookies: new Map<string, string>(), version: "" };

const idOf = (name: string) => keyIdOf(0, Buffer.from(name));

async function onKey(keyspace: Keyspace, name: string, act: (key: Key) => void): Promise<void> {
  await keyspace.one({ clientId: keyspace.newClientId(), db: 0 }, Buffer.from(name), (key) => {
    act(key);
    return { kind: "done" };
  });
}

async function leftMsOfKey(keyspace: Keyspace, name: string): Promise<Millis> {
  let leftMs = 0;
  await onKey(keyspace, name, (key) => (leftMs = (key.expiresAtMs ?? key.nowMs) - key.nowMs));
  return leftMs;
}

export const INTEGRATIONS = {
  library: {
    async write({ mesh: { sessions } }, name, idleMs, isNew) {
      const loaded = isNew ? undefined : await sessions.load(name);
      const session =
        loaded?.status === "found" ? loaded.session : sessions.createUnder(name, { idleMs, isNew });
      session.value["life"] = idleMs;
      return session.commit({ idleMs });
    },
    end: ({ mesh }, name) => mesh.sessions.destroy(name),
    async read({ mesh }, name) {
      const loaded = await mesh.sessions.load(name);
      return loaded.status !== "found" ? "gone" : loaded.staleness ? "marked" : "found";
    },
    async use({ mesh }, name) {
      const loaded = await mesh.sessions.load(name);
      if (loaded.status === "found") loaded.session.touch();
    },
    async leftMs({ mesh }, name) {
      const loaded = await mesh.sessions.load(name);
      return loaded.status === "found" ? loaded.session.expiresAtMs - mesh.records.nowMs() : 0;
    },
  },
  redis: {
    write: (keyspace, name, ttlMs) =>
      onKey(keyspace, name, (key) =>
        key.setBytes(VALUE, { atMs: key.nowMs + ttlMs, ttlMs, isRelative: true }),
      ),
    end: (keyspace, name) => onKey(keyspace, name, (key) => key.remove()),
    async read(keyspace, name) {
      let seen: Seen = "gone";
      await onKey(keyspace, name, ({ bytes }) => (seen = bytes ? "found" : "gone"));
      return seen;
    },
    use: (keyspace, name, ttlMs) =>
      onKey(keyspace, name, (key) =>
        key.expire({ atMs: key.nowMs + ttlMs, ttlMs, isRelative: true }),
      ),
    leftMs: leftMsOfKey,
  },
  tomcat: {
    write: ({ sessions }, name, ttlMs, isNew) =>
      sessions.save(idOf(name), {
        ...NO_COOKIES,
        ttlMs,
        mode: isNew ? "create" : "update",
        beforeMs: Infinity,
        isCookieless: false,
        fields: new Map([[`life ${ttlMs}`, VALUE]]),
      }),
    end: ({ sessions }, name) => sessions.destroy(idOf(name), { regenerated: false }),
    async read({ sessions }, name) {
      const load = { ...NO_COOKIES, isTouch: false, rawId: undefined };
      const { status, isStale } = await sessions.load(idOf(name), load);
      return status !== "found" ? "gone" : isStale ? "marked" : "found";
    },
    use: async ({ sessions }, name) =>
      sessions.load(idOf(name), { ...NO_COOKIES, isTouch: true, rawId: undefined }),
    leftMs: leftMsOfKey,
  },
} satisfies Record<string, Integration>;

export type IntegrationName = keyof typeof INTEGRATIONS;
