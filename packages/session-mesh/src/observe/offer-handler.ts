/**
 * Handles an observer's only request: `POST { node, offer }` with its token. The response is that
 * node's WebRTC answer. Pages of any origin may ask, because only the token grants access.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import type { OfferRelay } from "./offer-relay.js";

/** Answers a request of an observer. */
export type OfferHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** Space for a node's name and an offer, which can double in length when it is quoted as JSON. */
const BODY_BYTES_MAX = 2 * SIGNAL_LENGTH_MAX + 1_024;

const HEADERS = {
  "content-type": "application/json",
  "cache-control": "no-store",
  "access-control-allow-origin": "*",
  "access-control-allow-headers": "authorization",
  "access-control-allow-methods": "POST",
};

/** Creates the handler. `isToken` validates an observer's token. */
export function createOfferHandler(
  relay: OfferRelay,
  isToken: (token: string) => boolean,
): OfferHandler {
  const answer = async (request: IncomingMessage): Promise<readonly [number, string]> => {
    if (request.method === "OPTIONS") return [204, ""];
    if (request.method !== "POST")
      return problem(405, errorMessage("SM_HTTP_METHOD", { valid: "POST" }));
    const token = /^Bearer +(\S+)$/i.exec(request.headers.authorization ?? "")?.[1];
    if (token === undefined || !isToken(token)) {
      return problem(401, errorMessage("SM_HTTP_TOKEN", {}));
    }
    const asked = parse(await bodyOf(request));
    if (!asked) return problem(400, errorMessage("SM_HTTP_OFFER", {}));
    const answered = await relay.ask(asked.node, asked.offer);
    return answered === undefined
      ? problem(504, errorMessage("SM_HTTP_OFFER_UNANSWERED", {}))
      : [200, answered];
  };
  return (request, response) => {
    answer(request).then(
      ([status, body]) => response.writeHead(status, HEADERS).end(body),
      // The client has left.
      () => response.destroy(),
    );
  };
}

function problem(status: number, error: string): readonly [number, string] {
  return [status, JSON.stringify({ error })];
}

/** The request body, or an empty string if it is too large. */
async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > BODY_BYTES_MAX) return "";
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function parse(body: string): { readonly node: string; readonly offer: string } | undefined {
  try {
    const { node, offer } = JSON.parse(body) as Partial<Record<string, unknown>>;
    if (typeof node === "string" && typeof offer === "string") return { node, offer };
  } catch {
    // Not JSON, or nothing with fields.
  }
  return undefined;
}
