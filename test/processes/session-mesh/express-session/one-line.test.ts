/** Apps that do not await their node, and what they can learn from a store. */
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import express, { type RequestHandler } from "express";
import session from "express-session";
import { type Mesh, type MeshOrPromise, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { meshSession as fetchSession } from "session-mesh/fetch";
import { describe, expect, test } from "vitest";
import {
  Browser,
  freePort,
  Gate,
  listen,
  PATIENT,
  recordEvents,
  runNode,
  SECRET,
  startCluster,
  tempFolder,
  until,
} from "../../../kit/index.js";

const APP = fileURLToPath(new URL("one-line.cjs", import.meta.url));
const DAY_MS = 86_400_000;

const over = (store: session.Store, cookie = {}): RequestHandler =>
  session({ store, secret: SECRET, resave: false, saveUninitialized: false, cookie });

const count: RequestHandler = (req, res) => {
  const data = req.session as { views?: number };
  res.json((data.views = (data.views ?? 0) + 1));
};

test("a CommonJS app shares its sessions by the environment, and hands them over", async () => {
  const ports = [await freePort(), await freePort()];
  const start = async (port: number) => {
    const env = {
      ...process.env,
      SESSION_MESH_LISTEN_PORT: String(port),
      SESSION_MESH_SEEDS: ports.map((each) => `127.0.0.1:${each}`).join(),
    };
    const program = runNode([APP], { env });
    const url = `http://127.0.0.1:${await program.untilPrinted(/port (\d+)\./)}`;
    await program.untilAnswers(`${url}/readyz`, 200);
    return { program, url };
  };
  const [one, two] = [await start(ports[0]!), await start(ports[1]!)];
  const browser = new Browser();
  expect(await browser.json(one.url)).toBe(1);
  expect(await one.program.stop("SIGTERM"), one.program.output).toBe(0);
  expect(await browser.json(two.url)).toBe(2);
});

test("the sidecar's variable for storage keeps a session through a crash", async () => {
  const dataDir = tempFolder();
  // The library loads `session-mesh/lmdb` by that name, which it has only where it is installed.
  const NODE_PATH = fileURLToPath(new URL("../../../node_modules", import.meta.url));
  const env = {
    ...process.env,
    NODE_PATH,
    SESSION_MESH_STORAGE_DATA_DIR: dataDir,
    // A busy disk misses the default deadline. The write is then degraded, and a crash may lose it.
    SESSION_MESH_ACK_DEADLINE_MS: "20000",
  };
  const browser = new Browser();
  for (const views of [1, 2]) {
    const program = runNode([APP], { env });
    const url = `http://127.0.0.1:${await program.untilPrinted(/port (\d+)\./)}`;
    expect(await browser.json(url)).toBe(views);
    await program.stop("SIGKILL");
  }
});

test("a failed start ends the process with its reason", async () => {
  const program = runNode([APP], { env: { ...process.env, SESSION_MESH_SECRET: "short" } });
  expect(await program.exited).toBe(1);
  expect(program.stderr).toMatch(/could not start.*at least 16 characters/);
});

describe.each<[string, (mesh: MeshOrPromise, cookie?: object) => RequestHandler]>([
  ["MeshStore", (mesh, cookie) => over(new MeshStore(mesh), cookie)],
  ["meshSession", (mesh, cookie = {}) => meshSession(mesh, { secret: SECRET, cookie })],
])("%s", (_, integration) => {
  test("holds a request until the node has started, and is not ready before", async () => {
    const { nodes } = await startCluster({ nodes: 1 });
    const gate = new Gate();
    const starting = gate.wait().then(() => nodes[0]!);
    let hasArrived = false;
    const app = express().get("/readyz", readiness(starting));
    app.use((_req, _res, next) => ((hasArrived = true), next()), integration(starting), count);
    const [url, browser] = [await listen(createServer(app)), new Browser()];
    const early = browser.json(url);
    await until("the request has arrived", () => hasArrived);
    expect((await fetch(`${url}/readyz`)).status).toBe(503);
    gate.open();
    expect([await early, await browser.json(url)]).toEqual([1, 2]);
    expect((await fetch(`${url}/readyz`)).status).toBe(200);
  });

  test.each([
    [401, 1],
    [90, 0],
  ])("with a cookie of %i days, logs %i line about absoluteMs", async (days, expected) => {
    const lines: string[] = [];
    const { nodes } = await startCluster({ nodes: 1, mesh: { log: (line) => lines.push(line) } });
    const app = express().use(integration(nodes[0]!, { maxAge: days * DAY_MS }), count);
    const url = await listen(createServer(app));
    await Promise.all([fetch(url), fetch(url)]);
    expect(lines.filter((line) => line.includes("absoluteMs"))).toHaveLength(expected);
  });
});

test("fetch handlers wait for a node that starts", async () => {
  const { nodes } = await startCluster({ nodes: 1 });
  const withSession = fetchSession(Promise.resolve(nodes[0]!), { secret: SECRET });
  const handle = (own: object) => Response.json(Object.assign(own, { user: "ada" }));
  const response = await withSession(new Request("http://app.example/"), handle);
  expect(response.headers.getSetCookie()).toHaveLength(1);
});

describe("a write of MeshStore while one of two peers is silent", () => {
  const data = () => ({ cookie: { originalMaxAge: null }, step: 1 });
  const degradedOf = (mesh: Mesh) => {
    const events = recordEvents(mesh);
    return () => events.filter((event) => event.type === "acks-settled" && event.degraded);
  };

  test.each([
    [{}, {}, false],
    [{ acks: 1 }, {}, true],
    [{}, { acks: 1 }, true],
  ])("with %j for the mesh and %j for the store, ends early: %s", async (mesh, own, isEarly) => {
    const cluster = await startCluster({ nodes: 3, mesh: { ...PATIENT, ...mesh } });
    cluster.stall(cluster.nodes[2]);
    let isDone = false;
    const write = new MeshStore(cluster.nodes[0], own)
      .set("id", data())
      .then(() => (isDone = true));
    await cluster.clock.advance(1_000);
    expect(isDone).toBe(isEarly);
    await cluster.heal();
    await write;
  });

  test("is not degraded at the deadline", async () => {
    const cluster = await startCluster({ nodes: 3, mesh: { ...PATIENT, ackDeadlineMs: 2_000 } });
    const degraded = degradedOf(cluster.nodes[0]);
    cluster.stall(cluster.nodes[2]);
    const write = new MeshStore(cluster.nodes[0]).set("id", data());
    await cluster.clock.advance(3_000);
    await write;
    expect(degraded()).toEqual([]);
  });
});

test("isStale tells a session behind a cut from one that is whole", async () => {
  const cluster = await startCluster({ nodes: 2 });
  const serve = (mesh: Mesh): Promise<string> => {
    const store = new MeshStore(mesh);
    const app = express().use(over(store)).get("/count", count);
    return listen(createServer(app.get("/", (req, res) => res.json(store.isStale(req.session)))));
  };
  const [home, away] = [await serve(cluster.nodes[0]), await serve(cluster.nodes[1])];
  await cluster.cut(cluster.nodes[0]);
  const browser = new Browser();
  await browser.get(`${home}/count`);
  expect([await browser.json(home), await browser.json(away)]).toEqual([false, true]);
});
