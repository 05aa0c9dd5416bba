/** P5 and P9 across a cut: what is behind is marked, what is elsewhere is not lost. */
import { VERSION_COOKIES_MAX } from "@session-mesh/core";
import { expect, test } from "vitest";
import { Browser, startApps, until } from "../../../kit/index.js";
import { countOf, keysOf, routes, startVisited } from "./routes.js";

const MINUTE_MS = 60_000;

/** Writes do not wait for peers, so the version cookies do the work. */
const session = { acks: 0 };

test("P5: responses behind a cut are marked stale without a wait or extra cookies, until it heals", async () => {
  // A request that waited for its deadline would outlast the test.
  const { cluster, a, b, browser } = await startVisited({ tokenDeadlineMs: 10 * MINUTE_MS });
  await cluster.cut(b.mesh);
  const written = await browser.get(`${a.origin}/set/behind`);
  expect(written.setCookies.join()).toContain("Max-Age=600;");
  for (let i = 0; i < 20; i += 1) {
    const answer = await browser.get(`${b.origin}/read`);
    expect([answer.isStale, keysOf(answer).length]).toEqual([true, 1 + i]);
    await browser.get(`${b.origin}/set/there${i}`);
    expect((await browser.get(`${a.origin}/read`)).isStale).toBe(true);
  }
  expect(browser.cookies.size).toBeLessThanOrEqual(3);
  expect(countOf(b, "stale-served")).toBe(40);
  await cluster.heal();
  expect((await browser.get(`${b.origin}/read`)).isStale).toBe(false);
  expect(keysOf(await browser.get(`${b.origin}/read`))).toHaveLength(22);
  expect(keysOf(await browser.get(`${a.origin}/read`))).toHaveLength(22);
});

test("P9: a session across a cut reads as empty and stale, keeps its cookie, and merges at the heal", async () => {
  const { cluster, a, b } = await startApps({ routes, session });
  const browser = new Browser();
  await cluster.cut(b.mesh);
  await browser.get(`${a.origin}/set/here`);
  const sid = browser.cookies.get("sm.sid");
  const read = await browser.get(`${b.origin}/read`);
  expect([read.text, read.isStale, read.setCookies]).toEqual(["{}", true, []]);
  expect(countOf(b, "miss-incomplete")).toBe(1);
  const written = await browser.get(`${b.origin}/set/there`);
  const token = expect.stringMatching(/^sm\.sid-\d/);
  expect([written.isStale, written.setCookies]).toEqual([true, [token]]);
  expect(browser.cookies.get("sm.sid")).toBe(sid);
  const again = await browser.get(`${b.origin}/read`);
  expect([keysOf(again), again.isStale]).toEqual([["there"], true]);
  await cluster.heal();
  for (const { origin } of [a, b]) {
    expect(keysOf(await browser.get(`${origin}/read`))).toEqual(["here", "there"]);
  }
  expect(browser.cookies.get("sm.sid")).toBe(sid);
});

test("P9: a session that expires during a freshness wait keeps its id", async () => {
  const limits = {
    idleMs: MINUTE_MS,
    tokenDeadlineMs: 2 * MINUTE_MS,
    suspectFloorMs: 10 * MINUTE_MS,
  };
  const { cluster, a, b, browser } = await startVisited(limits);
  const sid = browser.cookies.get("sm.sid");
  cluster.stall(b.mesh);
  await browser.get(`${a.origin}/set/behind`);
  const reading = browser.get(`${b.origin}/set/there`);
  await until("the request waits for the write", () => b.mesh.status().tokenWaiterCount === 1);
  await cluster.clock.advance(3 * MINUTE_MS);
  const read = await reading;
  expect([read.isStale, browser.cookies.get("sm.sid")]).toEqual([true, sid]);
});

test("P5: a response sets an overflow cookie when there is no room for another version cookie", async () => {
  const { cluster, a, b, browser } = await startVisited();
  // The cookies of processes that have been replaced since.
  for (const name of [...browser.cookies.keys()].slice(1)) browser.cookies.delete(name);
  for (let i = 0; i < VERSION_COOKIES_MAX; i += 1)
    browser.cookies.set(`sm.sid-0${10 + i}aaaa`, "x");
  await cluster.cut(b.mesh);
  expect((await browser.get(`${a.origin}/set/behind`)).setCookies.join()).toContain(
    "sm.sid-more=1;",
  );
  const there = await browser.get(`${b.origin}/read`);
  expect([keysOf(there), there.isStale]).toEqual([["before"], true]);
  await cluster.heal();
  const healed = await browser.get(`${b.origin}/read`);
  expect([keysOf(healed), healed.isStale]).toEqual([["before", "behind"], false]);
});

test("P5: a write that died with its writer is marked once, and costs one wait", async () => {
  const { cluster, a, b, browser } = await startVisited({ goneAfterMs: MINUTE_MS });
  cluster.stall(b.mesh);
  await browser.get(`${a.origin}/set/lost`);
  await cluster.crash(a.mesh);
  await cluster.clock.advance(MINUTE_MS + 1_000);
  const first = await browser.get(`${b.origin}/read`);
  expect([first.isStale, keysOf(first)]).toEqual([true, ["before"]]);
  const waits = countOf(b, "token-waited");
  for (let i = 0; i < 5; i += 1)
    expect((await browser.get(`${b.origin}/read`)).isStale).toBe(false);
  expect(countOf(b, "token-waited")).toBe(waits);
});

test("P5: overlapping writes on both sides of a cut set 40 version cookies at most", async () => {
  const { cluster, a, b, browser } = await startVisited();
  await cluster.cut(b.mesh);
  // Overlapping requests lack each other's cookies.
  const headers = { cookie: `sm.sid=${browser.cookies.get("sm.sid")}` };
  const names = new Set(browser.cookies.keys());
  for (let i = 0; i < VERSION_COOKIES_MAX; i += 1) {
    for (const { origin } of [a, b]) {
      const response = await fetch(`${origin}/set/key${i}`, { headers });
      await response.text();
      for (const cookie of response.headers.getSetCookie()) names.add(cookie.split("=")[0]!);
    }
  }
  expect([...names].filter((name) => /^sm\.sid-\d/.test(name))).toHaveLength(40);
  expect(names).toContain("sm.sid-more");
});

test("P5: a client that quotes its version cookies, as Java's does, needs only one", async () => {
  const { cluster, a, b, browser } = await startVisited();
  await cluster.cut(b.mesh);
  for (let n = 0; n < 50; n += 1) {
    const cookie = browser.cookieHeader.replaceAll(/(sm\.sid-\w+)=([^;]*)/g, '$1="$2"');
    const response = await fetch(`${a.origin}/n/${n}`, { headers: { cookie } });
    await response.text();
    browser.keep(response.headers.getSetCookie());
  }
  expect([...browser.cookies.keys()]).toEqual(["sm.sid", expect.stringMatching(/^sm\.sid-\d/)]);
});
