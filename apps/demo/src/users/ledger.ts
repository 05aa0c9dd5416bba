/**
 * The writes of one session, against which pages are checked. Each item has a unique name. An
 * acknowledged write must be visible; an unanswered one may be.
 */
import type { Shown } from "./shown.js";

/** The writes that were acknowledged when a read was sent. The read must show them. */
export interface Mark {
  readonly itemCount: number;
  readonly views: number;
}

/** A session that must never be read again (P3). */
export interface Ended {
  readonly user: string;
  readonly cookie: string;
  isResurrected: boolean;
}

/** How a page differs from what it must show. */
export interface Difference {
  readonly isSessionMissing: boolean;
  readonly missingItems: readonly string[];
  readonly missingViews: number;
}

/** Nothing that must show is missing. */
export function isWhole(difference: Difference): boolean {
  const { isSessionMissing, missingItems, missingViews } = difference;
  return !isSessionMissing && missingItems.length === 0 && missingViews === 0;
}

/** One session's ledger. `ended`: a logout was acknowledged; `unclear`: one was interrupted. */
export class Ledger implements Ended {
  readonly user: string;
  /** The Cookie header that the login gave. */
  readonly cookie: string;
  /** `suspect`: a read lacked a write, and an audit is due. `abandoned`: that audit is done. */
  state: "open" | "unclear" | "ended" | "lost" | "suspect" | "abandoned" = "open";
  isResurrected = false;
  /** Its user was on the other side of a partition. */
  hasCrossed = false;
  readonly #attempted = new Set<string>();
  readonly #acknowledged: string[] = [];
  readonly #lost = new Set<string>();
  #viewsLeast = 0;
  #viewsMost = 0;
  #viewsLost = 0;

  constructor(user: string, cookie: string) {
    this.user = user;
    this.cookie = cookie;
  }

  /** Acknowledged writes found lost. */
  get writesLost(): number {
    return this.#lost.size + this.#viewsLost;
  }

  attemptItem(item: string): void {
    this.#attempted.add(item);
  }

  acknowledgeItem(item: string): void {
    this.#acknowledged.push(item);
  }

  attemptView(): void {
    this.#viewsMost += 1;
  }

  /** `attempts` is more than one when the balancer sent the request to several processes. */
  answeredView(answer: { isAcknowledged: boolean; attempts: number }): void {
    if (answer.isAcknowledged) this.#viewsLeast += 1;
    this.#viewsMost += answer.attempts - 1;
  }

  mark(): Mark {
    return { itemCount: this.#acknowledged.length, views: this.#viewsLeast };
  }

  /** The writes acknowledged at `mark` that `shown` lacks, excluding known losses. */
  compare(shown: Shown, mark: Mark): Difference {
    const has = new Set([...shown.cart, ...Object.keys(shown.likes)]);
    const due = this.#acknowledged.slice(0, mark.itemCount);
    return {
      isSessionMissing: shown.user !== this.user,
      missingItems: due.filter((item) => !has.has(item) && !this.#lost.has(item)),
      missingViews: Math.max(0, mark.views - this.#viewsLost - shown.views),
    };
  }

  /** Records a lasting difference as a loss. */
  lose(difference: Difference): void {
    if (difference.isSessionMissing) this.state = "lost";
    for (const item of difference.missingItems) this.#lost.add(item);
    this.#viewsLost += difference.missingViews;
  }

  /** Clears the recorded losses, so that they are checked again. Returns whether there were any. */
  reconsider(): boolean {
    const hadLosses = this.writesLost > 0 || this.state === "lost";
    if (this.state === "lost") this.state = "open";
    this.#lost.clear();
    this.#viewsLost = 0;
    return hadLosses;
  }

  /** Finds duplicate items, unexpected items and surplus views. */
  faults(shown: Shown): string[] {
    const twice = shown.cart.filter((item, index) => shown.cart.indexOf(item) !== index);
    const items = [...shown.cart, ...Object.keys(shown.likes)];
    const foreign = items.filter((item) => !this.#attempted.has(item));
    const surplus = shown.views - this.#viewsMost;
    return [
      ...twice.map((item) => `${item} is in the cart twice`),
      ...foreign.map((item) => `${item} was never put there`),
      ...(surplus > 0 ? [`${surplus} views more than there were`] : []),
    ];
  }
}
