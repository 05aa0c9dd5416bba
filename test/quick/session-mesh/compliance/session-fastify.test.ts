/** `session-mesh/fastify` against the suite. */
import { Readable } from "node:stream";
import compress from "@fastify/compress";
import fastify from "fastify";
import { meshSession } from "session-mesh/fastify";
import { closedLater } from "../../../kit/index.js";
import { describeSessions } from "./session.suite.js";

describeSessions("Fastify", (mesh, options, routes) => {
  const app = closedLater(fastify());
  app.register(compress);
  app.register(meshSession, { mesh, ...options });
  app.register(async (scope) => {
    scope.all("/*", async (request, reply) => {
      const { pathname, searchParams: query } = new URL(request.url, "http://localhost");
      const visit = { query, session: request.session as never };
      const { status = 200, headers = {}, body = "" } = (await routes[pathname]?.(visit)) ?? {};
      reply.code(status).headers(headers);
      return typeof body === "string" ? body : Readable.from(body);
    });
  });
  const ready = app.ready();
  return (req, res) => void ready.then(() => app.routing(req, res));
});
