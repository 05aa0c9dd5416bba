/** Maps the hashes in facts to the names of simulated sessions. A live cluster reveals no names. */
import { isSessionId, type SessionId } from "@session-mesh/core";
import { sessionIdOf } from "@session-mesh/sim";

/** The names of one run. */
export class SessionNames {
  readonly #names = new Map<string, string>();
  #news: Record<string, string> = {};

  /** Resolves a session's name or id to its id. */
  idOf(session: string): SessionId {
    if (this.#names.has(session) || isSessionId(session)) return session as SessionId;
    const id = sessionIdOf(session);
    this.add(id, session);
    return id;
  }

  /** The readable name of an id, or the id if it has none. */
  nameOf(session: string): string {
    return this.#names.get(session) ?? session;
  }

  add(hash: string, name: string): void {
    if (this.#names.get(hash) === name) return;
    this.#names.set(hash, name);
    this.#news[hash] = name;
  }

  /** The names given since the last call; undefined if there are none. */
  takeNews(): Record<string, string> | undefined {
    const news = this.#news;
    this.#news = {};
    return Object.keys(news).length > 0 ? news : undefined;
  }
}
