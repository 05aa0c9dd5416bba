/**
 * One HTTP request on node:http. The demo's users share two cores with its servers, and this takes a
 * third of the time that `fetch` does.
 */
import { Agent, type IncomingHttpHeaders, request } from "node:http";

/** A request. */
export interface Sent {
  readonly method: "GET" | "POST";
  readonly cookie?: string;
  /** Sent as a browser sends a form. */
  readonly form?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** A response with its whole body. */
export interface Received {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

const agent = new Agent({ keepAlive: true });

/** Sends a request; rejects when no whole answer comes in time. Follows no redirect. */
export function send(url: string, { method, cookie, form, timeoutMs }: Sent): Promise<Received> {
  const body = form === undefined ? undefined : new URLSearchParams(form).toString();
  const headers = {
    accept: "application/json",
    ...(cookie ? { cookie } : {}),
    ...(body === undefined
      ? {}
      : {
          "content-type": "application/x-www-form-urlencoded",
          "content-length": Buffer.byteLength(body),
        }),
  };
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { method, headers, agent }, (incoming) => {
      let text = "";
      incoming.setEncoding("utf8");
      incoming.on("data", (chunk: string) => (text += chunk));
      incoming.on("error", reject);
      incoming.on("end", () => {
        clearTimeout(timer);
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
