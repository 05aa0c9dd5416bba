/** P5 when a response reaches the browser after a newer one. */
import { expect, test } from "vitest";
import { keysOf, startVisited } from "./routes.js";

/** Sends a request with these cookies, and returns the cookies that its response sets. */
async function setCookiesOf(url: string, cookie: string): Promise<string[]> {
  const response = await fetch(url, { headers: { cookie } });
  await response.text();
  return response.headers.getSetCookie();
}

/** Two apps, of which `b` is cut off, and a browser with a session that both have. */
async function startCutApps() {
  const apps = await startVisited();
  await apps.cluster.cut(apps.b.mesh);
  return apps;
}

test("P5: a read that overlaps a write and arrives after the next one hides neither", async () => {
  const { cluster, a, b, browser } = await startCutApps();
  const { cookieHeader } = browser;
  await browser.get(`${a.origin}/set/first`);
  const late = await setCookiesOf(`${a.origin}/read`, cookieHeader);
  expect(late.join()).toMatch(/sm\.sid-\d/);
  await cluster.heal();
  await cluster.cut(b.mesh);
  await browser.get(`${a.origin}/set/second`);
  browser.keep(late);
  const there = await browser.get(`${b.origin}/read`);
  expect([keysOf(there), there.isStale]).toEqual([["before", "first"], true]);
});

test("P5: pages with a read beside each write keep one version cookie", async () => {
  const { a, browser } = await startCutApps();
  for (let page = 0; page < 50; page += 1) {
    const { cookieHeader } = browser;
    expect((await browser.get(`${a.origin}/n/${page}`)).isStale).toBe(false);
    browser.keep(await setCookiesOf(`${a.origin}/read`, cookieHeader));
    expect([...browser.cookies.keys()]).toEqual(["sm.sid", expect.stringMatching(/^sm\.sid-\d/)]);
  }
});

test("P5: a script that ignores Max-Age=0 collects three leftovers at most", async () => {
  const { a, browser } = await startCutApps();
  const jar = new Map(browser.cookies);
  for (let page = 0; page < 50; page += 1) {
    // It sends an empty cookie without `=`.
    const cookie = [...jar].map((pair) => pair.filter(Boolean).join("=")).join("; ");
    for (const path of [`/n/${page}`, "/read"]) {
      for (const line of await setCookiesOf(a.origin + path, cookie)) {
        const [name = "", value = ""] = line.split(/[=;]/);
        jar.set(name, value);
      }
    }
  }
  expect([...jar.keys()].filter((name) => name.startsWith("sm.sid-"))).toHaveLength(1 + 3);
});
