/** What a request's session writes, and what it must not write. */
import { meshSession } from "session-mesh/fetch";
import { expect, test } from "vitest";
import { Browser, dataOf, serveApp, startNode } from "../../../kit/index.js";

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
  const withSession = meshSession(await startNode(), { secret: "sixteen characters or more" });
  const { session } = await withSession.open(new Request("http://localhost/"));
  const views = session.counter("views");
  views.increment(2);
  await session.regenerate();
  expect(views.increment()).toBe(3);
  expect(Object.keys(session)).toEqual([]);
  expect(session.counter("views").increment()).toBe(1);
});
