/** Passport's `keepSessionInfo` keeps the cookie's lifetime, as it does with express-session. */
import { createRequire } from "node:module";
import { promisify } from "node:util";
import { parseSetCookie } from "cookie";
import { describe, expect, test } from "vitest";
import { Browser, startCluster } from "../../../kit/index.js";
import { type Loose, serveExpress, serveKoa } from "../parity/sites.js";

const require = createRequire(import.meta.url);
const { Passport } = require("passport");
const { KoaPassport } = require("koa-passport");

const HOUR = 3_600_000;

async function logInToExpress(req: Loose, keepSessionInfo: boolean): Promise<void> {
  const passport = new Passport();
  passport.serializeUser((user: string, done: Loose) => done(null, user));
  await promisify(passport.initialize())(req, req.res);
  await promisify(req.login).call(req, "ada", { keepSessionInfo });
}

async function logInToKoa(ctx: Loose, keepSessionInfo: boolean): Promise<void> {
  const passport = new KoaPassport();
  passport.serializeUser((user: string, done: Loose) => done(null, user));
  await passport.initialize()(ctx, () => ctx.login("ada", { keepSessionInfo }));
}

describe.each([
  ["express-session", serveExpress, logInToExpress],
  ["meshSession for Express", serveExpress, logInToExpress],
  ["meshSession for Koa", serveKoa, logInToKoa],
])("%s", (name, serve, logIn) => {
  test.each([
    [true, 72],
    [false, 1],
  ])("a login with keepSessionInfo: %s lasts %i hours", async (keepSessionInfo, hours) => {
    const cluster = await startCluster({ nodes: 1 });
    const mesh = name === "express-session" ? undefined : cluster.nodes[0];
    const origin = await serve(mesh, { cookie: { maxAge: HOUR } }, async (request) => {
      if (request.url === "/login") {
        request.session.cookie.maxAge = 72 * HOUR;
        await logIn(request, keepSessionInfo);
      }
      const { passport, cookie } = request.session;
      return JSON.stringify([passport?.user, Math.round(cookie.originalMaxAge / HOUR)]);
    });
    const ada = new Browser();
    const { expires } = parseSetCookie((await ada.get(`${origin}/login`)).setCookies[0] ?? "");
    expect(Math.round((Number(expires) - Date.now()) / HOUR)).toBe(hours);
    expect(await ada.json(origin)).toEqual(["ada", hours]);
    expect(await new Browser().json(origin)).toEqual([null, 1]);
    if (!mesh) return;
    await cluster.clock.advance(2 * HOUR);
    expect(await ada.json(origin)).toEqual(keepSessionInfo ? ["ada", 72] : [null, 1]);
  });
});
