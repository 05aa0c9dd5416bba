/**
 * Where a request to Express, Koa or Fastify begins: it gets its session, and its response is held
 * until that session is saved.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { requestCookies } from "./cookie-headers.js";
import { emptyAnswer } from "./empty-answer.js";
import { holdResponse, NodeFields } from "./hold-response.js";
import { Session, type SessionHost } from "./request-session.js";
import type { Adapter } from "./session-adapter.js";
import { gateResponse } from "./socket-gate.js";

/** The parts of a {@link SessionHost} that each framework's adapter provides. */
export interface FrameworkHost extends Pick<
  SessionHost,
  "publish" | "published" | "answerTo" | "isOneObject" | "keepsEnded" | "kind"
> {
  readonly req: IncomingMessage;
  readonly res: ServerResponse;
  /** Whether the framework takes the connection for secure, by its own trust in a proxy. */
  isSecure(): boolean;
}

/**
 * Publishes the request's session, and holds its response until what the handler changed is
 * acknowledged (P1). Undefined when no peer had to be asked. Throws when the mesh is closed or failed.
 */
export function serveSession(adapter: Adapter, host: FrameworkHost): undefined | Promise<void> {
  if (adapter.starting) return adapter.starting.then(() => serveSession(adapter, host));
  const { req, res } = host;
  const socket = req.socket ?? res.socket;
  let isGated = false;
  const { session, loading } = Session.load(adapter, {
    cookies: requestCookies(req.headers.cookie, adapter.settings.name),
    isSecure: () =>
      adapter.isSecure({
        isSecure: isSecureOn(socket, host),
        forwardedProto: req.headers["x-forwarded-proto"],
      }),
    publish: host.publish,
    published: host.published,
    isOneObject: host.isOneObject,
    keepsEnded: host.keepsEnded,
    kind: host.kind,
    isHeadOpen: () => res.headersSent === false,
    fields: () => new NodeFields(res),
    markStale: () => markStale(res),
    answerTo: host.answerTo,
    onCallFailed: () => void (isGated ||= answerIfAborted(res)),
  });
  const gates = {
    beforeHead: () => Session.beforeHead(session),
    beforeEnd: () => Session.beforeEnd(session),
  };
  if (loading !== undefined) return loading.then(() => holdResponse(res, gates));
  holdResponse(res, gates);
  return undefined;
}

/** A failed `pipeline(req, …)` sets `req.socket` to null, but the frameworks need it to answer. */
function isSecureOn(socket: Socket | null, host: FrameworkHost): boolean {
  if (!socket) return false;
  if ((socket as Partial<TLSSocket>).encrypted === true) return true;
  if (host.req.socket) return host.isSecure();
  host.req.socket = socket;
  try {
    return host.isSecure();
  } finally {
    Object.assign(host.req, { socket: null });
  }
}

/** Express aborts a response on an error after `writeHead`. If nothing has left, this sends a 500. */
function answerIfAborted(res: ServerResponse): boolean {
  if (!res.headersSent || res.writableEnded) return false;
  return gateResponse(res, {
    waitFor: () => undefined,
    substitute: (isAborted) => (isAborted ? emptyAnswer(res, 500) : undefined),
  });
}

/** On a WebSocket upgrade, the app may pass `{}` as the response. */
function markStale(res: Partial<Pick<ServerResponse, "setHeader">>): void {
  res.setHeader?.("Session-Mesh-Stale", "1");
}
