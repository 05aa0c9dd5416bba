/**
 * Tests a path in both directions without joining. After the proof of the secret, the caller sends
 * its address instead of a hello. The other end dials it and answers with the result.
 */
import type { DialFailure, KeyHashes, Millis } from "@session-mesh/core";
import type { Credentials } from "./handshake.js";
import { Links, type LinksObserver } from "./links.js";
import type { Transport } from "./transport.js";

/** MessagePack never uses the first byte. */
const MARK = Buffer.from("\xc1check 1 ", "latin1");
const DIAL_BACK_MS: Millis = 1_500;
const DIAL_BACKS_MAX = 8;
const SEND_BUFFER_BYTES_MAX = 65_536;

/** What it takes to open links. */
export interface Endpoint {
  readonly transport: Transport;
  readonly credentials: Credentials;
}

/** What a node says in its hello. A doctor says it in its answer. */
export interface Identity {
  readonly address: string;
  readonly wallMs: Millis;
  readonly idKeyHashes: KeyHashes | undefined;
}

/** Whether a frame belongs to such a test. */
export function isCheckFrame(frame: Uint8Array): boolean {
  return frame[0] === MARK[0] && MARK.equals(frame.subarray(0, MARK.length));
}

/** The text of such a frame. */
export const checkText = (frame: Uint8Array): string =>
  Buffer.from(frame.subarray(MARK.length)).toString();

const checkFrame = (text: string): Uint8Array => Buffer.concat([MARK, Buffer.from(text)]);

/** Links that feed no replica. */
export function bareLinks(
  { transport, credentials }: Endpoint,
  heard: Partial<LinksObserver>,
): Links {
  const ignore = (): void => {};
  const observer = {
    opened: ignore,
    received: ignore,
    closed: ignore,
    dialFailed: ignore,
    refused: ignore,
    misbehaved: ignore,
    ...heard,
  };
  return new Links(transport, credentials, {
    observer,
    limits: { sendBufferBytesMax: SEND_BUFFER_BYTES_MAX },
  });
}

/** Dials and proves the secret; resolves with the failure, if any. `back` asks to be dialled. */
export function visit(
  endpoint: Endpoint,
  address: string,
  back?: { address: string; heard(frame: Uint8Array): void },
): Promise<Pick<DialFailure, "code" | "detail"> | undefined> {
  return new Promise((resolve) => {
    let isOpen = false;
    const links = bareLinks(endpoint, {
      opened: (link) => {
        isOpen = true;
        if (back) links.send(link, checkFrame(back.address));
        else links.close(link, "checked");
      },
      received: (link, frame) => {
        back?.heard(frame);
        if (isCheckFrame(frame)) links.close(link, "checked");
      },
      closed: () => resolve(undefined),
      dialFailed: (_address, failure) => resolve(failure),
    });
    const giveUp = (): void =>
      resolve(isOpen ? undefined : { code: "unreachable", detail: "no answer" });
    setTimeout(giveUp, DIAL_BACK_MS * (back ? 3 : 1)).unref();
    links.dial(address);
  });
}

/** The answering end. */
export class DialBack {
  readonly #endpoint: Endpoint;
  #count = 0;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  answer(frame: Uint8Array, send: (frame: Uint8Array) => void, identify?: () => Identity): void {
    if (this.#count >= DIAL_BACKS_MAX) return;
    this.#count += 1;
    void visit(this.#endpoint, checkText(frame))
      .catch((error: Error) => ({ detail: error.message }))
      .then((failure) => {
        this.#count -= 1;
        send(checkFrame(JSON.stringify({ failure: failure?.detail, identity: identify?.() })));
      });
  }
}
