// The Express guide's app. With WORKERS, it is their primary, and replaces each of them on SIGHUP.
import cluster from "node:cluster";
import { once } from "node:events";
import express from "express";
import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { createLmdbStorage } from "session-mesh/lmdb";

if (process.env.WORKERS && cluster.isPrimary) {
  const fork = () => once(cluster.fork(), "listening");
  const stop = (worker, signal) => (worker.process.kill(signal), once(worker, "exit"));
  const stopAll = async (signal) => {
    await Promise.all(Object.values(cluster.workers).map((worker) => stop(worker, signal)));
    process.exit(0);
  };
  process.on("SIGTERM", () => stopAll("SIGTERM"));
  process.on("SIGINT", () => stopAll("SIGKILL"));
  process.on("SIGHUP", async () => {
    for (const old of Object.values(cluster.workers)) await fork().then(() => stop(old, "SIGTERM"));
    console.log("reloaded");
  });
  await Promise.all(Array.from({ length: Number(process.env.WORKERS) }, fork));
  console.log("serving");
} else {
  const { IN_CODE: dataDir } = process.env;
  const storage = dataDir && createLmdbStorage({ dataDir });
  const mesh = await meshFromEnv({ userAttribute: "user", storage });
  const app = express()
    .use(meshSession(mesh, { secret: "a secret for the cookies" }))
    .get("/login", (req, res) => res.send((req.session.user = "ada")))
    .get("/logout", (req, res) => req.session.destroy(() => res.send("out")))
    .get("/problems", (req, res) => res.json(mesh.problems.list()))
    .get("/", (req, res) => res.send(req.session.user ?? "nobody"));
  const server = app.listen(process.env.PORT, "127.0.0.1", () => {
    if (cluster.isPrimary) console.log("serving");
  });
  drainOnSignal(mesh, server, { readinessDelayMs: 0, deadlineMs: 6_000 });
}
