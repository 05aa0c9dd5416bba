/**
 * Judges a release by what its users get on the other Tomcats that already run it.
 *
 * Sticky users meet a release only when the next Tomcat is taken out. So this Tomcat first spends
 * its notice, which it would spend after the replacement anyway, and then looks:
 *
 *     take out ── notice ──▶ share of 500s ── at most the limit ──▶ replace the WAR
 *                                 └── above it ── wait 10 s ── count 10 s ──▶ replace, or refuse
 *
 * The wait lets a cold start or a short outage pass. Only a suspicion costs time.
 */
import {
  type Answers,
  haveSessionsFailed,
  placeOf,
  shareOf,
  type Tally,
  TOLERATED_SHARE,
} from "session-mesh/internal";
import { setupError } from "../../host/setup-error.js";
import type { ClusterState, Place } from "../clearance/servers.js";

/** A release may fail this many times as often as the one that it replaces. */
const FACTOR = 5;
const SETTLE_MS = 10_000;
const COUNT_MS = 10_000;
const POLL_MS = 500;

/** The limit if the old release has had no user here, so that its usual share is unknown. */
const BLIND_LIMIT = 0.2;

/** How long this Tomcat stays out while no other one serves, or a busy one's sidecar is late. */
const ABSENCE_MS = 3_000;
const SILENCE_MS = 10_000;
const LOOKS_MAX = 3;

/** The application's Tomcats, at one moment. */
export interface Sighting {
  /** Undefined unless the old release serves here, with a jar that counts its answers. */
  readonly own: Answers | undefined;
  /** The other Tomcats that run the new WAR, by name. */
  readonly peers: ReadonlyMap<string, Answers>;
  readonly hasOtherServer: boolean;
  /** Whether a machine has not answered in time, or is off. */
  readonly isIncomplete: boolean;
}

/** `checksum` is that of the new WAR. */
export function sightingOf(state: ClusterState, place: Place, checksum: string): Sighting {
  const serving = state.rows.filter(
    (row) => row.name === place.name && row.state === "serving" && !row.supersededBy,
  );
  const own = serving.find((row) => placeOf(row) === placeOf(place));
  const others = serving.filter((row) => row !== own);
  const peers = others.flatMap((row) =>
    row.checksum === checksum && row.answers ? [[placeOf(row), row.answers] as const] : [],
  );
  return {
    own: own?.checksum === checksum ? undefined : own?.answers,
    peers: new Map(peers),
    hasOtherServer: others.some(({ node }) => !state.unready.includes(node)),
    isIncomplete: state.rows.some(({ node }) => !state.answering.includes(node)),
  };
}

/** The sidecar, the output and the clock. */
export interface Watcher {
  /** Undefined if the sidecar does not answer. Without data, a release passes. */
  readonly look: () => Promise<Sighting | undefined>;
  readonly say: (line: string) => void;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly signal: AbortSignal;
}

export class Judge {
  /** Whether it has found that the release fails its users. */
  hasRejected = false;
  readonly #app: string;
  readonly #watcher: Watcher;
  #baseline: Tally | undefined;
  #isOut = false;
  #hasReplaced = false;
  /** The answers that have been judged already. */
  #judged: Sighting["peers"] = new Map();

  constructor(app: string, watcher: Watcher) {
    this.#app = app;
    this.#watcher = watcher;
  }

