/** Runs the simulated users and the prober during the storyline. */
import { setTimeout as sleep } from "node:timers/promises";
import { isEnoughDone, type Size } from "../outcome/promises.js";
import type { Tally } from "../outcome/tally.js";
import { probe } from "./prober.js";
import type { Route, Server, Storefront } from "./storefront.js";
import { User } from "./user.js";

/** The crowd's routes, and the records that it writes. */
interface CrowdOptions {
  readonly size: Size;
  readonly storefront: Storefront;
  readonly routeOf: (userNumber: number) => Route;
  /** The servers that can be reached directly now. */
  readonly servers: () => readonly Server[];
  readonly tally: Tally;
  /** An audit decides what is lost, not the users. */
  readonly isAudited?: boolean;
  /** Plays the storyline. */
  readonly story: () => Promise<void>;
}

/** The maximum extension of a run that had too little traffic. */
const ENOUGH_DEADLINE_MS = 60_000;
const ENOUGH_POLL_MS = 100;

/** Runs until the duration and the storyline are over. Rejects if the storyline fails. */
export async function live(options: CrowdOptions): Promise<void> {
  const { size, storefront, routeOf, servers, tally, isAudited = false } = options;
  let hasEnded = false;
  const isOver = (): boolean => hasEnded;
  const lives = Array.from({ length: size.users }, (_, index) => {
    const name = `user-${index + 1}`;
    const route = routeOf(index);
    return new User({ name, route, storefront, tally, isOver, isAudited }).live();
  });
  const { wasCutSince } = routeOf(0);
  const probing = probe({ servers, storefront, wasCutSince, tally, isOver });
  const living = Promise.all([...lives, probing]);
  // A user ends early only by a bug in the demo. Report that at once.
  const acts = Promise.all([sleep(size.seconds * 1_000), options.story()]);
  await Promise.race([acts.then(() => untilEnoughIsDone(tally, size)), living]);
  hasEnded = true;
  await living;
}

/** On a busy machine the time asked for may be too short to show anything. */
async function untilEnoughIsDone(tally: Tally, size: Size): Promise<void> {
  const startedAtMs = performance.now();
  const isLate = (): boolean => performance.now() - startedAtMs > ENOUGH_DEADLINE_MS;
  while (!isEnoughDone(tally, size) && !isLate()) await sleep(ENOUGH_POLL_MS);
}
