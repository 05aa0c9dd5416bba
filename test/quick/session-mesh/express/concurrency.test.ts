/**
 * Requests that meet: on two app servers, on one session, at the same time.
 */
import type { Express } from "express";
import { sessionOf } from "session-mesh/express";
import { expect, test, vi } from "vitest";
import { type App, Browser, dataOf, Gate, startApps, until, whenOver } from "../../../kit/index.js";

async function start() {
  const gate = new Gate();
  whenOver(() => gate.open());
  const routes = (app: Express): void => {
    app.get("/login", (req, res) => ((dataOf(req).user = "ada"), void res.send("welcome")));
    app.get("/read", (req, res) => void res.json({ ...sessionOf(req) }));
    app.get("/id", (req, res) => void res.send(sessionOf(req).id));
    app.get("/set/:key", async (req, res) => {
      await gate.wait();
      (dataOf(req).files ??= {})[req.params.key] = 1;
      res.send("set");
    });
    app.get("/count", async (req, res) => {
      await gate.wait();
      sessionOf(req).counter("views").increment();
      res.send("counted");
    });
    app.get("/push/:item", async (req, res) => {
      await gate.wait();
      (dataOf(req).items ??= []).push(req.params.item);
      res.send("pushed");
    });
    app.get("/slow-save", async (req, res) => {
      dataOf(req).slow = 1;
      await gate.wait();
      res.json(await sessionOf(req).save());
    });
    app.get("/slow-login", async (req, res) => {
      await gate.wait();
      await sessionOf(req).regenerate();
      dataOf(req).user = "grace";
      res.send("welcome");
    });
    app.get("/save-twice", async (req, res) => {
      await gate.wait();
      dataOf(req).views = 1;
      await sessionOf(req).save();
      const merged = { ...sessionOf(req) };
      dataOf(req).late = true;
      res.json(merged);
    });
    app.get("/save-now", async (req, res) => {
      dataOf(req).user = "mallory";
      res.json(await sessionOf(req).save());
    });
    app.get("/wait", async (req, res) => (await gate.wait(), void res.send("waited")));
    app.get("/logout", (req, res) => sessionOf(req).destroy(() => res.redirect("/read")));
    app.get("/renew", (req, res) =>
      sessionOf(req).regenerate(() => {
        dataOf(req).user = "grace";
        res.send("renewed");
      }),
    );
  };
  const { apps } = await startApps({ routes, session: { rolling: true } });
  const browser = new Browser();
  await browser.get(`${apps[0]!.origin}/login`);
  await everywhere(apps, browser, { user: "ada" });
  return { apps, gate, browser };
}

async function everywhere(apps: readonly App[], browser: Browser, value: unknown): Promise<void> {
  for (const { origin } of apps) {
    await vi.waitFor(async () => expect(await browser.json(`${origin}/read`)).toEqual(value));
  }
}

test("M1: of 100 overlapping requests on two nodes that each set a key, 100 keys survive", async () => {
  const { apps, gate, browser } = await start();
  const keys = Array.from({ length: 100 }, (_, index) => `k${index}`);
  const answers = keys.map((key, index) => browser.get(`${apps[index % 2]!.origin}/set/${key}`));
  await until("all requests overlap", () => gate.count === 100);
  gate.open();
  for (const answer of await Promise.all(answers)) expect(answer.text).toBe("set");
  const files = Object.fromEntries(keys.map((key) => [key, 1]));
  await everywhere(apps, browser, { user: "ada", files });
});

test("M1: attributes merged during an explicit save are visible and not treated as deleted", async () => {
  const { apps, gate, browser } = await start();
  const [a, b] = apps;
  const saving = browser.get(`${a!.origin}/save-twice`);
  await until("the request is under way", () => gate.count === 1);
  const setting = browser.get(`${b!.origin}/set/k`);
  await until("the other is under way", () => gate.count === 2);
  gate.openLast();
  await setting;
  gate.open();
  expect(JSON.parse((await saving).text)).toEqual({ user: "ada", files: { k: 1 }, views: 1 });
  const all = { user: "ada", files: { k: 1 }, views: 1, late: true };
  await everywhere(apps, browser, all);
});

