/** One app, with a framework's usual session library or with our adapter in its place. */
import { createServer } from "node:http";
import fastifyCookie from "@fastify/cookie";
import fastifySession from "@fastify/session";
import express from "express";
import expressSession from "express-session";
import fastify from "fastify";
import Koa from "koa";
import koaSession from "koa-session";
import type { Mesh } from "session-mesh";
import { meshSession as forExpress } from "session-mesh/express";
import { meshSession as forFastify } from "session-mesh/fastify";
import { meshSession as forKoa } from "session-mesh/koa";
import { closedLater, listen } from "../../../kit/index.js";

/** The libraries' types differ, and finding out how they differ is the point. */
export type Loose = ReturnType<typeof JSON.parse>;

/** Gets the framework's request or context, and returns the response's body. */
type Handler = (request: Loose) => Promise<string>;

/** Serves `handler` behind a proxy, with our adapter if there is a mesh. Returns the origin. */
export type Serve = (mesh: Mesh | undefined, options: Loose, handler: Handler) => Promise<string>;

export const secret = "thirty-two characters or more, as Fastify wants";

export const serveExpress: Serve = (mesh, options, handler) => {
  const all = { secret, ...options };
  const app = express().set("trust proxy", 1);
  app.use(mesh ? forExpress(mesh, all) : expressSession(all));
  app.use(async (req, res) => void res.send(await handler(req)));
  return listen(createServer(app));
};

export const serveFastify: Serve = async (mesh, options, handler) => {
  const app = closedLater(fastify({ trustProxy: true }));
  if (mesh) await app.register(forFastify, { mesh, secret, ...options });
  else await app.register(fastifyCookie).register(fastifySession, { secret, ...options });
  return app.get("/", handler).listen({ host: "127.0.0.1", port: 0 });
};

export const serveKoa: Serve = (mesh, options, handler) => {
  const app = new Koa({ keys: [secret], proxy: true });
  const stored = new Map<string, string>();
  const store = {
    get: async (key: string) => JSON.parse(stored.get(key) ?? "null"),
    set: async (key: string, value: object) => void stored.set(key, JSON.stringify(value)),
    destroy: async (key: string) => void stored.delete(key),
  };
  app.use(mesh ? forKoa(mesh, { secret, ...options }) : koaSession({ store, ...options }, app));
  app.use(async (ctx) => void (ctx.body = await handler(ctx)));
  return listen(createServer(app.callback()));
};
