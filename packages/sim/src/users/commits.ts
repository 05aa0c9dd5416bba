/**
 * Commits a request's change and records it in the history. Checks its clock, its limits, and that
 * its author can read it back.
 */
import {
  atomic,
  beyond,
  type CommitResult,
  declareCounter,
  diff,
  joinVectors,
  type LocalCommit,
  type Millis,
  type Operation,
  resetCounter,
  type SessionDescription,
  type SessionId,
  shownSince,
  type Snapshot,
  type Stamp,
  UnsupportedValueError,
  type VersionVector,
} from "@session-mesh/core";
import { canonical } from "../checks/convergence.js";
import type { DurabilityChecker } from "../checks/durability.js";
import { hasSurelyEnded, type Lifetimes, meshMs } from "../checks/expiry.js";
import { type MergeChecker, sinceOn } from "../checks/merging.js";
import type { Birth, History } from "../model/history.js";
import type { Ledger, Mark, SessionRecord } from "../model/ledger.js";
import { factsFor } from "../model/merge-facts.js";
import { factsOnTopOf } from "../model/merge-overlaps.js";
import { type Fact, type ModelView, textOf } from "../model/merge-model.js";
import { type Draft, GROUP, type Mutation } from "./mutations.js";
import type { ClusterPort, Timeline, NodePort } from "./node-port.js";
import type { WorkloadCounts } from "./workload-counts.js";

export interface CommitParts {
  readonly simulator: Timeline;
  readonly cluster: ClusterPort;
  readonly ledger: Ledger;
  readonly history: History;
  readonly laws: MergeChecker;
  readonly durability: DurabilityChecker;
  readonly lifetimes: Lifetimes;
  readonly counts: WorkloadCounts;
}

/** A change to make. */
export interface Change {
  /** What was read, and changed in place since. */
  readonly snapshot: Snapshot;
  /** What its reader's node held when it was read. */
  readonly read: VersionVector;
  /** What the model showed then, where the session is modelled. */
  readonly view: ModelView | undefined;
  readonly mutation: Mutation;
  readonly commit?: Omit<LocalCommit, "operations">;
}

/** The result of a commit or a touch. */
export interface Made {
  readonly seq: number;
  /** Its revision; empty for a touch. */
  readonly wrote: VersionVector;
  /** What its node held of the session before. */
  readonly held: VersionVector;
  readonly mark: Mark;
}

const RULES = { groups: [GROUP], isExempt: () => false };

const keepsOrder = (): boolean => true;

const NOTHING: VersionVector = [];

/** The tolerance between a value's length as text and its encoded size. */
const SIZE_FACTOR = 4;

export class Commits {
  readonly #parts: CommitParts;
  #stamp: Stamp | undefined;
  #ids = 0;

  constructor(parts: CommitParts) {
    this.#parts = parts;
    parts.cluster.onEvent((_run, event) => {
      if (event.type === "session-committed") this.#stamp = event.stamp;
    });
  }

  /** Commits a change. Returns undefined if nothing was written. */
  make(run: NodePort, record: SessionRecord, change: Change): Made | undefined {
    const { counts } = this.#parts;
    const { session } = record;
    const operations = this.#operations(run, change);
    if (!operations) return undefined;
    const before = run.input((replica) => replica.describe(session));
    const facts = this.#facts(session, change, operations);
    this.#stamp = undefined;
    const commit = { ...change.commit, operations };
    const result = run.input((replica) => replica.commit(session, commit));
    this.#checkSpace(run, result, { isBirth: before === undefined });
    counts.gone += Number(result.status === "gone");
    const mayBegin = change.commit?.birth !== undefined;
    if (result.status === "gone") this.#parts.durability.refused(run, session, { mayBegin });
    counts.full += Number(result.status === "full");
    // A request that changed nothing is a use too, which its node may commit later.
    if (result.status === "unchanged" && result.isRenewed)
      this.#parts.lifetimes.touched(record, run);
    if (result.status !== "committed") return undefined;
    const held = before?.revisions ?? NOTHING;
    const stamp = this.#stamp as Stamp | undefined;
    if (!stamp) {
      const mark = this.#parts.lifetimes.touched(record, run);
      return { seq: result.seq, wrote: NOTHING, held, mark };
    }
    if (commit.birth?.isProvisional === true && before?.lifetime !== "live") {
      const nowMs = meshMs(run);
      const hasEnded = hasSurelyEnded(record.times, nowMs, run.config.limits.clockMarginMs);
      const ended = hasEnded ? [...record.writes] : [];
      const began = [stamp.writer, result.rev];
      record.provisionals.push({ began, since: stamp.hlc, atMs: nowMs, ended });
      counts.provisionalSessions += 1;
    }
    const isClocked = leavesClock(commit, before?.idleMs);
    this.#note(run, record, { change, stamp, rev: result.rev, held, facts, before, isClocked });
    const touch = { isBirth: before === undefined, idleMs: commit.birth?.idleMs ?? commit.idleMs };
    const mark = this.#parts.lifetimes.touched(record, run, touch);
    if (facts) this.#checkGrowth(run, record.session, change);
    const isAsRead = beyond(held, change.read).length === 0 && !hasJoined(record, change, before);
    if (facts && isAsRead) this.#checkShown(run, session, change);
    return { seq: result.seq, wrote: [stamp.writer, result.rev], held, mark };
  }

