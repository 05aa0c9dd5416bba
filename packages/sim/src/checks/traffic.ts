/**
 * Checks the traffic. No frame or chunk exceeds its limit, a converged cluster sends no documents,
 * and a repair costs bytes in proportion to the difference.
 *
 * Among n nodes, a repair may send `COPIES_MAX` copies of each differing session on each of the n(n
 * − 1) paths, `SESSION_BYTES` on each path to find that session, and `ROUND_BYTES` for each audit
 * round that has time to run. Each node may also send the changes in its log twice to each peer,
 * including those that requests make after the heal. Heartbeats and news about members are not
 * counted.
 */
import {
  type Bytes,
  decodeFrame,
  type Item,
  type Message,
  type Millis,
  type SessionId,
} from "@session-mesh/core";
import type { ClusterPort, Timeline } from "../users/node-port.js";
import type { Endpoint } from "../world/endpoint.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";
import type { Difference } from "./convergence.js";
import type { Excuses } from "./excuses.js";

/** How many copies of a differing session may travel, since several peers may repair it at once. */
const COPIES_MAX = 4;

/** What finding one differing session costs: its name, digest and envelope, several times over. */
const SESSION_BYTES = 1_000;

/** The cost of an audit round that finds nothing: the sums of all partitions. */
const ROUND_BYTES = 8_000;

/** The overhead of a change: its envelope and the list of earlier writers. */
const CHANGE_BYTES = 300;

/** How often the changes that a log keeps may be sent to one node: a link may break in between. */
const LOG_SENDINGS_MAX = 2;

const PULL = 15;

/** Types of frames that carry sessions. */
const PUSH = 7;
const SYNC = 13;
const PULLED = 16;
const RANGED = 20;
const CARRIERS: ReadonlySet<number | undefined> = new Set([PUSH, SYNC, PULLED, RANGED]);
/** The types of frames that carry many sessions, and are cut into chunks of a limited size. */
const CHUNKS: ReadonlySet<number | undefined> = new Set([PUSH, SYNC, RANGED]);

/** Types of frames by which nodes find and repair differences, or join. */
const REPAIR: ReadonlySet<number | undefined> = new Set([
  ...[PUSH, SYNC, PULLED],
  ...[9, 10, 11, 12, 14, 30, 31, PULL],
]);

interface Repair {
  readonly startedAtMs: Millis;
  readonly difference: Difference;
  /** What all logs keep, and what was added to them since. */
  logBytes: number;
  /** The sessions of nodes that read their disks after the heal, or that sent all they had. */
  restartBytes: number;
  bytes: number;
  /** The same count for each type of frame. */
  readonly byType: Map<number, number>;
}

export class Traffic {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #excuses: Excuses;
  #repair: Repair | undefined;
  #isQuiet = false;
  #repairs = 0;
  #carriedAtMs: Millis = 0;
  /** Pulls since the heal that have no answer yet. */
  #openPulls = 0;
  readonly #frameBytesMax: Bytes;
  /** A frame below this size cannot be an oversized chunk. */
  readonly #chunkBytesMin: Bytes;

  constructor(simulator: Timeline, cluster: ClusterPort, excuses: Excuses) {
    this.#excuses = excuses;
    this.#simulator = simulator;
    this.#cluster = cluster;
    const { frameBytesMax, ...limits } = cluster.limits;
    this.#frameBytesMax = frameBytesMax;
    this.#chunkBytesMin = Math.min(
      limits.pushBatchBytesMax,
      limits.syncChunkBytesMax,
      limits.rangeChunkBytesMax,
    );
    cluster.onEvent((run, event) => {
      const bytes = event.type === "session-committed" ? event.deltaBytes : undefined;
      const isChange = bytes !== undefined || event.type === "session-touched";
      if (this.#repair && isChange) this.#repair.logBytes += CHANGE_BYTES + (bytes ?? 0);
      // A new process gets whole sessions for the oldest changes, even if its disk has them.
      const isWhole =
        event.type === "catch-up-started" && event.rung === "states" && event.fromSeq === 0;
      if (this.#repair && (isWhole || event.type === "restored")) {
        this.#repair.restartBytes += run.replica.status().sessions.bytes;
      }
    });
  }

  /** How many repairs were measured. */
  get repairs(): number {
    return this.#repairs;
  }

