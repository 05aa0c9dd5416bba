/**
 * One node of a live cluster, followed by its event stream for as long as it can be reached.
 *
 *   status     it runs, with these members and sessions; replaces all earlier state
 *   events     as they happen
 *   the end    tried again at once; without an answer, only its peers can tell of it
 */
import type { EventBody, Millis } from "@session-mesh/core";
import type { StreamEvent } from "../model/fact.js";
import {
  type NodeStatus,
  type Observation,
  type PeerView,
  type Report,
  sessionCountOf,
} from "../model/health.js";
import { ask, type Access, Refused, type ServerSentEvent } from "./event-stream.js";
import { readNode, type Via } from "./observed-node.js";

/** Callbacks for a node's events. */
export interface NodeListener {
  readonly emit: (streamEvent: StreamEvent) => void;
  /** Called with its first status. Returns false if that process is followed under another address. */
  readonly met: (node: WatchedNode, status: NodeStatus) => boolean;
  /** Called when its observation has changed. */
  readonly changed: () => void;
  /** Whether another node can report its return. */
  readonly canGiveUp: () => boolean;
}

/** The timeout of a request to a node. */
export const ANSWER_MS: Millis = 3_000;

const NEW_PEER: PeerView = {
  state: "alive",
  isDraining: false,
  linkCount: 0,
  unlinkedAtMs: undefined,
};

const RETRY_MS = { min: 100, max: 2_000 } as const;

/** Stop following a node that is unreachable for this long. Its peers report its return. */
const GIVEN_UP_MS: Millis = 120_000;

export class WatchedNode {
  readonly admin: string;
  readonly #listener: NodeListener;
  readonly #askedAtMs: Millis = performance.now();
  #status: NodeStatus | undefined;
  #peers = new Map<string, PeerView>();
  #failure: Observation["failure"];
  #isRefreshing = false;
  #peerEventCount = 0;
  #isDouble = false;
  #isUp = false;
  #isLeaving = false;
  #stream: AbortController | undefined;

  constructor(admin: string, listener: NodeListener) {
    this.admin = admin;
    this.#listener = listener;
  }

  /** Its latest status, while it is reachable. */
  get status(): NodeStatus | undefined {
    return this.#isUp ? this.#status : undefined;
  }

  get observation(): Observation {
    return {
      admin: this.admin,
      status: this.#isDouble ? undefined : this.#status,
      peers: this.#peers,
      isLeaving: this.#isLeaving,
      failure: this.#failure,
    };
  }

  /** Its first answer has not come yet, and may still. */
  get isAwaited(): boolean {
    return !this.#status && !this.#failure && performance.now() - this.#askedAtMs < ANSWER_MS;
  }

  /** The process that answered last. */
  get writer(): number | undefined {
    return this.#status?.writer;
  }

