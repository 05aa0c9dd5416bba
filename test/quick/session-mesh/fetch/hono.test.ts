/** `session-mesh/hono` on WebSocket upgrades. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { serve, upgradeWebSocket } from "@hono/node-server";
import { Hono } from "hono";
import { meshSession } from "session-mesh/hono";
import { expect, test } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { Browser, SECRET, startNode, whenOver } from "../../../kit/index.js";

test("a WebSocket starts, reads and saves the session of its user", async () => {
  const app = new Hono().use(meshSession(await startNode(), { secret: SECRET }));
  app.get("/", (c) => c.json(c.var.session));
  app.get(
    "/socket",
    upgradeWebSocket(({ var: { session } }) => {
      session.counter("sockets").increment();
      return {
        async onMessage(_, socket) {
          session.counter("messages").increment();
          socket.send((await session.save()).status);
        },
      };
    }),
  );
  const websocket = { server: new WebSocketServer({ noServer: true }) as never };
  const server = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0, websocket });
  whenOver(() => void server.close());
  await once(server, "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const browser = new Browser();
  for (const count of [1, 2]) {
    const socket = new WebSocket(`ws://${host}/socket`, {
      headers: { cookie: browser.cookieHeader },
    });
    socket.on("upgrade", ({ headers }) => browser.keep(headers["set-cookie"] ?? []));
    await once(socket, "open");
    socket.send("hello");
    expect(String((await once(socket, "message"))[0])).toBe("committed");
    socket.close();
    expect(await browser.json(`http://${host}/`)).toEqual({ sockets: count, messages: count });
  }
});
