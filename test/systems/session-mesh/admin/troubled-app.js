// An app server with its admin endpoint. Started with { mesh, port, adminPort, cookieSecret, page } as JSON.
import express from "express";
import { createMesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { meshSession } from "session-mesh/express";

const settings = JSON.parse(process.argv[2]);
const mesh = await createMesh(settings.mesh);
await createAdmin(mesh, { visualizer: settings.page }).listen({ port: settings.adminPort });
express()
  .use(meshSession(mesh, { secret: settings.cookieSecret }))
  .get("/count", (req, res) => res.json((req.session.n = (req.session.n ?? 0) + 1)))
  .get("/read", (req, res) => res.json(req.session.n ?? 0))
  .listen(settings.port, "127.0.0.1", () => console.log('{"isListening":true}'));
