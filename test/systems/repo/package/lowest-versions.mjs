// Counts two views through each adapter, then closes the node while its peer is frozen.
import { fork } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import session from "express-session";
import fastify from "fastify";
import { Hono } from "hono";
import Koa from "koa";
import { createMesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import "session-mesh/browser";
import { meshSession as forExpress } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { meshSession as forFastify } from "session-mesh/fastify";
import { meshSession as forHono } from "session-mesh/hono";
import { meshSession as forKoa } from "session-mesh/koa";
import { createLmdbStorage } from "session-mesh/lmdb";
import "session-mesh/webrtc";

const secret = "sixteen characters or more";
const cookie = { path: "/app" };
const count = (own) => String((own.views = (own.views ?? 0) + 1));

async function listen(handler) {
  const server = createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

async function twice(origin, send = fetch) {
  const first = await send(`${origin}/app`);
  const headers = { cookie: first.headers.getSetCookie()[0].split(";")[0] };
  return (await send(`${origin}/app`, { headers })).text();
}

async function main() {
  const peer = fork(process.argv[1]);
  process.on("exit", () => peer.kill("SIGKILL"));
  const seeds = (await once(peer, "message")).slice(0, 1);
  const mesh = await createMesh({ seeds, storage: createLmdbStorage({ dataDir: "data" }) });
  while (!mesh.sessions.hasPeers) await sleep(20);

  const answer = (req, res) => res.send(count(req.session));
  const store = session({
    store: new MeshStore(mesh),
    secret,
    resave: false,
    saveUninitialized: false,
  });
  const koa = new Koa()
    .use(forKoa(mesh, { secret, cookie }))
    .use((ctx) => (ctx.body = count(ctx.session)));
  const hono = new Hono()
    .use(forHono(mesh, { secret, cookie }))
    .get("/app", (c) => c.text(count(c.var.session)));
  const app = fastify()
    .register(forFastify, { mesh, secret, cookie })
    .get("/app", async (request) => count(request.session));
  const metrics = await fetch(`${await listen(createAdmin(mesh).handler)}/metrics`);
  const result = {
    express: await twice(await listen(express().use(forExpress(mesh, { secret, cookie }), answer))),
    store: await twice(await listen(express().use(store, answer))),
    fastify: await twice(await app.listen({ host: "127.0.0.1", port: 0 })),
    koa: await twice(await listen(koa.callback())),
    hono: await twice("http://app.example", hono.request),
    hasMetrics: (await metrics.text()).includes("session_mesh_"),
  };

  peer.kill("SIGSTOP");
  const startedAtMs = performance.now();
  await mesh.close({ deadlineMs: 1_000 });
  console.log(JSON.stringify({ ...result, closeMs: performance.now() - startedAtMs }));
  process.exit(0);
}

if (process.send) process.send((await createMesh()).address);
else await main();
