/**
 * Dials seeds until a member answers there, and members that have no working link, with backoff.
 *
 * An address that DNS no longer lists is *unlisted*. It may now belong to another installation with
 * the same keys and node names, as when Kubernetes reuses a pod's address. So only the exact
 * process that was known there is accepted.
 */
import { setNewest } from "../config.js";
import type { Context } from "../context.js";
import type { Millis, NodeId, WriterId } from "../ids.js";
import type { Roster } from "./roster.js";

const FIRST_DELAY_MS = 100;

/** An absent member is dialled at least this often, since it may return without any seeds. */
const MEMBER_PERIOD_MS = 1_000;

/**
 * The retry delay for an address at which this node reached itself. It is still retried, because
 * one address can lead to several nodes.
 */
const SELF_REDIAL_DELAY_MS = 60_000;

/** The maximum number of pending dials tracked per address. Transports time out within seconds. */
const OPEN_DIALS_MAX = 32;

/** What this node knows of a seed other than itself. */
export interface SeedStatus {
  readonly address: string;
  /** The member that was last known there. */
  readonly node: NodeId | undefined;
  /** Whether the last dial showed that nothing listens there, as opposed to timing out. */
  readonly isEmpty: boolean;
}

interface DialTarget {
  /**
   * Seeds are dialled until they are removed. Other addresses are dialled while a member has them.
   */
  isSeed: boolean;
  /** The member at this address. */
  node: NodeId | undefined;
  /** Whether dialling this address reached this node itself. */
  isOwn: boolean;
  /** The last attempt showed that no node listens there. */
  isEmpty: boolean;
  /** The last attempt got no answer at all, or none before the next one was due. */
  isSilent: boolean;
  /** An operator said that no node will return there. It is still dialled, in case one does. */
  isGivenUp: boolean;
  /**
   * Set once a different process answers at an address that DNS no longer lists: the process that
   * used to be there.
   */
  displaced: WriterId | undefined;
  isDialing: boolean;
  /** The start times of the pending dials, oldest first. */
  readonly begunAtMs: Millis[];
  delayMs: Millis;
  nextAtMs: Millis;
}

export class Dialer {
  readonly #context: Context;
  readonly #targets = new Map<string, DialTarget>();
  /** The latest `membersMax` addresses that have stopped being seeds. */
  readonly #formerSeeds = new Map<string, true>();

  constructor(context: Context) {
    this.#context = context;
    for (const seed of context.config.seeds) this.#targets.set(seed, newDialTarget(true));
  }

  /** Whether a seed has never answered. It may be a member that is down. */
  hasSilentSeed(roster: Roster): boolean {
    for (const [address, attempt] of this.#targets) {
      if (isUnansweredSeed(attempt) && !roster.hasAddress(address)) return true;
    }
    return false;
  }

