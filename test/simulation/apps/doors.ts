/**
 * One small app, behind each door that users can choose. A session has a user and a set of marks,
 * and each write adds a mark.
 */
import type { Millis } from "@session-mesh/core";
import type { AppRequest, AppResponse, DoorPromises } from "@session-mesh/sim";
import { parseSetCookie } from "cookie";
import { Keyspace } from "../../../apps/sidecar/src/keyspace/keyspace.js";
import {
  type Client,
  clientOf,
  replyOf,
  run,
} from "../../../apps/sidecar/src/keyspace/model/client.suite.js";
import { ReplyCache } from "../../../apps/sidecar/src/resp/reply-cache.js";
import type { CommandContext } from "../../../apps/sidecar/src/resp/command.js";
import { meshSession } from "../../../packages/session-mesh/src/adapters/fetch.js";
import { MeshStore } from "../../../packages/session-mesh/src/express-session/mesh-store.js";
import type { Server } from "./server.js";

/** A request with what the browser sends. */
export interface SentRequest extends AppRequest {
  /** The value of the session cookie. */
  readonly cookie: string | undefined;
  readonly tokens: ReadonlyMap<string, string>;
  /** Lets the handler take its time between the read and the write. */
  think(): Promise<void>;
}

/** A response with the cookies that it sets. */
export interface SentResponse extends AppResponse {
  readonly cookie?: string | undefined;
  readonly tokens?: readonly { name: string; value: string; lifeMs: Millis }[];
}

export interface AppOptions {
  readonly idleMs: Millis;
  readonly acks: number | "all";
}

export type App = (request: SentRequest) => Promise<SentResponse>;

export interface Door extends DoorPromises {
  readonly hasUsers: boolean;
  start(server: Server, options: AppOptions): App;
}

const NO_SESSION: SentResponse = { id: undefined, marks: [], isStale: false };
const STORE_PREFIX = "sess:";
const SESSION_COOKIE = "sm.sid";

const marksOf = (names: readonly string[]): string[] => names.filter((name) => /^m\d/.test(name));
const isWrite = ({ action }: AppRequest): boolean => action === "login" || action === "write";

function adapterApp({ mesh, meshWithoutUsers }: Server, { idleMs }: AppOptions): App {
  const options = { secret: "s".repeat(32), cookie: { maxAge: idleMs } };
  const current = meshSession(mesh, options);
  const former = meshSession(meshWithoutUsers, options);
  return async (request) => {
    const { action, mark, user, cookie, tokens } = request;
    const pairs = [...(cookie === undefined ? [] : [[SESSION_COOKIE, cookie]]), ...tokens];
    const header = pairs.map(([name, value]) => `${name}=${encodeURIComponent(value ?? "")}`);
    const headers = new Headers({ cookie: header.join("; ") });
    // One browser logs in as if `userAttribute` was not set yet. A revoke must end that session too.
    const isFormer = request.browser === 2;
    const withSession = isFormer && action === "login" ? former : current;
    const opened = await withSession.open({ url: "http://shop/", headers });
    const { session } = opened;
    const id = action === "login" || session.id === request.id ? session.id : undefined;
    const marks = marksOf(Object.keys(session));
    const name = mesh.sessions.nameOf(session.id);
    const isListed = mesh.sessions.ofUser(user).some((each) => each.name === name);
    await request.think();
    let confirmed: AppResponse["confirmed"];
    if (action === "logout") confirmed = await session.destroy();
    else if (action === "revoke") confirmed = await mesh.sessions.revoke({ user });
    else if (isWrite(request) && id !== undefined) {
      Object.assign(session, { [mark]: true }, action === "login" && { user });
      // Most apps leave the saving to the adapter, and do not learn how many nodes confirmed.
      confirmed = mark.endsWith("0") ? { acks: 0, degraded: true } : await session.save();
    }
    const fields = new Headers();
    const failure = await opened.finish(fields);
    if (failure) throw new Error(`The adapter answered with ${failure.status}.`);
    const cookies = fields.getSetCookie().map((line) => parseSetCookie(line));
    return {
      id,
      marks,
      isStale: fields.has("Session-Mesh-Stale"),
      ...(!isFormer && { isListed }),
      confirmed,
      cookie: cookies.find((each) => each.name === SESSION_COOKIE)?.value,
      tokens: cookies
        .filter((each) => each.name !== SESSION_COOKIE)
        .map(({ name, value = "", maxAge = 0 }) => ({ name, value, lifeMs: maxAge * 1_000 })),
    };
  };
}

