/**
 * Tells from the arguments of a call which library has made it. One store may serve several.
 *
 *   koa-session              passes the request's context as the last argument
 *   express-openid-connect   saves `{ header, data, cookie }`
 *   express-session          saves an object with `id`, `req` and `save`
 *   @fastify/session         saves an object that inherits `sessionId`
 */
import { unwatched } from "@session-mesh/core";
import type { OpenResponses } from "../open-responses.js";
import { isWrapped } from "../read-marks.js";
import type { Reads } from "../reads.js";
import { Caller } from "./caller.js";
import { ExpressSessionCaller, isOfExpressSession } from "./express-session.js";
import { FastifyCaller, isOfFastify } from "./fastify-session.js";
import { type KoaCall, KoaCaller } from "./koa-session.js";
import { OpenIdCaller } from "./openid-connect.js";

/** The callers of one store. */
export class Callers {
  /** The old store of a migration may then be one of koa-session's. */
  hasSeenKoa = false;
  readonly #reads: Reads;
  readonly #responses: OpenResponses;
  readonly #other: Caller;
  readonly #expressSession: Caller;
  readonly #fastify: Caller;
  readonly #openId: Caller;

  constructor(reads: Reads, responses: OpenResponses) {
    this.#reads = reads;
    this.#responses = responses;
    this.#other = new Caller(reads);
    this.#expressSession = new ExpressSessionCaller(reads);
    this.#fastify = new FastifyCaller(reads);
    this.#openId = new OpenIdCaller(reads, responses);
  }

  /** The caller of `get`. Without a session to look at, only koa-session stands out. */
  ofGet(koa: KoaCall | undefined): Caller {
    if (koa) this.hasSeenKoa = true;
    return koa?.ctx ? new KoaCaller(this.#reads, koa.ctx) : this.#other;
  }

  /** Other libraries pass a callback as the last argument. */
  ofDestroy(last: object | undefined): Caller {
    return (last as KoaCall | undefined)?.ctx ? this.ofGet(last) : this.#other;
  }

  ofSet(sid: string, data: object, koa: KoaCall | undefined): Caller {
    const byCall = this.ofGet(koa);
    const caller = byCall === this.#other ? this.#makerOf(sid, unwatched(data)) : byCall;
    this.#responses.noteCaller({ isOpenId: caller === this.#openId });
    return caller;
  }

  #makerOf(sid: string, data: object): Caller {
    if (isWrapped(data)) return this.#openId;
    if (isOfExpressSession(data, sid)) return this.#expressSession;
    return isOfFastify(data) ? this.#fastify : this.#other;
  }
}
