/**
 * The shop as users reach it: its addresses, and how its responses are read.
 */
import type { Received } from "@session-mesh/rig";

/** What all users of a run know of the shop. */
export interface Storefront {
  /** The name of the cookie that carries the session's id. */
  readonly sessionCookie: string;
  /**
   * Whether an unknown session (P9) accepts writes, which merge after the heal. If not, the page
   * shows no user, is marked stale, and writes nothing.
   */
  readonly doesWriteUnknown: boolean;
  /** To how many servers the balancer sent the request. */
  attemptsOf(received: Received): number;
  /** Whether the server was killed under a request sent at `sentAtMs` (of performance.now()). */
  isInterrupted(received: Received | undefined, sentAtMs: number): boolean;
}

/** Where one user finds the shop. */
export interface Route {
  /** The balancer on the user's side; the common one while there are no sides. */
  origin(): string;
  /** The balancer on the other side, while the two cannot reach one another. */
  otherSide(): string | undefined;
  /** Whether the sides were apart at some time from `sinceMs` (of performance.now()) until now. */
  wasCutSince(sinceMs: number): boolean;
}

/** One server, past the balancer. */
export interface Server {
  readonly node: string;
  readonly origin: string;
}
