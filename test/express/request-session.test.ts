/** What a request's session writes, and what it must not write. */
import { expect, test } from "vitest";
import { Browser, dataOf, serveApp, startNode } from "../kit/index.js";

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
