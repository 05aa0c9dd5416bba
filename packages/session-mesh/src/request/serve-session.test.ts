/** What a request's session learns from its connection, and what it does to it. */
import express from "express";
import { expect, test } from "vitest";
import { Browser, dataOf, SECRET, startCluster } from "../../../../test/kit/index.js";
import { meshSession } from "../adapters/express.js";

/** Serves one request with a session, after the middleware `before`. */
async function answerOf(handler: express.RequestHandler, ...before: express.RequestHandler[]) {
  const cluster = await startCluster({ nodes: 1 });
  const app = express().set("trust proxy", "loopback");
  app.use(...before, meshSession(cluster.nodes[0], { secret: SECRET }), handler);
  return new Browser().get(await cluster.serve(app));
}

test("the cookie is Secure on a TLS socket, even if a trusted proxy reports http", async () => {
  const { setCookies } = await answerOf(
    (req, res) => ((dataOf(req).n = 1), void res.end()),
    (req, _res, next) => {
      Object.assign(req.socket, { encrypted: true });
      req.headers["x-forwarded-proto"] = "http";
      next();
    },
  );
  expect(setCookies[0]).toContain("; Secure");
});

test("a save that fails after writeHead gives a 500 instead of a closed connection", async () => {
  const { status } = await answerOf((req, res, next) => {
    res.writeHead(200);
    dataOf(req).n = 1;
    dataOf(req).save().catch(next);
  });
  expect(status).toBe(500);
});

test("a request that arrives before its node has started waits for it", async () => {
  const cluster = await startCluster({ nodes: 1 });
  let start!: () => void;
  const started = new Promise<void>((resolve) => (start = resolve));
  const starting = started.then(() => cluster.nodes[0]);
  const app = express().use(
    (_req: unknown, _res: unknown, next: () => void) => (next(), start()),
    meshSession(starting, { secret: SECRET }),
    (req: express.Request, res: express.Response) => void res.json(dataOf(req)),
  );
  expect(await new Browser().json(await cluster.serve(app))).toEqual({});
});