  /** Commits data of a newer version to an existing session. It is not modelled. */
  makeUnknown(run: NodePort, record: SessionRecord, commit: LocalCommit): Made | undefined {
    const { history, laws, lifetimes } = this.#parts;
    const { session } = record;
    const held = run.input((replica) => replica.describe(session))?.revisions;
    this.#stamp = undefined;
    const result = held && run.input((replica) => replica.commit(session, commit));
    const stamp = this.#stamp as Stamp | undefined;
    if (!held || result?.status !== "committed" || !stamp) return undefined;
    const { writer, hlc } = stamp;
    const { rev, seq } = result;
    laws.commit(run, session, { held, hlc });
    const past = joinVectors(held, [writer, rev]);
    const nothing = { idleMs: undefined, fields: undefined, facts: [] };
    const isClocked = leavesClock(commit, commit.idleMs);
    history.add(session, { writer, rev, hlc, past, ...nothing, isClocked });
    return { seq, wrote: [writer, rev], held, mark: lifetimes.touched(record, run) };
  }

  #operations(run: NodePort, { snapshot, mutation }: Change): Operation[] | undefined {
    const { counters, atomics } = mutation.intents;
    const draft = snapshot.value as Draft;
    for (const [name, resetTo] of counters) {
      if (resetTo === undefined) declareCounter(snapshot, [name]);
      else resetCounter(snapshot, [name], resetTo);
    }
    const plain = [...atomics].map((name) => [name, draft[name]] as const);
    for (const [name, value] of plain) draft[name] = atomic(value);
    const { sessionBytesMax: bytesMax } = run.config.limits;
    const size = (): number => canonical(snapshot.value).length;
    try {
      return diff(snapshot.base, snapshot.value, { bytesMax, rules: RULES, keepsOrder });
    } catch (error) {
      if (!(error instanceof UnsupportedValueError)) throw error;
      this.#parts.counts.refused += 1;
      if (size() * SIZE_FACTOR < bytesMax) this.#fail("P14", run, `refused ${size()} bytes`);
      return undefined;
    } finally {
      for (const [name, value] of plain) draft[name] = value;
    }
  }

  /** The facts of the commit, if its session is modelled. */
  #facts(
    session: SessionId,
    { snapshot, view, mutation: { intents } }: Change,
    operations: readonly Operation[],
  ): readonly Fact[] | undefined {
    if (this.#parts.history.of(session)?.isModelled !== true) return undefined;
    this.#ids += 1;
    const wholes = { read: new Set(snapshot.base.handedOut), group: GROUP };
    const facts = factsFor(view, snapshot.value, { intents, commit: `c${this.#ids}`, wholes });
    if (operations.length === 0 && facts.length > 0) {
      const detail = `${session}: no operations for ${JSON.stringify(facts).slice(0, 300)}`;
      this.#parts.simulator.fail("M1-M12", detail);
    }
    return facts;
  }

  #note(
    run: NodePort,
    { session, times }: SessionRecord,
    made: {
      change: Change;
      stamp: Stamp;
      rev: number;
      held: VersionVector;
      facts: readonly Fact[] | undefined;
      before: { readonly idleMs: Millis } | undefined;
      isClocked: boolean;
    },
  ): void {
    const { change, stamp, rev, held, before, isClocked } = made;
    const { writer, hlc } = stamp;
    const { history, laws, counts } = this.#parts;
    counts.commits += 1;
    if (before) laws.commit(run, session, { held, hlc });
    const wanted = before ? change.commit?.idleMs : change.commit?.birth?.idleMs;
    const idleMs = wanted === before?.idleMs ? undefined : wanted;
    const past = joinVectors(held, [writer, rev]);
    const fields = change.commit?.fields;
    const birth = before ? undefined : birthAt(meshMs(run), times.absoluteMs);
    const since = sinceOn(run, session);
    const model = made.facts && history.of(session)?.model(run, held);
    const facts = model
      ? factsOnTopOf(made.facts ?? [], model.built(), model.viewSince(since ?? 0))
      : [];
    history.add(session, {
      writer,
      rev,
      hlc,
      past,
      idleMs,
      fields,
      facts,
      isClocked,
      since,
      birth,
    });
  }

  /** After a commit that missed no other change, a read returns the committed value. */
  #checkShown(run: NodePort, session: SessionId, { snapshot }: Change): void {
    const result = run.input((replica) => replica.read(session));
    if (result.status !== "found") return;
    const [is, left] = [canonical(result.value), canonical(snapshot.value)];
    if (is === left) return;
    const detail = `on ${run.machine}: ${session}: ${is.slice(0, 400)} for ${left.slice(0, 400)}`;
    this.#parts.simulator.fail("P5 own commit", detail, { expected: left, seen: is });
  }

  /** A local write must not grow a session far beyond the limit. */
  #checkGrowth(run: NodePort, session: SessionId, { snapshot, view }: Change): void {
    const grownTo = canonical(snapshot.value).length;
    const max = run.config.limits.sessionBytesMax * SIZE_FACTOR;
    if (grownTo <= max || (view && grownTo <= textOf(view).length)) return;
    this.#fail("P14", run, `${session} grew to ${grownTo} bytes as text, above ${max}`);
  }

  /** Checks that a write is refused exactly when a limit is reached. */
  #checkSpace(run: NodePort, result: CommitResult, { isBirth }: { isBirth: boolean }): void {
    if (result.status !== "full" && !(isBirth && result.status === "committed")) return;
    const { sessions, cutoffCount = 0 } = run.replica.status();
    const { sessionsMax, sessionsBytesMax } = run.config.limits;
    const { counts, ledger } = this.#parts;
    const held = sessions.hot + sessions.cold;
    // A revoke stores one cutoff at most, whatever the node says.
    const count = held - Math.min(cutoffCount, counts.revokes);
    if (result.status === "full") {
      this.#parts.simulator.checked("P14");
      const isReached = count >= sessionsMax || sessions.bytes >= sessionsBytesMax;
      if (!isReached) this.#fail("P14", run, `refused at ${JSON.stringify(sessions)}`);
    } else if (held > sessionsMax) {
      const excuse = "full: only cutoffs take the node above sessionsMax";
      if (ledger.excuses.use(excuse, count <= sessionsMax)) return;
      this.#fail("P14", run, `created at ${JSON.stringify(sessions)}`);
    }
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#parts.simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

/** Whether a commit stores its clock in the session: with an operation or a last-writer field. */
function leavesClock({ operations, idleMs, fields }: LocalCommit, hadIdleMs?: Millis): boolean {
  const isLast = [...(fields?.values() ?? [])].some(({ join }) => join === "last");
  return operations.length > 0 || (idleMs ?? hadIdleMs) !== hadIdleMs || isLast;
}

function birthAt(createdAtMs: Millis, absoluteMs: Millis): Birth {
  return { createdAtMs, absoluteExpiresAtMs: createdAtMs + absoluteMs };
}

/**
 * Whether a touch, which adds no revision, may have joined a session's lives since it was read
 * (P9).
 */
function hasJoined(
  { provisionals }: SessionRecord,
  { snapshot }: Change,
  before: SessionDescription | undefined,
): boolean {
  if (provisionals.length === 0 || !before) return false;
  const wasProvisional = "isProvisional" in snapshot && snapshot.isProvisional === true;
  return (
    provisionals.length > 1 ||
    wasProvisional !== (shownSince({ named: before.fields }) !== undefined)
  );
}