test("M8: 100 overlapping increments on two nodes count 100", async () => {
  const { apps, gate, browser } = await start();
  const answers = Array.from({ length: 100 }, (_, index) =>
    browser.get(`${apps[index % 2]!.origin}/count`),
  );
  await until("all requests overlap", () => gate.count === 100);
  gate.open();
  await Promise.all(answers);
  await everywhere(apps, browser, { user: "ada", views: 100 });
});

test("M5: pushes from overlapping requests all stay, in one order", async () => {
  const { apps, gate, browser } = await start();
  const answers = Array.from({ length: 20 }, (_, index) =>
    browser.get(`${apps[index % 2]!.origin}/push/i${index}`),
  );
  await until("all requests overlap", () => gate.count === 20);
  gate.open();
  await Promise.all(answers);
  const [a, b] = (await Promise.all(apps.map(({ origin }) => browser.json(`${origin}/read`)))) as {
    items: string[];
  }[];
  expect(a).toEqual(b);
  expect(a!.items).toHaveLength(20);
  expect(new Set(a!.items).size).toBe(20);
});

test.each([
  ["saves with its response", "/set/late"],
  ["saves explicitly", "/slow-save"],
  ["only reads and would renew the cookie", "/wait"],
])("P3, M9: a logout wins over a request in flight, which %s", async (_, path) => {
  const { apps, gate } = await start();
  for (const [here, there] of [apps, apps.toReversed()]) {
    const browser = new Browser();
    await browser.get(`${here!.origin}/login`);
    const cookies = new Map(browser.cookies);
    const inFlight = new Browser({ cookies });
    const late = inFlight.get(`${there!.origin}${path}`);
    await until("the request is under way", () => gate.count === 1);
    await browser.get(`${here!.origin}/logout`);
    gate.open();
    const answer = await late;
    expect([answer.status, answer.setCookies]).toEqual([200, []]);
    for (const { origin } of apps) {
      const thief = new Browser({ cookies });
      expect(await thief.json(`${origin}/read`)).toEqual({});
    }
  }
});

test("M13: a request in flight with the old id writes nothing, and later ones set no cookie", async () => {
  const { apps, gate, browser } = await start();
  const [a, b] = apps;
  const inFlight = browser.copy();
  const late = inFlight.get(`${b!.origin}/set/late`);
  await until("the request is under way", () => gate.count === 1);
  const oldCookies = new Map(browser.cookies);
  expect((await browser.get(`${a!.origin}/renew`)).setCookies).toHaveLength(1);
  gate.open();
  expect((await late).setCookies).toEqual([]);
  const straggler = new Browser({ cookies: oldCookies });
  for (const { origin } of apps) {
    const written = straggler.get(`${origin}/login`);
    expect([(await written).status, (await written).setCookies]).toEqual([200, []]);
    expect(await straggler.json(`${origin}/save-now`)).toMatchObject({ status: "gone" });
    expect(await straggler.json(`${origin}/read`)).toEqual({});
  }
  await everywhere(apps, browser, { user: "grace" });
});

test("M13: two logins at once leave two sessions, and the logout of one leaves the other", async () => {
  const { apps, gate, browser } = await start();
  const tabs = apps.map(() => browser.copy());
  const logins = tabs.map((tab, index) => {
    return tab.get(`${apps[index]!.origin}/slow-login`);
  });
  await until("both are under way", () => gate.count === 2);
  gate.open();
  await Promise.all(logins);
  const ids = await Promise.all(
    tabs.map(async (tab) => (await tab.get(`${apps[0]!.origin}/id`)).text),
  );
  expect(new Set(ids).size).toBe(2);
  await tabs[0]!.get(`${apps[0]!.origin}/logout`);
  await everywhere(apps, tabs[1]!, { user: "grace" });
});
