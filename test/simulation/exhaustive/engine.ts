/** One real node, which stands for all nodes: it is set to a state, takes a step, and is read. */
import { createHash } from "node:crypto";
import { decodeRecord, encodeRecord } from "../../../packages/core/src/disk/stored-records.js";
import { HLC_ZERO, type NodeId, type WriterId } from "../../../packages/core/src/ids.js";
import type { LocalCommit } from "../../../packages/core/src/local/local-sessions.js";
import type {
  Item,
  StateItem,
  TombstoneItem,
  VersionVector,
} from "../../../packages/core/src/messages.js";
import { sessionId, START_MS, TestRuntime } from "../../../packages/core/src/model/node.suite.js";
import { NO_REPLY_REQUEST } from "../../../packages/core/src/replication/replicated-sessions.js";
import { readSnapshot, type Snapshot } from "../../../packages/core/src/session/document/view.js";
import { PackedRead } from "../../../packages/core/src/session/table/packed-read.js";
import { packItem } from "../../../packages/core/src/wire/items.js";
import { factsIn, textOf } from "./data.js";

export { START_MS };
export const IDLE_MS = 6 * 3_600_000;
export const END_MS = START_MS + 100 * IDLE_MS - 1;

const ID = sessionId(0);
const PEER = "peer" as NodeId;
/** The creator's id lies between the others, since ids break ties and order the parts of a copy. */
const WRITERS = [2e15 + 11, 1e15 + 22, 3e15 + 33] as WriterId[];

/** What can be seen of the session on a node. */
export interface Observed {
  readonly digest: string;
  readonly text: string;
}

/** What a node would find on its disk. */
interface Stored {
  readonly item?: StateItem | TombstoneItem;
  /** An expired copy that a provisional session has replaced. */
  readonly replaced?: StateItem | undefined;
}

/** The session on one node at one moment. */
export interface Copy extends Observed, Stored {
  /** Equal for equal stored records. */
  readonly key: string;
  readonly facts: readonly string[];
  readonly revisions: VersionVector;
  /** When it expires for its users, and the rounded time by which nodes drop it. */
  readonly endMs: number;
  readonly expiresAtMs: number;
  readonly hasFirstExpiry?: boolean | undefined;
}

export const ABSENT: Copy = {
  key: "-",
  digest: "-",
  text: "absent",
  facts: [],
  revisions: [],
  endMs: 0,
  expiresAtMs: 0,
};

/** A node's copy, and the model of what its process remembers. */
export interface NodeState {
  readonly copy: Copy;
  /** The number of its first commit to this copy, counted from 1; or 0. */
  readonly firstSeq: number;
  /** The expiry of the last copy that it wrote to and dropped; or 0. */
  readonly droppedMs: number;
}

export const isSame = (a: Observed, b: Observed): boolean =>
  a.digest === b.digest && a.text === b.text;
export const isDestroyed = ({ item }: Copy): boolean => item?.kind === "tombstone";

export function contrast(a: Observed, b: Observed): string {
  return a.text === b.text ? `two digests for ${a.text}` : `${a.text} and ${b.text}`;
}

const hashOf = (bytes: Uint8Array): string =>
  createHash("sha1").update(bytes).digest().toString("base64", 0, 12);
export const keyOfItem = (item: Item): string => hashOf(packItem(item));

