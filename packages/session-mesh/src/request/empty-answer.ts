/** The response that takes the place of the application's when its session was not saved. */
import { type ServerResponse, STATUS_CODES } from "node:http";
import { RETRY_AFTER } from "../messages/mesh-error.js";

/** These describe the page that the application meant to send, or its connection. */
const PAGE_HEADERS = [
  /^content-(?!security)/,
  /^(location|refresh|set-cookie|x-accel-.*|x-sendfile)$/,
  /^(.*cache-control|surrogate-control|date|etag|expires|last-modified|retry-after)$/,
  /^(connection|keep-alive|trailer|transfer-encoding)$/,
];

export type RefusalStatus = 500 | 503;

export function headersOf(refusal: RefusalStatus): Record<string, string> {
  // Express closes the connection when the error reaches it after the response.
  return { ...(refusal === 503 && RETRY_AFTER), "Cache-Control": "no-store", Connection: "close" };
}

/** A browser shows a body whatever the status is, and the application's would welcome the user. */
export function emptyAnswer(res: ServerResponse, refusal: RefusalStatus): string {
  // For the access log.
  res.statusCode = refusal;
  const kept = Object.entries(res.getHeaders()).filter(
    ([name]) => !PAGE_HEADERS.some((pattern) => pattern.test(name)),
  );
  const own = { ...headersOf(refusal), Date: new Date().toUTCString(), "Content-Length": 0 };
  const lines = [...kept, ...Object.entries(own)].flatMap(([name, values]) =>
    [values].flat().map((value) => `${name}: ${value}\r\n`),
  );
  return `HTTP/1.1 ${refusal} ${STATUS_CODES[refusal]}\r\n${lines.join("")}\r\n`;
}

/** For a response that has no gate, and so cannot be replaced. */
export function abortResponse(res: ServerResponse, refusal: RefusalStatus): void {
  res.flushHeaders();
  // Without an error, HTTP/2 tells the client that the stream has ended well.
  res.destroy(res.req?.httpVersionMajor === 2 ? new Error(STATUS_CODES[refusal]) : undefined);
}
