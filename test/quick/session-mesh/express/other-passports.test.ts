/** Passport and flash messages in Fastify and Koa, across nodes. */
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { Authenticator } from "@fastify/passport";
import fastify from "fastify";
import Koa from "koa";
import type { Mesh } from "session-mesh";
import { meshSession as fastifySession } from "session-mesh/fastify";
import { meshSession as koaSession } from "session-mesh/koa";
import { describe, expect, test } from "vitest";
import { Browser, listen, SECRET, startCluster, whenOver } from "../../../kit/index.js";

// These have no types of their own.
const require = createRequire(import.meta.url);
const { Strategy } = require("passport-local");
const { KoaPassport } = require("koa-passport");
const koaFlash = require("koa-better-flash");

type Done = (error: null, user: unknown, info?: object) => void;
const strategy = () =>
  new Strategy((name: string, password: string, done: Done) =>
    password === "right"
      ? done(null, { name })
      : done(null, false, { type: "error", message: "wrong password" }),
  );
const outcomes = { successRedirect: "/", failureRedirect: "/", failureFlash: true };

async function serveFastify(mesh: Mesh): Promise<string> {
  const passport = new Authenticator().use("local", strategy());
  passport.registerUserSerializer(async (user) => user);
  passport.registerUserDeserializer(async (user) => user);
  const app = fastify();
  await app.register(fastifySession, { mesh, secret: SECRET });
  await app.register(passport.initialize()).register(passport.secureSession());
  app.get("/", async ({ session, user }, reply) => ({
    user,
    cart: session.get("cart"),
    flash: reply.flash("error"),
  }));
  app.get("/cart", async ({ session }) => (session.set("cart", ["tea"]), ""));
  app.get("/in", passport.authenticate("local", outcomes));
  app.get("/keep", passport.authenticate("local", { ...outcomes, keepSessionInfo: true }));
  app.get("/out", async (request) => (await request.logOut(), ""));
  whenOver(() => app.close());
  return app.listen({ host: "127.0.0.1", port: 0 });
}

function serveKoa(mesh: Mesh): Promise<string> {
  const passport = new KoaPassport().use(strategy());
  passport.serializeUser((user: unknown, done: Done) => done(null, user));
  passport.deserializeUser((user: unknown, done: Done) => done(null, user));
  const app = new Koa().use(koaSession(mesh, { secret: SECRET })).use(koaFlash());
  app.use(passport.initialize()).use(passport.session());
  app.use((ctx, next) => {
    const { session, state, path } = ctx;
    const keepSessionInfo = path === "/keep";
    if (path === "/in" || keepSessionInfo)
      return passport.authenticate("local", { ...outcomes, keepSessionInfo })(ctx, next);
    if (path === "/cart") Object.assign(session, { cart: ["tea"] });
    if (path === "/out") return ctx["logout"]();
    ctx.body = {
      user: state["user"] ?? null,
      cart: Reflect.get(session, "cart"),
      flash: ctx["flash"]("error"),
    };
  });
  return listen(createServer(app.callback()));
}

describe.each([
  ["Fastify", serveFastify],
  ["Koa", serveKoa],
])("%s", (_, serve) => {
  async function start() {
    const [a, b] = await Promise.all((await startCluster({ nodes: 2 })).nodes.map(serve));
    const browser = new Browser();
    return {
      browser,
      visit: (path: string) => browser.get(`${a}${path}`),
      show: () => browser.json(`${b}/`),
    };
  }

  test("a wrong password is flashed once", async () => {
    const { visit, show } = await start();
    await visit("/in?username=ada&password=wrong");
    expect(await show()).toEqual({ user: null, flash: ["wrong password"] });
    expect(await show()).toEqual({ user: null, flash: [] });
  });

  test.each([
    ["/in", undefined],
    ["/keep", ["tea"]],
  ])(
    "a login at %s changes the id and leaves the cart %j, and a logout ends it",
    async (path, cart) => {
      const { browser, visit, show } = await start();
      await visit("/cart");
      const before = browser.cookies.get("sm.sid");
      await visit(`${path}?username=ada&password=right`);
      expect(browser.cookies.get("sm.sid")).not.toBe(before);
      expect(await show()).toEqual({ user: { name: "ada" }, cart, flash: [] });
      await visit("/out");
      expect(await show()).toEqual({ user: null, flash: [] });
    },
  );
});
