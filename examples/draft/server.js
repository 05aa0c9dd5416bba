import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import express from "express";
import { drainOnSignal, meshFromEnv, readiness } from "session-mesh";
import { meshSession, sessionOf } from "session-mesh/express";
import { clearDoc, serveDoc, sessionDoc } from "session-mesh/yjs";
import { WebSocketServer } from "ws";

const mesh = await meshFromEnv();
const session = meshSession(mesh, { secret: process.env.SESSION_SECRET });
const root = fileURLToPath(new URL(".", import.meta.url));

const app = express();
app.get("/readyz", readiness(mesh));
app.get("/", (_req, res) => res.sendFile("index.html", { root }));
app.get("/page.js", (_req, res) => res.sendFile("dist/page.js", { root }));
app.use(session, express.urlencoded());

app.post("/login", async (req, res) => {
  await req.session.regenerate();
  req.session.user = String(req.body?.user);
  res.redirect(303, "/");
});
app.post("/logout", async (req, res) => {
  await req.session.destroy();
  res.redirect(303, "/");
});

app.use("/draft", (req, res, next) => (req.session.user ? next() : res.sendStatus(401)));
app.get("/draft", (req, res) => res.json({ room: sessionDoc(req.session, "draft").guid }));
app.post("/draft/sign", (req, res) => {
  const text = sessionDoc(req.session, "draft").getText("body");
  text.insert(text.length, `\nRegards, ${req.session.user}`);
  res.sendStatus(204);
});
app.post("/draft/discard", (req, res) => {
  clearDoc(req.session, "draft");
  res.redirect(303, "/");
});

const server = app.listen(Number(process.env.PORT ?? 3000));
drainOnSignal(mesh, server);

const sockets = new WebSocketServer({ noServer: true, maxPayload: 1024 * 1024 });
const allow = (attributes) => attributes.user !== undefined;
server.on("upgrade", async (req, socket, head) => {
  socket.on("error", () => socket.destroy());
  const room = /^\/draft\/([\w.-]+)/.exec(req.url)?.[1];
  if (!room) return socket.destroy();
  try {
    await promisify(session)(req, {});
  } catch {
    return socket.destroy();
  }
  const { id } = sessionOf(req);
  sockets.handleUpgrade(req, socket, head, (client) => {
    serveDoc(client, { mesh, id, name: "draft", room, allow });
  });
});