  /** When a node last received sessions. */
  get carriedAtMs(): Millis {
    return this.#carriedAtMs;
  }

  /** Watches every frame that is sent. */
  watch(network: Network): void {
    const { onSend, onReceive } = network;
    network.onSend = (from, to, frame) => {
      onSend?.(from, to, frame);
      this.#sent(from.machine, frame);
    };
    network.onReceive = (from, to, frame) => {
      onReceive?.(from, to, frame);
      if (CARRIERS.has(frame[1])) this.#carriedAtMs = this.#simulator.nowMs;
    };
  }

  /** Records that the cluster has healed, and how much the nodes differ. */
  healed(difference: Difference): void {
    const logBytes = this.#cluster.runs().reduce((sum, run) => {
      return sum + run.replica.status().logFill.bytes * run.config.limits.changeLogBytesMax;
    }, 0);
    this.#repair = {
      startedAtMs: this.#simulator.nowMs,
      difference,
      logBytes,
      restartBytes: 0,
      bytes: 0,
      byType: new Map(),
    };
  }

  /** Checks the cost of the repair, once all nodes are equal. */
  converged(): void {
    if (!this.#repair) return;
    const { bytes, difference, byType, logBytes, restartBytes } = this.#repair;
    const max = this.#bytesMax(this.#repair);
    const widerMax = this.#bytesMax({ ...this.#repair, logBytes: logBytes + restartBytes });
    this.#repair = undefined;
    this.#repairs += 1;
    if (bytes <= max) return;
    const excuse =
      "repair: a restarted node read its disk after the heal, or was sent what that had";
    if (this.#excuses.use(excuse, bytes <= widerMax)) return;
    const { sessions, bytes: differing } = difference;
    const types = [...byType].map(([type, sum]) => `${sum} of type ${type}`).join(", ");
    const detail = `${bytes} bytes, above ${max}, for ${sessions} sessions of ${differing} bytes: ${types}`;
    this.#simulator.fail("repair in proportion", detail);
  }

  /** Forbids sending documents from now on, or allows it again. */
  quiet(isQuiet: boolean): void {
    this.#isQuiet = isQuiet;
  }

  #bytesMax({ startedAtMs, logBytes, difference: { sessions, bytes } }: Repair): number {
    const tookMs = this.#simulator.nowMs - startedAtMs;
    const nodes = this.#cluster.names.length;
    const ways = nodes * (nodes - 1);
    const rounds = 2 + tookMs / this.#cluster.limits.auditIntervalMs;
    const perWay = COPIES_MAX * bytes + SESSION_BYTES * sessions;
    const perLog = LOG_SENDINGS_MAX * logBytes * (nodes - 1);
    return Math.ceil(ways * perWay + perLog + ways * rounds * ROUND_BYTES);
  }

  #sent(from: string, frame: Uint8Array): void {
    if (frame.length > this.#frameBytesMax) {
      const detail = `${from} sends ${frame.length} bytes, above ${this.#frameBytesMax}`;
      this.#simulator.fail("frames", detail);
    }
    if (CHUNKS.has(frame[1]) && frame.length > this.#chunkBytesMin) this.#checkChunk(from, frame);
    if (this.#repair && REPAIR.has(frame[1]) && !this.#answersEarlierPull(frame)) {
      const { byType } = this.#repair;
      const type = frame[1] ?? 0;
      this.#repair.bytes += frame.length;
      byType.set(type, (byType.get(type) ?? 0) + frame.length);
    }
    if (this.#isQuiet && CARRIERS.has(frame[1])) this.#checkQuiet(from, frame);
  }

  /** Pulls that a fault held back arrive after the heal. Their answers do not count as repair. */
  #answersEarlierPull([, type]: Uint8Array): boolean {
    if (type === PULL) this.#openPulls += 1;
    if (type !== PULLED) return false;
    if (this.#openPulls === 0) return true;
    this.#openPulls -= 1;
    return false;
  }

  /**
   * A chunk that had reached its limit before its last item should have been sent without that
   * item.
   */
  #checkChunk(from: string, frame: Uint8Array): void {
    const message = decodeFrame(frame);
    if (message.type !== "push" && message.type !== "sync") return;
    const { pushBatchBytesMax, syncChunkBytesMax } = this.#cluster.limits;
    const { items } = message;
    const isOfChanges = items.some(({ kind }) => kind === "delta");
    const pushBytesMax = isOfChanges
      ? pushBatchBytesMax
      : Math.max(pushBatchBytesMax, syncChunkBytesMax);
    const max = { push: pushBytesMax, sync: syncChunkBytesMax };
    const bytes = items.slice(0, -1).reduce((sum, item) => sum + updateBytes(item), 0);
    if (bytes < max[message.type]) return;
    const detail = `${from} sends a ${message.type} of ${items.length} items`;
    this.#simulator.fail(
      "frames",
      `${detail}, ${bytes} bytes without the last, above ${max[message.type]}`,
    );
  }

  #checkQuiet(from: string, frame: Uint8Array): void {
    const message = decodeFrame(frame);
    const items =
      message.type === "pulled"
        ? [message.item]
        : message.type === "push" || message.type === "sync"
          ? message.items
          : [];
    const item = items.find((each) => each !== undefined && each.kind !== "tombstone");
    if (item) this.#simulator.fail("quiet", `${from} sends ${item.session} by ${message.type}`);
  }
}