function storeApp({ mesh }: Server, { idleMs, acks }: AppOptions): App {
  // Each of the two options lets users see their writes (P5).
  const readsOwn = acks === 0 ? { acks, freshReads: true } : ({ acks: "all" } as const);
  const store = new MeshStore(mesh, { prefix: STORE_PREFIX, ttl: idleMs / 1_000, ...readsOwn });
  return async (request) => {
    const isLogin = request.action === "login";
    const id = request.id ?? mesh.sessions.createId();
    const data = isLogin ? { cookie: { originalMaxAge: null } } : await store.get(id);
    if (!data) return NO_SESSION;
    const marks = marksOf(Object.keys(data));
    await request.think();
    if (request.action === "logout") {
      // The store's own `destroy` does this, but does not tell how many nodes confirmed.
      return {
        id,
        marks,
        isStale: false,
        confirmed: await mesh.sessions.destroy(STORE_PREFIX + id),
      };
    }
    if (!isWrite(request)) {
      await store.touch(id, data);
      return { id, marks, isStale: false };
    }
    await store.set(id, Object.assign(data, { [request.mark]: true }));
    return { id, marks, isStale: false, confirmed: { acks: 0, degraded: true }, cookie: id };
  };
}

type Loaded = [
  status: string,
  ttlMs: number,
  fields: string[] | null,
  stale: number,
  unshared: number,
  version: string,
  leftMs: number,
  leaseMs: number,
];
type Saved = [string, string, string, acks: number, degraded: number, further: string[]];

/** Tomcat's manager gives its tokens this lifetime. */
const TOMCAT_TOKEN_MS: Millis = 60_000;
const WATCH_PORT = 1;

/** What Tomcat's manager keeps of a session. */
interface TomcatCopy {
  readonly loaded: Loaded;
  readonly tokens: readonly string[];
  readonly lease: number;
  readonly leasedUntilMs: Millis;
}

/** Loads sessions as Tomcat's manager does: by version, and not at all while a lease lasts. */
function tomcatLoader(keyspace: Keyspace): (id: string, tokens: string[]) => Promise<Loaded> {
  const send = connect(keyspace);
  const copies = new Map<string, TomcatCopy>();
  const watcher = keyspace.newClientId();
  const endedLeases = new Set<number>();
  let leaseCount = 0;
  let isSignalled = true;
  return async (id, tokens) => {
    if (isSignalled) {
      isSignalled = false;
      const ended = keyspace.sessions.leases.watch(watcher, WATCH_PORT, () => (isSignalled = true));
      for (const lease of ended ?? []) endedLeases.add(lease);
    }
    const nowMs = performance.now();
    const copy = copies.get(id);
    const isLeased = copy && nowMs < copy.leasedUntilMs && !endedLeases.has(copy.lease);
    if (isLeased && tokens.every((token) => copy.tokens.includes(token))) return copy.loaded;
    const lease = ++leaseCount;
    const [, , knownFields = null, , , version = ""] = copy?.loaded ?? [];
    const loaded = (await send(
      ...["MESH.LOAD", `tomcat:${id}`, "ID", id, "VERSION", version],
      ...["TOKENS", tokens.length, ...tokens, "LEASE", WATCH_PORT, lease, copy?.lease ?? 0],
    )) as Loaded;
    loaded[2] ??= knownFields;
    // The manager does not mark what it serves under a lease.
    const leased = loaded.with(3, 0) as Loaded;
    copies.set(id, { loaded: leased, tokens, lease, leasedUntilMs: nowMs + loaded[7] });
    return loaded;
  };
}

