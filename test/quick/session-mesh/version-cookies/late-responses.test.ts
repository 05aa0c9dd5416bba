/** P5 when a response reaches the browser after a newer one. */
import type { Express } from "express";
import { expect, onTestFinished, test, vi } from "vitest";
import { Browser, Gate, startApps, until } from "../../../kit/index.js";
import { keysOf, routes } from "./routes.js";

/** Writes do not wait for peers, so the version cookies do the work. */
const session = { acks: 0 };

/** Sends a request with these cookies, and returns the cookies that its response sets. */
async function setCookiesOf(url: string, cookie: string): Promise<string[]> {
  const response = await fetch(url, { headers: { cookie } });
  await response.text();
  return response.headers.getSetCookie();
}

/** Two apps, of which `b` is cut off, and a browser with a session that both have. */
async function startCutApps() {
  const poll = new Gate();
  const withPoll = (app: Express) => {
    app.get("/poll", async (_, res) => {
      await poll.wait();
      res.end();
    });
    routes(app);
  };
  const { cluster, a, b } = await startApps({ routes: withPoll, session });
  const browser = new Browser();
  await browser.get(`${a.origin}/set/before`);
  await cluster.settle();
  await cluster.cut(b.mesh);
  /** Lets `b` catch up, and then makes a write that it misses. */
  const writeBehindNewCut = async (key: string): Promise<void> => {
    await cluster.heal();
    await cluster.cut(b.mesh);
    await browser.get(`${a.origin}/set/${key}`);
  };
  return { a, b, browser, poll, writeBehindNewCut };
}

test("P5: a read that overlaps a write and arrives after the next one hides neither", async () => {
  const { a, b, browser, writeBehindNewCut } = await startCutApps();
  const { cookieHeader } = browser;
  await browser.get(`${a.origin}/set/first`);
  const late = await setCookiesOf(`${a.origin}/read`, cookieHeader);
  expect(late.join()).toMatch(/sm\.sid-\d/);
  await writeBehindNewCut("second");
  browser.keep(late);
  const there = await browser.get(`${b.origin}/read`);
  expect([keysOf(there), there.isStale]).toEqual([["before", "first"], true]);
});

test("P5: a long poll that answers over a minute after a write does not hide it", async () => {
  const { a, b, browser, poll, writeBehindNewCut } = await startCutApps();
  const { cookieHeader } = browser;
  await browser.get(`${a.origin}/set/first`);
  const polling = setCookiesOf(`${a.origin}/poll`, cookieHeader);
  await until("the poll has read the session", () => poll.count === 1);
  await writeBehindNewCut("second");
  // The names of cookies follow the process's clock, not the cluster's.
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 61_000);
  onTestFinished(() => clock.mockRestore());
  poll.open();
  browser.keep(await polling);
  const there = await browser.get(`${b.origin}/read`);
  expect([keysOf(there), there.isStale]).toEqual([["before", "first"], true]);
});

test("P5: pages with a read beside each write keep one version cookie, and are not stale", async () => {
  const { a, browser } = await startCutApps();
  for (let page = 0; page < 50; page += 1) {
    const { cookieHeader } = browser;
    expect((await browser.get(`${a.origin}/n/${page}`)).isStale).toBe(false);
    browser.keep(await setCookiesOf(`${a.origin}/read`, cookieHeader));
    expect([...browser.cookies.keys()]).toEqual(["sm.sid", expect.stringMatching(/^sm\.sid-\d/)]);
  }
});
