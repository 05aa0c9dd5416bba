/** The names of version cookies, chosen so that responses can arrive in any order. */
import type { Millis } from "../ids.js";

/**
 * How many version-cookie names one process normally uses for one session. When all are in use, a
 * response waits for the peers or uses a spare name.
 */
const SLOTS = 4;

/**
 * A client gets no further slot once it has version cookies in this many, counting those in
 * transit. They take up to 2 KB. A user has one from each process that served them in the last
 * minute, and a rolling restart can start twenty processes in that time.
 */
export const VERSION_COOKIES_MAX = 28;

/**
 * The limit on one session's cookie names across all nodes, when spare names are used. That many
 * cookies, plus 5 KB of others, fit into a proxy's 8 KB header limit.
 */
const SHARED_NAMES_MAX = 40;

/** The longest time that a response is assumed to need to reach the client. */
const IN_TRANSIT_MS_MAX: Millis = 60_000;

/**
 * The maximum number of sessions whose cookies are tracked. Further sessions get no cookie name.
 */
const SESSIONS_MAX = 65_536;

/**
 * The name suffix of the overflow cookie, `more`. A response sets it if it cannot put a revision
 * into a version cookie, and the next node then asks all members for the session. Its value is
 * constant, so the order in which responses arrive does not matter.
 */
const OVERFLOW_SUFFIX = "-more";

const TAG = /^-(?:[0-3][0-9a-z]{6}|more)$/;

/** The last two characters of a name count how often its slot has been renamed, in base 36. */
const COUNTER_LENGTH = 2;

/**
 * A slot is not renamed once the request has this many leftovers: cookies beyond one for each slot.
 * A browser has one only after a late response. But they would pile up in a script that ignores
 * `Max-Age=0`.
 */
const LEFTOVERS_MAX = 3;

/** Builds a value that keeps what is needed of the `replaced` ones. Undefined if too large. */
export type MakeValue = (...replaced: string[]) => string | undefined;

/** The cookie that was last sent in one slot. */
interface IssuedCookie extends VersionCookie {
  readonly untilMs: Millis;
  /** Several responses had this cookie, so a request that brings it may have overtaken one. */
  readonly isRepeated: boolean;
}

/** A range of numbered cookie names (slots) of session `id`. `to` is exclusive. */
interface SlotRange {
  readonly id: string;
  readonly from: number;
  readonly to: number;
}

/**
 * The value of a cookie that the client should remove. It is not empty, because a script that keeps
 * an empty cookie may send it without `=`, and it would not be counted as a leftover.
 */
export const REMOVED_COOKIE_VALUE = "0";

/** A cookie to set. The value `"0"` means that the client should remove the cookie. */
export interface VersionCookie {
  readonly name: string;
  readonly value: string;
}

/** A new cookie, and the names of those that the same response should remove. */
export interface SlotCookie extends VersionCookie {
  readonly replaces?: readonly string[];
}

/** Whether this is the name of a version cookie that belongs to the cookie `sessionCookie`. */
export function isVersionCookieName(name: string, sessionCookie: string): boolean {
  return name.startsWith(sessionCookie) && TAG.test(name.slice(sessionCookie.length));
}

export interface SlotOptions {
  /** 32 random bits, so that each process has names of its own. */
  readonly seed: number;
  /** A monotonic clock. */
  readonly nowMs: () => Millis;
  readonly sessionsMax?: number | undefined;
}

/**
 * Chooses the name of each version cookie, so that an older cookie never overwrites a newer one.
 *
 * Example: two parallel responses carry revisions 5 and 6. If they used one name and 5 arrived
 * last, the browser would forget 6. So a name belongs to one process and one session. It gets a
 * different value only if the request brought its latest value, or if that value can no longer be
 * in transit. Overlapping responses therefore use different names, called *slots*: `SLOTS` regular
 * ones, and spare ones in a small cluster.
 *
 * A read that overlaps write 5 sends the same cookie again, and that copy can arrive after write 6.
 * So write 6 renames the slot, and removes the old name. The late copy then only brings back a
 * *leftover*, which the slot's next response removes.
 */
export class CookieSlots {
  /** The cookie that marks a client which has seen revisions that its cookies do not list. */
  readonly more: VersionCookie;
  readonly #sessionCookie: string;
  readonly #seed: number;
  /**
   * For each session id, the cookie that was last sent in each of the session's slots.
   * The session that least recently got a cookie comes first.
   */
  readonly #sessions = new Map<string, (IssuedCookie | undefined)[]>();
  readonly #sessionsMax: number;
  readonly #nowMs: () => Millis;
  /** When the oldest entry of `#sessions` expires. Sweeping earlier would find nothing. */
  #sweepAtMs: Millis = 0;

  constructor(sessionCookie: string, options: SlotOptions) {
    this.more = { name: sessionCookie + OVERFLOW_SUFFIX, value: "1" };
    this.#sessionCookie = sessionCookie;
    this.#sessionsMax = options.sessionsMax ?? SESSIONS_MAX;
    this.#nowMs = options.nowMs;
    this.#seed = options.seed;
  }

  /**
   * Chooses a name for a new version cookie of session `id`, or returns undefined if none is safe.
   * `came` holds the cookies of the request.
   */
  issue(id: string, came: ReadonlyMap<string, string>, make: MakeValue): SlotCookie | undefined {
    return this.#issue({ id, from: 0, to: SLOTS }, came, make);
  }

