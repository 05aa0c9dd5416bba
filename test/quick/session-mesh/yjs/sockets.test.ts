/** `serveDoc`, with y-websocket's provider as its client. */
import { once } from "node:events";
import { clearDoc, type ServeDocOptions, sessionDoc } from "session-mesh/yjs";
import { expect, test } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { type App, opened, startApps, until, whenOver } from "../../../kit/index.js";
import { type Job, Jobs, serveSockets, socketUrlOf, Tab, textOf } from "./doc-site.js";

async function start(allow: ServeDocOptions["allow"] = ({ user }) => user !== undefined) {
  const jobs = new Jobs();
  const { cluster, a, b } = await startApps({ routes: jobs.routes });
  for (const app of [a, b]) serveSockets(app, allow);
  const browser = cluster.browser();
  const run = <T>(app: App, job: Job<T>) => jobs.run(browser, app, job);
  const logIn = async () => {
    const login = await run(a, (session) => {
      session.user = "ada";
      return { id: session.id, room: sessionDoc(session, "d").guid };
    });
    await cluster.settle();
    return login;
  };
  const { id, room } = await logIn();
  const open = async (app: App, doc?: Y.Doc): Promise<Tab> => {
    const tab = new Tab(socketUrlOf(app, id), room, doc);
    await until("the tab has synchronized", () => tab.provider.synced || tab.closeCodes.length > 0);
    return tab;
  };
  const stored = (app: App, of = id): string => textOf(opened(app.mesh, of)).toString();
  return { cluster, a, b, id, room, run, logIn, open, stored };
}

const untilShown = (text: string, ...tabs: Tab[]) =>
  until(`the tabs show "${text}"`, () => tabs.every((tab) => tab.text.toString() === text));

const codeOf = (tab: Tab) => until("the socket closes", () => tab.closeCodes[0]);

test("two tabs on two nodes and the server edit one text, through a partition", async () => {
  const { cluster, a, b, run, open, stored } = await start();
  const [one, two] = [await open(a), await open(b)];
  one.text.insert(0, "one");
  await untilShown("one", two);
  await run(b, (session) => textOf(session).insert(3, " two"));
  await untilShown("one two", one, two);
  await cluster.cut(b.mesh);
  one.text.insert(0, "<");
  two.text.insert(7, ">");
  await until("both are stored", () => stored(a) === "<one two" && stored(b) === "one two>");
  await cluster.heal();
  await untilShown("<one two>", one, two, await open(a));
});

test("asks a tab for the changes on which its update depends", async () => {
  const { a, open, stored } = await start();
  const tab = await open(a);
  const other = new Y.Doc();
  other.getText("t").insert(0, "one");
  // The provider does not send what another tab has broadcast.
  Y.applyUpdate(tab.doc, Y.encodeStateAsUpdate(other), tab.provider);
  tab.text.insert(3, " two");
  await until("all is stored", () => stored(a) === "one two");
});

test.each<[string, number, Job<unknown>]>([
  ["destroy", 4410, (session) => session.destroy()],
  ["regenerate", 4410, (session) => session.regenerate()],
  ["clearDoc", 4410, (session) => clearDoc(session, "d")],
  ["the loss of a right", 4403, (session) => delete session.user],
])("%s on another node closes the socket with %i", async (_, code, job) => {
  const { a, b, run, open } = await start();
  const tab = await open(b);
  await run(a, job);
  expect(await codeOf(tab)).toBe(code);
  expect(await codeOf(await open(b))).toBe(code);
});

test("a tab that reconnects without its cookie is told that the document is gone", async () => {
  const { a, room } = await start();
  // The middleware gives such an upgrade a new id, which no node has stored.
  const tab = new Tab(socketUrlOf(a, a.mesh.sessions.createId()), room);
  expect([await codeOf(tab), tab.provider.shouldConnect]).toEqual([4410, false]);
});

test("a tab whose session is behind a partition tries again until it heals", async () => {
  const { cluster, a, b, stored } = await start();
  await cluster.cut(b.mesh);
  const session = a.mesh.sessions.create();
  session.value.user = "bob";
  await session.commit({ acks: 0 });
  const tab = new Tab(socketUrlOf(b, session.id), sessionDoc(session, "d").guid);
  tab.text.insert(0, "one");
  expect(await codeOf(tab)).toBe(4503);
  await cluster.heal();
  await until("the edit is stored", () => stored(a, session.id) === "one");
});

test("an old tab neither writes nor reads the next user's document", async () => {
  const { a, room, run, logIn, open, stored } = await start();
  const old = await open(a);
  old.text.insert(0, "private");
  await run(a, (session) => session.destroy());
  const next = await logIn();
  await run(a, (session) => textOf(session).insert(0, "next"));
  expect(await codeOf(new Tab(socketUrlOf(a, next.id), room, old.doc))).toBe(4410);
  expect([stored(a, next.id), old.text.toString()]).toEqual(["next", "private"]);
});

test.each<[string, number, string | Uint8Array]>([
  ["text", 4400, "hello"],
  ["an empty message", 4400, new Uint8Array()],
  ["a wrong length", 4400, Uint8Array.of(0, 2, 9, 0, 0)],
  ["a malformed update", 4400, Uint8Array.of(0, 2, 3, 1, 1, 200)],
  ["a malformed state vector", 4400, Uint8Array.of(0, 0, 1, 200)],
  ["an oversized message", 4413, new Uint8Array(300_000)],
  ["a message far above maxPayload", 1009, new Uint8Array(8_000_000)],
])("%s closes only its own socket, with %i", async (_, code, message) => {
  const { a, id, room, open, stored } = await start();
  const tab = await open(a);
  const socket = new WebSocket(`${socketUrlOf(a, id)}/${room}`);
  await once(socket, "open");
  socket.send(message);
  expect((await once(socket, "close"))[0]).toBe(code);
  tab.text.insert(0, "one");
  await until("the other tab's edit is stored", () => stored(a) === "one");
});

test("a too large edit closes the socket, and the earlier edits stay", async () => {
  const { a, open, stored } = await start();
  const tab = await open(a);
  tab.text.insert(0, "one");
  tab.text.insert(0, "t".repeat(140_000));
  expect([await codeOf(tab), stored(a)]).toEqual([4413, "one"]);
});

test.each([
  ["is async", 4403, async () => false],
  ["throws", 4503, () => JSON.parse("{")],
])("an `allow` that %s admits nobody", async (_, code, allow) => {
  const { a, open } = await start(allow as never);
  expect(await codeOf(await open(a))).toBe(code);
});

test("echoes awareness, without which the provider would reconnect every 30 s", async () => {
  const { a, id, room } = await start();
  const socket = new WebSocket(`${socketUrlOf(a, id)}/${room}`);
  await once(socket, "message");
  socket.send(Uint8Array.of(1, 1, 0));
  expect([...((await once(socket, "message"))[0] as Buffer)]).toEqual([1, 1, 0]);
});

test("a stopping node tells the tab to reconnect", async () => {
  const { b, open } = await start();
  const tab = await open(b);
  await b.mesh.close();
  expect([await codeOf(tab), tab.provider.shouldConnect]).toEqual([1012, true]);
});

test("a stopping node drops a tab that has gone silent", async () => {
  const { b, id, room } = await start();
  const socket = new WebSocket(`${socketUrlOf(b, id)}/${room}`);
  whenOver(() => socket.terminate());
  await once(socket, "message");
  socket.pause();
  await b.mesh.close();
  b.server.close();
  // Without help, ws would wait for 30 s.
  await once(b.server, "close", { signal: AbortSignal.timeout(10_000) });
});
