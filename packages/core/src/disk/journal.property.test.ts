/**
 * P10 with a journal: whenever the power fails, each session comes back as it was when the disk last
 * confirmed it, or as it was at some time since.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Limits } from "../config.js";
import type { StorageBatch } from "../context.js";
import type { SessionId } from "../ids.js";
import { sessionId, TestNode, TestRuntime } from "../model/node.suite.js";
import { Replica } from "../replica.js";

/** Applies a batch in the order of the real disk, and may stop after any part of it. */
class Disk {
  records = new Map<SessionId, Uint8Array>();
  journal: Uint8Array | undefined;

  after({ puts, removals, journal }: StorageBatch, parts: "records" | "all"): Disk {
    const disk = new Disk();
    disk.records = new Map(this.records);
    for (const { session, bytes } of puts) disk.records.set(session, bytes);
    for (const session of removals) disk.records.delete(session);
    disk.journal = journal === "end" ? undefined : this.journal;
    if (typeof journal !== "object" || parts === "records") return disk;
    disk.journal = new Uint8Array(journal.at + journal.bytes.length + 1);
    disk.journal.set(this.journal?.subarray(0, journal.at) ?? []);
    disk.journal.set(journal.bytes, journal.at);
    return disk;
  }

  /** The digests after a restart, which must be the same after the offline command. */
  restart(): Map<SessionId, string> {
    const runtime = new TestRuntime("a");
    const replica = new Replica(runtime.config, runtime);
    const records = Array.from(this.records, ([session, bytes]) => ({ session, bytes }));
    expect(replica.restore(records, this.journal).damaged).toBe(0);
    return digestsOf(replica);
  }
}

function digestsOf(replica: Replica): Map<SessionId, string> {
  return new Map(Array.from(replica.inspect().copies, ([id, { digest }]) => [id, digest]));
}

const IDS = [0, 1, 2, 3, 4, 5].map(sessionId);
const LIFE = { idleMs: 2_000, clockMarginMs: 500, collectIntervalMs: 500 };

class Machine {
  disk = new Disk();
  readonly node: TestNode;
  /** Every state of the sessions, oldest first. */
  readonly #states: Map<SessionId, string>[] = [new Map()];
  /** The latest state at a moment when the disk had everything. */
  #storedAt = 0;

  constructor(limits: Partial<Limits>) {
    this.node = new TestNode("a", { limits, durability: "disk", hasJournal: true });
  }

  note(): void {
    this.#states.push(digestsOf(this.node.replica));
    if (this.node.replica.health().storage.waiting === 0) this.#storedAt = this.#states.length - 1;
  }

  /** Completes the running batch, and checks recovery from a power cut at each of its stages. */
  endBatch(outcome: "stored" | "failed" | "failed though stored" = "stored"): boolean {
    this.node.pass(0);
    const batch = this.node.batches.shift();
    if (!batch) return false;
    this.note();
    for (const parts of ["records", "all"] as const) this.#check(this.disk.after(batch, parts));
    if (outcome !== "failed") this.disk = this.disk.after(batch, "all");
    if (outcome === "stored") this.node.replica.onPersisted();
    else this.node.replica.onPersistFailed("full");
    return true;
  }

  /**
   * Completes a batch after `ms`. If it was part of a checkpoint, an equally long pause follows.
   */
  endSlowBatch(ms: number): void {
    this.node.pass(ms);
    this.endBatch();
  }

  #check(disk: Disk): void {
    const found = disk.restart();
    for (const id of IDS) {
      expect(this.#states.slice(this.#storedAt).map((state) => state.get(id))).toContain(
        found.get(id),
      );
    }
  }

  /** For this many batches, the disk has no room for its journal. */
  refuseAppends(batchCount: number): void {
    for (let i = 0; i < batchCount; i++) {
      this.node.pass(this.node.replica.health().storage.isFailing ? 1_000 : 0);
      this.endBatch(typeof this.node.batches[0]?.journal === "object" ? "failed" : "stored");
      this.note();
    }
  }

  stop(): void {
    while (this.node.replica.health().storage.isFailing) {
      this.node.pass(1_000);
      this.endBatch();
    }
    const outcome = this.node.wait((ticket) => this.node.replica.store(ticket));
    while (this.endBatch());
    expect(outcome()).toEqual({ kind: "stored", isStored: true });
  }
}

const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ do: fc.constant("write"), n: fc.nat(IDS.length - 1) }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("large"), n: fc.nat(IDS.length - 1) }) },
  { weight: 6, arbitrary: fc.record({ do: fc.constant("stored"), n: fc.constant(0) }) },
  { weight: 6, arbitrary: fc.record({ do: fc.constant("slow"), n: fc.nat(5) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("wait"), n: fc.nat(5) }) },
  fc.record({
    do: fc.constantFrom("failed", "failed though stored", "full", "touch", "destroy"),
    n: fc.nat(IDS.length - 1),
  }),
);

