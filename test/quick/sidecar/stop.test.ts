/** Which clients a stopping sidecar waits for, and what it does meanwhile. */
import { createMemoryNetwork, drainOnSignal } from "session-mesh";
import { expect, test, vi } from "vitest";
import { loadConfig } from "../../../packages/sidecar/src/config/load.js";
import { defaultReadinessDelayMs } from "../../../packages/session-mesh/src/lifecycle/drain-on-signal.js";
import { createMemoryStorage } from "../../../packages/session-mesh/src/storage/memory.js";
import {
  type TestListener,
  openListener,
  openListenerOn,
  openLinkedListeners,
} from "../../kit/sidecars/redis-listener.js";
import { closedLater, startNode, until, whenOver } from "../../kit/index.js";
import { exchange, openMemcached } from "../../kit/sidecars/memcached-listener.js";
import { ask, RawClient } from "../../kit/sidecars/raw-client.js";

/** A client that stays connected after its commands. */
async function connect({ port }: TestListener, ...commands: string[]): Promise<RawClient> {
  const client = closedLater(await RawClient.open({ port }));
  for (const [index, command] of commands.entries()) {
    client.send(`${command}\r\nECHO done${index}\r\n`);
    await client.until(`done${index}\r\n`);
  }
  return client;
}

function passMinute(): void {
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
}

/** Resolves to the exit code. */
function stop({ mesh, server }: TestListener, readinessDelayMs: number): Promise<number> {
  return new Promise((exit) => {
    const options = { readinessDelayMs, deadlineMs: 3_600_000, exit, log: () => {} };
    whenOver(drainOnSignal(mesh, server, { ...options, signals: ["SIGUSR2"] }));
    process.emit("SIGUSR2", "SIGUSR2");
  });
}

test.each([
  [["GET k"], true],
  [["HGET k field"], true],
  [[`EVALSHA ${"0".repeat(40)} 1 k`], true],
  [["MESH.INFO", "GET k"], true],
  [["PING", "SELECT 1", "INFO"], false],
  [["MESH.LOAD k", "HGET k field", "SCAN 0"], false],
  [["HGET k field", "MESH.LOAD k"], false],
])("after %j, a request may be running: %s", async (commands, mayRun) => {
  const listener = closedLater(await openListener());
  await connect(listener, ...commands);
  expect(listener.server.mayHaveRequests("connected")).toBe(mayRun);
});

test("a pool that has only pinged for a minute has no request, until it reads again", async () => {
  const listener = closedLater(await openListener());
  const pool = await connect(listener, "SET k v");
  for (let count = 0; count < 3; count++) await ask({ port: listener.port }, "GET", "k");
  passMinute();
  pool.send("PING\r\n");
  await pool.until("PONG\r\n");
  expect(listener.server.mayHaveRequests("all")).toBe(false);
  await ask({ port: listener.port }, "GET", "k");
  expect(listener.server.mayHaveRequests("all")).toBe(true);
});

test("a memcached client may have a request once it has used an item", async () => {
  const server = await openMemcached(closedLater(await openListener()));
  whenOver(() => server.close(0));
  await exchange(server, "version\r\n");
  expect(server.mayHaveRequests("all")).toBe(false);
  await exchange(server, "get k\r\n");
  expect(server.mayHaveRequests("all")).toBe(true);
});

test("P7: after the drain, a request can still connect again and save", async () => {
  const [leaving, staying] = await openLinkedListeners();
  [leaving, staying].forEach(closedLater);
  await ask({ port: leaving.port }, "GET", "order");
  const stopped = stop(leaving, 2);
  await until("it drains", () => leaving.mesh.health().isDraining);
  expect(await ask({ port: leaving.port }, "SET", "order", "paid", "NX")).toBe("+OK\r\n");
  expect(await ask({ port: staying.port }, "GET", "order")).toContain("paid");
  vi.spyOn(leaving.server, "mayHaveRequests").mockReturnValue(false);
  expect(await stopped).toBe(0);
});

test("without a delay, a stop waits only until its clients have left", async () => {
  const [leaving, staying] = await openLinkedListeners();
  [leaving, staying].forEach(closedLater);
  const client = await connect(leaving, "GET order");
  const stopped = stop(leaving, 0);
  await until("it drains", () => leaving.mesh.health().isDraining);
  client.send("SET order paid\r\nQUIT\r\n");
  expect(await stopped).toBe(0);
  expect(leaving.server.mayHaveRequests("all")).toBe(true);
  expect(await ask({ port: staying.port }, "GET", "order")).toContain("paid");
});

test("the last node stays ready for a running request if it has storage", async () => {
  const transport = createMemoryNetwork().transport("a");
  const mesh = await startNode({ transport, node: "a", storage: createMemoryStorage() });
  const listener = closedLater(await openListenerOn(mesh));
  await until("it is ready", () => mesh.readiness().ready);
  const client = await connect(listener, "GET order");
  const stopped = stop(listener, 7_000);
  expect(await ask({ port: listener.port }, "SET", "order", "paid")).toBe("+OK\r\n");
  expect(mesh.readiness().ready).toBe(true);
  client.close();
  expect(await stopped).toBe(0);
});

test("the last node waits for no request if it has no storage", async () => {
  const listener = closedLater(await openListener());
  await connect(listener, "GET order");
  expect(await stop(listener, 7_000)).toBe(0);
  expect(listener.server.mayHaveRequests("all")).toBe(true);
});

test("the delay outlasts HAProxy's default check, unless the deadline is shortened", () => {
  expect([undefined, 60_000, 24_999].map(defaultReadinessDelayMs)).toEqual([7_000, 7_000, 5_000]);
  const environment = { SESSION_MESH_DRAIN_DEADLINE_MS: "10000" };
  expect(loadConfig({ file: undefined, environment, flags: {} }).config.drain).toEqual({
    deadlineMs: 10_000,
  });
});
