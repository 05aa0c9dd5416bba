/** Deploying's samples for a job and for @socket.io/sticky, run from the guide's text. */
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "socket.io-client";
import { expect, test } from "vitest";
import {
  Browser,
  closedLater,
  freePort,
  PATIENT,
  PortBlock,
  Program,
  startGate,
  startNodes,
  stoppedLater,
  until,
  whenOver,
} from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import { ROOT } from "../../kit/sources.js";

const samplesOf = (heading: string): string[] =>
  blocksOf(sectionOf("docs/guides/DEPLOYING.md", heading), "js");

let programCount = 0;

function run(code: string, env: NodeJS.ProcessEnv, ...args: string[]): Program {
  const path = join(ROOT, `test/node_modules/.deploying-${process.pid}-${programCount++}.mjs`);
  writeFileSync(path, code);
  whenOver(() => rmSync(path));
  const options = { env: { ...process.env, ...env }, detached: true };
  return stoppedLater(new Program(process.execPath, [path, ...args], options));
}

async function runJob(seeds: readonly string[], user: string): Promise<Program> {
  const [sample = ""] = samplesOf("Jobs and scripts");
  const code = sample.replace("7945", String(await freePort()));
  return run(code, { SESSION_MESH_SEEDS: seeds.join(",") }, user);
}

test("the job logs one user out on every server, and leaves no problem behind", async () => {
  const servers = await startNodes(2, { ...PATIENT, userAttribute: "user.id" });
  for (const id of ["ada", "bob"]) {
    const session = servers[0]!.sessions.create<{ user: object }>();
    session.value.user = { id };
    await session.commit();
  }
  const seeds = servers.map(({ address }) => address);
  const job = await runJob(seeds, "ada");
  expect(await job.exited, job.output).toBe(0);
  for (const { sessions, problems } of servers) {
    expect([sessions.ofUser("ada").length, sessions.ofUser("bob").length]).toEqual([0, 1]);
    expect(problems.list()).toEqual([]);
  }
});

test("the job fails if no server confirms its logout", async () => {
  const job = await runJob([`127.0.0.1:${await freePort()}`], "ada");
  expect(await job.exited).toBe(1);
  expect(job.stderr).toContain("did not confirm");
});

/** SIGUSR2 makes the primary start a second worker, and then stop the first. */
function stickyApp(port: number, gateUrl: string): string {
  const [inPrimary, inWorker] = samplesOf("Workers behind @socket.io/sticky");
  return `
import cluster from "node:cluster";
import { createServer } from "node:http";
import { setupPrimary, setupWorker } from "@socket.io/sticky";
import express from "express";
import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { Server } from "socket.io";

if (cluster.isPrimary) {
  ${inPrimary}
  const server = createServer();
  setupPrimary(server);
  cluster.setupPrimary({ serialization: "advanced" });
  const first = cluster.fork();
  first.once("message", () => server.listen(${port}, "127.0.0.1"));
  first.on("exit", (code) => console.log("exit", code));
  process.on("SIGUSR2", () => cluster.fork().once("message", () => stopWorker(first)));
} else {
  const mesh = await meshFromEnv();
  const app = express().use(meshSession(mesh, { secret: "a-cookie-secret-for-tests" }));
  app.get("/", (req, res) => res.json({ worker: cluster.worker.id, ...req.session }));
  app.get("/login", (req, res) => res.send((req.session.user = "ada")));
  app.all("/slow/:name", express.text({ type: () => true }), async (req, res) => {
    await fetch("${gateUrl}");
    res.send((req.session[req.params.name] = req.body || "done"));
  });
  const server = createServer(app);
  const io = new Server(server);
  ${inWorker}
  process.on("SIGTERM", () => console.log("closing"));
  process.send("started");
}`;
}

test("P7: a worker behind @socket.io/sticky finishes its requests, and gets no new ones", async () => {
  const [ports, gate, user] = [await PortBlock.take(), await startGate(), new Browser()];
  whenOver(() => gate.close().then(() => ports.release()));
  const [port, meshPort] = [ports.next(), ports.next()];
  const origin = `http://127.0.0.1:${port}`;
  const app = run(stickyApp(port, gate.url), { SESSION_MESH_LISTEN_PORT: String(meshPort) });
  await app.untilAnswers(origin, 200);
  await user.get(`${origin}/login`);
  const socket = closedLater(connect(origin, { transports: ["polling"], forceNew: true }));
  await until("Socket.IO is connected", () => socket.connected);
  const firstId = socket.id;
  const upload = request(`${origin}/slow/upload`, {
    method: "POST",
    headers: { cookie: user.cookieHeader, "content-length": 4 },
  });
  const uploaded = once(upload, "response").then(([response]) => text(response));
  await new Promise((sent) => upload.write("ab", sent));
  const running = [
    user.get(`${origin}/slow/get`),
    user.get(`${origin}/slow/post`, { method: "POST", body: "sent" }),
  ];
  await gate.arrived(2);

  app.child.kill("SIGUSR2");
  await app.untilPrinted(/closing/);
  for (let turn = 0; turn < 4; turn++) expect(await user.json(origin)).toMatchObject({ worker: 2 });
  await until("Socket.IO has reconnected", () => socket.connected && socket.id !== firstId);
  // A worker that did not wait would have exited by now.
  await sleep(1_000);
  expect(app.stdout).not.toContain("exit");
  upload.end("cd");
  gate.open();

  expect((await Promise.all(running)).map((answer) => answer.text)).toEqual(["done", "sent"]);
  expect(await uploaded).toBe("abcd");
  expect(await app.untilPrinted(/exit (\w+)/), app.output).toBe("0");
  const saved = { user: "ada", get: "done", post: "sent", upload: "abcd" };
  expect(await user.json(origin)).toMatchObject(saved);
}, 120_000);
