// An app whose PM2 workers each have a storage directory, as docs/guides/DEPLOYING.md says.
import { createServer } from "node:http";
import { createMesh, drainOnSignal, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { createLmdbStorage } from "session-mesh/lmdb";

const { SESSION_MESH_LISTEN_PORT: port, NODE_APP_INSTANCE, PORT, SESSION_SECRET } = process.env;
const storage = createLmdbStorage({ dataDir: `data-${NODE_APP_INSTANCE}` });
const mesh = await createMesh({ listen: { port }, storage });
const session = meshSession(mesh, { secret: SESSION_SECRET });
const server = createServer((req, res) => {
  if (req.url === "/readyz") return readiness(mesh)(req, res);
  session(req, res, () => {
    req.session.counter("views").increment();
    res.end(String(req.session.views));
  });
});
drainOnSignal(mesh, server.listen(Number(PORT), "127.0.0.1"));
