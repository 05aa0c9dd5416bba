/** P5 in an app: cookies that let a user see on any node what they have seen on another. */
import type { Express } from "express";
import { describe, expect, test } from "vitest";
import {
  type App,
  Browser,
  Gate,
  PATIENT,
  serveApp,
  startApps,
  startBehindLink,
  type TestCluster,
  until,
  untilJoined,
} from "../../../kit/index.js";
import { countOf, keysOf, routes } from "./routes.js";

const isToken = (name: string): boolean => name.startsWith("sm.sid-");

const versionCookiesOf = (browser: Browser): string[] =>
  [...browser.cookies.keys()].filter(isToken);

/** Writes do not wait for peers, so the version cookies do the work. */
const session = { acks: 0 };

/** No deadline ends while a test lasts. */
const mesh = {
  ...PATIENT,
  limits: { ...PATIENT.limits, tokenDeadlineMs: 60_000, pullDeadlineMs: 60_000 },
};

/** A browser with a session that all nodes hold. */
async function visitorOf(cluster: TestCluster, { origin }: App): Promise<Browser> {
  const browser = new Browser();
  await browser.get(`${origin}/set/first`);
  await cluster.settle();
  return browser;
}

/** The routes, where a request with `?gate` waits after it has read its session. */
const gated = (gate: Gate) => (app: Express) => {
  app.use(async (req, _, next) => {
    if (req.query["gate"] !== undefined) await gate.wait();
    next();
  });
  routes(app);
};

/** Apps on real sockets whose messages to each other are late by `delayMs`. */
async function delayedApps(count: number, delayMs: number, gate = new Gate()): Promise<App[]> {
  const apps: App[] = [];
  while (apps.length < count) {
    const node = await startBehindLink({ ...mesh, seeds: apps.map((app) => app.mesh.address) });
    node.link.delayMs = delayMs;
    apps.push(await serveApp(node.mesh, { session, routes: gated(gate) }));
  }
  await untilJoined(...apps.map((app) => app.mesh));
  return apps;
}

/** In how many of 500 changes of node the write before it is seen. */
async function seenAfterCrossing(apps: readonly App[]): Promise<number> {
  const lanes = Array.from({ length: 20 }, async (_, lane) => {
    const browser = new Browser();
    let count = 0;
    for (let n = 1; n <= 25; n += 1) {
      await browser.get(`${apps[(lane + n) % 2]?.origin}/n/${n}`);
      const answer = await browser.get(`${apps[(lane + n + 1) % 2]?.origin}/read`);
      expect(answer.isStale).toBe(false);
      if ((JSON.parse(answer.text) as { n: number }).n === n) count += 1;
    }
    return count;
  });
  return (await Promise.all(lanes)).reduce((sum, count) => sum + count, 0);
}

describe("a user moving between nodes", () => {
  test("P5: reads their own write 500 times in 500 when reads race writes over sockets", async () => {
    expect(await seenAfterCrossing(await delayedApps(2, 5))).toBe(500);
  });

  test("P5: waits for their own write each time it has not reached the next node", async () => {
    const { cluster, a, b } = await startApps({ routes, session, mesh });
    const browsers = await Promise.all([1, 2, 3, 4].map(() => visitorOf(cluster, a)));
    for (let n = 1; n <= 25; n += 1) {
      const [writer, reader] = n % 2 === 0 ? [a, b] : [b, a];
      cluster.stall(writer.mesh);
      await Promise.all(browsers.map((browser) => browser.get(`${writer.origin}/n/${n}`)));
      const reads = browsers.map((browser) => browser.get(`${reader.origin}/read`));
      await until("all four reads wait", () => reader.mesh.status().tokenWaiterCount === 4);
      await cluster.heal();
      for (const { text, isStale } of await Promise.all(reads)) {
        expect([JSON.parse(text).n, isStale]).toEqual([n, false]);
      }
    }
    expect(countOf(a, "token-waited") + countOf(b, "token-waited")).toBe(100);
  });

  test("reads stale data when the version cookie is missing", async () => {
    const { cluster, a, b } = await startApps({ routes, session, mesh });
    const browser = await visitorOf(cluster, a);
    cluster.stall(b.mesh);
    await browser.get(`${a.origin}/set/one`);
    for (const name of versionCookiesOf(browser)) browser.cookies.delete(name);
    const answer = await browser.get(`${b.origin}/read`);
    expect([keysOf(answer), answer.isStale]).toEqual([["first"], false]);
  });

  test("P5: still sees another client's write on a third node after reading it once", async () => {
    const { cluster, a, b, c } = await startApps({ nodes: 3, routes, session, mesh });
    const browser = await visitorOf(cluster, a);
    cluster.stall(c.mesh);
    await browser.copy().get(`${a.origin}/set/other`);
    await until("b shows the write", async () =>
      keysOf(await browser.get(`${b.origin}/read`)).includes("other"),
    );
    const reading = browser.get(`${c.origin}/read`);
    await until("c waits for the write", () => c.mesh.status().tokenWaiterCount === 1);
    await cluster.heal();
    expect(keysOf(await reading)).toEqual(["first", "other"]);
  });
});

