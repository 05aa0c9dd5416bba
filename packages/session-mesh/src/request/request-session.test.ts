/** What a request's session shows, what it writes, and what it must not write. */
import { get, type ServerResponse } from "node:http";
import { expect, test } from "vitest";
import {
  Browser,
  dataOf,
  PATIENT,
  SECRET,
  serveApp,
  startApps,
  startNode,
  until,
} from "../../../../test/kit/index.js";
import { meshSession, sessionOf } from "../adapters/express.js";
import { meshSession as fetchSession } from "../adapters/fetch.js";

test("P3: a response waits for the end of an id that the handler has not awaited", async () => {
  const { a, cluster } = await startApps({
    mesh: PATIENT,
    routes(app) {
      app.get("/plain", (_, res) => void res.send("plain"));
      app.get("/write", (req, res) => ((dataOf(req).n = 1), void res.send("written")));
      app.get("/renew", (req, res) => (void sessionOf(req).regenerate(), void res.send("renewed")));
    },
  });
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  cluster.stall(a.mesh);
  let isAnswered = false;
  const renewing = browser.get(`${a.origin}/renew`).finally(() => (isAnswered = true));
  await until("a has destroyed", () => a.events.some(({ type }) => type === "session-destroyed"));
  // A response that had left would have arrived by the end of these.
  for (let count = 0; count < 10; count += 1) await new Browser().get(`${a.origin}/plain`);
  expect(isAnswered).toBe(false);
  await cluster.heal();
  expect((await renewing).text).toBe("renewed");
});

test("the session object from before regenerate cannot write or end the new session", async () => {
  const { origin } = await serveApp(await startNode(), {
    routes(app) {
      app.get("/read", (req, res) => res.json(dataOf(req)));
      app.get("/login", async (req, res) => {
        const old = dataOf(req);
        old.n = 1;
        await old.save();
        const views = old.counter("views");
        await old.regenerate();
        dataOf(req).user = "ada";
        views.increment();
        const { status } = await old.save();
        await old.destroy();
        res.json({ status, n: old.n, isSameId: old.id === dataOf(req).id });
      });
    },
  });
  const browser = new Browser();
  expect(await browser.json(`${origin}/login`)).toEqual({ status: "gone", n: 1, isSameId: false });
  expect(await browser.json(`${origin}/read`)).toEqual({ user: "ada" });
});

test("a request that only reads keeps an idle time that differs from the cookie's", async () => {
  const { origin, mesh } = await serveApp(await startNode(), {
    session: { cookie: { maxAge: 60_000 }, saveUninitialized: true },
    routes: (app) => app.get("/", (req, res) => res.send(dataOf(req).id)),
  });
  const browser = new Browser();
  const { text: id } = await browser.get(origin);
  const opened = mesh.sessions.open(id);
  if (opened.status === "found") await opened.session.commit({ idleMs: 90_000 });
  await browser.get(origin);
  expect(mesh.sessions.peek(mesh.sessions.nameOf(id))?.idleMs).toBe(90_000);
});

test("a request that writes compares its session once", async () => {
  let readCount = 0;
  const { origin } = await serveApp(await startNode(), {
    routes(app) {
      app.get("/", (req, res) => {
        const get = (): number => (readCount += 1);
        if (dataOf(req).user) Object.defineProperty(dataOf(req), "n", { enumerable: true, get });
        dataOf(req).user = "ada";
        res.send("ok");
      });
    },
  });
  const browser = new Browser();
  await browser.get(origin);
  await browser.get(origin);
  expect(readCount).toBe(1);
});

test("a counter from before regenerate keeps its value and leaves the new session alone", async () => {
  const withSession = fetchSession(await startNode(), { secret: "sixteen characters or more" });
  const { session } = await withSession.open(new Request("http://localhost/"));
  const views = session.counter("views");
  views.increment(2);
  await session.regenerate();
  expect(views.increment()).toBe(3);
  expect(Object.keys(session)).toEqual([]);
  expect(session.counter("views").increment()).toBe(1);
});

test("the session shows its attributes only, whatever their names", async () => {
  const { a } = await startApps({
    nodes: 1,
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) =>
        withSession(req, res, () => {
          const session = sessionOf(req) as unknown as Record<string, unknown>;
          const isPolluted = ({} as { polluted?: unknown }).polluted;
          const seen = { json: JSON.stringify(session), keys: Object.keys(session), isPolluted };
          const value = { polluted: true };
          const descriptor = { value, enumerable: true, configurable: true, writable: true };
          Object.defineProperty(session, "__proto__", descriptor);
          session[""] = 1;
          session["a/b"] = { "c.d": "é" };
          res.end(JSON.stringify(seen));
        });
    },
  });
  const browser = new Browser();
  await browser.get(a.origin);
  const seen = (await browser.json(a.origin)) as { json: string; keys: string[] };
  expect(seen.keys.toSorted()).toEqual(["", "__proto__", "a/b"]);
  expect(JSON.parse(seen.json)).toEqual(
    JSON.parse('{"__proto__":{"polluted":true},"":1,"a/b":{"c.d":"é"}}'),
  );
  expect(seen).not.toHaveProperty("isPolluted");
});

