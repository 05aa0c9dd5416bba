/**
 * The steps of a request: open the session with the user's cookies, commit, wait for acknowledgements
 * and answer. Each step is checked, and what is acknowledged goes into the ledger.
 */
import {
  beyond,
  CookieSlots,
  joinVectors,
  type Millis,
  type Opened,
  type ReadResult,
  type SessionId,
  VERSION_COOKIE_LIFE_MS,
  VersionCookies,
  type VersionVector,
} from "@session-mesh/core";
import type { AckChecker } from "../checks/acknowledgements.js";
import type { Bounds } from "../checks/bounds.js";
import type { DurabilityChecker } from "../checks/durability.js";
import type { ExistenceChecker } from "../checks/existence.js";
import { type Lifetimes, meshMs } from "../checks/expiry.js";
import type { MergeChecker } from "../checks/merging.js";
import type { ReadYourWritesChecker } from "../checks/read-your-writes.js";
import type { Ledger, SessionRecord, Trace } from "../model/ledger.js";
import type { ModelView } from "../model/merge-model.js";
import type { Accounts } from "./accounts.js";
import type { Made } from "./commits.js";
import { type Jar, pairsOf, UNSIGNED_CODEC } from "./jar.js";
import type { ClusterPort, Timeline, NodePort } from "./node-port.js";
import type { WorkloadCounts } from "./workload-counts.js";

type Found = Extract<ReadResult, { status: "found" }>;

/** What the requests of one run share. */
export interface RequestParts {
  readonly simulator: Timeline;
  readonly cluster: ClusterPort;
  readonly ledger: Ledger;
  readonly durability: DurabilityChecker;
  readonly laws: MergeChecker;
  readonly lifetimes: Lifetimes;
  readonly readYourWrites: ReadYourWritesChecker;
  readonly acks: AckChecker;
  readonly bounds: Bounds;
  readonly existence: ExistenceChecker;
  readonly accounts: Accounts;
  readonly counts: WorkloadCounts;
}

/** What a request found, and the cookies of its user. */
export interface Visit {
  readonly run: NodePort;
  readonly session: SessionId;
  readonly jar: Jar;
  /** What the request brought. */
  readonly cookies: VersionCookies;
  readonly found: Found;
  /** What the model showed then, where the session is modelled. */
  readonly view: ModelView | undefined;
  readonly lost: VersionVector;
}

/** What a response is made of. */
export interface Shown extends Pick<Visit, "run" | "session" | "jar" | "cookies" | "lost"> {
  readonly found: Pick<Found, "revisions">;
}

/** How opening ended without a session; `unknown`: a member that could not be asked may hold it. */
export type Miss = "destroyed" | "expired" | "absent" | "unknown";

/** A request on its way. */
interface Visiting extends Pick<Visit, "run" | "session" | "jar" | "cookies"> {
  readonly brought: VersionVector;
  readonly seen: VersionVector;
  readonly askedAtMs: Millis;
}

const NOTHING: VersionVector = [];

export class Requests {
  readonly #parts: RequestParts;
  readonly #acks: number | "all";
  readonly #slots = new Map<NodePort, CookieSlots>();

  constructor(parts: RequestParts, acks: number | "all") {
    this.#parts = parts;
    this.#acks = acks;
  }

