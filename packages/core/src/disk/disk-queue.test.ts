/** The order of disk writes and when they count as durable, tested with a disk that can fail. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type Durability, type Limits } from "../config.js";
import type { StorageBatch } from "../context.js";
import type { EventBody } from "../events.js";
import { HLC_ZERO, SESSION_ID_LENGTH, type SessionId } from "../ids.js";
import type { StateItem } from "../messages.js";
import { START_MS, TestNode, TestRuntime, writerOf } from "../model/node.suite.js";
import type { Persister } from "./persister.js";
import { createEnvelope } from "../session/life/envelope.js";
import type { SessionTable } from "../session/table/table.js";
import type { DiskQueue } from "./disk-queue.js";
import { decodeRecord } from "./stored-records.js";

const named = (name: string): SessionId => name.padEnd(SESSION_ID_LENGTH, "_") as SessionId;
const nameOf = (session: SessionId): string => session.replaceAll("_", "");

/** A session table with a fake disk. Each session's idle time serves as its version number. */
class Bench {
  readonly diskQueue: DiskQueue;
  readonly held = new Map<string, number>();
  readonly disk = new Map<string, number>();
  readonly delays: number[] = [];
  readonly events: EventBody[];
  readonly batches: StorageBatch[];
  readonly #runtime: TestRuntime;
  readonly #table: SessionTable;
  readonly #persister: Persister;

  constructor(limits: Partial<Limits> = {}, durability: Durability = "disk") {
    const runtime = (this.#runtime = new TestRuntime("a", { limits, durability }));
    runtime.schedule = (_timer, delayMs) => this.delays.push(delayMs);
    this.events = runtime.events;
    this.batches = runtime.batches;
    const { diskQueue, sessions, persister } = runtime.components();
    this.diskQueue = diskQueue;
    this.#table = sessions.table;
    this.#persister = persister;
  }

  /** The names in the batch under way. */
  get writing(): string[] | undefined {
    return this.batches[0]?.puts.map(({ session }) => nameOf(session));
  }

  change(name: string, options: { isUrgent?: boolean } = {}): void {
    const idleMs = (this.held.get(name) ?? 0) + 1;
    const stamp = { hlc: HLC_ZERO, writer: writerOf("a") };
    this.forget(name);
    this.held.set(name, idleMs);
    this.#table.create(
      named(name),
      createEnvelope({ nowMs: START_MS, idleMs, absoluteMs: 1e6, stamp }),
    );
    if (options.isUrgent !== false) this.diskQueue.prioritize(named(name));
  }

  forget(name: string): void {
    this.held.delete(name);
    this.#table.drop(named(name), "absolute");
  }

  /** The timer that is due fires. */
  fire(): void {
    if (this.delays.shift() !== undefined) this.#persister.fire();
  }

