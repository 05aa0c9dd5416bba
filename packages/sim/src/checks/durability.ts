/**
 * Checks that what was acknowledged is kept (P1, P3): at every read during the faults, and on every
 * node once the cluster has healed.
 */
import {
  beyond,
  type EventBody,
  type Hlc,
  type Millis,
  type ReadResult,
  type SessionId,
  type VersionVector,
} from "@session-mesh/core";
import { breachOf, type WorkloadValue } from "../model/expected-values.js";
import {
  isHeld,
  type Ledger,
  type Regeneration,
  type SessionRecord,
  type ProvisionalSession,
  type Times,
  type Write,
} from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import { givenUpBy, hasNamesake, mayAgeMislead, RememberedMembers } from "./existence.js";
import { type Lifetimes, ROUNDING_MS } from "./expiry.js";

export class DurabilityChecker {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #ledger: Ledger;
  readonly #lifetimes: Lifetimes;
  readonly #remembered: RememberedMembers;
  /** For each process, the clock of its last commit to each session. */
  readonly #clocks = new Map<NodePort, Map<SessionId, Hlc>>();
  readonly #drainedAtMs = new Map<NodePort, Millis>();
  #readCount = 0;

  constructor(
    simulator: Timeline,
    parts: { cluster: ClusterPort; ledger: Ledger; lifetimes: Lifetimes },
  ) {
    this.#simulator = simulator;
    this.#cluster = parts.cluster;
    this.#ledger = parts.ledger;
    this.#lifetimes = parts.lifetimes;
    this.#remembered = new RememberedMembers(parts.cluster, parts.ledger);
    parts.cluster.onEvent((run, event) => this.#onEvent(run, event));
  }

  /** How many reads were checked. */
  get readCount(): number {
    return this.#readCount;
  }

  /** A user read a session. */
  read(run: NodePort, session: SessionId, result: ReadResult): void {
    this.#readCount += 1;
    const record = this.#ledger.record(session);
    if (!record) return;
    // Nothing is sent to a peer that reported the end itself, so only frames show what it confirmed.
    const { seesFrames } = this.#ledger;
    const isEndedAgain = (): boolean =>
      this.#ledger.excuses.use(
        "replaced id: it was used and ended again after its first end could be forgotten",
        record.endCount > 1 && this.#mayBeAnother(run, record),
      );
    const isRegenerated = ({ holders }: Regeneration): boolean =>
      seesFrames && holders.has(run) && !isEndedAgain();
    this.#checkRegenerations(run, { record, result, isOwed: isRegenerated });
    this.#check(run, { record, result, isOwed: (write) => write.holders.has(run) });
  }

  /**
   * Checks a write or a touch that was refused because its session is over, or may not be created.
   */
  refused(run: NodePort, session: SessionId, { mayBegin }: { mayBegin: boolean }): void {
    const { status } = run.input((replica) => replica.read(session));
    if (status !== "found" && !(mayBegin && status === "absent")) return;
    this.#fail("P1 refusals", run, `a write to ${session} was refused, which is ${status}`);
  }

  /** A user logged out of a session, held here or not. */
  ended(run: NodePort, session: SessionId): void {
    const { status } = run.input((replica) => replica.read(session));
    if (status === "destroyed") return;
    this.#fail("a logout that was answered stays", run, `${session} is ${status} after a logout`);
  }

