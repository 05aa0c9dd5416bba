/**
 * What a client gets when a save fails or is slow. That depends on how Node writes a response, so it
 * runs on every supported version. It prints the rows that differ, and how many are right.
 */
import { once } from "node:events";
import { get } from "node:http";
import http2 from "node:http2";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import compression from "compression";
import express from "express";
import session from "express-session";
import { createMesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";

const secret = "sixteen characters or more";
const LARGE = "x".repeat(1_100_000);
const start = (seeds) => createMesh({ seeds, listen: { port: 0 }, log: () => {} });
const mesh = await start([]);
const peer = await start([mesh.address]);
while (!peer.readiness().ready) await sleep(20);

/** The mesh refuses a session at once. This store answers later, and not before `oldStoreWakes`. */
const oldStore = new session.MemoryStore();
let oldStoreWakes;
oldStore.set = async (_id, data, done) => {
  const error = data.rows === LARGE ? new Error("too large") : undefined;
  await Promise.all([sleep(10), oldStoreWakes]);
  done(error);
};

const withStore = (options) =>
  session({ store: new MeshStore(mesh, options), secret, resave: false, saveUninitialized: false });
const INTEGRATIONS = {
  store: withStore(),
  slow: withStore({ migration: { store: oldStore, decides: "old" } }),
  adapter: meshSession(mesh, { secret, onFailure: () => {} }),
};

const compressed = (answer) => (req, res) => compression()(req, res, () => answer(res));
const saveLess = (req, answer) =>
  req.session.save(() => Object.assign(req.session, { rows: "few" }).save(answer));

/**
 * Handlers whose session is too large, and whose answer becomes a 500 through every integration.
 */
const REFUSED = {
  page: (_req, res) => res.send("welcome"),
  redirect: (_req, res) => res.redirect("/home"),
  "no body": (_req, res) => res.status(204).end(),
  "a large page": (_req, res) => res.send(`welcome${LARGE}`),
  writeHead: (_req, res) => res.writeHead(302, { Location: "/home" }).end("welcome"),
  "write and end at once": (_req, res) => (res.write("welcome"), res.end()),
  "early hints": (_req, res) => (res.writeEarlyHints({ link: "</a>; rel=preload" }), res.end()),
  compression: compressed((res) => res.redirect("/home")),
  "an error after writeHead": (req, res, next) => (res.writeHead(200), req.session.save(next)),
  "an error after the head of an error": (req, res, next) => {
    res.writeHead(401);
    req.session.save(next);
  },
  "a change after writeHead": (req, res, next) => {
    delete req.session.rows;
    res.writeHead(302, { Location: "/home" });
    Object.assign(req.session, { rows: LARGE }).save(next);
  },
  "changes before and after writeHead": (req, res, next) => {
    req.session.rows = "few";
    res.writeHead(200);
    Object.assign(req.session, { rows: LARGE }).save(next);
  },
  "a change between writeHead and end": (req, res) => {
    req.session.rows = "few";
    res.writeHead(302, { Location: "/home" });
    req.session.rows = LARGE;
    res.end("welcome");
  },
  "a save that is not awaited": (req, res) => (req.session.save(() => {}), res.end()),
};

/** The same, with the answers of `MeshStore`. */
const OTHERS = {
  "200 wel (cut)": (_req, res) => res.write("wel", () => res.end()),
  "413 less": (req, res) => req.session.save(() => res.status(413).send("less")),
  "404 lost": (_req, res) => res.writeHead(404).end("lost"),
  "200 saved": (req, res) => saveLess(req, () => res.send("saved")),
  "201 saved": (req, res) => (res.writeHead(201), saveLess(req, () => res.end("saved"))),
  "200 so saved": (req, res) => res.write("so ", () => saveLess(req, () => res.end("saved"))),
};

async function serve(integration, rows, handler) {
  const app = express().set("env", "test").use(INTEGRATIONS[integration]);
  app.get("/plain", (_req, res) => setTimeout(() => res.send("plain"), 1));
  app.get("/", (req, res, next) => {
    req.session.rows = rows;
    res.set("Access-Control-Allow-Origin", "*");
    return handler(req, res, next);
  });
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { host: "127.0.0.1", port: server.address().port };
}

function visit(address, onChunk = () => {}) {
  return new Promise((resolve) => {
    get({ ...address, signal: AbortSignal.timeout(10_000) }, (res) => {
      let text = `${res.statusCode} `;
      res.on("data", (chunk) => onChunk((text += chunk))).on("error", () => (text += " (cut)"));
      res.on("close", () => resolve({ text, headers: res.headers }));
    }).on("error", () => resolve({ text: "silence", headers: {} }));
  });
}

let rightCount = 0;
function check(name, isRight, seen) {
  if (isRight) rightCount++;
  else console.log(`${name}: ${JSON.stringify(seen).slice(0, 300)}`);
}

for (const integration of Object.keys(INTEGRATIONS)) {
  for (const [name, handler] of Object.entries(REFUSED)) {
    const { text, headers } = await visit(await serve(integration, LARGE, handler));
    const isError = /^500 (?!.*(welcome|\(cut\)))/s.test(text);
    const isClean = !headers.location && !headers["set-cookie"];
    const isReadable = integration === "adapter" || headers["access-control-allow-origin"] === "*";
    check(`${integration}, ${name}`, isError && isClean && isReadable, { text, headers });
  }
  const throwing = (_req, res, next) => (res.send("done"), next(new Error("late")));
  const { text } = await visit(await serve(integration, "few", throwing));
  check(`${integration}, an error while the response waits`, text.startsWith("200 don"), text);
  for (const expected of ["200 wel (cut)", "404 wel"]) {
    const streaming = (req, res) =>
      res.status(parseInt(expected)).write("wel", () => ((req.session.rows = LARGE), res.end()));
    const late = await visit(await serve(integration, "few", streaming));
    check(`${integration}, a change in a stream, ${expected}`, late.text === expected, late.text);
  }
}

for (const integration of ["store", "slow"]) {
  for (const [expected, handler] of Object.entries(OTHERS)) {
    const { text } = await visit(await serve(integration, LARGE, handler));
    check(`${integration}, ${expected}`, text === expected, text);
  }
}

{
  const socket = connect(await serve("slow", LARGE, REFUSED.writeHead));
  oldStoreWakes = once(socket, "readable");
  socket.write("GET /plain HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n");
  const text = (await socket.toArray()).join("");
  check("pipelined", /^HTTP\/1.1 200.*plainHTTP\/1.1 500/s.test(text), text);
}

{
  let isSeen = false;
  const address = await serve("slow", "few", async (req, res) => {
    for (; !isSeen && !res.destroyed; await sleep(1)) {
      req.session.save();
      res.write(".");
    }
    res.end();
  });
  const { text } = await visit(address, () => (isSeen = true));
  check("a stream begins although its saves overlap", /^200 \.+$/.test(text), text);
}

{
  let wake, stream;
  let isSaved = false;
  oldStoreWakes = new Promise((resolve) => (wake = resolve));
  const address = await serve("slow", "few", (_req, res) => (stream = res).write("1"));
  const { text } = await visit(address, (seen) => {
    if (seen === "200 12") return (stream.end(), setTimeout(wake, 50));
    stream.req.session.save(() => (isSaved = true));
    stream.write("2");
  });
  check("a stream flows during a save, and its end waits", text === "200 12" && isSaved, text);
}

{
  const late = (req, res) => res.write("wel", () => ((req.session.rows = "few"), res.end()));
  const { text } = await visit(await serve("adapter", undefined, late));
  check("a session that begins too late for its cookie spares the page", text === "200 wel", text);
}

for (const integration of ["store", "adapter"]) {
  const server = http2.createServer((req, res) =>
    INTEGRATIONS[integration](Object.assign(req, { res }), res, () => {
      req.session.rows = "few";
      res.writeHead(200);
      Object.assign(req.session, { rows: LARGE }).save(() => integration === "store" || res.end());
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stream = http2.connect(`http://127.0.0.1:${server.address().port}`).request();
  await once(stream.resume(), "close").catch(() => {});
  check(`${integration}, HTTP/2 aborts with an error`, stream.rstCode > 0, stream.rstCode);
}

console.log(`${rightCount} right`);
process.exit(0);
