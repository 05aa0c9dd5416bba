/** Compares what users see on our servers with what they see on one plain server. */
import { LIMITED, parse } from "./history.js";
import type { Overlap, Sight, Visit } from "./play.js";

/** The differences that the manual admits, each by the bold name of its rule or row. */
export const ALLOWANCES = {
  UNSEEN: "Overlapping requests",
  SAME_ATTRIBUTE: "Same attribute",
  FIRST_USE: "First use",
  LATE_WRITE: "Late writes",
  LATE_LOGOUT: "Running requests",
  SIBLING: "Double-clicked login",
  BOTH_PASS: "Simultaneous logins",
} as const;

export type Allowance = keyof typeof ALLOWANCES;

export interface Seen {
  readonly sights: readonly Sight[];
  readonly overlaps: readonly Overlap[];
}

export interface Comparison {
  readonly faults: string[];
  readonly allowed: Set<Allowance>;
  /** False if an allowed difference has led the two sites different ways before the end. */
  isComplete: boolean;
}

type Test = (visit: Visit) => boolean;

const isAdd: Test = ({ request }) => request === "POST add";
const isLogin: Test = ({ request, click }) =>
  request === "POST login" && click.action !== "mistype";
const isPost: Test = ({ request }) => request.startsWith("POST");
const isPage: Test = ({ request }) => /^GET (home|own\/page|login)$/.test(request);
const readsCart: Test = ({ request }) => /^GET (home|own\/page|badge)$/.test(request);
const isProtected: Test = ({ request }) => request.startsWith("GET own/");
const isAny: Test = () => true;

const itemsOf = ({ cart }: Sight): string[] => (cart ? cart.split(",") : []);

export const show = ({ click, way, user, cart }: Sight): string =>
  `${click.place} ${click.browser}${click.tab}:${click.action} ${way} user=${user} cart=${cart}`;

export function compare(line: string, plain: Seen, ours: Seen): Comparison {
  const { setup } = parse(line);
  const found: Comparison = { faults: junkIn(line, ours), allowed: new Set(), isComplete: true };
  for (const [at, right] of plain.sights.entries()) {
    const seen = ours.sights[at];
    if (seen && show(seen) === show(right)) continue;
    const overlaps = ours.overlaps.filter((each) => each.at <= at);
    const causes = new Causes(setup, overlaps, right);
    const local = seen && (causes.ofItems(seen) ?? causes.ofAnswer(seen));
    const reason = local ?? (seen && causes.ofCourse(seen));
    if (reason) found.allowed.add(reason);
    else found.faults.push(`${seen && show(seen)}, not ${show(right)}`);
    if (!local) return { ...found, isComplete: false };
  }
  return found;
}

/** What no allowance excuses: a failure of the server, and items that the browser never added. */
function junkIn(line: string, { sights }: Seen): string[] {
  const { steps } = parse(line);
  const isAdded = (item: string, browser: string): boolean => {
    const step = steps[Number(item)];
    return typeof step === "object" && step.action === "add" && step.browser === browser;
  };
  const isJunk = (each: Sight): boolean =>
    !/(200|403)$/.test(each.way) ||
    !itemsOf(each).every((item) => isAdded(item, each.click.browser));
  return sights.filter(isJunk).map((each) => `junk in ${show(each)}`);
}

/** The overlaps so far that may explain why a sight is not the `right` one. */
class Causes {
  readonly #setup: string;
  readonly #right: Sight;
  readonly #overlaps: readonly Overlap[];

  constructor(setup: string, overlaps: readonly Overlap[], right: Sight) {
    this.#setup = setup;
    this.#right = right;
    this.#overlaps = overlaps;
  }

  /** Only the cart differs, and only by items that were added during an overlap. */
  ofItems(seen: Sight): Allowance | undefined {
    if (show({ ...seen, cart: this.#right.cart }) !== show(this.#right)) return undefined;
    const [own, right] = [itemsOf(seen), itemsOf(this.#right)];
    const reasons = [...own, ...right]
      .filter((item) => !own.includes(item) || !right.includes(item))
      .map((item) => this.#ofItem(Number(item), seen));
    return reasons.includes(undefined) ? undefined : reasons[0];
  }

  #ofItem(item: number, seen: Sight): Allowance | undefined {
    // A write of the other server also parts two additions that overlap on one server.
    const places = this.#overlaps
      .map(({ held, other }) => [held.click.place, other.click.place])
      .filter((pair) => pair.includes(item))
      .flat();
    const adds: Test = (each) => isAdd(each) && places.includes(each.click.place);
    if (this.#cross(adds, isAdd)) return "SAME_ATTRIBUTE";
    if (this.#cross(adds, isLogin)) return "LATE_WRITE";
    if (this.#cross(adds, (each) => each.click.place === seen.click.place)) return "UNSEEN";
    return this.#cross(adds, readsCart) ? "FIRST_USE" : undefined;
  }

  /** The click only reads, and has overlapped a post. What follows it must be right again. */
  ofAnswer({ click }: Sight): Allowance | undefined {
    const isOwn: Test = (each) => each.click.place === click.place && !isPost(each);
    const isRead = /^(home|own|badge|ping|ownPing)$/.test(click.action);
    return isRead && this.#cross(isOwn, isPost) ? "UNSEEN" : undefined;
  }

  /** Why the browser may have another token, saved request or session from here on. */
  ofCourse(seen: Sight): Allowance | undefined {
    if (this.#cross(isLogin, isLogin)) return "SIBLING";
    const isAtLimit =
      LIMITED.includes(this.#setup) && /expired|error/.test(seen.way + this.#right.way);
    if (isAtLimit && this.#overlaps.some(({ held, other }) => isLogin(held) && isLogin(other))) {
      return "BOTH_PASS";
    }
    const ends: Test = (each) =>
      each.request === "POST logout" || (this.#setup === "migrate" && isLogin(each));
    if (this.#cross(ends, isAny)) return "LATE_LOGOUT";
    if (seen.way === "403" || this.#right.way === "403") {
      if (this.#cross(isLogin, isAny)) return "LATE_WRITE";
      if (this.#cross(isPage, isPage)) return "FIRST_USE";
    }
    const isSameUser = seen.user === this.#right.user;
    return isSameUser && this.#cross(isLogin, isProtected) ? "LATE_WRITE" : undefined;
  }

  /** Whether two such requests of this browser have run at the same time, on two servers. */
  #cross(one: Test, two: Test): boolean {
    return this.#overlaps.some(
      ({ held, other }) =>
        held.click.browser === this.#right.click.browser &&
        held.server !== other.server &&
        ((one(held) && two(other)) || (one(other) && two(held))),
    );
  }
}
