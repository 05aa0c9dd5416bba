/**
 * The sessions that express-session generates: which id each request came with, and what cookie the
 * app gives them.
 *
 * express-session forgets the id in a request's cookie when it gives the request another one. A session
 * of that id may live on an unreachable node, and must end with a logout or login all the same (P3).
 */
import type { SessionData } from "express-session";
import { RecentMap } from "../recent-map.js";

/** How many are remembered, to be found as long as their requests last: 200 bytes each. */
const GENERATED_MAX = 16_384;

/** What is used of a request. */
interface SessionRequest {
  sessionID?: string;
  session?: unknown;
  /** Missing where `store.load` makes a session without a request. */
  readonly headers?: object;
}

/** Gives a request a new session under a new id. */
export type Generate = (req: SessionRequest) => void;

interface Generated {
  /** The id for which this session was generated in exchange. */
  readonly cameWith: string | undefined;
  isStored: boolean;
}

/** Wraps express-session's `generate`, and remembers which id each new one replaced. */
export class GeneratedSessions {
  readonly #latest = new RecentMap<string, Generated>(GENERATED_MAX);
  #original: Generate | undefined;
  #generate: Generate | undefined;

  get generate(): Generate | undefined {
    return this.#generate;
  }

  set generate(original: Generate | undefined) {
    this.#original = original;
    this.#generate = original && ((req) => this.#note(req, original));
  }

  /** A session was written: it may be anywhere. */
  stored(sid: string): void {
    const generated = this.#latest.get(sid);
    if (generated) generated.isStored = true;
  }

  /** The ids that end with a session. One that was never stored lives nowhere. */
  endedWith(sid: string): string[] {
    const generated = this.#latest.get(sid);
    if (!generated) return [sid];
    const { cameWith, isStored } = generated;
    return [...(isStored ? [sid] : []), ...(cameWith === undefined ? [] : [cameWith])];
  }

  /** Gives `session` the cookie that a session generated for `req` would have. */
  giveCookie(req: SessionRequest, session: SessionData): void {
    if (!this.#original || !req.headers) return;
    const { sessionID, session: shown } = req;
    this.#original(req);
    session.cookie = (req.session as SessionData).cookie;
    Object.assign(req, { sessionID, session: shown });
  }

  #note(req: SessionRequest, original: Generate): void {
    const { sessionID: before } = req;
    original(req);
    const { sessionID } = req;
    if (typeof sessionID !== "string" || sessionID === before) return;
    const replaced = before === undefined ? undefined : this.#latest.get(before);
    const cameWith = replaced?.isStored === false ? replaced.cameWith : before;
    this.#latest.set(sessionID, { cameWith, isStored: false });
  }
}