  /** Records that it was told to stop. A node itself says so only when its last request has ended. */
  markLeaving(): void {
    const node = this.status?.node;
    if (node === undefined || this.#isLeaving) return;
    this.#isLeaving = true;
    this.#listener.emit({ type: "node-draining", node });
  }

  /** Resolves when it is given up, or is followed already under another address. */
  async follow({
    token,
    via,
    signal: over,
  }: Access & { readonly via: Via | undefined }): Promise<void> {
    const doubled = new AbortController();
    const signal = AbortSignal.any([over, doubled.signal]);
    let waitMs: Millis = RETRY_MS.min;
    let heardAtMs = performance.now();
    const receive = (told: ServerSentEvent): void => {
      heardAtMs = performance.now();
      waitMs = RETRY_MS.min;
      if (!this.#receive(told)) doubled.abort();
      // Over WebRTC, the status is not asked for again, so the end of the loading would be missed.
      else if (told.kind === "status" && !via && this.#status && isLoading(this.#status)) {
        this.#listener.emit({ type: "node-loading", node: this.#status.node, isLoading: true });
      }
    };
    for (;;) {
      this.#stream = new AbortController();
      const access = { token, via, signal: AbortSignal.any([signal, this.#stream.signal]) };
      const problem = await readNode(this.admin, access, receive).catch((error: unknown) => error);
      if (signal.aborted) return;
      if (problem !== undefined) this.#lost(problem);
      if (performance.now() - heardAtMs > GIVEN_UP_MS && this.#listener.canGiveUp()) return;
      await new Promise((resolve) => setTimeout(resolve, waitMs));
      waitMs = Math.min(waitMs * 2, RETRY_MS.max);
    }
  }

  /** Ends a stream that is open, although the node answers no request. */
  dropIfSilent(): void {
    if (this.#isUp && this.#failure) this.#stream?.abort(new Error(this.#failure.text));
  }

  /** Asks for current figures. This also finds a frozen node, whose stream stays open. */
  async refresh({ token, signal }: Access): Promise<void> {
    const before = this.status;
    if (!before || this.#isRefreshing) return;
    this.#isRefreshing = true;
    const access = { token, signal: AbortSignal.any([signal, AbortSignal.timeout(ANSWER_MS)]) };
    try {
      const report = await this.#report(access);
      const peerEventCount = this.#peerEventCount;
      const answer = await ask(new URL("members", this.admin), access);
      const fresh = (await answer.json()) as NodeStatus;
      // An answer that an event has overtaken would bring a closed link back.
      const isCurrent = this.status === before && peerEventCount === this.#peerEventCount;
      if (!isCurrent) return;
      this.#take({ ...before, ...fresh, report });
      const sessionCount = sessionCountOf({ ...fresh, report });
      if (sessionCount !== before.report?.sessions) {
        this.#listener.emit({ type: "node-counted", node: before.node, sessionCount });
      }
      // A node that had no peer to fetch from emits no event when it is ready.
      if (isLoading(before) && !isLoading(fresh)) {
        this.#listener.emit({ type: "node-loading", node: before.node, isLoading: false });
      }
    } catch (error) {
      if (this.status === before) this.#fail(error);
    } finally {
      this.#isRefreshing = false;
    }
  }

  async #report(access: Access): Promise<Report | undefined> {
    try {
      return (await (await ask(new URL("status", this.admin), access)).json()) as Report;
    } catch {
      return undefined;
    }
  }

  #receive({ kind, data }: ServerSentEvent): boolean {
    if (kind === "status") {
      const status = data as NodeStatus;
      this.#isDouble = !this.#listener.met(this, status);
      this.#isLeaving = status.isDraining;
      this.#take(status);
      if (this.#isDouble) return false;
      this.#isUp = true;
      for (const streamEvent of beginning(status)) this.#listener.emit(streamEvent);
    } else if (this.#status) {
      const event = data as EventBody;
      this.#isLeaving ||= event.type === "drain-started" || event.type === "stopped";
      this.#notePeer(event);
      this.#listener.emit({ type: "event", node: this.#status.node, event });
    }
    return true;
  }

  #lost(error: unknown): void {
    const node = this.#status?.node;
    if (this.#isUp && node !== undefined) this.#listener.emit({ type: "node-unread", node });
    this.#isUp = false;
    this.#fail(error);
  }

  #fail(error: unknown): void {
    this.#failure = {
      atMs: this.#failure?.atMs ?? Date.now(),
      text: error instanceof Error ? error.message : String(error),
      isToken: error instanceof Refused && error.status === 401,
    };
    this.#listener.changed();
  }

  #take(status: NodeStatus): void {
    const before = this.#peers;
    this.#status = status;
    this.#failure = undefined;
    this.#peers = new Map();
    for (const member of status.members) {
      const { node, isSelf, isLinked, state, isDraining } = member;
      if (isSelf) continue;
      const isWell = isLinked && state === "alive";
      const unlinkedAtMs = isWell
        ? undefined
        : (before.get(node)?.unlinkedAtMs ?? unlinkedAt(member));
      this.#peers.set(node, { state, isDraining, linkCount: Number(isLinked), unlinkedAtMs });
    }
    this.#listener.changed();
  }

  #notePeer(event: EventBody): void {
    if (event.type === "member-changed") {
      const view = this.#peers.get(event.member) ?? NEW_PEER;
      const fallsSilent = view.linkCount > 0 && view.state === "alive" && event.to !== "alive";
      const unlinkedAtMs = fallsSilent ? Date.now() : view.unlinkedAtMs;
      this.#peers.set(event.member, {
        ...view,
        state: event.to,
        isDraining: event.draining,
        unlinkedAtMs,
      });
    } else if (event.type === "link-opened" || event.type === "link-closed") {
      const view = this.#peers.get(event.peer) ?? NEW_PEER;
      const linkCount = Math.max(0, view.linkCount + (event.type === "link-opened" ? 1 : -1));
      const unlinkedAtMs = linkCount > 0 ? undefined : (view.unlinkedAtMs ?? Date.now());
      this.#peers.set(event.peer, { ...view, linkCount, unlinkedAtMs });
    } else if (event.type !== "drain-started") return;
    this.#peerEventCount += 1;
    this.#listener.changed();
  }
}

/** Nodes of early versions do not report this. */
function isLoading({ filling }: Partial<NodeStatus>): boolean {
  return filling?.isFilled === false;
}

function unlinkedAt(member: NodeStatus["members"][number]) {
  return member.unlinkedForMs === undefined ? undefined : Date.now() - member.unlinkedForMs;
}

/** Converts a node's status to facts. */
export function* beginning(status: NodeStatus): Iterable<StreamEvent> {
  const { node, writer, members, held = [], version = "" } = status;
  const told = (event: EventBody): StreamEvent => ({ type: "event", node, event });
  yield { type: "node-started", node, as: node, version };
  if (!status.held) yield { type: "node-unlisted", node };
  yield told({ type: "started", node, writer });
  if (status.isDraining) yield told({ type: "drain-started" });
  for (const { node: member, isSelf, isLinked, address, incarnation, ...other } of members) {
    if (isSelf) yield told({ type: "refuted", incarnation, accuser: node });
    if (isSelf) continue;
    if (isLinked) yield told({ type: "link-opened", peer: member, address });
    const seen = { from: undefined, to: other.state, draining: other.isDraining };
    yield told({ type: "member-changed", member, incarnation, ...seen, reason: "" });
  }
  for (const [session, a, b] of held) {
    const digest = { a, b };
    type Touched = Extract<EventBody, { type: "session-touched" }>;
    const name = session as Touched["session"];
    yield told({ type: "session-touched", session: name, digest, touchedAtMs: 0 });
  }
}
