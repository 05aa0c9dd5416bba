/** `mesh.sessions.watch` reports the changes and the end of a session, wherever they happen. */
import { setImmediate as turn } from "node:timers/promises";
import type { Mesh, WatchEvent } from "session-mesh";
import { expect, test } from "vitest";
import { opened, startCluster, stored, until } from "../../kit/index.js";

const MINUTE_MS = 60_000;

function watch(mesh: Mesh, id: string) {
  const events: WatchEvent[] = [];
  return { events, stop: mesh.sessions.watch(id, (event) => events.push(event)) };
}

async function start(mesh = {}) {
  const cluster = await startCluster({ nodes: 2, mesh });
  const [a, b] = cluster.nodes;
  const id = await stored(a, { user: "ada" });
  const settle = async (): Promise<void> => {
    await cluster.settle();
    await turn();
    await turn();
  };
  await settle();
  const change = async (node: Mesh, n: number): Promise<void> => {
    const session = opened(node, id);
    session.value["n"] = n;
    await session.commit();
    await settle();
  };
  return { cluster, a, b, id, settle, change };
}

test("reports changes of its session on any node, until it is stopped", async () => {
  const { cluster, a, b, id, settle, change } = await start();
  const { events, stop } = watch(b, id);
  await stored(a, { user: "bob" });
  await cluster.clock.advance(120 * MINUTE_MS);
  opened(a, id).touch();
  await settle();
  expect(events).toEqual([]);
  await change(a, 1);
  await change(b, 2);
  expect(events).toEqual(["changed", "changed"]);
  stop();
  await change(a, 3);
  await b.close();
  expect(events).toHaveLength(2);
});

test.each<[string, (mesh: Mesh, id: string) => Promise<unknown>]>([
  ["destroyed", (mesh, id) => mesh.sessions.destroy(id)],
  ["regenerated", (mesh, id) => mesh.sessions.destroy(id, { regenerated: true })],
  ["revoked", (mesh) => mesh.sessions.revoke({ user: "ada" })],
])("reports once that a session was %s on another node", async (_, end) => {
  const { a, b, id, settle } = await start({ userAttribute: "user" });
  const early = watch(b, id);
  await end(a, id);
  await settle();
  const late = watch(b, id);
  await settle();
  await b.close();
  expect([early.events, late.events]).toEqual([["ended"], ["ended"]]);
});

test("reports an expiry, but not while the session is used on another node", async () => {
  const { cluster, a, b, id, settle } = await start({ limits: { idleMs: 10 * MINUTE_MS } });
  const { events } = watch(b, id);
  for (let round = 0; round < 3; round += 1) {
    await cluster.clock.advance(6 * MINUTE_MS);
    opened(a, id).touch();
    await settle();
  }
  expect(events).toEqual([]);
  await cluster.clock.advance(11 * MINUTE_MS);
  await until("the expiry is reported", () => events.length > 0);
  expect(events).toEqual(["ended"]);
});

test("reports a logout from the other side of a partition when it heals", async () => {
  const { cluster, a, b, id, settle } = await start();
  const { events } = watch(b, id);
  await cluster.cut(b);
  await a.sessions.destroy(id);
  await settle();
  expect(events).toEqual([]);
  await cluster.heal();
  await settle();
  expect(events).toEqual(["ended"]);
});

test("does not call a session ended that an unreachable node may hold", async () => {
  const { cluster, a, b, settle } = await start();
  await cluster.cut(b);
  const { events } = watch(b, await stored(a, { user: "bob" }));
  await cluster.clock.advance(20_000);
  await settle();
  expect(events).toEqual([]);
  await cluster.heal();
  await settle();
  expect(events).toEqual(["changed"]);
});

test("reports an id without a session as ended", async () => {
  const { b } = await start();
  const all = [b.sessions.createId(), "", undefined as never].map((id) => watch(b, id).events);
  await until("all are reported", () => all.every((events) => events.length > 0));
  expect(all).toEqual([["ended"], ["ended"], ["ended"]]);
});

test("reports that the node is stopping", async () => {
  const { b, id } = await start();
  const { events } = watch(b, id);
  await b.close();
  expect(events).toEqual(["stopping"]);
});

test("logs a listener's error, and calls the other listeners", async () => {
  const lines: string[] = [];
  const { a, b, id, change } = await start({ log: (line: string) => lines.push(line) });
  b.sessions.watch(id, () => Promise.reject(new Error("a bug of the app")));
  const { events } = watch(b, id);
  await change(a, 1);
  await change(a, 2);
  expect(events).toEqual(["changed", "changed"]);
  expect(lines.filter((line) => line.includes("SM_WATCH_LISTENER_FAILED"))).toHaveLength(1);
});

test("refuses watchers beyond its bounds, until one is stopped", async () => {
  const { b, id } = await start();
  const fill = (each: string) => Array.from({ length: 1_000 }, () => watch(b, each).stop);
  const stops = fill(id);
  expect(() => watch(b, id)).toThrow("SM_TOO_MANY_WATCHERS");
  for (let count = 1; count < 100; count += 1) stops.push(...fill(`id ${count}`));
  expect(() => watch(b, "another id")).toThrow("SM_TOO_MANY_WATCHERS");
  for (const stop of stops) stop();
  expect(() => watch(b, id)).not.toThrow();
});