  /** A node that knows a session has ended also knows when it was last regenerated, if ever. */
  #checkRegenerations(
    run: NodePort,
    {
      record: { session, regenerations },
      result,
      isOwed,
    }: {
      record: SessionRecord;
      result: ReadResult;
      isOwed: (regeneration: Regeneration) => boolean;
    },
  ): void {
    if (result.status !== "destroyed") return;
    const { regeneratedAtMs } = result;
    const latest = (of: readonly Regeneration[]): Millis =>
      Math.max(0, ...of.map(({ atMs }) => atMs));
    const isOld = regeneratedAtMs < latest(regenerations.filter(isOwed)) - ROUNDING_MS;
    const isNew = regeneratedAtMs > latest(regenerations) + ROUNDING_MS;
    if (!isOld && !isNew) return;
    const times = regenerations.map(({ atMs }) => atMs).join(" ") || "never";
    this.#fail("M13", run, `${session} was regenerated at ${regeneratedAtMs}, in truth ${times}`);
  }

  /**
   * Checks an "absent" answer against the members that the node knew then. There are three
   * exceptions: the session has arrived by another way, a process with the same name answered for
   * its holder, or a peer wrote or inherited it just after it answered.
   */
  #checkAbsent(run: NodePort, { session, tookMs }: EventBody & { type: "pull-finished" }): void {
    const record = this.#ledger.record(session);
    if (!record) return;
    const status = run.replica.status();
    const { members } = status;
    const forgotten = this.#remembered.forgotten(run, status);
    const isStored = (write: Write): boolean =>
      [...this.#ledger.disksOf(write)].some((disk) => forgotten.has(disk));
    const stored = forgotten.size > 0 ? record.writes.filter(isStored) : [];
    const isExcused = (): boolean =>
      this.#ledger.mayBeLoggedOut(record) ||
      this.#ledger.excuses.use(
        "absent: the id is old enough to prove it, and a holder was given up",
        mayAgeMislead(record, run, this.#cluster),
      );
    if (stored.length > 0 && !this.#lifetimes.mayBeOver(run, record, stored) && !isExcused()) {
      const detail = "is on the disk of a member that it knew before";
      this.#fail("P9", run, `said that ${session} is absent, and it ${detail}`);
    }
    const isAsked = (holder: NodePort): boolean =>
      holder !== run &&
      holder.isAlive &&
      members.some(({ node, state }) => {
        return node === holder.node && state !== "left" && state !== "gone";
      }) &&
      !hasNamesake(holder, this.#cluster, this.#ledger);
    const askedAtMs = this.#simulator.nowMs - tookMs;
    const owed = record.writes.filter(({ holders, acknowledgedAtMs }) => {
      const drainedAtMs = Math.max(...[...holders].map((each) => this.#drainedAtMs.get(each) ?? 0));
      return Math.max(acknowledgedAtMs, drainedAtMs) <= askedAtMs && [...holders].some(isAsked);
    });
    const runs = [run, ...owed.flatMap(({ holders }) => [...holders].filter(isAsked))];
    const mayBeOver = runs.some((each) => this.#lifetimes.mayBeOver(each, record, owed));
    if (owed.length > 0 && !mayBeOver && !isExcused()) {
      this.#fail("P9", run, `said that ${session} is absent, and others hold it`);
    }
  }

  /** After the heal, every node has all surviving writes and no destroyed session. */
  checkAll(): void {
    for (const run of this.#cluster.runs()) {
      for (const record of this.#ledger.records()) this.#everywhere(run, record);
    }
  }

  #everywhere(run: NodePort, record: SessionRecord): void {
    const { session } = record;
    const result = run.input((replica) => replica.read(session));
    // If a session was regenerated twice at once, nodes may know different times. Their digests are
    // equal.
    const isRegenerated = ({ holders }: Regeneration): boolean =>
      record.endCount === 1 && isHeld(holders);
    this.#checkRegenerations(run, { record, result, isOwed: isRegenerated });
    const isEnded = isHeld(record.destroyHolders) && !this.#mayBeAnother(run, record);
    if (isEnded && result.status === "found") {
      const detail = `${session} was destroyed and is alive after healing`;
      if (record.isLogoutAnswered) this.#fail("a logout that was answered stays", run, detail);
      this.#fail("P3", run, detail);
    }
    this.#check(run, { record, result, isOwed: (write) => isHeld(write.holders) });
  }

  #check(
    run: NodePort,
    {
      record,
      result,
      isOwed,
    }: { record: SessionRecord; result: ReadResult; isOwed: (write: Write) => boolean },
  ): void {
    const { session } = record;
    const hasHeard = record.destroyedOn.has(run) || record.destroyHolders.has(run);
    if (hasHeard && !this.#mayBeAnother(run, record)) {
      this.#simulator.checked("P3");
      if (result.status === "found") this.#fail("P3", run, `${session} is alive again`);
    }
    if (result.status === "found") {
      const owed = record.writes.filter(isOwed);
      const former = formerWrites(record, owed, result, this.#lifetimes.slackMs(record.times));
      const held = new Set(owed.filter((write) => !former.has(write)));
      this.#lifetimes.found(run, record, { held: [...held], ...result });
      const { writes, incrementsTried } = record;
      const account = { writes, isOwed: (write: Write) => held.has(write), incrementsTried };
      if (held.size > 0) this.#simulator.checked("P1");
      const breach = breachOf(result.value as WorkloadValue, account);
      if (breach) {
        const detail = `on ${run.machine}: ${session} ${breach.detail}`;
        this.#simulator.fail(breach.checker, detail, breach.values);
      }
      return;
    }
    if (result.status === "destroyed") {
      if (!record.isDestroyTried) this.#fail("M9", run, `nobody destroyed ${session}`);
      return;
    }
    const owed = record.writes.filter(isOwed);
    if (owed.length === 0 || this.#lifetimes.mayBeOver(run, record, owed)) return;
    if (this.#ledger.mayBeLoggedOut(record)) return;
    if (result.status === "expired") this.#lifetimes.expired(run, record, owed);
    this.#fail("P1", run, `${session} is ${result.status}, with ${owed.length} writes owed`);
  }

  #onEvent(run: NodePort, event: EventBody): void {
    switch (event.type) {
      case "session-created":
      case "session-touched":
        return this.#lives(run, event.session);
      case "session-destroyed":
        return this.#destroyed(run, event);
      case "session-collected":
        return this.#collected(run, event);
      case "drain-finished":
        this.#drainedAtMs.set(run, this.#simulator.nowMs);
        return;
      case "pull-finished":
        if (event.outcome === "absent") this.#checkAbsent(run, event);
        return;
      case "session-committed":
        this.#lives(run, event.session);
        return this.#committed(run, event.session, event.stamp.hlc);
      case "session-integrated":
        return this.#lives(run, event.session);
      default:
    }
  }

  #destroyed(run: NodePort, { session, origin }: EventBody & { type: "session-destroyed" }): void {
    const record = this.#ledger.record(session);
    record?.destroyedOn.add(run);
    if (record && origin === run.node) record.endCount += 1;
  }

  /** Whether the logout may be forgotten, so that the id now belongs to another session. */
  #mayBeAnother(run: NodePort, { times }: SessionRecord): boolean {
    return this.#lifetimes.mayBeForgotten(run, times);
  }

  /** A node that knows of a logout accepts no more changes to that session. */
  #lives(run: NodePort, session: SessionId): void {
    const record = this.#ledger.record(session);
    if (record?.destroyedOn.has(run) !== true || this.#mayBeAnother(run, record)) return;
    this.#fail("P3", run, `${session} is written to again`);
  }

  /** Checks that a node drops no session before the writes that it holds have expired. */
  #collected(run: NodePort, { session, reason }: EventBody & { type: "session-collected" }): void {
    const record = this.#ledger.record(session);
    if (!record) return;
    const held = record.writes.filter(({ holders }) => holders.has(run));
    if (reason === "room" && held.length > 0) this.#simulator.checked("P14");
    this.#lifetimes.expired(run, record, held);
    record.times.isCollected = true;
    record.collectedAtMs.set(run, this.#simulator.nowMs);
    // It is over on every node. A late provisional session with this id has a lifetime of its own.
    if (reason === "absolute") {
      for (const { holders } of held) holders.clear();
    } else if (held.length > 0 && this.#mayLiveOn(run, record, reason === "room")) {
      for (const { holders } of held) holders.delete(run);
    }
  }

  /** Whether a session that `run` has dropped has a copy that `run` could not compare with. */
  #mayLiveOn(run: NodePort, { session, writes }: SessionRecord, isFull: boolean): boolean {
    const { excuses } = this.#ledger;
    const givenUp = givenUpBy(run, this.#cluster);
    const isHeld = givenUp.some(
      (other) => other.isPaused || other.replica.describe(session) !== undefined,
    );
    if (excuses.use("dropped: a node that was given up holds the session", isHeld)) return true;
    const isUnheard = (other: NodePort): boolean =>
      other.replica.describe(session) !== undefined &&
      run.replica
        .status()
        .members.some(({ node, state }) => node === other.node && state !== "alive");
    const isUnasked = isFull && this.#cluster.runs().some(isUnheard);
    if (excuses.use("dropped: a full node could not reach a holder", isUnasked)) return true;
    const disksInUse = new Set(this.#cluster.runs().map(({ disk }) => disk));
    const isStored = writes.some((write) =>
      [...this.#ledger.disksOf(write)].some((disk) => !disksInUse.has(disk)),
    );
    const hasLeaver = run.replica.status().members.some(({ state }) => state === "left");
    return excuses.use(
      "dropped: the write is on the disk of a node that left",
      hasLeaver && isStored,
    );
  }

  #committed(run: NodePort, session: SessionId, hlc: Hlc): void {
    const clocks = this.#clocks.get(run) ?? new Map<SessionId, Hlc>();
    this.#clocks.set(run, clocks);
    const before = clocks.get(session);
    if (before !== undefined && hlc <= before) {
      this.#fail("clocks are monotone", run, `${hlc} after ${before} in ${session}`);
    }
    clocks.set(session, hlc);
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

/** A session as a node shows it. */
interface Shown {
  readonly createdAtMs: Millis;
  readonly revisions: VersionVector;
}

/**
 * The held `writes` that belong to a former life, so that a node need not show them. A life may end
 * `slackMs` earlier than its touches say.
 */
function formerWrites(
  { times, provisionals }: SessionRecord,
  writes: readonly Write[],
  { createdAtMs, revisions }: Shown,
  slackMs: Millis,
): ReadonlySet<Write> {
  const former = endedBefore(times, writes, createdAtMs);
  const known = provisionals.filter(({ began }) => beyond(began, revisions).length === 0);
  return new Set([...former, ...hiddenBy(known, times, writes, slackMs)]);
}

/** The writes before a moment, if the session had ended by then. */
export function endedBefore(
  times: Times,
  writes: readonly Write[],
  atMs: Millis,
): readonly Write[] {
  const former = writes.filter(({ markedMs }) => markedMs < atMs);
  return endOf(times, former) <= atMs ? former : [];
}

/** The writes that the latest life hides: those of earlier lives that do not overlap with it. */
function hiddenBy(
  provisionals: readonly ProvisionalSession[],
  times: Times,
  writes: readonly Write[],
  slackMs: Millis,
): readonly Write[] {
  const [latest, ...earlier] = [...provisionals].sort((a, b) => b.since - a.since);
  if (!latest) return [];
  let first: ProvisionalSession | undefined = latest;
  for (const life of [...earlier, undefined]) {
    const touches = writes.filter((write) => lifeOf(write) === life);
    if (first && endOf(times, touches) - slackMs > first.atMs) first = life;
  }
  const since = first?.since ?? 0;
  return writes.filter((write) => (lifeOf(write)?.since ?? 0) < since);
}

/** The provisional session that a touch belongs to: the latest one that its node knew. */
function lifeOf({ follows }: Write): ProvisionalSession | undefined {
  return follows.reduce<ProvisionalSession | undefined>(
    (latest, provisional) => (latest && latest.since > provisional.since ? latest : provisional),
    undefined,
  );
}

function endOf(times: Times, writes: readonly Write[]): Millis {
  const touchedAtMs = Math.max(...writes.map(({ markedMs }) => markedMs));
  return Math.min(touchedAtMs + times.idleMsMin, times.createdAtMsMin + times.absoluteMs);
}
