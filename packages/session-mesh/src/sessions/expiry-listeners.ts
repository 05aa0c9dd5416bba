/** Calls the application's listeners for expired sessions, in slices that do not hold up requests. */
import { inspect } from "node:util";
import { type Expiry, type Millis, readSnapshot, type SessionId } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { meshError } from "../messages/mesh-error.js";
import type { SessionValue } from "./baseline.js";
import { takeDocuments } from "./documents.js";
import { showDrafts } from "./drafts.js";
import type { SessionContext } from "./session-context.js";

/** After this long, requests may run. */
const SLICE_MS: Millis = 2;

/**
 * A login ends the expired session before it saves the new one. A listener that ran between the two
 * would find that the user has no session, and could clean up what the login needs.
 */
const LOGIN_MS: Millis = 5_000;

/** A listener that fails once usually fails for thousands of sessions. */
const ERRORS_PER_MINUTE_MAX = 10;
const MINUTE_MS: Millis = 60_000;

/** What a listener of `onExpire` gets. */
export interface ExpiredSession<Value = SessionValue> {
  /** The keyed hash of its id; see `sessions.nameOf`. */
  readonly name: SessionId;
  /** Its last value. Each listener gets a copy of its own. */
  readonly value: Value;
  /** When it ended. The call comes later. */
  readonly expiredAtMs: Millis;
}

/** The next call does not wait for a promise that it returns. A rejection is logged. */
export type ExpiryListener<Value = SessionValue> = (session: ExpiredSession<Value>) => unknown;

interface Subscription {
  readonly listener: ExpiryListener;
  errors: { readonly sinceMs: Millis; count: number };
}

export function requireListener(listener: unknown): void {
  if (typeof listener === "function") return;
  throw meshError("SM_INVALID_OPTION", { option: "listener", problem: "must be a function" });
}

export class ExpiryListeners {
  readonly #context: SessionContext;
  readonly #subscriptions = new Set<Subscription>();
  /** What requests have ended within `LOGIN_MS`. */
  readonly #waiting = new Set<Expiry>();
  /** The unfinished calls for those sessions. */
  readonly #running = new Set<Promise<unknown>>();

  constructor(context: SessionContext) {
    this.#context = context;
  }

  /** Returns a function that removes the listener. */
  add(listener: ExpiryListener): () => void {
    requireListener(listener);
    const { runtime } = this.#context;
    runtime.run((replica) => {
      if (this.#subscriptions.size === 0) replica.watchExpiries(() => this.#schedule());
    });
    const subscription = { listener, errors: { sinceMs: -Infinity, count: 0 } };
    this.#subscriptions.add(subscription);
    return () => {
      this.#subscriptions.delete(subscription);
      if (this.#subscriptions.size === 0)
        runtime.feed((replica) => replica.watchExpiries(undefined));
    };
  }

  /** Reports a session that is about to be destroyed, if it has expired. */
  beforeDestroy(name: SessionId): void {
    const expiry = this.#context.runtime.run((replica) => replica.takeExpiryOf(name));
    if (!expiry) return;
    this.#waiting.add(expiry);
    this.#context.runtime.clock.after(LOGIN_MS, () => this.#callWaiting(expiry));
  }

  /** Makes the calls that no other node would make. A promise resolves when they have finished. */
  beforeClose(): Promise<void> | undefined {
    for (const expiry of this.#waiting) this.#callWaiting(expiry);
    if (this.#running.size === 0) return undefined;
    return Promise.all(this.#running).then(() => this.beforeClose());
  }

  #callWaiting(expiry: Expiry): void {
    if (!this.#waiting.delete(expiry)) return;
    const calls: Promise<unknown> = this.#callAll(expiry).then(() => this.#running.delete(calls));
    this.#running.add(calls);
  }

  #schedule(): void {
    this.#context.runtime.clock.after(0, () => this.#callSome());
  }

  #callSome(): void {
    const { runtime } = this.#context;
    const untilMs = runtime.clock.elapsedMs() + SLICE_MS;
    do {
      let expiry: Expiry | undefined;
      runtime.feed((replica) => void (expiry = replica.takeExpiry()));
      if (!expiry) return;
      void this.#callAll(expiry);
    } while (runtime.clock.elapsedMs() < untilMs);
    this.#schedule();
  }

  #callAll(expiry: Expiry): Promise<unknown> {
    return Promise.all(Array.from(this.#subscriptions, (each) => this.#call(each, expiry)));
  }

  async #call(subscription: Subscription, expiry: Expiry): Promise<void> {
    const { session: name, root, createdAtMs, expiredAtMs } = expiry;
    try {
      const { value, base } = readSnapshot(root);
      showDrafts(value, base);
      takeDocuments(value, base);
      // A session from before `userAttribute` that was revoked stays in the table until it is read.
      if (this.#context.users?.isCutOff(name, value, createdAtMs)) return;
      await subscription.listener({ name, value, expiredAtMs });
    } catch (error) {
      this.#log(subscription, error);
    }
  }

  #log(subscription: Subscription, error: unknown): void {
    const nowMs = this.#context.runtime.clock.elapsedMs();
    if (nowMs - subscription.errors.sinceMs >= MINUTE_MS)
      subscription.errors = { sinceMs: nowMs, count: 0 };
    if (++subscription.errors.count > ERRORS_PER_MINUTE_MAX) return;
    const line = logLine("SM_EXPIRY_LISTENER_FAILED", { countMax: ERRORS_PER_MINUTE_MAX });
    this.#context.logFailure(line, error instanceof Error ? error : inspect(error));
  }
}
