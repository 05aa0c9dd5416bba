/** The main job in an empty folder: what is written on one node is read on the other. */
import { once } from "node:events";
import { createRequire } from "node:module";
import express from "express";
import { createMesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import "yjs";

const SECRET = "sixteen characters or more";

async function start(seeds) {
  const mesh = await createMesh({ seeds, listen: { port: 0 }, log: () => {} });
  const app = express();
  app.use(meshSession(mesh, { secret: SECRET }));
  app.get("/", (req, res) => {
    req.session.counter("views").increment();
    res.send(String(req.session.views));
  });
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { mesh, origin: `http://127.0.0.1:${server.address().port}` };
}

const one = await start([]);
const two = await start([one.mesh.address]);
while (!two.mesh.readiness().ready) await new Promise((resolve) => setTimeout(resolve, 20));
const first = await fetch(one.origin);
const cookie = first.headers.getSetCookie().map((each) => each.split(";")[0]);
const second = await fetch(two.origin, { headers: { cookie: cookie.join("; ") } });
// Before Node 22.12, `require` loads a second copy of the library, whose Yjs warns of the first.
const required = process.features.require_module
  ? createRequire(import.meta.url)("session-mesh")
  : { createMesh };
console.log(`${await first.text()} ${await second.text()} ${typeof required.createMesh}`);
process.exit(0);
