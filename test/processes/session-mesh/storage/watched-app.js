// An app under development: it counts a user's visits, and does nothing when it is stopped.
import express from "express";
import { createMesh } from "session-mesh";
import { meshSession } from "session-mesh/express";

const mesh = await createMesh({ listen: { port: Number(process.env.MESH_PORT) } });
const app = express();
app.use(meshSession(mesh, { secret: "sixteen characters or more" }));
app.get("/", (req, res) => {
  req.session.counter("visits").increment();
  res.send(`${mesh.node} ${req.session.visits}`);
});
app.listen(Number(process.env.PORT), "127.0.0.1");
