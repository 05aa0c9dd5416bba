/**
 * The app on our adapters: in Express, Koa, Fastify and a fetch handler, or with a jar as in Next.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { IncomingMessage, type RequestListener, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import type { AppResponse } from "@session-mesh/sim";
import { parseSetCookie, type SetCookie } from "cookie";
import express from "express";
import fastify from "fastify";
import Koa from "koa";
import * as forExpress from "../../../../packages/session-mesh/src/adapters/express.js";
import * as forFastify from "../../../../packages/session-mesh/src/adapters/fastify.js";
import * as forFetch from "../../../../packages/session-mesh/src/adapters/fetch.js";
import * as forKoa from "../../../../packages/session-mesh/src/adapters/koa.js";
import type { Session } from "../../../../packages/session-mesh/src/request/request-session.js";
import type { SessionOptions } from "../../../../packages/session-mesh/src/request/session-adapter.js";
import type { Mesh } from "../../../../packages/session-mesh/src/node/mesh.js";
import type { Server } from "../server.js";
import { assignGroup, assignObject, TOGETHER, wholeValuesIn } from "../whole-values.js";
import {
  type App,
  type AppOptions,
  isWrite,
  marksOf,
  type SentRequest,
  type SentResponse,
  UNCOUNTED,
} from "./app.js";

const SESSION_COOKIE = "sm.sid";

/**
 * This browser logs in as if `userAttribute` was not set yet. A revoke must end its sessions too.
 */
const FORMER_BROWSER = 2;

const LONG_REQUEST_MS = 500;
const ONE_IN_EIGHT = Array.from({ length: 8 }, (_, at) => at === 0);

type Options = Pick<SessionOptions, "secret" | "cookie" | "together">;
type Handler = (session: Session) => Promise<void>;

/** Serves one request that brings these cookies. */
type Framework = (
  cookies: ReadonlyMap<string, string>,
  handle: Handler,
) => Promise<{ readonly isStale: boolean; readonly cookies: readonly SetCookie[] }>;

type Handled = Omit<AppResponse, "isStale">;

async function handle(mesh: Mesh, request: SentRequest, session: Session): Promise<Handled> {
  const { action, mark, user } = request;
  const id = action === "login" || session.id === request.id ? session.id : undefined;
  const name = mesh.sessions.nameOf(session.id);
  const isListed = mesh.sessions.ofUser(user).some((each) => each.name === name);
  const marks = marksOf(Object.keys(session));
  const wholes = wholeValuesIn(session);
  const shown = { id, marks, wholes, ...(request.browser !== FORMER_BROWSER && { isListed }) };
  if (action === "view" && marks.length > 0 && request.oneOf(ONE_IN_EIGHT)) {
    return { ...shown, reloaded: await reload(request, session) };
  }
  await request.think();
  if (action === "logout") return { ...shown, confirmed: await session.destroy() };
  if (action === "regenerate") return { ...shown, confirmed: await session.regenerate() };
  if (action === "revoke") return { ...shown, confirmed: await mesh.sessions.revoke({ user }) };
  // Apps give guests a session too, for a token against forged forms.
  if (id === undefined) Object.assign(session, { isGuest: true });
  if (id === undefined || !isWrite(request)) return shown;
  Object.assign(session, { [mark]: true }, action === "login" && { user });
  assignObject(session, mark);
  assignGroup(session, mark);
  // Many apps leave the saving to the adapter.
  return { ...shown, confirmed: request.oneOf([true, false]) ? await session.save() : UNCOUNTED };
}

/** A long request reads its session again. */
async function reload(request: SentRequest, session: Session): Promise<Handled["reloaded"]> {
  const atMs = await request.think(LONG_REQUEST_MS);
  const isFound = await session.reload().then(
    () => true,
    () => false,
  );
  return { atMs, marks: isFound ? marksOf(Object.keys(session)) : [] };
}

