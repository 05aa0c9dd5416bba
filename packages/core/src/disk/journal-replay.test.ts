/** Replaying a journal that has lost some of its writes. */
import { expect, test } from "vitest";
import type { SessionId } from "../ids.js";
import type { StateItem } from "../messages.js";
import { sessionId, TestNode, TestRuntime } from "../model/node.suite.js";
import { documentWithGap } from "../model/trio.suite.js";
import { Replica } from "../replica.js";
import { positionBetween, slotIdOf, slotKey } from "../session/document/keys.js";
import { slotPayload } from "../session/document/values.js";
import { DELETIONS_DISCARDED } from "../session/life/deleted-names.js";
import { encodeEntry, readJournal, type Write } from "./journal-format.js";
import { JournalReplay } from "./journal-replay.js";
import { decodeRecord, encodeRecord } from "./stored-records.js";

const KEY = [7, 9] as const;
const ID = sessionId(0);

/** The journal's writes of one session: its first record, and a change for each later step. */
function writesOf(...steps: ((node: TestNode) => unknown)[]) {
  const node = new TestNode("a", { durability: "disk", hasJournal: true });
  const file = new Uint8Array(65_536);
  for (const step of [() => node.write(0, { text: "x".repeat(1_000), views: 0 }), ...steps]) {
    step(node);
    for (node.pass(0); node.batches.length > 0; node.pass(0)) {
      const { journal } = node.batches.shift()!;
      if (typeof journal === "object") file.set(journal.bytes, journal.at);
      node.replica.onPersisted();
    }
  }
  const { writes } = readJournal(file, KEY);
  return { writes: writes.filter(({ name }) => name === ID) };
}

const view = (views: number) => (node: TestNode) => node.write(0, { views });
const recordOf = (write: Write | undefined) => (write && "record" in write ? write.record : null)!;

/** Ends a journal with these writes offline, and starts a node on the result. */
function replay(writes: readonly Write[], stored: [SessionId, Uint8Array][] = []) {
  const records = new Map(stored);
  const file = new Uint8Array([...encodeEntry(writes, 0, KEY), 0]);
  const journal = new JournalReplay(file, KEY);
  for (const { name, record } of Array.from(journal.records((each) => records.get(each)))) {
    if (record) records.set(name, record);
    else records.delete(name);
  }
  const { damagedCount } = journal;
  const runtime = new TestRuntime("a");
  const replica = new Replica(runtime.config, runtime);
  replica.restore(Array.from(records, ([session, bytes]) => ({ session, bytes })));
  const read = replica.read(ID);
  const views = read.status === "found" ? read.value["views"] : read.status;
  const expiresAtMs = read.status === "found" ? read.expiresAtMs : 0;
  return { records, damagedCount, views, expiresAtMs };
}

test.each([
  { kept: [0, 1, 2, 3], views: 3, damagedCount: 0 },
  { kept: [0, 1, 1, 2], views: 2, damagedCount: 0 },
  { kept: [0, 1, 3], views: 1, damagedCount: 1 },
  { kept: [1, 2, 3], views: "absent", damagedCount: 1 },
])("P10: the entries $kept give $views, with $damagedCount damaged", ({ kept, ...expected }) => {
  const { writes } = writesOf(view(1), view(2), view(3));
  expect(replay(kept.map((at) => writes[at]!))).toMatchObject(expected);
});

test("P10: a touch is replayed, and is damage if it follows a lost change", () => {
  const touch = (node: TestNode) => {
    node.nowMs += node.config.limits.idleMs / 2;
    node.replica.touch(ID);
    node.pass(5_000);
  };
  const [first, change, touched] = writesOf(view(1), touch).writes as [Write, Write, Write];
  const [before, after] = [replay([first, change]), replay([first, change, touched])];
  expect(after).toMatchObject({ views: 1, damagedCount: 0 });
  expect(after.expiresAtMs).toBeGreaterThan(before.expiresAtMs);
  expect(replay([first, touched])).toMatchObject({ views: 0, damagedCount: 1 });
});

test("P10: a move of a missing list element, which version 0.17 accepted, is no damage", () => {
  const fields = new Map([[DELETIONS_DISCARDED, { join: "max", value: 1 } as const]]);
  const forget = (node: TestNode) => node.replica.commit(ID, { operations: [], fields });
  const move = (node: TestNode) => {
    const key = slotKey("/cart", slotIdOf(node.config.writer, 0));
    const payload = slotPayload(positionBetween(undefined, undefined), "tea");
    node.replica.commit(ID, { operations: [{ kind: "repeat", key, payload, role: undefined }] });
  };
  expect(replay(writesOf(forget, move, view(1)).writes)).toMatchObject({
    views: 1,
    damagedCount: 0,
  });
});

test("P10: changes apply to the stored record if the journal has none", () => {
  const [first, ...changes] = writesOf(view(1), view(2)).writes;
  expect(replay(changes, [[ID, recordOf(first)]])).toMatchObject({ views: 2, damagedCount: 0 });
});

test("P10: a stored record that cannot be read is left as it is", () => {
  const [, ...changes] = writesOf(view(1)).writes;
  const unreadable = new Uint8Array([1, 2, 3]);
  expect(replay(changes, [[ID, unreadable]]).records.get(ID)).toBe(unreadable);
});

test.each([
  ["malformed", Uint8Array.of(1, 2, 3)],
  ["incomplete", documentWithGap()],
])("P10: a stored document that is %s does not become an empty one", (_name, update) => {
  const [first, change] = writesOf(view(1)).writes;
  const state = decodeRecord(recordOf(first), { session: ID, key: KEY }) as StateItem;
  const record = encodeRecord({ ...state, update }, KEY);
  expect(replay([change!], [[ID, record]]).records.get(ID)).toEqual(record);
});

test("P3: changes do not revive a session whose stored record is its tombstone", () => {
  const [, change, tombstone] = writesOf(view(1), (node) => node.replica.destroy(ID)).writes;
  const { views, damagedCount } = replay([change!], [[ID, recordOf(tombstone)]]);
  expect([views, damagedCount]).toEqual(["destroyed", 0]);
});

test("P10: a removal in the journal removes the stored record, and is no damage", () => {
  const [first] = writesOf().writes;
  const result = replay([{ name: ID, record: undefined }], [[ID, recordOf(first)]]);
  expect(result).toMatchObject({ views: "absent", damagedCount: 0 });
});

test("P3: the changes of a later session with the same id leave an earlier one alone", () => {
  const [first, change] = writesOf(view(1)).writes;
  if (!change || "record" in change) throw new Error("no change was appended");
  const changes = change.changes.map(({ envelope, commit }) => ({
    commit,
    envelope: { ...envelope, createdAtMs: envelope.createdAtMs + 1 },
  }));
  expect(replay([first!, { name: ID, changes }])).toMatchObject({ views: 0, damagedCount: 0 });
});
