/** `mesh.sessions.watch`: tells sockets and streams what happens to their sessions, on any node. */
import { inspect } from "node:util";
import type { EventBody, Millis, SessionId, SessionState } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { errorText } from "../messages/mesh-error.js";
import { soon } from "../runtime/timers.js";
import { requireListener } from "./expiry-listeners.js";
import { get, load } from "./read-session.js";
import type { SessionContext } from "./session-context.js";

const WATCHERS_MAX = 100_000;
/** So that one user cannot take them all. */
const WATCHERS_PER_SESSION_MAX = 1_000;

/** How soon a node asks again if it could not learn whether a session lives. */
const RETRY_MS: Millis = 5_000;
/** An expiry is checked at least this often, because the wall clock can jump. */
const CHECK_MS_MAX: Millis = 60_000;

/** A listener that fails once usually fails for every socket. */
const ERROR_PAUSE_MS: Millis = 60_000;

/**
 * What a watcher is told. `stopping` says that this node is shutting down, so the client should
 * connect to another one. No call follows `ended` or `stopping`.
 */
export type WatchEvent = "changed" | "ended" | "stopping";

/** The next call does not wait for a promise that it returns. A rejection is logged. */
export type WatchListener = (event: WatchEvent) => unknown;

interface Watcher {
  readonly listener: WatchListener;
  /** Where the session can be stored. */
  readonly rawIds: readonly string[];
  readonly names: readonly SessionId[];
  /** The content that the listener knows. */
  version: string | undefined;
  cancelTimer?: () => void;
}

export class SessionWatchers {
  readonly #context: SessionContext;
  readonly #all = new Set<Watcher>();
  readonly #byName = new Map<SessionId, Set<Watcher>>();
  /** Checked after the pending I/O, so that a burst of changes causes one call. */
  readonly #due = new Set<Watcher>();
  #isStopping = false;
  #loggedAtMs = -Infinity;

  constructor(context: SessionContext) {
    this.#context = context;
  }

  /** Returns a function that removes the listener. */
  add(rawIds: readonly string[], listener: WatchListener): () => void {
    requireListener(listener);
    const names = rawIds.map((rawId) => this.#context.nameOf(rawId));
    const isFull =
      this.#all.size >= WATCHERS_MAX ||
      names.some((name) => (this.#byName.get(name)?.size ?? 0) >= WATCHERS_PER_SESSION_MAX);
    if (isFull) {
      const limits = { countMax: WATCHERS_MAX, perSessionMax: WATCHERS_PER_SESSION_MAX };
      throw new RangeError(errorText("SM_TOO_MANY_WATCHERS", limits));
    }
    const version = this.#liveCopy(names)?.contentVersion;
    const watcher: Watcher = { listener, rawIds, names, version };
    this.#all.add(watcher);
    for (const name of names) {
      this.#byName.set(name, (this.#byName.get(name) ?? new Set<Watcher>()).add(watcher));
    }
    this.#schedule(watcher);
    return () => this.#remove(watcher);
  }

  /** Must see every event of the node. */
  observe(event: EventBody): void {
    if (this.#all.size === 0) return;
    switch (event.type) {
      case "session-committed":
      case "session-integrated":
      case "session-destroyed":
      case "session-collected":
        for (const watcher of this.#byName.get(event.session) ?? []) this.#schedule(watcher);
        return;
      default:
        return;
    }
  }

  /** Tells all watchers that the node is stopping, including those that are added later. */
  stop(): void {
    this.#isStopping = true;
    for (const watcher of Array.from(this.#all)) this.#finish(watcher, "stopping");
  }

  #remove(watcher: Watcher): void {
    this.#all.delete(watcher);
    watcher.cancelTimer?.();
    for (const name of watcher.names) {
      const others = this.#byName.get(name);
      if (others?.delete(watcher) && others.size === 0) this.#byName.delete(name);
    }
  }

  #schedule(watcher: Watcher): void {
    if (this.#due.size === 0) soon(() => this.#checkDue());
    this.#due.add(watcher);
  }

  #checkDue(): void {
    const due = [...this.#due];
    this.#due.clear();
    // Only a node that has closed or failed throws here.
    for (const watcher of due) this.#check(watcher).catch(() => this.#finish(watcher, "stopping"));
  }

  async #check(watcher: Watcher): Promise<void> {
    if (!this.#all.has(watcher)) return;
    if (this.#isStopping) return this.#finish(watcher, "stopping");
    const copy = this.#liveCopy(watcher.names);
    if (copy) {
      const leftMs = copy.expiresAtMs - this.#context.runtime.clock.wallMs();
      this.#checkAfter(watcher, Math.min(Math.max(leftMs, 0) + 1, CHECK_MS_MAX));
      if (copy.contentVersion === watcher.version) return;
      watcher.version = copy.contentVersion;
      return this.#call(watcher, "changed");
    }
    // Another node may hold the session, or know of a later use.
    const readings = await Promise.all(watcher.rawIds.map((id) => load(this.#context, id, {})));
    const has = (status: string): boolean => readings.some((each) => each.status === status);
    if (has("found")) this.#checkAfter(watcher, 0);
    else if (has("unknown") && !has("destroyed")) this.#checkAfter(watcher, RETRY_MS);
    else this.#finish(watcher, "ended");
  }

  #liveCopy(names: readonly SessionId[]): SessionState | undefined {
    return names
      .map((name) => get(this.#context, name, "envelope"))
      .find((copy): copy is SessionState => copy.status === "held" && copy.lifetime === "live");
  }

  #checkAfter(watcher: Watcher, delayMs: Millis): void {
    if (!this.#all.has(watcher)) return;
    watcher.cancelTimer?.();
    watcher.cancelTimer = this.#context.runtime.clock.after(delayMs, () => this.#schedule(watcher));
  }

  #finish(watcher: Watcher, event: "ended" | "stopping"): void {
    if (!this.#all.has(watcher)) return;
    this.#remove(watcher);
    void this.#call(watcher, event);
  }

  async #call({ listener }: Watcher, event: WatchEvent): Promise<void> {
    try {
      await listener(event);
    } catch (error) {
      const nowMs = this.#context.runtime.clock.elapsedMs();
      if (nowMs - this.#loggedAtMs < ERROR_PAUSE_MS) return;
      this.#loggedAtMs = nowMs;
      const line = logLine("SM_WATCH_LISTENER_FAILED", {});
      this.#context.logFailure(line, error instanceof Error ? error : inspect(error));
    }
  }
}
