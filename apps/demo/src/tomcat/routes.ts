/**
 * Routes users to the common balancer, or to their side during a cut, and tracks which requests a
 * kill interrupted.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Daemon, type Received, SERVER_HEADER } from "@session-mesh/rig";
import { type Place, RETRIES_HEADER, type Site } from "@session-mesh/rig/site";
import type { Route, Storefront } from "../users/storefront.js";

interface Killing {
  readonly server: string;
  /** Requests until this `performance.now()` may have gone to the dying process. */
  untilMs: number;
}

/** How long to wait for requests that were sent before the users moved. */
const SETTLE_MS = 1_000;
const BROKEN_OFF = [500, 502, 503, 504];

/** The routes of all users. */
export class Routes implements Storefront {
  readonly sessionCookie = "JSESSIONID";
  readonly doesWriteUnknown = false;
  readonly #site: Site;
  /** Sticky users stay with the common balancer during a cut, and never change sides. */
  readonly #isSticky: boolean;
  readonly #killings: Killing[] = [];
  #areUsersApart = false;
  #isCut = false;
  #healedAtMs = Number.NEGATIVE_INFINITY;

  constructor(site: Site, isSticky: boolean) {
    this.#isSticky = isSticky;
    this.#site = site;
  }

  /** The route of a user. Each user is assigned to one side. */
  routeOf(userNumber: number): Route {
    const [side1, side2] = this.#site.haproxy.sideUrls;
    const [own, other] = userNumber % 2 === 0 ? [side1, side2] : [side2, side1];
    return {
      origin: () => (this.#areUsersApart ? own : this.#site.haproxy.url),
      otherSide: () => (this.#isCut && !this.#isSticky ? other : undefined),
      wasCutSince: (sinceMs) => this.#isCut || this.#healedAtMs >= sinceMs,
    };
  }

  attemptsOf({ headers }: Received): number {
    return 1 + Number(headers[RETRIES_HEADER] ?? 0);
  }

  isInterrupted(received: Received | undefined, sentAtMs: number): boolean {
    const killings = this.#killings.filter(({ untilMs }) => sentAtMs <= untilMs);
    // Apache and HAProxy close a kept connection without an answer when its Tomcat breaks off.
    if (!received) return killings.length > 0;
    const server = received.headers[SERVER_HEADER];
    return BROKEN_OFF.includes(received.status) && killings.some((one) => one.server === server);
  }

  /** Kills a process. Requests to its machine count as interrupted until HAProxy has noticed. */
  async kill({ tomcat, machine }: Place, daemon: Daemon): Promise<void> {
    const killing: Killing = { server: tomcat.name, untilMs: Number.POSITIVE_INFINITY };
    this.#killings.push(killing);
    await daemon.stop();
    await this.#site.haproxy.untilDown(machine);
    killing.untilMs = performance.now();
  }

  /** Sends users to their side, then cuts the machines off one another. */
  async part(): Promise<void> {
    this.#areUsersApart = !this.#isSticky;
    await sleep(SETTLE_MS);
    this.#isCut = true;
    await this.#site.machines.cut();
  }

  /** After the heal: users may go anywhere again. */
  async meet(): Promise<void> {
    this.#healedAtMs = performance.now();
    this.#isCut = false;
    this.#areUsersApart = false;
  }
}
