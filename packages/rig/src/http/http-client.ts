/**
 * One HTTP request on node:http. The demo's users share two cores with its servers, and this takes a
 * third of the time that `fetch` does.
 */
import { Agent, type IncomingHttpHeaders, request, type RequestOptions } from "node:http";

/** A request. With a form or JSON it is a POST. */
export interface Sent {
  /** A browser of `session-mesh/testing`, which gives the cookies and keeps those of the answer. */
  readonly jar?: { readonly cookieHeader: string; keep(lines: readonly string[]): void };
  /** Replaces the jar, which then does not change. */
  readonly cookie?: string | undefined;
  readonly form?: Readonly<Record<string, string>> | undefined;
  readonly json?: object | undefined;
  readonly timeoutMs?: number;
  /** By default, a kept connection to the URL's host is used. */
  readonly connection?: RequestOptions;
}

/** A response with its whole body. */
export interface Received {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Long enough for a busy machine. */
const TIMEOUT_MS = 60_000;

const agent = new Agent({ keepAlive: true });

/** Sends a request; rejects when no whole answer comes in time. Follows no redirect. */
export function send(url: string, sent: Sent = {}): Promise<Received> {
  const { form, json, timeoutMs = TIMEOUT_MS, connection } = sent;
  const jar = sent.cookie === undefined ? sent.jar : undefined;
  const cookie = sent.cookie ?? jar?.cookieHeader;
  const body = form ? new URLSearchParams(form).toString() : json && JSON.stringify(json);
  const type = form ? "application/x-www-form-urlencoded" : "application/json";
  const headers = {
    accept: "application/json",
    ...(cookie && { cookie }),
    ...(body !== undefined && { "content-type": type, "content-length": Buffer.byteLength(body) }),
  };
  const method = body === undefined ? "GET" : "POST";
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { method, headers, agent, ...connection }, (incoming) => {
      let text = "";
      incoming.setEncoding("utf8");
      incoming.on("data", (chunk: string) => (text += chunk));
      incoming.on("error", reject);
      incoming.on("end", () => {
        clearTimeout(timer);
        jar?.keep(incoming.headers["set-cookie"] ?? []);
        resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, text });
      });
    });
    const timer = setTimeout(() => {
      outgoing.destroy(new Error(`no answer in ${timeoutMs} ms`));
    }, timeoutMs);
    outgoing.on("error", (error) => {
      clearTimeout(timer);
      reject(error);
    });
    outgoing.end(body);
  });
}
