/**
 * Finds the request that express-openid-connect saves for, since it gives its store only the data.
 * If that save fails after `writeHead`, Express would close the connection without an answer.
 */
import { subscribe } from "node:diagnostics_channel";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";

interface Exchange {
  readonly socket: Socket;
  readonly response: ServerResponse;
}

/** The latest unfinished response of each connection, so the server's connections bound it. */
const responses = new Map<Socket, ServerResponse | undefined>();
let isWatching = false;

export function watchResponses(): void {
  if (isWatching) return;
  isWatching = true;
  subscribe("http.server.request.start", (message) => {
    const { socket, response } = message as Exchange;
    if (!socket || socket.destroyed) return;
    if (!responses.has(socket)) socket.once("close", forget);
    responses.set(socket, response);
  });
  subscribe("http.server.response.finish", (message) => {
    const { socket, response } = message as Exchange;
    if (responses.get(socket) === response) responses.set(socket, undefined);
  });
}

function forget(this: Socket): void {
  responses.delete(this);
}

/** The request whose session is `data`, if it is too late for the application's error page. */
export function answeredRequestOf(data: object): IncomingMessage | undefined {
  for (const res of responses.values()) {
    // The application chooses the name of the session's property.
    if (res?.headersSent && "oidc" in res.req && Object.values(res.req).includes(data))
      return res.req;
  }
  return undefined;
}