  /**
   * Throws if the release fails its users. `takeOut` fails this Tomcat's health checks, and returns
   * the time in which its users move, or 0 if they stay.
   */
  async beforeReplacement(takeOut: () => number): Promise<void> {
    const first = await this.#lookForPeers();
    if (!first?.own || first.peers.size === 0) return;
    this.#baseline = first.own.recent;
    const names = [...first.peers.keys()].join(", ");
    this.#watcher.say(`Judging the new release by what its users get on ${names}.`);
    const noticeMs = takeOut();
    this.#isOut = noticeMs > 0;
    const reason = await this.#judge(this.#isOut ? await this.#watch(noticeMs) : first);
    if (reason) {
      this.#watcher.say(
        "Read Tomcat's log there, and go back with `session-mesh rollback`, as `session-mesh deploy` does by itself. If the release is not the cause, deploy again later.",
      );
      throw setupError("SM_RELEASE_REFUSED", { reason: `it fails its users: ${reason}` });
    }
    if (sumSince(new Map(), this.#judged).count === 0)
      this.#watcher.say("No request with a session has reached it there so far.");
  }

  /**
   * Returns why the release fails its users, if it does. Users who click rarely have met it only
   * during this Tomcat's start, and none has come back here yet.
   */
  async afterStart(): Promise<string | undefined> {
    this.#hasReplaced = true;
    return this.#isOut ? this.#judge(await this.#lookForPeers()) : undefined;
  }

  /**
   * Throws if the release fails its users. Without health checks, they move only while this Tomcat
   * restarts. They are back here by now, so the way back needs the checks of a rollback.
   */
  async afterDeploy(): Promise<void> {
    if (this.#isOut || !this.#baseline) return;
    const reason = await this.#judge(await this.#lookForPeers());
    if (reason) throw setupError("SM_RELEASE_FAILS_USERS", { app: this.#app, reason });
  }

  /** A cold Tomcat with all the users can keep its sidecar from answering in time. */
  async #lookForPeers(): Promise<Sighting | undefined> {
    for (let count = 1; ; count++) {
      const sighting = await this.#watcher.look();
      const mayHaveMissed = sighting?.isIncomplete && sighting.peers.size === 0;
      if (!mayHaveMissed || count === LOOKS_MAX) return sighting;
    }
  }

  async #judge(sighting: Sighting | undefined): Promise<string | undefined> {
    const { say, nowMs } = this.#watcher;
    const baseline = this.#baseline!;
    const limit =
      baseline.count === 0 ? BLIND_LIMIT : Math.max(FACTOR * shareOf(baseline), TOLERATED_SHARE);
    const suspect = this.#takeNew(sighting);
    if (shareOf(suspect) <= limit) return undefined;
    say(`There, ${textOf(suspect)}. Watching for ${(SETTLE_MS + COUNT_MS) / 1_000} s.`);
    const settled = await this.#watch(SETTLE_MS);
    if (!settled) return undefined;
    this.#takeNew(settled);
    const beganAtMs = nowMs();
    const last = await this.#watch(COUNT_MS);
    const counted = this.#takeNew(last);
    const peers = [...(last?.peers ?? [])];
    const all = peers.map(([, answers]) => answers);
    if (shareOf(counted) <= limit || !haveSessionsFailed(all, nowMs() - beganAtMs)) {
      say(`In the last ${COUNT_MS / 1_000} s, ${textOf(counted)}. That does not stop the deploy.`);
      return undefined;
    }
    this.hasRejected = true;
    const names = peers.map(([name]) => name).join(", ");
    return `on ${names}, ${textOf(counted)}, against ${baseline.failed} of ${baseline.count} with the old release here`;
  }

  /** The answers that have come since the last call. */
  #takeNew(sighting: Sighting | undefined): Tally {
    const tally = sumSince(this.#judged, sighting?.peers ?? new Map());
    this.#judged = new Map([...this.#judged, ...(sighting?.peers ?? [])]);
    return tally;
  }

  /** Returns the last sighting of the release. It ends early if users need this Tomcat back. */
  async #watch(ms: number): Promise<Sighting | undefined> {
    const { look, nowMs, sleep, signal } = this.#watcher;
    const untilMs = nowMs() + ms;
    let sighting: Sighting | undefined;
    let servedAtMs = nowMs();
    while (servedAtMs < untilMs) {
      await sleep(POLL_MS);
      if (signal.aborted && !this.#hasReplaced) throw setupError("SM_RELEASE_INTERRUPTED", {});
      const now = await look();
      if (now?.peers.size) sighting = now;
      if (!this.#isOut || now?.hasOtherServer !== false) servedAtMs = nowMs();
      if (nowMs() - servedAtMs < (now?.isIncomplete ? SILENCE_MS : ABSENCE_MS)) continue;
      if (this.#hasReplaced) return undefined;
      throw setupError("SM_RELEASE_LAST_MACHINE", { app: this.#app });
    }
    return sighting;
  }
}

function sumSince(before: Sighting["peers"], now: Sighting["peers"]): Tally {
  let [count, failed] = [0, 0];
  for (const [name, answers] of now) {
    const earlier = before.get(name);
    // An application that has restarted counts from 0 again.
    const isSameStart =
      earlier && earlier.count <= answers.count && earlier.failed <= answers.failed;
    count += answers.count - (isSameStart ? earlier.count : 0);
    failed += answers.failed - (isSameStart ? earlier.failed : 0);
  }
  return { count, failed };
}

const textOf = ({ count, failed }: Tally): string => `${failed} of ${count} requests got a 500`;
