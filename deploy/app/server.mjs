import express from "express";
import { createMesh, drainOnSignal, liveness, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";

const mesh = await createMesh({
  // The address of this pod or machine, IPv4 or IPv6.
  listen: { host: process.env.MESH_HOST, port: 7946 },
  seeds: process.env.MESH_SEEDS.split(","),
  secret: process.env.MESH_SECRET,
});

const app = express();
app.get("/readyz", readiness(mesh));
app.get("/healthz", liveness(mesh));
app.use(meshSession(mesh, { secret: process.env.COOKIE_SECRET }));
app.get("/", (req, res) => {
  req.session.counter("views").increment();
  res.send(`${req.session.views} views, answered by ${mesh.node}\n`);
});
drainOnSignal(mesh, app.listen(3000));
