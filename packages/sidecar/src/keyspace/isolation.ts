/**
 * Lets a long transaction pause for other clients, although nothing may come between its commands.
 *
 * Commands on its keys wait, because the keys are reserved. If a peer's change is for a session that
 * the transaction has used, the rest of the transaction runs first, without a pause. Everything else
 * that happens in a pause could as well have happened before the transaction.
 *
 * A node that does not pause for long is suspected by its peers. So a transaction that cannot finish
 * within `UNPAUSED_MS_MAX` pauses again, and the peer's changes wait for its end.
 */
import type { Millis, SessionId } from "session-mesh";
import type { SessionRecords } from "session-mesh/internal";
import type { Steps } from "../runtime/slices.js";

/**
 * How long all transactions together may run without a pause. Peers allow a heartbeat to be 1 s
 * late.
 */
const UNPAUSED_MS_MAX: Millis = 250;

interface Run<T = unknown> {
  readonly work: Steps<T>;
  /** The transaction's fixed time, so that no key expires between two of its commands. */
  readonly nowMs: Millis;
  /** The sessions that it has used. */
  readonly sessions: Set<SessionId>;
  readonly ended: Promise<void>;
  mayPause: boolean;
  /** The transaction has exceeded `UNPAUSED_MS_MAX`, and pauses again from now on. */
  isOverlong?: boolean;
  isRunning?: boolean;
  awaited?: Promise<unknown> | undefined;
  /** Returns or throws what the work did, once it is done. */
  result?: () => T;
}

export class Isolation {
  readonly #records: SessionRecords;
  /** At most one for each connection. */
  readonly #runs = new Set<Run>();
  #current: Run | undefined;
  #pauseAtMs: Millis | undefined;

  constructor(records: SessionRecords) {
    this.#records = records;
  }

  /** The time of the transaction whose command is running, if there is one. */
  get nowMs(): Millis | undefined {
    return this.#current?.nowMs;
  }

  *run<T>(work: Steps<T>, nowMs: Millis): Steps<T> {
    // A script within a transaction is a part of it.
    if (this.#current) return yield* work;
    let end = (): void => {};
    const ended = new Promise<void>((resolve) => (end = resolve));
    const run: Run<T> = { work, nowMs, sessions: new Set(), ended, mayPause: true };
    this.#runs.add(run);
    try {
      for (this.#advance(run); !run.result; this.#advance(run)) {
        this.#records.beforeMerge ??= (session) => this.#beforeMerge(session);
        const { awaited } = run;
        yield awaited;
        if (awaited) run.awaited = undefined;
      }
      return run.result();
    } finally {
      this.#runs.delete(run);
      if (this.#runs.size === 0) this.#records.beforeMerge = undefined;
      end();
    }
  }

  noteUse(session: SessionId): void {
    this.#current?.sessions.add(session);
  }

  /** Finishes the paused transactions that have used a session. */
  finishUsersOf(session: SessionId): void {
    for (const run of this.#runs) if (run.sessions.has(session)) this.#finish(run);
  }

  /**
   * Waits until no transaction is half done. A scan within a transaction cannot wait, and finishes
   * the others instead. If it `isShort`, its own transaction no longer pauses.
   */
  *beforeScan(isShort: boolean): Steps<void> {
    if (this.#current && isShort) this.#current.mayPause = false;
    for (const run of this.#runs) {
      if (this.#current) this.#finish(run);
      else yield run.ended;
    }
  }

  #beforeMerge(session: SessionId): Promise<void> | undefined {
    this.finishUsersOf(session);
    return [...this.#runs].find((run) => !run.result && run.sessions.has(session))?.ended;
  }

  #finish(run: Run): void {
    if (run.isRunning || run.isOverlong) return;
    run.mayPause = false;
    this.#advance(run);
  }

  #mustPause(): boolean {
    if (this.#pauseAtMs === undefined) {
      this.#pauseAtMs = performance.now() + UNPAUSED_MS_MAX;
      setImmediate(() => (this.#pauseAtMs = undefined));
    }
    return performance.now() >= this.#pauseAtMs;
  }

  #advance<T>(run: Run<T>): void {
    const outer = this.#current;
    this.#current = run;
    run.isRunning = true;
    try {
      while (!run.result && !run.awaited) {
        const step = run.work.next();
        if (step.done) run.result = () => step.value;
        else run.awaited = step.value;
        if (run.mayPause || run.isOverlong) break;
        run.isOverlong = this.#mustPause();
      }
    } catch (failure) {
      run.result = () => {
        throw failure;
      };
    }
    run.isRunning = false;
    this.#current = outer;
  }
}