function appOn(frameworks: readonly ((mesh: Mesh, options: Options) => Framework)[]) {
  return ({ mesh, meshWithoutUsers }: Server, { idleMs }: AppOptions): App => {
    const options = { secret: "s".repeat(32), cookie: { maxAge: idleMs }, together: TOGETHER };
    const started = new Map<unknown, Framework>();
    const first = randomInt(frameworks.length);
    const former = fetchHandler(meshWithoutUsers, options);
    return async (request): Promise<SentResponse> => {
      const brought = new Map(request.versionCookies);
      const isFormer = request.browser === FORMER_BROWSER && request.action === "login";
      if (request.cookie !== undefined && !isFormer) brought.set(SESSION_COOKIE, request.cookie);
      // Each framework names its version cookies differently, so a browser stays with one.
      const start = frameworks[(request.browser + first) % frameworks.length] ?? fetchHandler;
      const current = started.get(start) ?? start(mesh, options);
      started.set(start, current);
      const serve = isFormer ? former : current;
      let handled!: Handled;
      const { isStale, cookies } = await serve(brought, async (session) => {
        handled = await handle(mesh, request, session);
      });
      const cookie = cookies.find(({ name }) => name === SESSION_COOKIE)?.value;
      const versionCookies = cookies
        .filter(({ name }) => name !== SESSION_COOKIE)
        .map(({ name, value = "", maxAge = 0 }) => ({ name, value, lifeMs: maxAge * 1_000 }));
      const setsCookie = Boolean(cookie);
      return { ...handled, isStale, isUndated: isFormer, setsCookie, cookie, versionCookies };
    };
  };
}

function headerOf(cookies: ReadonlyMap<string, string>): string {
  return [...cookies].map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("; ");
}

function fetchHandler(mesh: Mesh, options: Options): Framework {
  const withSession = forFetch.meshSession(mesh, options);
  return async (cookies, handler) => {
    const request = { url: "http://shop/", headers: new Headers({ cookie: headerOf(cookies) }) };
    const { status, headers } = await withSession(request, async (session) => {
      await handler(session);
      return new Response();
    });
    if (status !== 200) throw new Error(`The adapter answered with ${status}.`);
    const set = headers.getSetCookie().map((line) => parseSetCookie(line));
    return { isStale: headers.has("Session-Mesh-Stale"), cookies: set };
  };
}

function nextAction(mesh: Mesh, options: Options): Framework {
  const withSession = forFetch.meshSession(mesh, options);
  return async (brought, handler) => {
    const cookies: SetCookie[] = [];
    const jar: forFetch.CookieJar = {
      get: (name) => brought.get(name),
      getAll: () => [...brought].map(([name, value]) => ({ name, value })),
      set: (name, value, attributes) => cookies.push({ ...attributes, name, value }),
    };
    await withSession(jar, handler);
    return { isStale: false, cookies };
  };
}

const handlers = new WeakMap<IncomingMessage, Handler>();

/** Passes requests to a listener of node:http, without a socket. */
function overHttp(listener: RequestListener | Promise<RequestListener>): Framework {
  return async (cookies, handler) => {
    const socket = new PassThrough().resume() as unknown as Socket;
    const req = Object.assign(new IncomingMessage(socket), { method: "GET", url: "/" });
    req.headers = { host: "shop", cookie: headerOf(cookies) };
    req.push(null);
    const res = new ServerResponse(req);
    res.assignSocket(socket);
    handlers.set(req, handler);
    const finished = once(res, "finish");
    (await listener)(req, res);
    await finished;
    if (res.statusCode !== 200) throw new Error(`The adapter answered with ${res.statusCode}.`);
    const set = [res.getHeader("set-cookie") ?? []].flat().map((line) => parseSetCookie(`${line}`));
    return { isStale: res.hasHeader("Session-Mesh-Stale"), cookies: set };
  };
}

function expressApp(mesh: Mesh, options: Options): Framework {
  const app = express().use(forExpress.meshSession(mesh, options), async (req, res) => {
    await handlers.get(req)?.(forExpress.sessionOf(req));
    res.end();
  });
  return overHttp(app);
}

function koaApp(mesh: Mesh, options: Options): Framework {
  const app = new Koa().use(forKoa.meshSession(mesh, options)).use(async (ctx) => {
    await handlers.get(ctx.req)?.(ctx.session);
    ctx.body = "";
  });
  return overHttp(app.callback());
}

function fastifyApp(mesh: Mesh, options: Options): Framework {
  const app = fastify({ pluginTimeout: 0 }).register(forFastify.meshSession, { mesh, ...options });
  app.get("/", async (request) => {
    await handlers.get(request.raw)?.(request.session as unknown as Session);
    return "";
  });
  return overHttp(Promise.resolve(app.ready()).then(() => app.routing));
}

export const adapterApp = appOn([fetchHandler, expressApp, koaApp, fastifyApp]);
export const jarApp = appOn([nextAction]);