function updateBytes(item: Item): Bytes {
  const update = item.kind === "delta" ? item.commit?.update : undefined;
  return (item.kind === "state" ? item.update : update)?.length ?? 0;
}

/** Types of frames: a list, and what answers it. */
const LIST = 11;
const LISTED = 12;

type Entries = Extract<Message, { type: "list" }>["entries"];

/** The list that a node received last, so that what the node sends now is its answer. */
interface Heard {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly entries: Entries;
}

/** The sessions in an answer. `requested` are those of `sent` that the peer asked for earlier. */
type Answer = Record<"asked" | "sent" | "requested", readonly SessionId[]>;

/**
 * Whether a list of sessions is answered with what differs: a node neither sends nor requests a
 * copy that is equal on both sides.
 *
 * Judged at the moment of the comparison: a copy may become equal while it is on its way.
 */
export class ListAnswers {
  readonly #simulator: Timeline;
  readonly #excuses: Excuses;
  #heard: Heard | undefined;
  /** The copies that each node was asked for and has yet to send. They answer no later list. */
  readonly #requested = new Set<string>();

  constructor(simulator: Timeline, excuses: Excuses) {
    this.#excuses = excuses;
    this.#simulator = simulator;
  }

  /** Watches each list and its answer. */
  watch(network: Network): void {
    const { onReceive, onSend } = network;
    network.onReceive = (from, to, frame) => {
      onReceive?.(from, to, frame);
      const message = frame[1] === LIST || frame[1] === LISTED ? decodeFrame(frame) : undefined;
      for (const session of message?.type === "listed" ? message.wanted : []) {
        this.#requested.add(`${to.machine} ${from.machine} ${session}`);
      }
      this.#heard = message?.type === "list" ? { from, to, entries: message.entries } : undefined;
    };
    network.onSend = (from, to, frame) => {
      onSend?.(from, to, frame);
      if (frame[1] !== LISTED && frame[1] !== SYNC) return;
      const answer = decodeFrame(frame);
      const asked = answer.type === "listed" ? answer.wanted : [];
      const sent = (answer.type === "sync" ? answer.items : []).map(({ session }) => session);
      const requested = sent.filter((session) =>
        this.#requested.delete(`${from.machine} ${to.machine} ${session}`),
      );
      if (this.#heard?.to === from && this.#heard.from === to)
        this.#check(this.#heard, { asked, sent, requested });
    };
  }

  #check({ to, entries }: Heard, { asked, sent, requested }: Answer): void {
    const named = new Set<SessionId>([...asked, ...sent]);
    for (const { session, a, b } of entries) {
      const held = named.has(session) ? (to as NodeRun).replica.describe(session) : undefined;
      if (held?.digest.a !== a || held.digest.b !== b) continue;
      const excuse = "repair: an equal copy was requested while it differed";
      if (this.#excuses.use(excuse, requested.includes(session))) continue;
      const does = sent.length > 0 ? "sends" : "asks for";
      const detail = `${to.machine} ${does} ${session}, which both hold alike`;
      this.#simulator.fail("repair in proportion", detail);
    }
  }
}