  /** Opens a session with the user's version cookies, as the library and the sidecar do. */
  open(run: NodePort, session: SessionId, jar: Jar, done: (opened: Visit | Miss) => void): void {
    const { simulator, ledger, accounts, readYourWrites, bounds } = this.#parts;
    accounts.settle(run);
    const record = ledger.record(session);
    jar.openFor(record);
    const cookies = this.cookiesFor(run, jar);
    const brought = cookies.seenBeyond(session, NOTHING);
    const { hasSeenMore } = cookies;
    const visiting = {
      run,
      session,
      jar,
      cookies,
      brought,
      seen: jar.seen,
      askedAtMs: simulator.nowMs,
    };
    const reader = {
      seen: brought,
      hasSeenMore,
      bornAtMs: record?.bornAtMs,
      depth: "envelope",
    } as const;
    const here = run.input((replica) => replica.open(session, reader));
    if (!here.mustAsk) return done(this.#conclude(visiting, here));
    this.#read(run, session);
    if (here.staleness?.missing.length) readYourWrites.counts.waits += 1;
    const ticket = run.ticket((answers) => {
      if (answers.kind !== "answers") return;
      accounts.settle(run);
      const opened = run.input((replica) => replica.open(session, reader, answers));
      done(this.#conclude(visiting, opened, answers.lost));
    });
    run.input((replica) => replica.ask(ticket, session, reader));
    bounds.waits(run);
  }

  /** The version cookies of a request that reaches `run` now. */
  cookiesFor(run: NodePort, jar: Jar): VersionCookies {
    const slots =
      this.#slots.get(run) ??
      new CookieSlots("sid", { seed: run.config.writer % 2 ** 32, nowMs: () => run.elapsedMs() });
    this.#slots.set(run, slots);
    return new VersionCookies(jar.cookies(this.#parts.simulator.nowMs), UNSIGNED_CODEC, slots);
  }

  /** Restarts the session's idle time. */
  touch({ run, session }: Visit): Made | undefined {
    const record = this.#parts.ledger.record(session);
    const result = run.input((replica) => replica.touch(session));
    if (!record) return undefined;
    if (result.status === "gone") {
      this.#parts.durability.refused(run, session, { mayBegin: false });
      return undefined;
    }
    const mark = this.#parts.lifetimes.touched(record, run);
    if (result.status !== "committed") return undefined;
    this.#parts.counts.touches += 1;
    return { seq: result.seq, wrote: NOTHING, held: NOTHING, mark };
  }

  /** Waits for acknowledgements, records the write in the ledger, and responds. */
  answer(visit: Visit, made: Made, traces: readonly Trace[]): void {
    const { run, session } = visit;
    const record = this.#parts.ledger.record(session);
    if (!record) return;
    this.settle(run, made, { record, traces }, () => this.respond(visit, made.wrote));
  }

  /** Waits for acknowledgements, and records the write in the ledger. */
  settle(
    run: NodePort,
    { seq, wrote, mark }: Made,
    { record, traces }: { record: SessionRecord; traces: readonly Trace[] },
    settled: () => void,
  ): void {
    const change = { seq, record, wrote };
    this.#parts.acks.expect(run, change);
    const ticket = run.ticket((outcome) => {
      if (outcome.kind !== "acks") return;
      this.#parts.acks.settled(run, change, { ...outcome, wanted: this.#acks });
      const settlement = { origin: run, seq, isDegraded: outcome.degraded };
      const acknowledgedAtMs = this.#parts.simulator.nowMs;
      for (const trace of traces) {
        const write = { trace, ...mark, acknowledgedAtMs };
        this.#parts.ledger.acknowledged(record, write, settlement);
      }
      settled();
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: this.#acks }));
  }

  /** The response reaches its user, with its version cookies. */
  respond({ run, session, jar, cookies, found, lost }: Shown, wrote: VersionVector): void {
    // A session that is reported as ended sets no cookies.
    if (!run.input((replica) => replica.describe(session))) return;
    const revisions = joinVectors(found.revisions, wrote);
    const unshared = run.input((replica) => replica.unshared(session, revisions));
    const { simulator, counts } = this.#parts;
    const lifeMs = unshared.isCut ? run.config.limits.goneAfterMs : VERSION_COOKIE_LIFE_MS;
    const issued = cookies.plan(session, { unshared, revisions, lost }, "set");
    const shared = beyond(revisions, unshared.revisions);
    const members = this.#membersOf(run);
    const response = { revisions, wrote, shared, members, lost, lifeMs, cookies: issued.cookies };
    const { afterWait } = issued;
    if (!afterWait) return jar.take(response, simulator.nowMs);
    counts.cookieWaits += 1;
    const { seq, writer } = unshared;
    const ticket = run.ticket((outcome) => {
      if (outcome.kind !== "acks") return;
      const more = afterWait(
        outcome,
        run.input((replica) => replica.unshared(session, revisions)),
      );
      const own = pairsOf(revisions).find(([author]) => author === writer) ?? NOTHING;
      const waited =
        more.length > 0
          ? { cookies: [...issued.cookies, ...more] }
          : { shared: joinVectors(shared, own) };
      jar.take({ ...response, ...waited }, simulator.nowMs);
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: "all" }));
  }

  /** Ends a session. */
  destroy(run: NodePort, session: SessionId, options: { regenerated: boolean }): void {
    const record = this.#parts.ledger.record(session);
    const result = run.input((replica) => replica.destroy(session, options));
    if (!record) return;
    record.isDestroyTried = true;
    this.#parts.durability.ended(run, session);
    if (result.status !== "committed") return;
    const { seq } = result;
    const regeneration = { atMs: meshMs(run), holders: new Set([run]) };
    if (options.regenerated) record.regenerations.push(regeneration);
    const change = { seq, record, wrote: undefined };
    this.#parts.acks.expect(run, change);
    const ticket = run.ticket((outcome) => {
      if (outcome.kind !== "acks") return;
      this.#parts.acks.settled(run, change, { ...outcome, wanted: "all" });
      record.isLogoutAnswered ||= !options.regenerated;
      regeneration.holders = this.#parts.ledger.holders({ origin: run, seq });
      this.#parts.ledger.destroyed(record, { origin: run, seq, isDegraded: outcome.degraded });
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: "all" }));
  }

  #read(run: NodePort, session: SessionId): ReadResult {
    const result = run.input((replica) => replica.read(session));
    this.#parts.durability.read(run, session, result);
    return result;
  }

  #conclude(visiting: Visiting, opened: Opened, lost: VersionVector = NOTHING): Visit | Miss {
    const { run, session, askedAtMs } = visiting;
    const result = this.#read(run, session);
    if (result.status === "destroyed") return result.status;
    if (result.status === "found") {
      return this.#visit(visiting, result, { isMarked: opened.staleness !== undefined, lost });
    }
    const record = this.#parts.ledger.record(session);
    if (record)
      this.#parts.existence.missed(run, record, { askedAtMs, isAbsent: !opened.isUnknown });
    return opened.isUnknown ? "unknown" : result.status;
  }

  #visit(
    { run, session, jar, cookies, brought, seen: seenBefore, askedAtMs }: Visiting,
    found: Found,
    { isMarked, lost }: { isMarked: boolean; lost: VersionVector },
  ): Visit {
    const held = found.revisions;
    const isNameShared = this.#parts.cluster.isNameShared(run);
    const record = this.#parts.ledger.record(session);
    if (record) this.#parts.existence.found(run, record, found);
    // The id may belong to another session by now, since the request waited.
    const seen = jar.openFor(record) ? NOTHING : seenBefore;
    const visited = {
      run,
      session,
      held,
      brought,
      seen,
      hasSeenMore: cookies.hasSeenMore,
      askedAtMs,
      isMarked,
      isNameShared,
      lost,
    };
    this.#parts.readYourWrites.read(jar, visited);
    this.#parts.accounts.read(run, session);
    const view = this.#parts.laws.read(run, session, found);
    return { run, session, jar, cookies, found, view, lost };
  }

  /** The processes that a node counts among the members, itself included. */
  #membersOf(run: NodePort): NodePort[] {
    const { members } = run.replica.status();
    const writers = new Set(
      members
        .filter(({ state }) => state !== "left" && state !== "gone")
        .map((each) => each.writer),
    );
    return this.#parts.cluster.runs().filter((each) => writers.has(each.config.writer));
  }
}
