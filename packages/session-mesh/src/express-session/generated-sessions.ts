/**
 * Tracks the incoming id and the cookie of sessions that express-session generates. express-session
 * forgets the incoming id when it assigns a new one. That session may exist on an unreachable node,
 * and a logout or login must still end it (P3).
 */
import type { SessionData } from "express-session";
import { RecentMap } from "../sessions/recent-map.js";

/** How many generated sessions are remembered for their running requests. Each takes 200 bytes. */
const GENERATED_MAX = 16_384;

/** The part of a request that is needed. */
interface SessionRequest {
  sessionID?: string;
  session?: unknown;
  /** Missing where `store.load` makes a session without a request. */
  readonly headers?: object;
}

/** Gives a request a new session under a new id. */
export type Generate = (req: SessionRequest) => void;

interface Generated {
  /** The id that this session has replaced. */
  readonly cameWith: string | undefined;
  isStored: boolean;
  /** Space was found for it before the session that it replaces ended. */
  isAdmitted?: boolean;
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

  /** Notes that a session was written, so any node may hold it now. */
  stored(sid: string): void {
    const generated = this.#latest.get(sid);
    if (generated) generated.isStored = true;
  }

  admit(sid: string): void {
    const generated = this.#latest.get(sid);
    if (generated) generated.isAdmitted = true;
  }

  isAdmitted(sid: string): boolean {
    return this.#latest.get(sid)?.isAdmitted === true;
  }

  /** The ids to destroy when a session ends. An id that was never stored is left out. */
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
