/** The users of one event. They click through the balancer, and count only what their pages show. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Received, send } from "@session-mesh/rig";
import { Browser } from "session-mesh/testing";

/** What the users met. */
export interface Anomalies {
  /** Requests with an error, or without an answer in time. */
  failed: number;
  /** Users who were asked to log in again. They leave, and their carts count no further. */
  loggedOut: number;
  /** Confirmed additions that a later page lacked. */
  lost: number;
  /** Users who were logged in again after their logout. */
  undone: number;
  /** Pages whose stored total was not that of their cart. */
  wrongTotals: number;
  /** The longest time in which no page loaded within `OUTAGE_MS`, if it was that long. */
  outageSeconds: number;
}

export interface Counts extends Anomalies {
  requests: number;
  additions: number;
}

export interface Habits {
  /** Each shopper's addition is slow, and a second one begins during it. */
  readonly doClicksOverlap?: true;
  /** Each leaver logs out during a slow addition. */
  readonly doLogoutsOverlap?: true;
  /** Only the last page of each user is checked. */
  readonly viewsOnlyAtEnd?: true;
}

/** Each item adds 1 to the total, if the shop stores one. */
interface Page {
  readonly user: string | null;
  readonly cart: readonly string[];
  readonly total?: number;
}

/** All add items until `settle`. Then a reader only views pages, and a leaver logs out first. */
const ROLES = ["shopper", "reader", "leaver"] as const;

const THINK_MS = 1_000;
const SLOW_MS = 2_000;
const SECOND_CLICK_MS = 1_500;
const PATIENCE_MS = 30_000;
const OUTAGE_MS = 10_000;

/** A slow page works before its addition, or after it. The managers differ in both cases. */
const SLOW_PAGES = [{ slowMs: String(SLOW_MS) }, { afterMs: String(SLOW_MS) }];

type Form = Readonly<Record<string, string>>;

/** Tomcat answers with an empty page if its store throws before the application runs. */
function isError({ status, text }: Received): boolean {
  return status === 200 ? text === "" : status >= 400 && status !== 401;
}

class User {
  readonly #browser = new Browser();
  /** The confirmed additions that no page has lacked yet. */
  #cart: string[] = [];
  #itemCount = 0;
  #state: "new" | "in" | "out" | "gone" = "new";

  constructor(
    readonly url: string,
    readonly counts: Counts,
    readonly failures: Record<string, number>,
    readonly onPage: () => void,
  ) {}

  get isLoggedIn(): boolean {
    return this.#state === "in";
  }

  async logIn(name: string): Promise<void> {
    await this.#ask("/login", { user: name });
    this.#state = "in";
  }

  async add(work: Form = {}): Promise<void> {
    if (!this.isLoggedIn) return;
    const item = String(++this.#itemCount);
    const answer = await this.#ask("/cart", { item, ...work });
    if (answer?.status === 401) return this.#meetLoginPage();
    if (!answer) return;
    this.counts.additions += 1;
    this.#cart.push(item);
  }

  /** After a failed logout, the user cannot know whether it holds, so nothing more counts. */
  async logOut(): Promise<void> {
    if (this.isLoggedIn) this.#state = (await this.#ask("/logout", {})) ? "out" : "gone";
  }

  async view(): Promise<void> {
    const answer = this.#state === "gone" ? undefined : await this.#ask("/peek");
    if (!answer) return;
    const { user, cart, total = cart.length } = JSON.parse(answer.text) as Page;
    if (user === null) return this.#meetLoginPage();
    if (this.#state === "out") {
      this.counts.undone += 1;
      this.#state = "gone";
      return;
    }
    if (total !== cart.length) this.counts.wrongTotals += 1;
    const kept = this.#cart.filter((item) => cart.includes(item));
    this.counts.lost += this.#cart.length - kept.length;
    this.#cart = kept;
  }

  #meetLoginPage(): void {
    if (!this.isLoggedIn) return;
    this.counts.loggedOut += 1;
    this.#state = "gone";
  }