  /**
   * Like `issue`, but uses a spare name; a response takes at most one. Nodes cannot see each
   * other's cookies in transit, so each limits itself to an equal share of `SHARED_NAMES_MAX`.
   */
  issueSpare(
    id: string,
    came: ReadonlyMap<string, string>,
    make: MakeValue,
    nodeCount: number,
  ): SlotCookie | undefined {
    const to = Math.floor(SHARED_NAMES_MAX / nodeCount);
    return this.#issue({ id, from: SLOTS, to }, came, make);
  }

  #issue(
    names: SlotRange,
    came: ReadonlyMap<string, string>,
    make: MakeValue,
  ): SlotCookie | undefined {
    const { id } = names;
    const nowMs = this.#nowMs();
    if (nowMs >= this.#sweepAtMs) this.#sweep(nowMs);
    const known = this.#sessions.get(id);
    if (!known && this.#sessions.size >= this.#sessionsMax) return undefined;
    const slots = known ?? [];
    const chosen = this.#choose(names, { slots, nowMs, came }, make);
    if (!chosen) return undefined;
    const { index, cookie } = chosen;
    const { name, value } = cookie;
    const isRepeated = slots[index]?.name === name && slots[index].value === value;
    slots[index] = { name, value, isRepeated, untilMs: nowMs + IN_TRANSIT_MS_MAX };
    this.#sessions.delete(id);
    this.#sessions.set(id, slots);
    return cookie;
  }

  /**
   * Picks the slot to set: one whose latest value the request brought, else one that is in transit
   * with the same value, else an unused one.
   */
  #choose(
    { id, from, to }: SlotRange,
    {
      slots,
      nowMs,
      came,
    }: {
      slots: readonly (IssuedCookie | undefined)[];
      nowMs: Millis;
      came: ReadonlyMap<string, string>;
    },
    make: MakeValue,
  ): { index: number; cookie: SlotCookie } | undefined {
    const inTransit = slots.map((slot) => (slot && slot.untilMs > nowMs ? slot : undefined));
    let free: number | undefined;
    for (let index = from; index < to; index += 1) {
      const last = inTransit[index];
      const brought = this.#namesInSlot(came, last?.name ?? this.#firstNameOf(id, index));
      const latest = last?.name ?? brought.at(-1);
      if (latest === undefined) free ??= index;
      if (latest === undefined || (last && came.get(latest) !== last.value)) continue;
      const value = make(...brought.map((name) => came.get(name) as string));
      if (value === undefined) continue;
      const isRenamed = last?.isRepeated && came.size - slotCountOf(came) < LEFTOVERS_MAX;
      const name = isRenamed ? nameAfter(latest) : latest;
      const replaces = brought.filter((each) => each !== name).slice(0, LEFTOVERS_MAX);
      return { index, cookie: replaces.length > 0 ? { name, value, replaces } : { name, value } };
    }
    const value = make();
    if (value === undefined) return undefined;
    for (let index = from; index < to; index += 1) {
      const last = inTransit[index];
      if (last?.value === value) return { index, cookie: { name: last.name, value } };
    }
    const coming = inTransit.filter((last) => last && !this.#namesInSlot(came, last.name).length);
    const isFull = slotCountOf(came) + coming.length >= VERSION_COOKIES_MAX;
    if (free === undefined || isFull) return undefined;
    return { index: free, cookie: { name: this.#firstNameOf(id, free), value } };
  }

  /** The names that the request brought of the slot that `name` belongs to, oldest first. */
  #namesInSlot(came: ReadonlyMap<string, string>, name: string): string[] {
    const stem = stemOf(name);
    return [...came.keys()]
      .filter((each) => each.startsWith(stem) && isVersionCookieName(each, this.#sessionCookie))
      .sort();
  }

  /** Drops the sessions whose responses can no longer be in transit. */
  #sweep(nowMs: Millis): void {
    for (const [id, slots] of this.#sessions) {
      this.#sweepAtMs = slots.reduce((latest, slot) => Math.max(latest, slot?.untilMs ?? 0), 0);
      if (this.#sweepAtMs > nowMs) return;
      this.#sessions.delete(id);
    }
  }

  /**
   * The first cookie name of a slot, specific to this process and session. Earlier versions accept
   * only the slot digits 0 to 3, so higher slots change the hash instead.
   */
  #firstNameOf(id: string, slot: number): string {
    let hash = this.#seed + Math.floor(slot / SLOTS);
    for (let i = 0; i < id.length; i += 1) hash = Math.imul(hash ^ id.charCodeAt(i), 0x01000193);
    const stem = stemOf((hash >>> 2).toString(36).padStart(6, "0"));
    return `${this.#sessionCookie}-${slot % SLOTS}${stem}${"0".repeat(COUNTER_LENGTH)}`;
  }
}

/** The part that all names of one slot have in common. */
function stemOf(name: string): string {
  return name.slice(0, -COUNTER_LENGTH);
}

/** The next name of the same slot. The counter starts again after 1,296 names. */
function nameAfter(name: string): string {
  const counter = Number.parseInt(name.slice(-COUNTER_LENGTH), 36) + 1;
  const digits = counter.toString(36).padStart(COUNTER_LENGTH, "0").slice(-COUNTER_LENGTH);
  return stemOf(name) + digits;
}

/** In how many slots the request has a cookie. All its other cookies are leftovers. */
function slotCountOf(came: ReadonlyMap<string, string>): number {
  const stems = new Set<string>();
  for (const [name, value] of came) if (value !== REMOVED_COOKIE_VALUE) stems.add(stemOf(name));
  return stems.size;
}