export class Engine {
  /** Whether the last merge dropped the node's copy in favour of a later session. */
  hasDropped = false;
  /** Lists fold their removals early, so that short histories have removal ranges. */
  readonly #runtime = new TestRuntime("a", {
    idleHotBytes: 0,
    limits: { idleMs: IDLE_MS, listRemovalsMax: 1 },
  });
  readonly #core = this.#runtime.components();
  readonly #table = this.#core.sessions.table;
  /** The copy that the table holds, open and unchanged. It need not be loaded again. */
  #loaded: Stored | undefined;

  constructor() {
    Object.assign(this.#runtime, { wantsDigests: () => false, schedule: () => 0 });
    this.#runtime.emit = (event) => {
      if (event.type === "update-refused") throw new Error(event.reason);
      if (event.type === "session-collected") this.hasDropped = true;
      this.#loaded = undefined;
      return 0;
    };
  }

  holds(copy: Copy): boolean {
    return this.#loaded === copy;
  }

  load(copy: Copy): void {
    if (this.holds(copy)) return;
    this.#restart(copy);
    this.open();
    this.#loaded = copy;
  }

  #restart({ item, replaced }: Stored): void {
    const { sessions } = this.#core;
    this.#table.drop(ID, "absolute");
    if (this.#table.tombstone(ID)) this.#table.forgetTombstones([ID]);
    sessions.replaced.takeIfLiveAt(ID, Number.NEGATIVE_INFINITY);
    if (replaced) sessions.replaced.keep(replaced);
    if (item?.kind === "tombstone") this.#table.destroy(ID, item);
    else if (item) this.#table.mergeState(item);
    this.#loaded = undefined;
  }

  open() {
    const session = this.#table.get(ID);
    return session && this.#table.use(session).shown;
  }

  pack(): void {
    this.#runtime.nowMs += END_MS;
    this.#table.tick();
    this.#runtime.nowMs -= END_MS;
    this.#loaded = undefined;
  }

  /** Reads as a request does: without opening a packed session, if core can. */
  read(): Snapshot {
    const sole = this.#table.get(ID)?.soleUpdate;
    const packed = sole && PackedRead.of(sole.update, sole.format);
    return packed ? packed.snapshot() : readSnapshot(this.open());
  }

  observe(value = this.read().value): Observed {
    const digest = this.#table.syncEntryOf(ID)?.digest;
    if (!digest) return ABSENT;
    const text = this.#table.tombstone(ID) ? "destroyed" : textOf(value);
    return { digest: `${digest.a}.${digest.b}`, text };
  }

  /** The session as a restart would show it. `known` caches that by the stored record. */
  store(known: Map<string, Copy>): Copy {
    const whole = this.#table.toItem(ID);
    if (!whole) return ABSENT;
    const { digestKey } = this.#runtime.config;
    const record = encodeRecord(whole, digestKey);
    const replaced = this.#core.sessions.replaced.of(ID);
    const key = hashOf(record) + (replaced ? keyOfItem(replaced) : "");
    let copy = known.get(key);
    if (copy) return (this.#loaded = copy);

    const item = decodeRecord(record, { session: ID, key: digestKey });
    if (typeof item === "string") throw new Error(`A stored record is ${item}.`);
    this.#restart({ item, replaced });
    const lookup = this.#core.local.get(ID, "envelope");
    const state = lookup.status === "held" ? lookup : undefined;
    const expiresAtMs = state?.expiresAtMs ?? Number.POSITIVE_INFINITY;
    const { value } = this.read();
    copy = {
      key,
      item,
      replaced,
      expiresAtMs,
      endMs: Math.min(expiresAtMs, state?.exactEndMs ?? expiresAtMs),
      hasFirstExpiry: state?.hasFirstExpiry,
      revisions: state?.revisions ?? [],
      facts: factsIn(value),
      ...this.observe(value),
    };
    known.set(key, copy);
    return copy;
  }

  merge(item: Item, nowMs: number): void {
    this.#runtime.nowMs = nowMs;
    this.hasDropped = false;
    this.#core.sessions.merge(PEER, item, item.kind === "delta" ? "push" : "audit");
  }

  /** A copy as the smallest possible parts, with one entry each. */
  split(copy: Copy): StateItem[] {
    this.load(copy);
    return this.#table.toParts(ID, 1);
  }

  /** Receives parts as a replica does. Without `last`, another message interrupts them. */
  mergeParts(early: readonly StateItem[], last: StateItem | undefined, nowMs: number): void {
    const { parts } = this.#core.sessions;
    for (const part of early)
      parts.keep(PEER, { type: "sync", request: NO_REPLY_REQUEST, items: [{ ...part }] });
    const items = last ? [{ ...last }] : [];
    const gathered = parts.take(PEER, { type: "sync", request: 1, items }) ?? [];
    for (const item of [...gathered, ...items]) this.merge(item, nowMs);
  }

  /** Takes on the identity and the memory of a node, for its next commit. */
  become(node: number, { firstSeq, droppedMs }: NodeState, nowMs: number): void {
    const { context, sessions } = this.#core;
    this.#runtime.nowMs = nowMs;
    context.config = { ...context.config, writer: WRITERS[node]! };
    sessions.hlc = HLC_ZERO;
    this.#table.get(ID)?.markWithdrawnBefore(firstSeq);
    this.#table.wasThisCopyDropped = ({ createdAtMs }) => createdAtMs < droppedMs;
    // Healthy nodes drop an expired copy within `goneAfterMs` of each other.
    this.#table.hasDropped = this.#table.hasJustDropped = () => droppedMs > 0;
  }

  /** Returns what the node sends to its peers, if anything. */
  commit(change: LocalCommit | "destroy", forgets: boolean): Item | undefined {
    const { context, local, pusher } = this.#core;
    const pushed: Item[] = [];
    pusher.push = (item) => pushed.push(item);
    Object.assign(context.limits, { deletedNamesMax: forgets ? 0 : Number.POSITIVE_INFINITY });
    if (change === "destroy") local.destroy(ID, {});
    else local.commit(ID, change);
    local.commitRenewals();
    return pushed.at(-1);
  }
}
