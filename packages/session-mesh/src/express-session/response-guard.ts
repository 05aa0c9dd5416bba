/**
 * Keeps a response from running ahead of its save, and from looking like a success if that fails.
 *
 * express-session writes the headers and most of the body without waiting for its store, and reports
 * a failed save only after the response has left. But it calls the store first, and its session
 * object leads to the response.
 */
import { type ServerResponse, STATUS_CODES } from "node:http";
import {
  abortResponse,
  emptyAnswer,
  headersOf,
  type RefusalStatus,
} from "../request/empty-answer.js";
import { gateResponse } from "../request/socket-gate.js";
import { MeshStoreError } from "./store-options.js";

/** The parts of Express' request that are needed. */
export interface GuardedRequest {
  session?: unknown;
  readonly httpVersionMajor?: number;
  readonly res?: ServerResponse | undefined;
}

const guards = new WeakMap<ServerResponse, ResponseGuard>();

/** Runs `save`. The head and the end of the response wait for it, and depend on its outcome. */
export function guardResponse(
  req: GuardedRequest | undefined,
  save: () => void | Promise<void>,
): void | Promise<void> {
  if (!req?.res) return save();
  try {
    const saving = save();
    if (saving) guardOf(req)?.follow(saving);
    else guards.get(req.res)?.note(undefined);
    return saving;
  } catch (error) {
    refuseResponse(req, error);
    throw error;
  }
}

/**
 * Runs `touch` once the response's saves have ended. After a `save()` that the application does not
 * wait for, express-session ends the response as soon as the session is touched.
 */
export function afterSave(
  req: GuardedRequest | undefined,
  touch: () => void | Promise<void>,
): void | Promise<void> {
  const saving = req?.res && guards.get(req.res)?.saving;
  return saving ? saving.then(touch) : touch();
}

/** Answers 503 if the node is full, and otherwise 500 unless the application reports an error. */
export function refuseResponse(req: GuardedRequest, error: unknown): void {
  guardOf(req)?.note(refusalFor(error));
}

function refusalFor(error: unknown): RefusalStatus {
  return error instanceof MeshStoreError && error.code === "full" ? 503 : 500;
}

function guardOf(req: GuardedRequest): ResponseGuard | undefined {
  const { res } = req;
  if (!res || res.writableEnded) return undefined;
  if (!guards.has(res)) guards.set(res, new ResponseGuard(req, res));
  return guards.get(res);
}

/** The saves of one response. Each includes what the earlier ones failed to store, so the latest decides. */
class ResponseGuard {
  /** Resolves when the saves that are running now have ended. */
  saving: Promise<void> | undefined;
  readonly #req: GuardedRequest;
  readonly #res: ServerResponse;
  readonly #isGated: boolean;
  #saveCount = 0;
  /** The number of the latest save that has ended, and the status for its failure. */
  #decidedBy = 0;
  #refusal: RefusalStatus | undefined;
  #hasFailed = false;
  /** Whether the body describes a failure. It is known once a save has failed and the head is built. */
  #isErrorPage = false;

  constructor(req: GuardedRequest, res: ServerResponse) {
    this.#req = req;
    this.#res = res;
    this.#isGated = gateResponse(res, {
      waitFor: (isHead) => this.saving && this.#waitFor(isHead),
      substitute: (isAborted) =>
        this.#refusal && (isAborted || !this.#isErrorPage)
          ? emptyAnswer(res, this.#refusal)
          : undefined,
    });
  }

  follow(save: Promise<void>): void {
    const number = ++this.#saveCount;
    const earlier = this.saving;
    // express-session writes a response in two parts, which then leave in one packet.
    const isCorked = this.#req.httpVersionMajor === 1 && !this.#res.headersSent;
    const socket = isCorked ? this.#res.socket : undefined;
    socket?.cork?.();
    const end = async (refusal?: RefusalStatus): Promise<void> => {
      this.note(refusal, number);
      if (socket) setImmediate(() => socket.uncork?.());
      if (earlier) await earlier;
      if (this.saving === saving) this.saving = undefined;
    };
    const saving = save.then(
      () => end(),
      (error: unknown) => end(refusalFor(error)),
    );
    this.saving = saving;
  }

  /** Records how a save has ended. */
  note(refusal: RefusalStatus | undefined, number: number = ++this.#saveCount): void {
    if (number < this.#decidedBy) return;
    this.#decidedBy = number;
    this.#refusal = refusal;
    if (!refusal) return;
    const res = this.#res;
    if (!this.#hasFailed) {
      this.#hasFailed = true;
      if (res.headersSent) this.#isErrorPage = res.statusCode >= 400;
      else this.#watchHead();
    }
    if (!this.#isGated && res.headersSent && !this.#isErrorPage && !res.writableEnded) {
      abortResponse(res, refusal);
    }
  }

  /** Waits twice at most, because the saves of a stream may overlap for as long as it runs. */
  async #waitFor(isHead: boolean): Promise<void> {
    // Node sets `writableEnded` only after it has written the last bytes.
    await (isHead ? this.saving : Promise.resolve());
    // The application gets the error first, and may save again.
    if (this.#refusal) await new Promise((resolve) => setImmediate(resolve));
    if (this.#refusal || this.#res.writableEnded) await this.saving;
  }

  /** Gives the head the status of the refusal, unless the application has saved again by then. */
  #watchHead(): void {
    const req = this.#req;
    const res = this.#res;
    // An application that ends its response from now on has had the error, and may describe it.
    let isInformed = false;
    const end = res.end.bind(res) as (...args: unknown[]) => ServerResponse;
    res.end = (...args: unknown[]) => {
      isInformed = true;
      return end(...args);
    };
    const writeHead = res.writeHead.bind(res) as (...args: unknown[]) => ServerResponse;
    res.writeHead = (status: number, ...rest: unknown[]) => {
      const refusal = this.#decidedBy === this.#saveCount ? this.#refusal : undefined;
      this.#isErrorPage = status >= 400;
      if (!refusal || (refusal === 500 && status >= 400)) return writeHead(status, ...rest);
      this.#isErrorPage ||= isInformed;
      res.removeHeader("Location");
      for (const [name, value] of Object.entries(headersOf(refusal))) res.setHeader(name, value);
      // Without a session express-session sets no cookie, so the user keeps the old one.
      const { session } = req;
      req.session = undefined;
      try {
        return writeHead(refusal, STATUS_CODES[refusal]);
      } finally {
        req.session = session;
      }
    };
  }
}