test("assigning an attribute with a reserved name throws", async () => {
  const { a } = await startApps({
    nodes: 1,
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) =>
        withSession(req, res, async () => {
          const session = sessionOf(req) as unknown as Record<string, unknown>;
          const refused: string[] = [];
          for (const name of ["id", "cookie", "save", "counter"]) {
            try {
              session[name] = 5;
            } catch (error) {
              refused.push((error as Error).message);
            }
          }
          // As tools do that watch what is saved.
          const save = session.save as () => Promise<unknown>;
          let calls = 0;
          session.save = () => ((calls += 1), save.call(session));
          await (session.save as typeof save)();
          res.end(JSON.stringify({ refused, calls, keys: Object.keys(session) }));
        });
    },
  });
  const seen = (await new Browser().json(a.origin)) as { refused: string[] };
  expect(seen.refused.map((message) => /`session\.\w+`/.exec(message)?.[0])).toEqual([
    "`session.id`",
    "`session.cookie`",
    "`session.save`",
    "`session.counter`",
  ]);
  expect(seen).toMatchObject({ calls: 1, keys: [] });
});

test("stored attributes with the name of a method are kept but hidden", async () => {
  const { a } = await startApps({
    nodes: 1,
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) =>
        withSession(req, res, async () => {
          const session = dataOf(req);
          session.views = (session.views ?? 0) + 1;
          if (req.url === "/first") {
            await session.save();
            const opened = mesh.sessions.open(session.id);
            if (opened.status !== "found") throw new Error(opened.status);
            opened.session.value.save = "a string";
            await opened.session.commit();
            return res.end();
          }
          await session.save();
          const opened = mesh.sessions.open(session.id);
          const stored = opened.status === "found" ? opened.session.value : {};
          return res.end(JSON.stringify([typeof session.save, { ...session }, stored]));
        });
    },
  });
  const browser = new Browser();
  await browser.get(`${a.origin}/first`);
  expect(await browser.json(`${a.origin}/second`)).toEqual([
    "function",
    { views: 2 },
    { views: 2, save: "a string" },
  ]);
});

test("regenerate after the first byte of the response fails, and the session lives on", async () => {
  const failures: string[] = [];
  const { a } = await startApps({
    nodes: 1,
    session: { onFailure: ({ error }) => void failures.push(error.message) },
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) =>
        withSession(req, res, () => {
          if (req.url === "/read") return res.end(JSON.stringify({ ...sessionOf(req) }));
          if (req.url === "/login") {
            dataOf(req).user = "ada";
            return res.end();
          }
          const { id } = sessionOf(req);
          res.write("begun, ");
          return sessionOf(req).regenerate((error) => {
            res.end(`${(error as Error).message} ${sessionOf(req).id === id}`);
          });
        });
    },
  });
  const browser = new Browser();
  await browser.get(`${a.origin}/login`);
  const { text } = await browser.get(`${a.origin}/late`);
  expect(text).toMatch(/^begun, .*Cannot regenerate the session: the response has started.* true$/);
  expect(failures).toEqual([expect.stringContaining("Cannot regenerate")]);
  expect(await browser.json(`${a.origin}/read`)).toEqual({ user: "ada" });
});

test("an upgrade request, which has no response, has a session to read and to save", async () => {
  const { a } = await startApps({
    nodes: 1,
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) => withSession(req, res, () => ((dataOf(req).user = "ada"), res.end()));
    },
  });
  const withSession = meshSession(a.mesh, { secret: SECRET });
  a.server.on("upgrade", (req, socket) => {
    withSession(req, {} as ServerResponse, async () => {
      const { user } = dataOf(req);
      dataOf(req).late = true;
      const { status } = await sessionOf(req).save();
      const head = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: test\r\n";
      socket.end(`${head}X-Seen: ${user} ${status}\r\n\r\n`);
    });
  });
  const browser = new Browser();
  await browser.get(a.origin);
  const cookie = `sm.sid=${browser.cookies.get("sm.sid")!}`;
  const headers = { cookie, connection: "Upgrade", upgrade: "test" };
  const seen = await new Promise((done) => {
    get(a.origin, { headers }).on("upgrade", (answer, socket) => {
      socket.destroy();
      done(answer.headers["x-seen"]);
    });
  });
  expect(seen).toBe("ada committed");
});
