/** M10: a request changes the idle time while a slow one is running on another node. */
import type { RequestListener } from "node:http";
import express, { type Response } from "express";
import Koa from "koa";
import koaSession from "koa-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { startCluster } from "../../../kit/index.js";

const secret = "a secret that has at least 32 characters";
const IDLE_MS = 400_000;

interface Used {
  cookie: { maxAge: number };
  n: number;
  save(): Promise<unknown>;
  touch(): unknown;
}

/** The app calls `meanwhile` in `/slow`, and sets the new idle time in `/change`. */
async function overtake(appOf: (mesh: Mesh, meanwhile: () => Promise<unknown>) => RequestListener) {
  const cluster = await startCluster({ mesh: { ackDeadlineMs: 60_000 } });
  const browser = cluster.browser();
  const sent: string[] = [];
  const visit = async (url: string) => {
    const { status, setCookies } = await browser.get(url);
    expect(status).toBe(200);
    sent.push(...setCookies);
  };
  const far = await cluster.serve(appOf(cluster.nodes[1], async () => {}));
  const near = await cluster.serve(appOf(cluster.nodes[0], () => visit(`${far}/change`)));
  await visit(near);
  await visit(`${near}/slow`);
  const { records } = cluster.nodes[0];
  const copy = records.get(records.held()[0]!, "envelope");
  return { idleMs: copy.status === "held" && copy.idleMs, sent };
}

const ENDINGS: Record<string, (session: Used, res: Response) => unknown> = {
  "only reads": () => {},
  touches: (session) => session.touch(),
  writes: (session) => (session.n = 2),
  saves: (session) => {
    session.n = 2;
    return session.save();
  },
  "writes before and after its headers": (session, res) => {
    session.n = 2;
    res.write("begun");
    session.n = 3;
  },
};

describe.each([28_800_000, 60_000])("M10: a new idle time of %i outlasts", (newMs) => {
  test.each(Object.entries(ENDINGS))("a slow request that %s", async (_name, end) => {
    const { idleMs, sent } = await overtake((mesh, meanwhile) =>
      express()
        .use(meshSession(mesh, { secret, rolling: true, cookie: { maxAge: IDLE_MS } }))
        .use(async (req, res) => {
          const session = Reflect.get(req, "session") as unknown as Used;
          session.n = 1;
          if (req.path === "/change") session.cookie.maxAge = newMs;
          if (req.path === "/slow") await meanwhile().then(() => end(session, res));
          res.end();
        }),
    );
    expect(idleMs).toBe(newMs);
    const cookie = sent.findLast((line) => line.startsWith("sm.sid="));
    expect(cookie).toContain(`Max-Age=${newMs / 1_000};`);
  });

  test("a slow request of koa-session that saves twice", async () => {
    const { idleMs } = await overtake((mesh, meanwhile) => {
      const app = new Koa();
      app.keys = [secret];
      app.use(koaSession({ store: new MeshStore(mesh), maxAge: IDLE_MS }, app as never) as never);
      app.use(async (ctx) => {
        const session = Reflect.get(ctx, "session") as unknown as {
          path: string;
          maxAge: number;
          manuallyCommit(): Promise<void>;
        };
        ctx.body = session.path = ctx.path;
        if (ctx.path === "/change") session.maxAge = newMs;
        if (ctx.path === "/slow") await meanwhile().then(() => session.manuallyCommit());
      });
      return app.callback();
    });
    // koa-session adds ten seconds.
    expect(idleMs).toBe(newMs + 10_000);
  });
});