  /** Resolves to undefined if the request has failed. */
  async #ask(path: string, form?: Form): Promise<Received | undefined> {
    this.counts.requests += 1;
    const sentAtMs = performance.now();
    const sent = { form, jar: this.#browser, timeoutMs: PATIENCE_MS };
    const answer = await send(this.url + path, sent).catch(() => undefined);
    if (answer && !isError(answer)) {
      if (performance.now() - sentAtMs < OUTAGE_MS) this.onPage();
      return answer;
    }
    this.counts.failed += 1;
    const kind = `${path} ${answer?.status ?? "without an answer"}`;
    this.failures[kind] = (this.failures[kind] ?? 0) + 1;
    return undefined;
  }
}

export class Users {
  readonly counts: Counts = {
    failed: 0,
    loggedOut: 0,
    lost: 0,
    undone: 0,
    wrongTotals: 0,
    outageSeconds: 0,
    requests: 0,
    additions: 0,
  };
  /** The failed requests by path and status. */
  readonly failures: Record<string, number> = {};
  readonly #all: readonly User[];
  readonly #habits: Habits;
  #loops: Promise<void>[] = [];
  #areClicking = false;
  #haveSettled = false;
  #lastPageAtMs = 0;

  constructor(url: string, count: number, habits: Habits = {}) {
    const newUser = () => new User(url, this.counts, this.failures, () => this.#endSilence());
    this.#all = Array.from({ length: count }, newUser);
    this.#habits = habits;
  }

  /** They log in one by one, so that the balancer gives each Tomcat half of each role. */
  async arrive(): Promise<void> {
    for (const [at, user] of this.#all.entries()) await user.logIn(`user-${at}`);
    await Promise.all(this.#all.map((user) => user.add().then(() => user.view())));
    const { failed, loggedOut, lost } = this.counts;
    if (failed + loggedOut + lost > 0) {
      throw new Error(`The site failed before the event: ${JSON.stringify(this.counts)}`);
    }
  }

  start(): void {
    this.#areClicking = true;
    this.#lastPageAtMs = performance.now();
    this.#loops = this.#all.map((user, at) => this.#click(user, at));
    // `stop` throws their errors, so that the benchmark can still end its servers.
    for (const loop of this.#loops) loop.catch(() => {});
  }

  /** Readers and leavers make their last change. Resolves when they have had the time for it. */
  async settle(): Promise<void> {
    this.#haveSettled = true;
    await sleep(THINK_MS);
  }

  /** Resolves when no request runs. */
  async stop(): Promise<void> {
    this.#endSilence();
    this.#areClicking = false;
    await Promise.all(this.#loops);
  }

  /** Each user views a last page. */
  async leave(): Promise<void> {
    await this.stop();
    await Promise.all(this.#all.map((user) => user.view()));
  }

  #endSilence(): void {
    const silentMs = performance.now() - this.#lastPageAtMs;
    this.#lastPageAtMs += silentMs;
    if (!this.#areClicking || silentMs < OUTAGE_MS) return;
    this.counts.outageSeconds = Math.max(this.counts.outageSeconds, Math.round(silentMs / 1_000));
  }

  async #click(user: User, at: number): Promise<void> {
    const role = ROLES[at % ROLES.length];
    const { doClicksOverlap, doLogoutsOverlap, viewsOnlyAtEnd } = this.#habits;
    const doesOverlap = doClicksOverlap && role === "shopper";
    const slowPage = SLOW_PAGES[Math.floor(at / (2 * ROLES.length)) % SLOW_PAGES.length];
    await sleep(((doesOverlap ? SLOW_MS : THINK_MS) * at) / this.#all.length);
    while (this.#areClicking) {
      if (doesOverlap && user.isLoggedIn) {
        await Promise.all([user.add(slowPage), sleep(SECOND_CLICK_MS).then(() => user.add())]);
        await user.view();
        continue;
      }
      if (role === "shopper" || !this.#haveSettled) await user.add();
      else if (role === "leaver" && doLogoutsOverlap) {
        await Promise.all([user.add(slowPage), sleep(SECOND_CLICK_MS).then(() => user.logOut())]);
      } else if (role === "leaver") await user.logOut();
      if (!viewsOnlyAtEnd) await user.view();
      await sleep(THINK_MS);
    }
  }
}
