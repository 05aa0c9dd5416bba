/** The users of a shop, and what they must find: nothing lost, and no logout undone. */
import {
  DEFAULT_LIMITS,
  type JsonObject,
  type Limits,
  type Millis,
  type Prng,
} from "@session-mesh/core";
import type { Duration } from "../scenario-options.js";
import type { Scenario } from "../scenario.js";

/** A day lasts a minute of virtual time. Lifetimes and waits are shortened with it. */
export const DAY_MS: Millis = 60_000;

export const VISITS_PER_DAY = 20;

/** The share of visitors who log out again at once. */
export const LOGOUT_SHARE = 0.4;

/** Each visit ends an id at its login, and takes and deletes a lock key. */
export const TOMBSTONES_PER_DAY: number = VISITS_PER_DAY * (2 + LOGOUT_SHARE) + 1;

/** One regular a day logs in for long, and logs out so many days later. */
export const REGULAR_DAYS = 6;

/** The tombstones of about ten days fit, where thirty would be needed. */
export const LIMITS: Limits = {
  ...DEFAULT_LIMITS,
  idleMs: DAY_MS / 2,
  absoluteMs: 30 * DAY_MS,
  clockAheadMsMax: DAY_MS,
  clockMarginMs: 2_000,
  goneAfterMs: 10_000,
  regenerateGraceMs: 1_000,
  auditIntervalMs: 4_000,
  collectIntervalMs: 2_000,
  sessionsMax: 100,
  tombstonesBytesMax: 20_000,
};

export const durationOf = (ms: Millis): Duration => `${ms}ms`;

const FOR_LONG = durationOf(LIMITS.absoluteMs);

/** A session whose attribute names rotate is used until shortly before its absolute end. */
const KIOSK_DAYS = 28;

export class Shop {
  loginCount = 0;
  /** The oldest session. */
  kiosk = "";
  readonly #mesh: Scenario;
  readonly #random: Prng;
  /** The sessions that must be found, with their values. */
  readonly #live = new Map<string, JsonObject>();
  /** The regulars that logged out, and whose copies on an old disk have not ended yet. */
  #loggedOut: { readonly session: string; readonly day: number }[] = [];
  #count = 0;

  constructor(mesh: Scenario, random: Prng) {
    this.#mesh = mesh;
    this.#random = random;
  }

  /** A regular logs in and another one out. Once a month the kiosk gets a new session. */
  open(day: number, node: string): void {
    this.#logIn(node, `regular ${day}`, FOR_LONG);
    this.#live.set(`regular ${day}`, { user: this.loginCount });
    const leaving = `regular ${day - REGULAR_DAYS}`;
    if (this.#live.delete(leaving)) {
      this.#mesh.destroy(node, leaving);
      this.#loggedOut = this.#loggedOut.filter((each) => each.day > day - 30);
      this.#loggedOut.push({ session: leaving, day });
    }
    if (day % KIOSK_DAYS !== 0) return;
    if (this.#live.delete(this.kiosk)) this.#mesh.destroy(node, this.kiosk);
    this.kiosk = `kiosk ${day}`;
    this.write(node, this.kiosk, { state: {} }, FOR_LONG);
  }

  /** A visitor fills a cart under a lock and logs in, and the kiosk gets another attribute name. */
  visit(node: string): void {
    const mesh = this.#mesh;
    const visit = (this.#count += 1);
    this.#create(node, `lock ${visit}`, { owner: visit });
    this.#create(node, `guest ${visit}`, { cart: ["book"] });
    this.#logIn(node, `user ${visit}`);
    mesh.destroy(node, `guest ${visit}`, { regenerated: true }).destroy(node, `lock ${visit}`);
    if (this.#random.chance(LOGOUT_SHARE)) mesh.destroy(node, `user ${visit}`);
    this.write(node, this.kiosk, { state: { [`nonce ${visit}`]: { scopes: ["mail"] } } });
  }

  /** Writes a value that every later check must find. */
  write(node: string, session: string, patch: JsonObject, idle?: Duration): void {
    this.#create(node, session, patch, idle);
    this.#live.set(session, { ...this.#live.get(session), ...patch });
  }

  /** The session may expire now. */
  letExpire(session: string): void {
    this.#live.delete(session);
  }

  /**
   * Checks a node: logged-out cookies must stay invalid, and every user must find the last write.
   */
  check(node: string): void {
    const mesh = this.#mesh;
    for (const { session } of this.#loggedOut) {
      const isFinal = mesh.read(node, session).status !== "found";
      mesh.that(`the logout of "${session}" is final on ${node} (P3)`, isFinal);
    }
    for (const [session, value] of this.#live) mesh.expect(node, session, value);
  }

  #logIn(node: string, session: string, idle?: Duration): void {
    this.loginCount += 1;
    this.#create(node, session, { user: this.loginCount }, idle);
  }

  #create(node: string, session: string, value: JsonObject, idle?: Duration): void {
    const { last } = this.#mesh.write(node, session, value, idle);
    this.#mesh.that(`"${session}" is written on ${node} (P14)`, last.status === "committed");
  }
}
