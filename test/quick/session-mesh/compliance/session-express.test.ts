/** `session-mesh/express` against the suite. */
import { Readable } from "node:stream";
import compression from "compression";
import express from "express";
import { meshSession } from "session-mesh/express";
import { dataOf } from "../../../kit/index.js";
import { describeSessions } from "./session.suite.js";

describeSessions("Express", (mesh, options, routes) => {
  const app = express();
  app.set("env", "test");
  app.use(compression());
  app.use(meshSession(mesh, options));
  app.use(async (req, res) => {
    const { pathname, searchParams: query } = new URL(req.url, "http://localhost");
    const visit = {
      query,
      get session() {
        return dataOf(req);
      },
    };
    const { status = 200, headers = {}, body = "" } = (await routes[pathname]?.(visit)) ?? {};
    res.status(status).set(headers);
    if (typeof body === "string") res.send(body);
    else Readable.from(body).pipe(res);
  });
  return app;
});
