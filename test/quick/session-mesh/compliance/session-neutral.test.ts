/** The neutral adapter against the suite, on Node's own server. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import compression from "compression";
import { meshSession } from "session-mesh/fetch";
import { describeSessions } from "./session.suite.js";

describeSessions("the neutral adapter", (mesh, options, routes) => {
  const { open } = meshSession(mesh, options);
  const serve = async (req: IncomingMessage, res: ServerResponse): Promise<unknown> => {
    const { href: url, pathname, searchParams: query } = new URL(req.url ?? "", "http://localhost");
    const { session, finish, abandon } = await open({
      url,
      headers: new Headers(req.headers as never),
    });
    try {
      const answer = await routes[pathname]?.({ session: session as never, query });
      const headers = new Headers(answer?.headers);
      const failure = await finish(headers);
      if (failure) return res.writeHead(failure.status, failure.headers).end(failure.body);
      res.statusCode = answer?.status ?? 200;
      for (const [name, value] of headers) res.appendHeader(name, value);
      return Readable.from(answer?.body ?? "").pipe(res);
    } catch {
      await abandon();
      return res.writeHead(500).end();
    }
  };
  const compress = compression();
  return (req, res) => compress(req as never, res as never, () => void serve(req, res));
});