test("P10: a power cut at any moment loses nothing that the disk had confirmed", () => {
  const limits = fc.record({
    journalBytesMax: fc.constantFrom(600, 3_000, 6_000),
    persistBatchBytesMax: fc.constantFrom(100, 900, 8_000, 100_000),
  });
  const steps = fc.array(step, { minLength: 30, maxLength: 80 });
  const property = fc.property(limits, steps, (drawn, all) => {
    const machine = new Machine({ ...LIFE, ...drawn });
    const { node } = machine;
    for (const [count, { do: what, n }] of all.entries()) {
      const isDestroyed = node.replica.get(IDS[n]!, "envelope").status === "destroyed";
      const isWrite = what === "write" || what === "large";
      const value = what === "large" ? `${count}`.padEnd(1_500) : count;
      if (isWrite && !isDestroyed) node.write(n, { [`k${count % 3}`]: value });
      else if (what === "touch") node.replica.touch(IDS[n]!);
      else if (what === "destroy") node.replica.destroy(IDS[n]!);
      // The long wait lets sessions expire and be dropped, so that their ids are reused.
      else if (what === "wait") node.pass(n === 0 ? 700_000 : n * 300);
      else if (what === "full") machine.refuseAppends(n);
      else if (what === "slow") machine.endSlowBatch(1 + 10 * n);
      else if (!isWrite) machine.endBatch(what as "stored");
      machine.note();
    }
    machine.stop();
    expect(machine.disk.journal).toBeUndefined();
    expect(machine.disk.restart()).toEqual(digestsOf(node.replica));
  });
  fc.assert(property, { numRuns: 60 });
});

test("P10: a power cut during any rest of a checkpoint loses no write and no logout", () => {
  // Two of these sessions fill a slice, and all six the journal.
  const machine = new Machine({ journalBytesMax: 100_000 });
  const { node } = machine;
  machine.endBatch();
  for (const n of IDS.keys()) {
    node.write(n, { text: "x".repeat(17_000) });
    machine.endBatch();
  }
  // The first slice stores both of these sessions.
  for (const change of [() => node.replica.destroy(IDS[0]!), () => node.write(1, { views: 1 })]) {
    machine.endSlowBatch(10);
    expect(machine.disk.restart()).toEqual(digestsOf(node.replica));
    change();
    node.pass(0);
    expect(node.batches).toMatchObject([{ puts: [], journal: { at: expect.any(Number) } }]);
    machine.endBatch();
    expect(machine.disk.restart()).toEqual(digestsOf(node.replica));
    node.pass(10);
  }
  while (machine.endBatch());
  expect(machine.disk.journal).toBeUndefined();
  expect(machine.disk.restart()).toEqual(digestsOf(node.replica));
});

test("a write to a large session appends its change, and stores no record", () => {
  const machine = new Machine({});
  machine.node.write(0, { text: "x".repeat(10_000) });
  while (machine.endBatch());
  machine.node.write(0, { views: 1 });
  machine.node.pass(0);
  const [{ puts, journal }] = machine.node.batches as [StorageBatch];
  expect(puts).toEqual([]);
  expect(typeof journal === "object" && journal.bytes.length).toBeLessThan(200);
});

test.each([
  { change: "most of its session", otherBytes: 0, isNamed: false, records: 1 },
  { change: "a small part of its session", otherBytes: 150_000, isNamed: false, records: 0 },
  { change: "after one in the journal", otherBytes: 0, isNamed: true, records: 0 },
])("a large change that is $change stores $records records", ({ otherBytes, isNamed, records }) => {
  const machine = new Machine({ sessionBytesMax: 1_000_000 });
  const { node } = machine;
  node.write(0, { view: "a".repeat(40_000), other: "x".repeat(10_000 + otherBytes) });
  while (machine.endBatch());
  if (isNamed) node.write(0, { views: 1 });
  while (machine.endBatch());
  node.write(0, { view: "b".repeat(40_000) });
  node.pass(0);
  const [{ puts, journal }] = node.batches as [StorageBatch];
  expect(puts).toHaveLength(records);
  const appendedBytes = typeof journal === "object" ? journal.bytes.length : 0;
  expect(Math.round(appendedBytes / 1_000)).toBe(records === 1 ? 0 : 40);
});

test("the journal stays near its limit while every batch has new changes", () => {
  const limits = { journalBytesMax: 50_000, persistBatchBytesMax: 2_000 };
  const node = new TestNode("a", { limits, durability: "disk", hasJournal: true });
  const lengths: number[] = [];
  for (let count = 0; count < 3_000; count++) {
    node.write(count % 40, { count });
    if (count % 4 > 0) continue;
    node.pass(0);
    const { journal } = node.batches.shift()!;
    lengths.push(typeof journal === "object" ? journal.at : 0);
    node.replica.onPersisted();
  }
  expect(Math.max(...lengths)).toBeGreaterThan(45_000);
  expect(Math.max(...lengths)).toBeLessThan(65_000);
});

test("a disk without room for the journal takes records, and gets a journal again later", () => {
  const machine = new Machine({ persistBatchBytesMax: 100 });
  const { node } = machine;
  for (const n of IDS.keys()) {
    node.write(n);
    while (machine.endBatch());
  }
  node.write(0, { views: 1 });
  machine.refuseAppends(12);
  node.write(0, { views: 2 });
  machine.refuseAppends(1);
  expect(node.replica.health().storage).toMatchObject({ isFailing: false, waiting: 0 });
  expect(machine.disk.journal).toBeUndefined();
  expect(machine.disk.restart()).toEqual(digestsOf(node.replica));

  node.pass(5 * 60_000);
  node.write(0, { views: 3 });
  while (machine.endBatch());
  expect(machine.disk.journal).toBeDefined();
});

test("a checkpoint that fails at a stop still counts as stored, because the journal has all", () => {
  const machine = new Machine({});
  machine.node.write(0);
  while (machine.endBatch());
  const outcome = machine.node.wait((ticket) => machine.node.replica.store(ticket));
  machine.endBatch("failed");
  expect(outcome()).toEqual({ kind: "stored", isStored: true });
  expect(machine.disk.restart().has(IDS[0]!)).toBe(true);
});
