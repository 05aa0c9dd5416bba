/** The recipes for Socket.IO and ws on two servers: sockets follow their session, and delay no stop. */
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "socket.io-client";
import { expect, test } from "vitest";
import WebSocket from "ws";
import { Browser, freePort, runNode, until, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { ROOT } from "../../../kit/sources.js";

const ADDITIONS = `
import { drainOnSignal, readiness } from "session-mesh";
drainOnSignal(mesh, server, { readinessDelayMs: 0 });
process.on("SIGTERM", () => new Promise((closed) => server.close(closed)));
app.get("/readyz", readiness(mesh));
app.post("/empty", (req, res) => { delete req.session.cart; res.end(); });
app.post("/forget", (req, res) => { delete req.session.passport; res.end(); });
app.post("/recall", (req, res) => { req.session.passport = { user: "ada" }; res.end(); });
app.get("/cart", (req, res) => res.json(req.session.cart ?? null));
io.on("connection", (socket) => {
  const session = sessionOf(socket.request);
  socket.on("cart", (answer) => answer(session.cart ?? null));
  socket.on("add", (name, answer) => {
    (session.cart ??= {})[name] = 1;
    session.save().then(answer);
  });
});`;

async function startServers() {
  const recipes = blocksOf(sectionOf("docs/guides/EXPRESS-RECIPES.md", "Libraries"), "js").join(
    "\n",
  );
  const path = join(ROOT, `test/processes/session-mesh/express/sockets-${process.pid}.mjs`);
  writeFileSync(path, recipes.replace("3000", 'process.env.PORT, "127.0.0.1"') + ADDITIONS);
  whenOver(() => rmSync(path));
  const meshPorts = [await freePort(), await freePort()];
  const start = async (meshPort: number) => {
    const port = await freePort();
    const env = {
      ...process.env,
      PORT: String(port),
      SESSION_MESH_LISTEN_PORT: String(meshPort),
      SESSION_MESH_SEEDS: meshPorts.map((each) => `127.0.0.1:${each}`).join(","),
      SESSION_MESH_STORAGE_DATA_DIR: "off",
    };
    const program = runNode(["--conditions=session-mesh-source", "--import", "tsx", path], { env });
    const origin = `http://127.0.0.1:${port}`;
    await program.untilAnswers(`${origin}/readyz`, 200);
    return { program, origin };
  };
  const [a, b] = await Promise.all([start(meshPorts[0]!), start(meshPorts[1]!)]);
  await until("the nodes are linked", async () => {
    return "user" in (await (await logIn(a.origin)).json<object>(b.origin));
  });
  return { a, b };
}

async function logIn(origin: string): Promise<Browser> {
  const browser = new Browser();
  await browser.post(
    `${origin}/login`,
    new URLSearchParams({ username: "ada", password: "secret" }),
  );
  return browser;
}

/** Opens a socket of each kind. `ends` says how each was closed. */
async function openSockets(origin: string, { cookieHeader: cookie }: Browser) {
  const open = async (transport: "polling" | "websocket") => {
    const options = { extraHeaders: { cookie }, transports: [transport], forceNew: true };
    const client = connect(origin, options);
    whenOver(() => client.close());
    await client.timeout(10_000).emitWithAck("seen");
    return client;
  };
  const clients = [await open("polling"), await open("websocket")] as const;
  const socket = new WebSocket(`${origin.replace("http", "ws")}/live`, { headers: { cookie } });
  whenOver(() => socket.terminate());
  await once(socket, "message");
  const ends = Promise.all([
    ...clients.map(async (client) => {
      await new Promise((resolve) => client.once("disconnect", resolve));
      return client.active ? "reconnects" : "stays closed";
    }),
    once(socket, "close").then(([code]) => code as number),
  ]);
  /** As on a laptop that has gone to sleep, the WebSockets answer nothing any more. */
  const silence = (): void => {
    socket.pause();
    (Reflect.get(clients[1].io.engine.transport, "ws") as WebSocket).pause();
  };
  return { client: clients[1], ends, silence };
}

test("sockets follow changes and logouts on another server, and do not delay a stop", async () => {
  const { a, b } = await startServers();
  const browser = await logIn(a.origin);
  const { client, ends } = await openSockets(b.origin, browser);
  await client.emitWithAck("add", "tea");
  await until("the other server has the cart", () => browser.json(`${a.origin}/cart`));
  await browser.post(`${a.origin}/empty`);
  await until("the socket has reloaded", async () => (await client.emitWithAck("cart")) === null);
  await client.emitWithAck("add", "jam");
  expect(await browser.json(`${b.origin}/cart`)).toEqual({ jam: 1 });
  await browser.post(`${a.origin}/logout`);
  expect(await ends).toEqual(["stays closed", "stays closed", 4401]);

  const forgotten = await logIn(a.origin);
  const second = await openSockets(b.origin, forgotten);
  await forgotten.post(`${a.origin}/forget`);
  expect(await second.ends).toEqual(["stays closed", "stays closed", 4401]);

  const guest = connect(b.origin, { extraHeaders: { cookie: forgotten.cookieHeader } });
  whenOver(() => guest.close());
  await guest.timeout(10_000).emitWithAck("seen");
  const isClosed = new Promise((resolve) => guest.once("disconnect", resolve));
  // A healed partition shows a socket its user in the same way.
  await forgotten.post(`${a.origin}/recall`);
  await isClosed;
  expect(guest.active).toBe(true);
  guest.close();

  const third = await openSockets(b.origin, await logIn(a.origin));
  (await openSockets(b.origin, await logIn(a.origin))).silence();
  const startMs = performance.now();
  expect(await b.program.stop("SIGTERM")).toBe(0);
  // A socket that held the app's `server.close` would use up the 20 s that requests get.
  expect(performance.now() - startMs).toBeLessThan(10_000);
  expect(await third.ends).toEqual(["reconnects", "reconnects", 1012]);
  expect(b.program.output).not.toMatch(/SM_SAVE_INTO_DELETED|SM_SHUTDOWN_WORK_CUT_OFF/);
}, 120_000);