  /** Whether a seed has neither answered nor turned out to be empty. */
  get maySeedAnswer(): boolean {
    return [...this.#targets.values()].some((each) => isUnansweredSeed(each) && !each.isEmpty);
  }

  seeds(): SeedStatus[] {
    return [...this.#targets]
      .filter(([, { isSeed, isOwn }]) => isSeed && !isOwn)
      .map(([address, { node, isEmpty }]) => ({ address, node, isEmpty }));
  }

  isEmpty(address: string): boolean {
    return this.#targets.get(address)?.isEmpty === true;
  }

  /** Whether a node may run at this address behind a network partition. */
  isSilent(address: string): boolean {
    const attempt = this.#targets.get(address);
    return attempt?.isSilent === true && !attempt.isGivenUp;
  }

  /**
   * Stops treating silence at this address as a possible partition, until a member links there
   * again.
   */
  giveUp(address: string): void {
    const attempt = this.#targets.get(address);
    if (attempt) attempt.isGivenUp = true;
  }

  isSeed(address: string): boolean {
    return this.#targets.get(address)?.isSeed === true;
  }

  isUnlisted(address: string): boolean {
    const { seeds, areMembersListed } = this.#context.config;
    if (areMembersListed !== true && !this.#formerSeeds.has(address)) return false;
    // A configured host name is replaced by its resolved addresses, but still counts as listed.
    return !this.isSeed(address) && !seeds.includes(address);
  }

  /** Replaces the seeds, and returns the removed ones. */
  setSeeds(seeds: readonly string[]): string[] {
    const removed: string[] = [];
    for (const [address, attempt] of this.#targets) {
      if (!attempt.isSeed || seeds.includes(address)) continue;
      attempt.isSeed = false;
      removed.push(address);
      setNewest(this.#formerSeeds, address, true, this.#context.limits.membersMax);
    }
    for (const seed of seeds) {
      const attempt = this.#targets.get(seed);
      if (attempt) attempt.isSeed = true;
      else this.#targets.set(seed, newDialTarget(true));
    }
    return removed;
  }

  tick(roster: Roster, isReached: (node: NodeId) => boolean): void {
    const wanted = roster.addressesToDial();
    for (const [address, node] of wanted) {
      const attempt = this.#targets.get(address) ?? newDialTarget(false);
      attempt.node = node;
      this.#targets.set(address, attempt);
    }
    for (const [address, attempt] of this.#targets) {
      if (!attempt.isSeed && !wanted.has(address)) {
        this.#targets.delete(address);
        continue;
      }
      if (attempt.node !== undefined && isReached(attempt.node)) {
        attempt.isGivenUp = false;
        continue;
      }
      if (this.isUnlisted(address)) {
        const expectedWriter = roster.processAt(address);
        const isOver = expectedWriter === undefined || expectedWriter === attempt.displaced;
        if (isOver) this.failed(address, "empty");
        // Dial only once at a time: another installation at this address would report repeated
        // attempts.
        if (isOver || attempt.isDialing) continue;
      }
      this.#dialWhenDue(address, attempt, roster);
    }
  }

  /**
   * Call when a dial opens or fails. Returns its member, and the oldest pending dial's start time.
   */
  ended(address: string): { node: NodeId; begunAtMs: Millis } | undefined {
    const attempt = this.#targets.get(address);
    const begunAtMs = attempt?.begunAtMs.shift();
    if (attempt?.node === undefined || begunAtMs === undefined) return undefined;
    return { node: attempt.node, begunAtMs };
  }

  /** The link that was dialled is open. */
  opened(address: string): void {
    const attempt = this.#targets.get(address);
    if (attempt) attempt.isDialing = attempt.isSilent = false;
  }

  /** Records that a member answered at this address, and resets the backoff. */
  answered(address: string, node: NodeId): void {
    const attempt = this.#targets.get(address);
    if (!attempt) return;
    attempt.node = node;
    attempt.delayMs = FIRST_DELAY_MS;
  }

  /** Records a failed dial. `empty`: nothing listens there. `silent`: there was no answer. */
  failed(address: string, reason?: "empty" | "silent"): void {
    const attempt = this.#targets.get(address);
    if (!attempt) return;
    attempt.isDialing = false;
    attempt.isEmpty = reason === "empty";
    attempt.isSilent = reason === "silent";
  }

  /** Records a refusal, and delays the next dial by `redialDelayMsMax`. */
  refused(address: string): void {
    const attempt = this.#targets.get(address);
    if (!attempt) return;
    attempt.isDialing = false;
    attempt.delayMs = this.#context.limits.redialDelayMsMax;
    attempt.nextAtMs = this.#context.elapsedMs() + attempt.delayMs;
  }

  /** Call when a link is lost. Makes the next dial due at once, and resets the backoff. */
  lost(address: string): void {
    const attempt = this.#targets.get(address);
    if (!attempt) return;
    attempt.isEmpty = false;
    attempt.delayMs = FIRST_DELAY_MS;
    attempt.nextAtMs = this.#context.elapsedMs();
  }

  /**
   * Records that a different process now has an address that DNS no longer lists. That stops the
   * dials to it.
   */
  answeredByOtherProcess(address: string, roster: Roster): void {
    const attempt = this.#targets.get(address);
    if (attempt) attempt.displaced = roster.processAt(address);
  }

  /** Records that dialling this address reached this node itself. */
  answeredBySelf(address: string): void {
    const attempt = this.#targets.get(address);
    if (!attempt) return;
    attempt.isOwn = true;
    attempt.nextAtMs = this.#context.elapsedMs() + SELF_REDIAL_DELAY_MS;
  }

  #dialWhenDue(address: string, attempt: DialTarget, roster: Roster): void {
    const nowMs = this.#context.elapsedMs();
    const isMember = attempt.node !== undefined;
    // Redial a member even while a dial is pending: that dial can hang until after the member is
    // back.
    if ((attempt.isDialing && !isMember) || attempt.nextAtMs > nowMs) return;
    attempt.isSilent ||= attempt.isDialing;
    attempt.isDialing = true;
    const { redialDelayMsMax } = this.#context.limits;
    // A lone node dials a stopped seed often. The seed may start without knowing this node, and
    // waits only briefly for incoming links before it reports ready.
    const isAwaited = attempt.isEmpty && roster.linked().length === 0;
    const delayMsMax =
      isMember || isAwaited ? Math.min(MEMBER_PERIOD_MS / 2, redialDelayMsMax) : redialDelayMsMax;
    const delayMs = Math.min(attempt.delayMs, delayMsMax);
    const jitterMs = this.#context.random.dials.range(0, delayMs + 1);
    attempt.nextAtMs = nowMs + delayMs + jitterMs;
    attempt.delayMs = Math.min(delayMs * 2, delayMsMax);
    if (attempt.begunAtMs.push(nowMs) > OPEN_DIALS_MAX) attempt.begunAtMs.shift();
    this.#context.dial(address);
  }
}

function isUnansweredSeed({ isSeed, isOwn, isGivenUp, node }: DialTarget): boolean {
  return isSeed && !isOwn && !isGivenUp && node === undefined;
}

function newDialTarget(isSeed: boolean): DialTarget {
  return {
    isSeed,
    node: undefined,
    isOwn: false,
    isEmpty: false,
    isSilent: false,
    isGivenUp: false,
    displaced: undefined,
    isDialing: false,
    begunAtMs: [],
    delayMs: FIRST_DELAY_MS,
    nextAtMs: Number.NEGATIVE_INFINITY,
  };
}
