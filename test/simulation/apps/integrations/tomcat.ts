/** The app behind Tomcat's manager. It sends the manager's commands to the sidecar. */
import type { Millis } from "@session-mesh/core";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import type { Server } from "../server.js";
import { type App, type AppOptions, isWrite, marksOf, NO_SESSION } from "./app.js";
import { type Command, startRedis } from "./connections.js";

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
type Send = (command: Command) => Promise<unknown>;

/** The manager gives its version cookies this lifetime. */
const COOKIE_LIFE_MS: Millis = 60_000;

/** Two Tomcats share each sidecar. They are known by the ports from which they watch it. */
const PORTS = [1, 2];

const CREATED: Loaded = ["new", 0, [], 0, 0, "", 0, 0];

/** What the manager keeps of a session. */
interface Copy {
  readonly loaded: Loaded;
  readonly versionCookies: readonly string[];
  readonly lease: number;
  leasedUntilMs: Millis;
}

/** Loads sessions by version, and not at all while a lease lasts. */
function loaderOn(keyspace: Keyspace, send: Send, port: number) {
  const copies = new Map<string, Copy>();
  const watcher = keyspace.newClientId();
  const endedLeases = new Set<number>();
  let leaseCount = 0;
  let isSignalled = true;
  let trustedUntilMs = 0;
  const report = async (id: string, copy: Copy, nowMs: Millis): Promise<void> => {
    const [leaseMs] = (await send(["MESH.USED", port, `tomcat:${id}`, copy.lease, 0])) as [number];
    copy.leasedUntilMs = Math.max(copy.leasedUntilMs, nowMs + leaseMs);
  };
  return async (id: string, versionCookies: string[]): Promise<Loaded> => {
    if (isSignalled) {
      isSignalled = false;
      const ended = keyspace.sessions.leases.watch(watcher, port, () => (isSignalled = true));
      for (const lease of ended ?? []) endedLeases.add(lease);
    }
    const nowMs = performance.now();
    const copy = copies.get(id);
    const isLeased =
      copy && nowMs < Math.min(copy.leasedUntilMs, trustedUntilMs) && !endedLeases.has(copy.lease);
    if (
      isLeased &&
      versionCookies.every((versionCookie) => copy.versionCookies.includes(versionCookie))
    ) {
      await report(id, copy, nowMs);
      return copy.loaded;
    }
    const lease = ++leaseCount;
    const [, , knownFields = null, , , version = ""] = copy?.loaded ?? [];
    const loaded = (await send([
      ...["MESH.LOAD", `tomcat:${id}`, "ID", id, "VERSION", version],
      ...[
        "TOKENS",
        versionCookies.length,
        ...versionCookies,
        "LEASE",
        port,
        lease,
        copy?.lease ?? 0,
      ],
    ])) as Loaded;
    if (loaded[7] > 0) trustedUntilMs = nowMs + keyspace.sessions.leases.trustMs;
    loaded[2] ??= knownFields;
    // Under a lease, the manager neither marks a response nor asks for a version cookie.
    const leased = loaded.with(3, 0).with(4, 0) as Loaded;
    copies.set(id, { loaded: leased, versionCookies, lease, leasedUntilMs: nowMs + loaded[7] });
    return loaded;
  };
}

export function tomcatApp({ mesh }: Server, { idleMs, acks }: AppOptions): App {
  const keyspace = new Keyspace(mesh, { sessionAcks: acks });
  const connect = startRedis(keyspace);
  const send: Send = async (command) => (await connect()(command))[0];
  const loaders = PORTS.map((port) => loaderOn(keyspace, send, port));
  return async (request) => {
    const { action } = request;
    const id = request.id ?? mesh.sessions.createId();
    const key = `tomcat:${id}`;
    const brought = [...request.versionCookies].map((pair) => pair.join("="));
    const [status, , fields, stale, unshared, , leftMs] =
      action === "login" ? CREATED : await request.oneOf(loaders)(id, brought);
    const isStale = stale === 1;
    const isReplaced = status === "unknown" && leftMs > 0;
    const mode = { new: "create", found: "update", unknown: "adopt" }[status];
    if (isReplaced || !mode) return { ...NO_SESSION, isStale, setsCookie: !isReplaced };
    const shown = { id, marks: marksOf(fields ?? []), isStale, cookie: id };
    await request.think();
    if (action === "logout" || action === "regenerate") {
      const flags = action === "regenerate" ? ["REGENERATED"] : [];
      const [count, degraded] = (await send(["MESH.DESTROY", key, ...flags])) as [number, number];
      return { ...shown, confirmed: { acks: count, degraded: degraded === 1 } };
    }
    if (!isWrite(request) && unshared === 0) return shown;
    const change = isWrite(request) ? ["SET", 1, request.mark, "yes"] : [];
    const versionCookies = ["TOKENS", brought.length, ...brought];
    const saved = await send(["MESH.SAVE", key, idleMs, mode, ...versionCookies, ...change]);
    const [result, name, value, count, degraded, further] = saved as Saved;
    const texts = name === "" ? [] : [name, value, ...further];
    const issued = texts.flatMap((text, at) => {
      const next = texts[at + 1] ?? "";
      const lifeMs = next === "0" ? 0 : COOKIE_LIFE_MS;
      return at % 2 === 0 ? [{ name: text, value: next, lifeMs }] : [];
    });
    const confirmed = { acks: count, degraded: degraded === 1 };
    return {
      ...shown,
      versionCookies: issued,
      confirmed: result === "committed" ? confirmed : undefined,
    };
  };
}