describe("the version cookie", () => {
  test("P5: is short-lived, HttpOnly, and at most 120 bytes with its attributes", async () => {
    const { cluster, a } = await startApps({ nodes: 3, routes, session, mesh });
    const browser = await visitorOf(cluster, a);
    cluster.stall(a.mesh);
    const { setCookies } = await browser.get(`${a.origin}/set/one`);
    expect(setCookies).toHaveLength(1);
    expect(setCookies[0]).toMatch(
      /^sm\.sid-0[0-9a-z]{6}=[\w.-]+; Max-Age=60; Path=\/; HttpOnly; SameSite=Lax$/,
    );
    expect(`${setCookies[0]}; Secure`.length).toBeLessThanOrEqual(120);
  });

  test("P5: is not set where every peer has acknowledged, nor by reads, nor without a session", async () => {
    const { cluster, a, b } = await startApps({ routes, mesh, session: { acks: "all" } });
    const browser = await visitorOf(cluster, a);
    expect((await browser.get(`${a.origin}/set/one`)).setCookies).toEqual([]);
    expect((await browser.get(`${a.origin}/read`)).setCookies).toEqual([]);
    expect((await browser.get(`${b.origin}/read`)).setCookies).toEqual([]);
    expect((await new Browser().get(`${a.origin}/read`)).setCookies).toEqual([]);
  });

  test("P5: is set again only for a newer version", async () => {
    const { cluster, a } = await startApps({ routes, session, mesh });
    const browser = await visitorOf(cluster, a);
    cluster.stall(a.mesh);
    expect((await browser.get(`${a.origin}/set/one`)).setCookies).toHaveLength(1);
    expect((await browser.get(`${a.origin}/read`)).setCookies).toEqual([]);
    expect((await browser.get(`${a.origin}/set/two`)).setCookies).toHaveLength(1);
    expect(versionCookiesOf(browser)).toHaveLength(1);
  });

  test("P5: is ignored when it is for another session, modified or signed with an unknown secret", async () => {
    const { cluster, a, b } = await startApps({ routes, session, mesh });
    const browser = await visitorOf(cluster, a);
    const stranger = await visitorOf(cluster, a);
    cluster.stall(a.mesh);
    await browser.get(`${a.origin}/set/one`);
    const [name = ""] = versionCookiesOf(browser);
    const value = browser.cookies.get(name) as string;
    const [waitsBefore, other] = [countOf(b, "token-waited"), new Browser()];
    other.cookies.set("sm.sid", stranger.cookies.get("sm.sid") as string);
    other.cookies.set(name, value);
    const forged = `${value.slice(0, -2)}${value.endsWith("AA") ? "BB" : "AA"}`;
    for (const [index, token] of [forged, "", "%", "A".repeat(200), "AAAA", value].entries()) {
      const one = index < 5 ? new Browser() : other;
      if (index < 5) one.cookies.set("sm.sid", browser.cookies.get("sm.sid") as string);
      one.cookies.set(name, token);
      const answer = await one.get(`${b.origin}/read`);
      expect([answer.status, answer.isStale]).toEqual([200, false]);
    }
    expect(countOf(b, "token-waited")).toBe(waitsBefore);
  });

  test("P5: is honoured when the app has a new and an old secret", async () => {
    const { cluster, a, b } = await startApps({
      routes,
      mesh,
      session: { acks: 0, secret: ["new", "old"] },
    });
    const browser = await visitorOf(cluster, a);
    cluster.stall(b.mesh);
    await browser.get(`${a.origin}/set/one`);
    const reading = browser.get(`${b.origin}/read`);
    await until("b waits for the write", () => b.mesh.status().tokenWaiterCount === 1);
    await cluster.heal();
    expect(keysOf(await reading)).toEqual(["first", "one"]);
    expect(countOf(b, "token-waited")).toBe(1);
  });
});

describe("concurrent responses", () => {
  test.each([1, 2])(
    "P5: keep each other's tokens in any arrival order, on %i node(s)",
    async (nodeCount) => {
      const gate = new Gate();
      const [a, b, c] = (await delayedApps(3, 20, gate)) as [App, App, App];
      const browser = new Browser();
      await browser.get(`${a.origin}/set/first`);
      for (const { origin } of [b, c]) await browser.get(`${origin}/read`);
      const keys = Array.from({ length: 12 }, (_, index) => `k${index}`);
      const answers = keys.map((key, index) => {
        return browser.copy().get(`${(index % nodeCount === 0 ? a : b).origin}/set/${key}?gate`);
      });
      await until("all wait", () => gate.count === keys.length);
      gate.open();
      const lines = (await Promise.all(answers)).flatMap(({ setCookies }) => setCookies);
      // The first comes last.
      browser.keep(lines.toReversed());
      expect(versionCookiesOf(browser).length).toBeLessThanOrEqual(4 * nodeCount + 1);
      expect(keysOf(await browser.get(`${c.origin}/read`))).toHaveLength(13);
    },
  );

  test("P5: wait for all peers when their version cookies do not fit into cookies", async () => {
    const gate = new Gate();
    const { cluster, a } = await startApps({ nodes: 3, routes: gated(gate), session, mesh });
    const browser = await visitorOf(cluster, a);
    cluster.stall(a.mesh);
    const waitsForAll = (): number =>
      a.events.filter((event) => event.type === "acks-settled" && event.wanted === "all").length;
    const answers = Array.from({ length: 6 }, (_, index) =>
      browser.copy().get(`${a.origin}/set/k${index}?gate`),
    );
    await until("all wait", () => gate.count === 6);
    gate.open();
    await until("two wait for peers", () => a.mesh.status().ackWaiterCount === 2);
    await cluster.heal();
    const withTokens = (await Promise.all(answers)).filter(({ setCookies }) => setCookies.length);
    expect(withTokens).toHaveLength(4);
    expect(waitsForAll()).toBe(2);
  });
});
