/**
 * The floor of a read and an acknowledged write: the product's frames, Yjs bytes and strict parsers
 * around the least state that merges. It writes top-level scalars only, and has no expiry, limits,
 * events, log or repair.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { WebSocket } from "ws";
import { HLC_ZERO, hlcAfter, type SessionId, type WriterId } from "../../packages/core/src/ids.js";
import type { Item } from "../../packages/core/src/messages.js";
import { encodeAppended } from "../../packages/core/src/session/codec.js";
import { decodeFrame, encodeMessage } from "../../packages/core/src/wire.js";
import { sampleSession } from "./workload.js";

const WRITER = (2 ** 52) as WriterId;

type Value = Record<string, unknown>;

interface FloorSession {
  readonly value: Value;
  rev: number;
  clock: number;
}

/** A writer in this process, and a peer in another. */
export class Floor {
  readonly ids: readonly SessionId[];
  readonly #peer = fork(fileURLToPath(new URL("./floor-peer.ts", import.meta.url)));
  readonly #sessions = new Map<SessionId, FloorSession>();
  readonly #waiting: (() => void)[] = [];
  #socket: WebSocket | undefined;
  #unsent: Item[] = [];
  #hlc = HLC_ZERO;
  #sentSeq = 0;
  #ackedSeq = 0;

  constructor(count: number) {
    this.ids = Array.from({ length: count }, (_, i) => String(i).padStart(22, "A") as SessionId);
    for (const id of this.ids) this.#sessions.set(id, { value: sampleSession(), rev: 0, clock: 0 });
  }

  get pids(): number[] {
    return [process.pid, this.#peer.pid as number];
  }

  async connect(): Promise<this> {
    const [port] = (await once(this.#peer, "message")) as [number];
    this.#socket = new WebSocket(`ws://127.0.0.1:${port}`, { perMessageDeflate: false });
    this.#socket.on("message", (frame: Buffer) => {
      const ack = decodeFrame(frame);
      if (ack.type !== "ack") throw new Error(`expected an ack, got ${ack.type}`);
      for (const resolve of this.#waiting.splice(0, ack.seq - this.#ackedSeq)) resolve();
      this.#ackedSeq = ack.seq;
    });
    await once(this.#socket, "open");
    return this;
  }

  read(id: SessionId): Value {
    return copyOf(this.#sessions.get(id)?.value) as Value;
  }

  /** Sends the attributes that differ, and resolves when the peer has them. */
  commit(id: SessionId, value: Value): Promise<void> {
    const session = this.#sessions.get(id) as FloorSession;
    const hlc = (this.#hlc = hlcAfter(Date.now(), this.#hlc));
    const entries = [];
    for (const name in value) {
      if (isEqual(value[name], session.value[name])) continue;
      session.value[name] = value[name];
      entries.push([`/${name}`, hlc, value[name]]);
    }
    const update = encodeAppended({ writer: WRITER, index: session.clock, entries });
    session.clock += entries.length;
    const rev = ++session.rev;
    const commit = { author: WRITER, rev, seen: [WRITER, rev], hlc, update };
    if (this.#unsent.length === 0) setImmediate(() => this.#flush());
    this.#unsent.push({ kind: "delta", session: id, fields: {}, commit });
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async stop(): Promise<void> {
    this.#socket?.terminate();
    const exit = once(this.#peer, "exit");
    this.#peer.disconnect();
    await exit;
  }

  #flush(): void {
    const items = this.#unsent;
    const fromSeqExclusive = this.#sentSeq;
    const toSeqInclusive = (this.#sentSeq += items.length);
    this.#unsent = [];
    this.#socket?.send(encodeMessage({ type: "push", fromSeqExclusive, toSeqInclusive, items }));
  }
}

function copyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  const copy: Value = { ...value };
  for (const name in copy) if (typeof copy[name] === "object") copy[name] = copyOf(copy[name]);
  return copy;
}

function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== "object" || typeof b !== "object" || !a || !b) return a === b;
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  }
  for (const name in a) if (!isEqual((a as Value)[name], (b as Value)[name])) return false;
  return Object.keys(a).length === Object.keys(b).length;
}
