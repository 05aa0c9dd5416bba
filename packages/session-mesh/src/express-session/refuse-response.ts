/**
 * Turns the response of a request whose session found no space into a 503.
 *
 * express-session reports a failed save only after the response has left. But it calls its store
 * before the headers go, so they can still be changed. The body stays the application's.
 */
import type { ServerResponse } from "node:http";
import { RETRY_AFTER } from "../messages/mesh-error.js";

/** The parts of Express' request that are needed. */
export interface RefusedRequest {
  session?: unknown;
  readonly res?: ServerResponse | undefined;
}

export function refuseResponse(req: RefusedRequest | undefined): void {
  const res = req?.res;
  if (!req || !res || res.headersSent) return;
  const writeHead = res.writeHead.bind(res);
  res.writeHead = () => {
    res.removeHeader("Location");
    res.setHeader("Retry-After", RETRY_AFTER["Retry-After"]);
    res.setHeader("Cache-Control", "no-store");
    // Express closes the connection when the error reaches it after the response.
    res.setHeader("Connection", "close");
    // Without a session express-session sets no cookie, so the user keeps the old one.
    const { session } = req;
    req.session = undefined;
    try {
      return writeHead(503, "Service Unavailable");
    } finally {
      req.session = session;
    }
  };
}
