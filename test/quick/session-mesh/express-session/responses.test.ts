/** What a browser gets from express-session while `MeshStore` saves, and when it cannot. */
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import express, { type Request, type Response } from "express";
import session from "express-session";
import { atomic } from "session-mesh";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { describe, expect, test, vi } from "vitest";
import { Browser, listen, SECRET, startCluster } from "../../../kit/index.js";

const LARGE = { rows: "x".repeat(1_100_000) };

/** Serves a login that stores `values`, and then calls `respond`. */
async function start(
  values: object,
  respond: (req: Request, res: Response) => unknown,
  options: MeshStoreOptions = {},
) {
  const mesh = (await startCluster({ nodes: 1 })).nodes[0];
  const store = new MeshStore(mesh, options);
  const app = express()
    .set("env", "test")
    .use(session({ store, secret: SECRET, resave: false, saveUninitialized: false }))
    .get("/", (req, res) => {
      Object.assign(req.session, values);
      respond(req, res);
    });
  return { mesh, store, url: await listen(createServer(app)) };
}

test("values that JSON empties are stored as in JSON, with one warning", async () => {
  const values = { user: { name: "ada", prefs: new Map([[1, 2]]) }, tags: atomic([new Set()]) };
  const { mesh, store, url } = await start(values, (_req, res) => res.end());
  const warn = vi.spyOn(mesh, "warn");
  await new Browser().get(url);
  expect(await store.all()).toMatchObject([{ user: { name: "ada", prefs: {} }, tags: [{}] }]);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/"user".*Map/)]]);
});

test("a toJSON that returns a copy of its object is called once", async () => {
  const user = {
    name: "ada",
    hash: "secret",
    toJSON(): object {
      return { ...this, name: `${this.name}!`, hash: null };
    },
  };
  const { store, url } = await start({ user }, (_req, res) => res.end());
  await new Browser().get(url);
  expect(await store.all()).toMatchObject([{ user: { name: "ada!", hash: null } }]);
});

describe.each<[string, MeshStoreOptions]>([
  ["by the mesh", {}],
  [
    "in step 2",
    { migration: { store: new session.MemoryStore(), decides: "mesh", adoptUntil: "2100-01-01" } },
  ],
])("a save that is refused %s", (_name, options) => {
  const visit = async (respond: Parameters<typeof start>[1]) =>
    new Browser().get((await start(LARGE, respond, options)).url);

  test.each<[string, Parameters<typeof start>[1]]>([
    ["a page", (_req, res) => res.send("welcome")],
    ["a redirect", (_req, res) => res.redirect("/home")],
  ])("turns %s into an empty 500", async (_page, respond) => {
    expect(await visit(respond)).toMatchObject({ status: 500, text: "", setCookies: [] });
  });

  test("gives status 500 to a page that was written after the error", async () => {
    const answer = await visit((req, res) => req.session.save(() => res.send("sorry")));
    expect(answer).toMatchObject({ status: 500, text: "sorry" });
  });

  test("breaks off a response that has begun", async () => {
    await expect(visit((_req, res) => res.write("wel", () => res.end("come")))).rejects.toThrow(
      /terminated|fetch failed/,
    );
  });

  test("leaves the application's own error page", async () => {
    const answer = await visit((req, res) => req.session.save(() => res.status(413).send("less")));
    expect(answer).toMatchObject({ status: 413, text: "less" });
  });

  test("is forgotten when the application stores less", async () => {
    const answer = await visit((req, res) =>
      req.session.save(() => res.send(Object.assign(req.session, { rows: "few" }).rows)),
    );
    expect(answer).toMatchObject({ status: 200, text: "few", setCookies: [expect.any(String)] });
  });
});

test("the headers of a redirect wait for the save", async () => {
  let isSaved = false;
  const store = new session.MemoryStore();
  store.set = async (_sid, _data, done) => {
    await sleep(200);
    isSaved = true;
    done?.();
  };
  const { url } = await start({ user: null }, (_req, res) => res.redirect("/home"), {
    migration: { store, decides: "old" },
  });
  const response = await new Browser().fetch(url);
  expect([response.status, isSaved]).toEqual([302, true]);
  await response.text();
});

test("a redirect waits for a save() that has no callback", async () => {
  const store = new session.MemoryStore();
  const set = store.set.bind(store);
  store.set = (...args) => void setTimeout(() => set(...args), 200);
  const values = { user: "ada" };
  const { url } = await start(
    values,
    (req, res) => {
      if (values.user === "nobody") req.session.save();
      res.redirect("/home");
    },
    { migration: { store, decides: "old" } },
  );
  const browser = new Browser();
  await browser.get(url);
  values.user = "nobody";
  const response = await browser.fetch(url);
  expect(JSON.stringify(store)).toContain("nobody");
  await response.text();
});
