/** Which responses carry cookies when a cache between server and user may store them. */
import type { Express } from "express";
import { type MeshSessionOptions, sessionOf } from "../adapters/express.js";
import { expect, test } from "vitest";
import { Browser, dataOf, SECRET, serveApp, startApps } from "../../../../test/kit/index.js";

function routes(app: Express): void {
  app.use((req, res, next) => {
    const { cache, cdn, surrogate } = req.query as Record<string, string>;
    if (cache !== undefined) res.set("Cache-Control", cache);
    if (cdn !== undefined) res.set("CDN-Cache-Control", cdn);
    if (surrogate !== undefined) res.set("Surrogate-Control", surrogate);
    next();
  });
  app.get("/page", (req, res) => void res.json({ ...sessionOf(req) }));
  app.get("/login", (req, res) => ((dataOf(req).user = "ada"), void res.send("in")));
  app.get("/logout", (req, res) => sessionOf(req).destroy(() => res.send("out")));
}

async function start(session: Partial<MeshSessionOptions> = {}) {
  const { a: node, cluster } = await startApps({ nodes: 1, session, routes });
  const browser = new Browser();
  const get = async (path: string, query: Record<string, string> = {}, origin = node.origin) => {
    const answer = await browser.get(`${origin}${path}?${String(new URLSearchParams(query))}`);
    const cache = answer.headers.get("cache-control");
    return {
      cookies: answer.setCookies.length,
      cache,
      cdn: answer.headers.get("cdn-cache-control"),
    };
  };
  return { cluster, get, browser };
}

test.each([
  { cache: "public, max-age=3600" },
  { cache: "s-maxage=60" },
  { cache: "private, max-age=0", cdn: "max-age=600" },
])("a response offered to shared caches as %o carries no rolling cookie", async (query) => {
  const { get } = await start({ rolling: true });
  await get("/login");
  const cdn = query.cdn ?? null;
  expect(await get("/page", query)).toEqual({ cookies: 0, cache: query.cache, cdn });
});

test.each([
  [{}, "private"],
  [{ cache: "max-age=60" }, "private, max-age=60"],
  [{ cache: "no-cache" }, "private, no-cache"],
  [{ cache: 'private="x-a, x-b", max-age=5' }, "private, max-age=5"],
  [{ cache: "no-store" }, "no-store"],
  [{ cache: "max-age=5, private" }, "max-age=5, private"],
])("a rolling cookie makes a response with %o private", async (query, cache) => {
  const { get } = await start({ rolling: true });
  await get("/login");
  expect(await get("/page", query)).toEqual({ cookies: 1, cache, cdn: null });
});

test.each([
  { cache: "s-maxage=0" },
  { cache: "public, max-age=0, must-revalidate" },
  { cache: "public, no-cache" },
  { cdn: "no-cache" },
  { cdn: "max-age=0" },
  { cdn: "no-store" },
])("%o is no offer to shared caches, so a rolling cookie is sent", async (query) => {
  const { get } = await start({ rolling: true });
  await get("/login");
  const cdn = query.cdn === "no-store" ? query.cdn : null;
  expect(await get("/page", query)).toEqual({
    cookies: 1,
    cache: expect.stringMatching(/^private/),
    cdn,
  });
});

test("a rotated secret signs the cookie anew with the first response that is not shared", async () => {
  const { cluster, get, browser } = await start();
  await get("/login");
  const session = { secret: ["the secret that comes next", SECRET] };
  const rotated = await serveApp(await cluster.add(), { session, routes });
  await cluster.settle();
  const before = browser.cookies.get("sm.sid");
  const shared = await get("/page", { cache: "public" }, rotated.origin);
  expect(shared).toMatchObject({ cookies: 0, cache: "public" });
  expect(await get("/page", {}, rotated.origin)).toMatchObject({ cache: "private" });
  expect(browser.cookies.get("sm.sid")).not.toBe(before);
});

test("a login and a logout keep their cookies, and shared caches do not get the response", async () => {
  const { get } = await start();
  const query = { cache: "public, s-maxage=9, max-age=5, immutable", cdn: "max-age=600" };
  const answer = { cookies: 1, cache: "private, max-age=5, immutable", cdn: null };
  expect(await get("/login", query)).toEqual(answer);
  expect(await get("/logout", query)).toEqual(answer);
});

test("a response without cookies keeps its Cache-Control", async () => {
  const { get } = await start();
  await get("/login");
  expect(await get("/page")).toEqual({ cookies: 0, cache: null, cdn: null });
});

test.each([
  ['content="ESI/1.0"', 1, 'content="ESI/1.0", no-store'],
  ['content="ESI/1.0 ESI-Inline/1.0";edge', 1, 'content="ESI/1.0 ESI-Inline/1.0";edge, no-store'],
  ['max-age=60, content="ESI/1.0"', 0, 'max-age=60, content="ESI/1.0"'],
])(
  "Surrogate-Control: %s keeps its ESI mark, with %i rolling cookie",
  async (value, cookies, sent) => {
    const { a } = await startApps({ nodes: 1, session: { rolling: true }, routes });
    const browser = new Browser();
    const query = `?surrogate=${encodeURIComponent(value)}`;
    const login = await browser.get(`${a.origin}/login${query}`);
    expect(login.headers.get("surrogate-control")).toMatch(/^content="ESI.*, no-store$/);
    const { setCookies, headers } = await browser.get(`${a.origin}/page${query}`);
    expect([setCookies.length, headers.get("surrogate-control")]).toEqual([cookies, sent]);
  },
);
