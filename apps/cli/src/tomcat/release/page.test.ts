import { expect, test } from "vitest";
import { type PageAnswer, judgePage, pathOfPage, fetchPage } from "./page.js";

type Given = number | PageAnswer;

const HTTPS = { status: 302, wantsHttps: true };
const SILENT = { status: undefined };
const via = (status: number): PageAnswer => ({
  status: 302,
  target: { path: "/shop/home", status },
});
const answerOf = (given: Given): PageAnswer =>
  typeof given === "number" ? { status: given } : given;

test.each<[before: Given | undefined, now: Given, front: string, named: string]>([
  [200, 200, "works", "works"],
  [200, 302, "works", "works"],
  [200, 401, "works", "fails"],
  [200, 400, "fails", "fails"],
  [200, 404, "fails", "fails"],
  [302, 404, "fails", "fails"],
  [403, 404, "fails", "fails"],
  [200, 500, "fails", "fails"],
  [200, 503, "fails", "fails"],
  [200, SILENT, "fails", "fails"],
  [404, 404, "unproven", "fails"],
  [404, 500, "fails", "fails"],
  [500, 500, "unproven", "fails"],
  [500, 200, "works", "works"],
  [undefined, 404, "unproven", "fails"],
  [undefined, 500, "fails", "fails"],
  [undefined, SILENT, "fails", "fails"],
  [undefined, HTTPS, "unproven", "fails"],
  [HTTPS, HTTPS, "unproven", "fails"],
  [HTTPS, 404, "fails", "fails"],
  [via(200), via(200), "works", "works"],
  [via(200), via(404), "fails", "fails"],
  [via(200), 404, "fails", "fails"],
  [undefined, via(500), "fails", "fails"],
  [via(404), via(404), "unproven", "unproven"],
])("from %j to %j: the front page %s, a named page %s", (old, now, ...kinds) => {
  const before = old === undefined ? undefined : answerOf(old);
  const judge = (isNamed: boolean) => judgePage({ path: "/", isNamed, before }, answerOf(now)).kind;
  expect([judge(false), judge(true)]).toEqual(kinds);
});

test("a forced deploy accepts a redirect to https, but not as proof", () => {
  expect(judgePage({ path: "/", isNamed: true, before: HTTPS }, HTTPS, true).kind).toBe("unproven");
});

test.each([
  ["/shop", undefined, "/shop/"],
  ["/shop", "health", "/shop/health"],
  ["/shop", "/shop/health", "/shop/health"],
  ["/shop", "/shopping", "/shop/shopping"],
  ["/", "/health", "/health"],
])("in %s, --path %s is %s", (app, given, path) => {
  expect(pathOfPage(app, given)).toBe(path);
});

const SECURE = "https://site:8443/shop/";

test.each<[string, Record<string, number | string>, PageAnswer]>([
  ["https, for a RemoteIpValve", { "a /shop/": SECURE, "a site/shop/": 500 }, { status: 500 }],
  [
    "https, for a secure Connector",
    { "a /shop/": SECURE, "a site/shop/": SECURE, "b site/shop/": 200 },
    { status: 200 },
  ],
  ["https, always", { "a /shop/": SECURE, "a site/shop/": SECURE, "b site/shop/": SECURE }, HTTPS],
  ["a login elsewhere", { "a /shop/": "https://sso/shop/login" }, { status: 302 }],
  ["another application", { "a /shop/": "/cas/login" }, { status: 302 }],
  ["a missing page", { "a /shop/": "home", "a /shop/home": 404 }, via(404)],
  ["a circle", { "a /shop/": "home", "a /shop/home": "home" }, via(302)],
])("a visit handles a redirect to %s", async (_, pages, expected) => {
  const app = { connectors: ["a", "b"], host: "localhost", path: "/shop" };
  const answer = await fetchPage(app, "/shop", async ({ connector, site = "" }, path) => {
    const page = path === "/shop" ? "/shop/" : pages[`${connector} ${site}${path}`];
    return typeof page === "string" ? { status: 302, location: page } : { status: page };
  });
  expect(answer).toEqual(expected);
});