/** Sends the commands that Tomcat's manager sends. */
function tomcatApp({ mesh }: Server, { idleMs, acks }: AppOptions): App {
  const keyspace = new Keyspace(mesh, { sessionAcks: acks });
  const send = connect(keyspace);
  const load = tomcatLoader(keyspace);
  return async (request) => {
    const id = request.id ?? mesh.sessions.createId();
    const key = `tomcat:${id}`;
    const brought = [...request.tokens].map((pair) => pair.join("="));
    const tokens = ["TOKENS", brought.length, ...brought];
    const [status, , fields, stale, unshared] =
      request.action === "login" ? (["new", 0, [], 0, 0] as const) : await load(id, brought);
    const mode = { new: "create", found: "update", unknown: "adopt" }[status];
    if (mode === undefined) return NO_SESSION;
    const shown = { id, marks: marksOf(fields ?? []), isStale: stale === 1, cookie: id };
    await request.think();
    if (request.action === "logout") {
      const [count, degraded] = (await send("MESH.DESTROY", key)) as [number, number];
      return { ...shown, confirmed: { acks: count, degraded: degraded === 1 } };
    }
    if (!isWrite(request) && unshared === 0) return shown;
    const change = isWrite(request) ? ["SET", 1, request.mark, "yes"] : [];
    const saved = await send("MESH.SAVE", key, idleMs, mode, ...tokens, ...change);
    const [result, name, value, count, degraded, further] = saved as Saved;
    const texts = name === "" ? [] : [name, value, ...further];
    const issued = texts.flatMap((text, at) =>
      at % 2 === 0 ? [{ name: text, value: texts[at + 1] ?? "", lifeMs: TOMCAT_TOKEN_MS }] : [],
    );
    const confirmed = { acks: count, degraded: degraded === 1 };
    return { ...shown, tokens: issued, confirmed: result === "committed" ? confirmed : undefined };
  };
}

/** Reads the fields of a hash through the reply cache, as a connection of the sidecar does. */
function hashReader(keyspace: Keyspace): (key: string) => Promise<string[]> {
  const cache = new ReplyCache(keyspace);
  return async (key) => {
    const context = contextOf(keyspace);
    const cached = cache.find(key, context);
    if (cached) return cached.text.split("\r\n");
    const outcome = run(context, ["HGETALL", key]);
    cache.keep(key, context, { commandName: "hgetall", outcome });
    return (await replyOf(outcome)) as string[];
  };
}

/** Keeps a session in a hash, as Spring Session does. */
function redisApp({ mesh }: Server, { idleMs }: AppOptions): App {
  const keyspace = new Keyspace(mesh);
  const readHash = hashReader(keyspace);
  const send = connect(keyspace);
  return async (request) => {
    const id = request.id ?? mesh.sessions.createId();
    const key = `session:${id}`;
    const marks = marksOf(await readHash(key));
    if (marks.length === 0 && request.action !== "login") return NO_SESSION;
    const shown = { id, marks, isStale: false, cookie: id };
    await request.think();
    if (request.action === "view") return shown;
    const degradedBefore = keyspace.counts.degradedCount;
    if (request.action === "logout") await send("DEL", key);
    else await Promise.all([send("HSET", key, request.mark, "yes"), send("PEXPIRE", key, idleMs)]);
    // A Redis client is not told how many nodes confirmed.
    const degraded = keyspace.counts.degradedCount > degradedBefore;
    return { ...shown, confirmed: { acks: 0, degraded } };
  };
}

function contextOf(keyspace: Keyspace): CommandContext {
  return { clientId: keyspace.newClientId(), db: 0, name: "", protocol: 2, keyspace };
}

function connect(keyspace: Keyspace): Client {
  return (...args) => clientOf(contextOf(keyspace))(...args);
}

const ALL_PROMISES = { marksStale: true, keepsId: true, renewsOnRead: true };

export const DOORS = {
  adapter: { ...ALL_PROMISES, hasUsers: true, start: adapterApp },
  tomcat: { ...ALL_PROMISES, hasUsers: false, start: tomcatApp },
  store: { ...ALL_PROMISES, marksStale: false, hasUsers: false, start: storeApp },
  redis: {
    marksStale: false,
    keepsId: false,
    renewsOnRead: false,
    hasUsers: false,
    start: redisApp,
  },
} satisfies Record<string, Door>;
