/** The races of `races.suite.ts` for Express and `MeshStore`. Each adapter runs them in its suite. */
import express, { type RequestHandler } from "express";
import Koa from "koa";
import koaSession from "koa-session";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { describe } from "vitest";
import { SECRET } from "../../../kit/index.js";
import { INTEGRATIONS } from "../../../kit/nodes/express-session.js";
import { type RaceApp, testRaces } from "./races.suite.js";

const appWith =
  (middleware: (mesh: Mesh) => RequestHandler): RaceApp =>
  (mesh, job) =>
    express().use(middleware(mesh), async (req, res) => {
      res.send(await job(req.session, String(req.query["at"])));
    });

describe("meshSession", () => {
  const app = appWith(INTEGRATIONS.meshSession);
  testRaces(app, ["on one node", "in a partition"]);
});

describe("MeshStore", () => {
  const app = appWith((mesh) => INTEGRATIONS.MeshStore(mesh, { counters: ["unread"] }));
  testRaces(app, ["on one node", "on two nodes", "with saves that cross", "in a partition"]);
});

describe("MeshStore under koa-session", () => {
  const app: RaceApp = (mesh, job) => {
    const koa = new Koa({ keys: [SECRET] });
    const store = new MeshStore(mesh, { counters: ["unread"] });
    koa.use(koaSession({ store }, koa as never) as never);
    koa.use(async (ctx) => {
      ctx.body = await job(Reflect.get(ctx, "session"), String(ctx.query["at"]));
    });
    return koa.callback();
  };
  testRaces(app, ["on two nodes", "with saves that cross"]);
});
