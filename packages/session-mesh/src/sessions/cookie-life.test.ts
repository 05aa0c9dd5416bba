/** P4: a session lasts as long as its cookie, and so does its logout. */
import express, { type RequestHandler } from "express";
import expressSession from "express-session";
import { describe, expect, test } from "vitest";
import { Browser, dataOf, SECRET, startApps, until } from "../../../../test/kit/index.js";
import { meshSession } from "../adapters/express.js";
import { MeshStore } from "../express-session/mesh-store.js";
import type { Mesh } from "../node/mesh.js";

const DAY = 86_400_000;

const INTEGRATIONS = {
  meshSession: (mesh: Mesh, options: object) => meshSession(mesh, { secret: SECRET, ...options }),
  MeshStore: (mesh: Mesh, options: object) => {
    const usual = { secret: SECRET, resave: false, saveUninitialized: false };
    return expressSession({ ...usual, ...options, store: new MeshStore(mesh) });
  },
};

describe.each(Object.entries(INTEGRATIONS))("%s", (_, integration) => {
  async function start(options: object = {}, mesh: object = {}, nodes = 1) {
    const lines: string[] = [];
    const apps = await startApps({
      nodes,
      mesh: { userAttribute: "user", log: (line) => void lines.push(line), ...mesh },
      app: (node) =>
        express()
          .use(integration(node, options) as RequestHandler)
          .get("/visit", (req, res) => void res.send(String((dataOf(req).n = 1))))
          .get("/login", (req, res) => {
            if (req.query["days"]) req.session.cookie.maxAge = Number(req.query["days"]) * DAY;
            res.send((req.session.user = "ada"));
          })
          .get("/", (req, res) => void res.send(req.session.user ?? "nobody")),
    });
    const { a, cluster } = apps;
    const browser = new Browser();
    const user = async (app = a) => {
      const headers = { cookie };
      return (await fetch(app.origin, { headers })).text();
    };
    let cookie = "";
    const logIn = async (query = "", app = a) => {
      await browser.get(`${app.origin}/login${query}`);
      cookie = browser.cookieHeader;
    };
    /** Visits every `step` days, and returns the first day on which the user is logged out. */
    const lastDay = async (step: number, dayMax: number) => {
      for (let day = step; day <= dayMax; day += step) {
        await cluster.clock.advance(step * DAY);
        if ((await user()) !== "ada") return day;
      }
      return undefined;
    };
    return { a, apps, cluster, browser, lines, user, logIn, lastDay };
  }

  test("a cookie of 90 days keeps its session for 400 days of use, without a warning", async () => {
    const { logIn, lastDay, lines } = await start({ cookie: { maxAge: 90 * DAY }, rolling: true });
    await logIn();
    expect([await lastDay(81, 500), lines]).toEqual([405, []]);
  });

  test("a login can prolong a session that began without a lifetime", async () => {
    const { a, browser, logIn, lastDay } = await start();
    await browser.get(`${a.origin}/visit`);
    await logIn("?days=90");
    expect(await lastDay(44, 88)).toBeUndefined();
  });

  test("a short cookie that is renewed keeps its session beyond 30 days", async () => {
    const { logIn, lastDay } = await start({ cookie: { maxAge: 14 * DAY }, rolling: true });
    await logIn();
    expect(await lastDay(12, 48)).toBeUndefined();
  });

  test("a cookie without a lifetime ends its session after 30 days, and onExpire hears it", async () => {
    const { a, cluster, logIn, lastDay } = await start();
    const expired: unknown[] = [];
    a.mesh.sessions.onExpire((session) => void expired.push(session));
    await logIn();
    expect(await lastDay(0.875, 40)).toBe(30.625);
    await cluster.clock.advance(10 * 60_000);
    expect(expired).toHaveLength(1);
  });

  test("without a request, day 30 ends only the session whose cookie has no lifetime", async () => {
    const { a, cluster } = await start();
    const { sessions } = a.mesh;
    const expired: unknown[] = [];
    sessions.onExpire(({ name }) => void expired.push(name));
    const idOfLogin = async (query: string) => {
      const browser = new Browser();
      await browser.get(`${a.origin}/login${query}`);
      return /=s%3A([^.]+)/.exec(browser.cookieHeader)?.[1] ?? "";
    };
    // The second cookie lasts exactly as long as the first session's idle time.
    const [undated, dated] = [await idOfLogin(""), await idOfLogin("?days=1")];
    const [undatedName, datedName] = [sessions.nameOf(undated), sessions.nameOf(dated)];
    // As a socket does, until six hours before the end.
    for (let step = 0; step < 34; step += 1) {
      await cluster.clock.advance(0.875 * DAY);
      for (const id of [undated, dated]) {
        const opened = await sessions.load(id);
        expect(opened.status).toBe("found");
        if (opened.status === "found") opened.session.touch();
      }
    }
    await cluster.clock.advance(0.25 * DAY + 60_000);
    await until("the session has ended", async () => {
      await cluster.clock.advance(30_000);
      return sessions.ofUser("ada").length === 1;
    });
    expect(sessions.ofUser("ada")).toMatchObject([{ name: datedName }]);
    expect((await sessions.load(undated)).status).not.toBe("found");
    await cluster.clock.advance(10 * 60_000);
    expect(expired).toEqual([undatedName]);
  });

  test("an absoluteMs that the app has set holds, with a warning", async () => {
    const options = { cookie: { maxAge: 90 * DAY } };
    const { logIn, lastDay, lines } = await start(options, { absoluteMs: "30d" });
    await logIn();
    expect(await lastDay(11, 90)).toBe(33);
    expect(lines).toEqual([expect.stringContaining("SM_COOKIE_OUTLIVES_SESSION")]);
  });

  test.each(["revoke", "destroy"])(
    "%s holds for a node that returns after 60 days",
    async (how) => {
      const { apps, cluster, browser, logIn, user } = await start({}, {}, 2);
      const { a, b } = apps;
      await cluster.cut(b.mesh);
      await logIn("?days=90", b);
      const id = /=s%3A([^.]+)/.exec(browser.cookieHeader)?.[1] ?? "";
      await cluster.clock.advance(1_000);
      if (how === "revoke") await a.mesh.sessions.revoke({ user: "ada" });
      else await a.mesh.sessions.destroy(id);
      await cluster.clock.advance(60 * DAY);
      expect(await user(b)).toBe("ada");
      await cluster.heal();
      await cluster.settle();
      expect([await user(a), await user(b)]).toEqual(["nobody", "nobody"]);
    },
  );
});
