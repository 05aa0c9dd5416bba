import express from "express";
import { drainOnSignal, liveness, meshFromEnv, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";

// kubernetes/library sets these. With SESSION_MESH_… variables, pass no options.
const { MESH_HOST: host, MESH_SEEDS: seeds, MESH_SECRET: secret } = process.env;
const mesh = await meshFromEnv(
  seeds ? { listen: { host, port: 7946 }, seeds: seeds.split(","), secret } : {},
);

const app = express();
app.get("/readyz", readiness(mesh));
app.get("/healthz", liveness(mesh));
app.use(meshSession(mesh, { secret: process.env.COOKIE_SECRET }));
app.get("/", (req, res) => {
  req.session.counter("views").increment();
  res.send(`${req.session.views} views, answered by ${mesh.node}\n`);
});
const server = app.listen(3000);
// Longer than the proxy keeps an idle connection, or Node may close one under a request.
server.keepAliveTimeout = 75_000;
drainOnSignal(mesh, server);
