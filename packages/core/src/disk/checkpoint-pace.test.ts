/** The pace of a checkpoint, on a disk whose flushes take a given time. */
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../config.js";
import type { StorageBatch } from "../context.js";
import { TestNode } from "../model/node.suite.js";

const SESSION_BYTES = 4_000;
const SESSION_COUNT = 400;
/** The most records in a small checkpoint batch: eight sessions, plus the record of members. */
const SMALL_SLICE_COUNT = 9;
const { persistBatchBytesMax, persistRetryMs } = DEFAULT_LIMITS;

interface Slice {
  readonly count: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A node whose journal has just become full, of nearly `SESSION_COUNT` new sessions. */
class Machine {
  readonly node: TestNode;
  readonly slices: Slice[] = [];
  journalBytes = 0;
  isEnded = false;
  isRefused = (_batch: StorageBatch): boolean => false;
  #running: { batch: StorageBatch; fromMs: number; toMs: number } | undefined;
  #writeCount = 0;

  constructor(public flushMs: number) {
    const limits = { journalBytesMax: SESSION_COUNT * SESSION_BYTES };
    this.node = new TestNode("a", { limits, durability: "disk", hasJournal: true });
    for (let n = 0; ; n++) {
      this.node.write(n % SESSION_COUNT, { text: String(n).padEnd(SESSION_BYTES) });
      this.node.pass(0);
      while (this.node.batches[0]?.puts.length === 0) this.#finish(this.node.batches.shift()!);
      if (this.node.batches.length > 0) break;
    }
  }

  /** Changes the next of the first `among` sessions. */
  write(among = SESSION_COUNT, bytes = 0): void {
    const count = this.#writeCount++;
    this.node.write(count % among, { small: String(count).padEnd(bytes) });
  }

  /** Runs until `isDone`, and calls `each` once a millisecond. Returns the time that passed. */
  run(isDone = () => this.isEnded, each = (_ms: number) => {}): number {
    for (let ms = 0; ; ms++) {
      if (ms === 300_000) throw new Error("it never ends");
      if (isDone()) return ms;
      each(ms);
      this.node.pass(0);
      this.#start();
      this.node.pass(1);
      if (this.#running && this.node.nowMs >= this.#running.toMs) {
        const { batch, fromMs, toMs } = this.#running;
        this.#running = undefined;
        if (this.isRefused(batch)) this.node.replica.onPersistFailed("full");
        else this.#finish(batch, { count: batch.puts.length, fromMs, toMs });
      }
    }
  }

  untilRest(): void {
    this.run(() => this.slices.length > 0);
    expect(this.node.batches).toEqual([]);
  }

  /** Returns the time until all is stored. */
  stop(): number {
    const outcome = this.node.wait((ticket) => this.node.replica.store(ticket));
    const ms = this.run(() => outcome() !== undefined);
    expect([outcome(), this.isEnded]).toEqual([{ kind: "stored", isStored: true }, true]);
    return ms;
  }

  /** The time between each slice and the next. */
  get rests(): number[] {
    return this.slices.slice(1).map(({ fromMs }, at) => fromMs - this.slices[at]!.toMs);
  }

  get storedCount(): number {
    return this.slices.reduce((sum, { count }) => sum + count, 0);
  }

  /** LMDB flushes twice, and the journal once. */
  #start(): void {
    const batch = this.#running ? undefined : this.node.batches.shift();
    if (!batch) return;
    const flushes = 2 * Number(batch.puts.length > 0) + Number(batch.journal !== undefined);
    const fromMs = this.node.nowMs;
    this.#running = { batch, fromMs, toMs: fromMs + flushes * this.flushMs };
  }

  #finish({ journal }: StorageBatch, slice?: Slice): void {
    if (slice?.count) this.slices.push(slice);
    if (journal === "end") this.isEnded = true;
    else if (journal) this.journalBytes = journal.at + journal.bytes.length;
    this.node.replica.onPersisted();
  }
}