  /** Completes or fails the running batch. Returns false if there is none. */
  end(isWell = true): boolean {
    const batch = this.batches.shift();
    if (!batch) return false;
    const half = isWell ? batch.puts : batch.puts.slice(0, batch.puts.length / 2);
    for (const { session, bytes } of half) {
      const item = decodeRecord(bytes, { session, key: this.#runtime.config.digestKey });
      this.disk.set(nameOf(session), (item as StateItem).envelope.idleMs);
    }
    if (isWell) for (const session of batch.removals) this.disk.delete(nameOf(session));
    if (isWell) this.#persister.onPersisted();
    else this.#persister.failed("full");
    return true;
  }

  settle(): void {
    for (let i = 0; i < 1_000 && (this.batches.length > 0 || this.delays.length > 0); i++) {
      if (!this.end()) this.fire();
    }
  }
}

/** The size of one test session in a batch. */
const RECORD_BYTES = (() => {
  const bench = new Bench();
  bench.change("a");
  bench.fire();
  return SESSION_ID_LENGTH + bench.batches[0]!.puts[0]!.bytes.length;
})();

describe("writing to storage", () => {
  test("the changes of one iteration make one batch, which waits for no timer", () => {
    const bench = new Bench();
    for (const name of ["a", "b", "a"]) bench.change(name);
    expect(bench.delays).toEqual([0]);
    bench.fire();
    expect(bench.writing).toEqual(["a", "b"]);
  });

  test("a session that the node no longer holds is removed", () => {
    const bench = new Bench();
    bench.change("a");
    bench.settle();
    bench.forget("a");
    bench.settle();
    expect([...bench.disk]).toEqual([]);
  });

  test("awaited changes go first, and a batch stays within its bound", () => {
    const bench = new Bench({ persistBatchBytesMax: RECORD_BYTES + 1 });
    for (const name of ["bulk1", "bulk2", "bulk3"]) bench.change(name, { isUrgent: false });
    bench.change("wanted");
    bench.fire();
    expect(bench.writing).toEqual(["wanted", "bulk1"]);
    bench.settle();
    expect(bench.disk.size).toBe(4);
  });

  test("while one batch is written no other begins, and then the next begins at once", () => {
    const bench = new Bench();
    bench.change("a");
    bench.fire();
    bench.change("b");
    expect(bench.delays).toEqual([]);
    expect(bench.batches.length).toBe(1);
    bench.end();
    expect(bench.batches.length).toBe(1);
    expect(bench.writing).toEqual(["b"]);
  });

  test("the next batch is delayed again when no request waits for the disk", () => {
    const bench = new Bench({}, "memory");
    bench.change("a");
    bench.fire();
    bench.change("b");
    bench.end();
    expect(bench.batches.length).toBe(0);
    expect(bench.delays).toEqual([DEFAULT_LIMITS.persistDelayMs]);
  });

  test("nothing is stored without storage", () => {
    const bench = new Bench({}, "none");
    bench.change("a");
    expect(bench.delays).toEqual([]);
    expect(bench.diskQueue.status.waiting).toBe(0);
  });

  test("a failed batch is retried after a delay with the current state", () => {
    const bench = new Bench();
    bench.change("a");
    bench.fire();
    bench.change("a");
    bench.end(false);
    expect(bench.delays).toEqual([DEFAULT_LIMITS.persistRetryMs]);
    expect(bench.diskQueue.status).toMatchObject({ isFailing: true, waiting: 2 });
    bench.settle();
    expect([...bench.disk]).toEqual([["a", 2]]);
    expect(bench.diskQueue.status).toMatchObject({ isFailing: false, waiting: 0 });
    expect(bench.events.map(({ type }) => type)).toContain("persist-failed");
  });
});

test("P1: a failed end of the journal holds up no acknowledgement, because it had no change", () => {
  const { diskQueue } = new Bench();
  diskQueue.write({ puts: [], removals: [], journal: "end" }, [...diskQueue.takeNames()], 0);
  diskQueue.failed("full");
  expect(diskQueue.isDurable(diskQueue.ackPoint)).toBe(true);
});

test.each([
  { hasJournal: true, count: 2 },
  { hasJournal: false, count: undefined },
])(
  "P10: keeps each change of a session only for a journal ($hasJournal)",
  ({ hasJournal, count }) => {
    const { diskQueue } = new TestRuntime("a", { durability: "disk", hasJournal }).components();
    const stamp = { hlc: HLC_ZERO, writer: writerOf("a") };
    for (const idleMs of [1, 2]) {
      const envelope = createEnvelope({ nowMs: START_MS, idleMs, absoluteMs: 1e6, stamp });
      diskQueue.changed(named("a"), { envelope, commit: undefined });
    }
    expect(diskQueue.takeChanges(named("a"))?.length).toBe(count);
  },
);

test("P10: a point is durable exactly when all earlier urgent changes are on disk", () => {
  const step = fc.oneof(
    fc.record({ do: fc.constant("change"), name: fc.constantFrom("a", "b", "c", "d", "e", "f") }),
    fc.record({ do: fc.constant("bulk"), name: fc.constantFrom("a", "b", "g", "h") }),
    fc.record({ do: fc.constant("prioritize"), name: fc.constantFrom("a", "b", "g", "h") }),
    fc.record({ do: fc.constant("fire"), name: fc.constant("") }),
    fc.record({ do: fc.constantFrom("end", "end", "fail"), name: fc.constant("") }),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 80 }), fc.integer({ min: 1, max: 4 }), (steps, max) => {
      const bench = new Bench({ persistBatchBytesMax: max * RECORD_BYTES });
      const promised: { point: number; name: string; value: number }[] = [];
      const promise = (name: string): void => {
        const value = bench.held.get(name);
        if (value !== undefined) promised.push({ point: bench.diskQueue.ackPoint, name, value });
      };
      const check = (): void => {
        for (const { point, name, value } of promised) {
          if (!bench.diskQueue.isDurable(point)) continue;
          expect(bench.disk.get(name) ?? 0).toBeGreaterThanOrEqual(value);
        }
      };
      for (const { do: what, name } of steps) {
        if (what === "change") bench.change(name);
        if (what === "bulk") bench.change(name, { isUrgent: false });
        if (what === "prioritize") bench.diskQueue.prioritize(named(name));
        if (what === "change" || what === "prioritize") promise(name);
        if (what === "fire") bench.fire();
        if (what === "end") bench.end();
        if (what === "fail") bench.end(false);
        check();
      }
      bench.settle();
      check();
      expect(promised.every(({ point }) => bench.diskQueue.isDurable(point))).toBe(true);
      expect(bench.disk).toEqual(bench.held);
    }),
    { numRuns: 300 },
  );
});

test.each([
  { writes: 1, isStored: true },
  { writes: 100, isStored: false },
])(
  "P7: the last flush reports isStored: $isStored when the app writes during $writes of its batches",
  ({ writes, isStored }) => {
    const node = new TestNode("a", { durability: "memory" });
    node.write(0);
    const outcome = node.wait((ticket) => node.replica.store(ticket));
    for (let n = 1; !outcome(); n++) {
      if (n <= writes) node.write(n);
      node.replica.onPersisted();
    }
    expect(outcome()).toEqual({ kind: "stored", isStored });
    expect(node.replica.status().storage.waiting === 0).toBe(isStored);
  },
);

test.each([
  { disk: "has everything", end: "onPersisted", isStored: true },
  { disk: "fails", end: "onPersistFailed", isStored: false },
] as const)("P7: the last flush ends at once if the disk $disk", ({ end, isStored }) => {
  const node = new TestNode("a", { durability: "disk" });
  node.write(0);
  node.pass(0);
  node.replica[end]("full");
  expect(node.wait((ticket) => node.replica.store(ticket))()).toEqual({ kind: "stored", isStored });
  expect(node.batches).toHaveLength(1);
});

test("P7: the last flush waits for all batches, although no request waits for them", () => {
  const node = new TestNode("a", { durability: "memory", limits: { persistBatchBytesMax: 1 } });
  for (const n of [0, 1, 2]) node.write(n);
  const outcome = node.wait((ticket) => node.replica.store(ticket));
  while (!outcome()) node.replica.onPersisted();
  expect(node.replica.status().storage.waiting).toBe(0);
});
