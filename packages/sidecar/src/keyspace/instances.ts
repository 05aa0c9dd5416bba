/**
 * The sessions that can hold one key.
 *
 * Every session has an absolute end, so time is cut into windows of `lifetimeMs`. A key has one
 * session in each, which ends with the following window.
 *
 *   window    w-1           │ w                    │ w+1
 *   instances 0✝ 1✝ 2 ······│······ ends here ─────┤
 *                           │ 0 ···················│······ ends here
 *
 * A destroyed session never returns, so the key then moves to the next instance. MESH.DESTROY does
 * that, while DEL ends a generation. Some stored keys have an instance for each DEL.
 */
import type { Millis, SessionId } from "session-mesh";
import type { Reader, SessionRecords } from "session-mesh/internal";
import { type KeyId, rawIdOf } from "./key.js";

/** How the session of a key is opened. Its content is read separately. */
export const KEY_READER: Reader = { depth: "envelope", isKey: true };

/** The `n`th session of a key in a window. */
export interface Instance {
  readonly session: SessionId;
  readonly window: number;
  readonly n: number;
}

export class Instances {
  readonly #id: KeyId;
  readonly #records: SessionRecords;
  /** The latest known instance of each recent window. */
  #known: readonly Instance[] = [];

  constructor(id: KeyId, records: SessionRecords) {
    this.#id = id;
    this.#records = records;
  }

  /** The instance that was current when this node last looked. */
  last(window: number): Instance {
    for (const instance of this.#known) if (instance.window === window) return instance;
    return this.#remember(window, 0);
  }

  /** The first instance that this node does not know to be destroyed. */
  current(window: number): Instance {
    const last = this.last(window);
    if (!this.#isDestroyed(last.session)) return last;
    const search = firstAfter(last.n);
    let step = search.next();
    while (!step.done) step = search.next(this.#isDestroyed(this.sessionOf(window, step.value)));
    return this.#remember(window, step.value);
  }

  /**
   * Opens the current instance of each window with the peers' answers. Resolves with whether it is
   * certain for each that it exists or does not (P9). `bornAtMs` is when the key's name was made.
   */
  async open(windows: readonly number[], bornAtMs?: Millis): Promise<boolean> {
    const reader = { ...KEY_READER, bornAtMs };
    for (let round = 0; ; round++) {
      const asked = windows.map((window) => this.current(window));
      const opened = await Promise.all(
        asked.map(({ session }) => this.#records.openFromPeers(session, reader)),
      );
      // A tombstone from a peer leads to the next instance, which has to be opened too.
      const moved = asked.filter(({ window, n }) => this.current(window).n !== n);
      if (moved.length === 0) return opened.every(({ isUnknown }) => !isUnknown);
      // A second tombstone in a row suggests a long series.
      if (round > 0) await Promise.all(moved.map(({ window }) => this.#skipDestroyed(window)));
    }
  }

  /** Like `current`, but asks the peers about each instance that the search passes. */
  async #skipDestroyed(window: number): Promise<void> {
    const { n } = this.current(window);
    if (n === 0) return;
    const search = firstAfter(n - 1);
    let step = search.next();
    while (!step.done) {
      const session = this.sessionOf(window, step.value);
      const { copy } = await this.#records.openFromPeers(session, KEY_READER);
      step = search.next(copy.status === "destroyed");
    }
    if (step.value > this.last(window).n) this.#remember(window, step.value);
  }

  sessionOf(window: number, n: number): SessionId {
    return this.#records.nameOf(rawIdOf(this.#id, window, n));
  }

  #isDestroyed(session: SessionId): boolean {
    return this.#records.get(session, "envelope").status === "destroyed";
  }

  #remember(window: number, n: number): Instance {
    const instance = { session: this.sessionOf(window, n), window, n };
    this.#known = this.#known
      .filter((other) => other.window !== window && other.window >= window - 2)
      .concat(instance);
    return instance;
  }
}

/**
 * An exponential search, since destroyed instances have no gaps. It yields a number and is told
 * whether that instance is destroyed.
 */
function* firstAfter(destroyed: number): Generator<number, number, boolean> {
  let low = destroyed;
  let step = 1;
  while (yield low + step) {
    low += step;
    step *= 2;
  }
  let high = low + step;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (yield middle) low = middle;
    else high = middle;
  }
  return high;
}
