import { serve, upgradeWebSocket } from "@hono/node-server";
import { Hono } from "hono";
import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/hono";
import { WebSocketServer } from "ws";

declare module "session-mesh/hono" {
  interface SessionData {
    user: string;
    views: number;
  }
}

const mesh = await meshFromEnv();

const app = new Hono();
app.get("/readyz", (c) => c.json(mesh.readiness(), mesh.readiness().ready ? 200 : 503));
app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET, together: [["user", "roles"]] }));

app.get("/", (c) => {
  const { session } = c.var;
  session.counter("views").increment();
  return c.text(`Hello, ${session.user ?? "stranger"}: ${session.views} views`);
});
app.post("/login", async (c) => {
  const { user } = await c.req.parseBody();
  await c.var.session.regenerate();
  c.var.session.user = String(user);
  return c.redirect("/", 303);
});
app.post("/logout", async (c) => {
  await c.var.session.destroy();
  return c.redirect("/", 303);
});
app.get(
  "/socket",
  upgradeWebSocket((c) => ({
    onOpen: (_, socket) => socket.send(`Hello, ${c.var.session.user ?? "stranger"}`),
  })),
);

const websocket = { server: new WebSocketServer({ noServer: true }) };
const port = Number(process.env.PORT ?? 3000);
drainOnSignal(mesh, serve({ fetch: app.fetch, port, websocket }));