/** The time of a checkpoint with full batches, no rests and no writes. */
const urgentMs = (flushMs: number): number =>
  (2 * Math.ceil((SESSION_COUNT * SESSION_BYTES) / persistBatchBytesMax) + 1) * flushMs;

test.each([2, 20])("with flushes of %i ms, each small slice has a rest of its length", (ms) => {
  const machine = new Machine(ms);
  machine.run();
  expect(Math.max(...machine.slices.map(({ count }) => count))).toBe(SMALL_SLICE_COUNT);
  expect(new Set(machine.rests)).toEqual(new Set([2 * ms]));
});

test("P10: a write during a rest is appended at once, without a slice", () => {
  const machine = new Machine(10);
  machine.untilRest();
  machine.write();
  machine.node.pass(0);
  expect(machine.node.batches).toMatchObject([{ puts: [], journal: { at: machine.journalBytes } }]);
});

test("one slice that hangs gets a short rest, and the later slices are small again", () => {
  const machine = new Machine(30_000);
  machine.run(() => machine.slices.length === 1);
  machine.flushMs = 2;
  machine.run();
  expect(Math.max(...machine.rests)).toBeLessThanOrEqual(persistRetryMs);
  expect(machine.slices.filter(({ count }) => count > SMALL_SLICE_COUNT)).toHaveLength(1);
});

test("a stop during a rest stores the remainder at once, in full batches", () => {
  const machine = new Machine(10);
  machine.untilRest();
  expect(machine.stop()).toBeLessThanOrEqual(urgentMs(10));
});

test("under heavy writes, a checkpoint stores each session about twice at most", () => {
  const machine = new Machine(5);
  machine.run(undefined, () => machine.write());
  expect(machine.storedCount).toBeLessThan(2.2 * SESSION_COUNT);
});

test("writes to other sessions during a checkpoint do not add to what a stop must store", () => {
  const machine = new Machine(10);
  let n = SESSION_COUNT;
  machine.run(
    () => machine.slices.length === 10,
    (ms) => ms % 2 === 0 && machine.node.write(n++),
  );
  machine.run(() => machine.node.replica.health().storage.waiting === 0);
  const before = machine.storedCount;
  machine.stop();
  expect(machine.storedCount - before).toBeLessThan(SESSION_COUNT);
});

test("P7: a journal that keeps growing during a checkpoint stays below twice its limit", () => {
  const machine = new Machine(10);
  const limit = machine.journalBytes;
  machine.run(undefined, () => machine.write(1, 4_000));
  expect(machine.journalBytes / limit).toBeGreaterThan(1.5);
  expect(machine.journalBytes / limit).toBeLessThan(2);
});

test("on a disk so slow that slices make writes late, a checkpoint ends in full batches", () => {
  const machine = new Machine(250);
  expect(machine.run()).toBeLessThanOrEqual(10_000 + urgentMs(250));
});

test("P10: if the disk fills during a rest, the writes wait only for an urgent checkpoint", () => {
  const machine = new Machine(10);
  machine.untilRest();
  machine.isRefused = ({ journal }) => typeof journal === "object";
  machine.write();
  const isStored = () => machine.node.replica.health().storage.waiting === 0;
  expect(machine.run(isStored)).toBeLessThanOrEqual(2 * persistRetryMs + 60 + urgentMs(10));
  expect(machine.isEnded).toBe(true);
});

test("a disk that fails during a rest is tried once a second, and the checkpoint goes on", () => {
  const machine = new Machine(10);
  machine.untilRest();
  machine.isRefused = () => true;
  machine.write();
  const untilMs = machine.node.nowMs + 5 * persistRetryMs;
  machine.run(() => machine.node.nowMs === untilMs);
  expect(machine.node.eventsOf("persist-failed")).toHaveLength(5);
  machine.isRefused = () => false;
  machine.run();
  expect(machine.node.replica.health().storage).toMatchObject({ isFailing: false, waiting: 0 });
});
