/** Reading a packed session gives the same value and the same diff as reading it unpacked. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { WriterId } from "../../ids.js";
import { sessionId, TestNode } from "../../model/node.suite.js";
import { encodeCommit, encodeDocument, type UpdateFormat } from "../document/codec.js";
import { declareCounter, diff, differenceOf } from "../document/diff.js";
import { rangesSlotId, slotIdOf, SlotRanges } from "../document/keys.js";
import { Mesh, stepsArbitrary } from "../model/mesh.suite.js";
import { type ActionName, ACTIONS } from "../model/requests.suite.js";
import type { Live } from "../model/table.suite.js";
import { PackedBase, PackedRead } from "./packed-read.js";
import { SessionDocument } from "../document/document.js";
import { atomic, rangesPayload } from "../document/values.js";
import type { Snapshot } from "../document/view.js";

const LIMITS = { bytesMax: 1e6, rules: { groups: [], isExempt: () => false } };

/** Changes one of the objects, lists and bytes that a read has handed out. */
function change({ base }: Snapshot, [where, what]: readonly [number, number]): void {
  const target = base.handedOut[where % base.handedOut.length] as Live;
  const [first = "a"] = Object.keys(target);
  if (target instanceof Uint8Array) target[0] = 9;
  else if (Array.isArray(target))
    [() => target.push(1), () => target.shift(), () => target.reverse()][what % 3]!();
  else if (what % 3 === 0) delete target[first];
  else if (what % 3 === 1) target["new"] = { n: 1 };
  else
    Object.defineProperty(target, first, {
      value: structuredClone(target[first]) ?? 1,
      enumerable: true,
    });
}

/** Returns whether the update could be read packed. */
function expectSame(update: Uint8Array, format: UpdateFormat, dice: [number, number]): boolean {
  const packed = PackedRead.of(update, format)?.snapshot();
  if (!packed) return false;
  const document = SessionDocument.create();
  document.apply(update, format);
  const open = document.read();
  expect(JSON.stringify(packed.value)).toBe(JSON.stringify(open.value));
  expect(packed.base.handedOut).toEqual(open.base.handedOut);
  expect(diff(packed.base, packed.value, LIMITS)).toEqual([]);
  for (const snapshot of [packed, open]) change(snapshot, dice);
  expect(diff(packed.base, packed.value, LIMITS)).toEqual(diff(open.base, open.value, LIMITS));
  return true;
}

const DICE = fc.tuple(fc.nat(20), fc.nat(2));

test("both paths agree on the documents of concurrent requests", () => {
  const counts = { packed: 0, opened: 0 };
  const steps = stepsArbitrary(Object.keys(ACTIONS) as ActionName[], 60);
  const property = fc.property(steps, fc.nat(1), DICE, (all, removalsMax, dice) => {
    const mesh = new Mesh(3, true);
    mesh.removalsMax = removalsMax;
    for (const step of all) {
      mesh.step(step);
      if (step.do !== "commit" && step.do !== "exchange") continue;
      const { document } = mesh.replicas[step.who % 3]!;
      counts[expectSame(document.encode(), 2, dice) ? "packed" : "opened"] += 1;
    }
  });
  fc.assert(property, { numRuns: 200 });
  expect(counts.packed).toBeGreaterThan(5 * counts.opened);
});

const WRITER = 5 as WriterId;
const SLOTS = [0, 1].map((index) => `~@${slotIdOf(WRITER, index)}`);
const FIRST_REMOVED = new SlotRanges();
FIRST_REMOVED.add(WRITER, 0, 1);
const CONTENT = fc.constantFrom<unknown>(
  1,
  "é",
  null,
  [1],
  [2],
  [4, [2, 1, [2]]],
  [10],
  Uint8Array.of(1),
);

/** Entries beneath `key` that mostly fit each other, with any clocks and roles. */
function entriesAt(key: string, depth: number): fc.Arbitrary<unknown[][]> {
  const isSlot = /~@\w+$/.test(key);
  const own = (payload: fc.Arbitrary<unknown>, at = key) =>
    fc
      .tuple(fc.constantFrom(1, 2, 2, 2, 2, 3), payload, fc.constantFrom(0, 0, 0, 1, 2), fc.nat(1))
      .map(([hlc, content, role, position]) => {
        const stored = isSlot && at === key ? [5, `a${position}`, content] : content;
        return [
          content === undefined ? [at, hlc] : role ? [at, hlc, stored, role] : [at, hlc, stored],
        ];
      });
  const all = (...parts: fc.Arbitrary<unknown[][]>[]) =>
    fc.tuple(...parts).map((each) => each.flat());
  const rarely = (usual: fc.Arbitrary<unknown>) =>
    fc.oneof({ weight: 8, arbitrary: usual }, CONTENT, fc.constant(undefined));
  const leaves = [own(CONTENT), own(fc.constant(undefined)), fc.constant<unknown[][]>([])];
  if (depth === 0) return fc.oneof(...leaves);
  const beneath = (steps: string[]) => steps.map((step) => entriesAt(key + step, depth - 1));
  const totals = rarely(fc.tuple(fc.constant(6), fc.nat(3), fc.nat(3)));
  const maybe = (part: fc.Arbitrary<unknown[][]>) => fc.option(part, { freq: 2, nil: [] });
  const ranges = own(fc.constant(rangesPayload(FIRST_REMOVED)), `${key}~@${rangesSlotId(WRITER)}`);
  const counter = [own(fc.nat(9), `${key}~=`), own(totals, `${key}~+5`), own(totals, `${key}~-5`)];
  return fc.oneof(
    ...leaves,
    all(own(CONTENT), maybe(own(CONTENT))),
    all(own(rarely(fc.constant([1]))), ...beneath(["/a", "/__proto__"])),
    all(own(rarely(fc.constant([2]))), ...beneath(SLOTS), maybe(ranges)),
    all(fc.oneof(...leaves), ...counter.map(maybe)),
  );
}

test(
  "both paths agree on any entries, also on those that no request would write",
  { tags: "unsampled" },
  () => {
    const counts = { packed: 0, opened: 0 };
    const parts = [entriesAt("/a", 3), entriesAt("/x~1y", 1), entriesAt("/\0whole", 0)];
    const owners = fc.infiniteStream(fc.constantFrom(4, 5, 5, 5, 5));
    const property = fc.property(fc.tuple(...parts), owners, DICE, (drawn, writers, dice) => {
      const raws = drawn.flat();
      if (raws.length === 0) return;
      const entries = raws.map((raw, index) => ({ writer: writers.next().value, index, raw }));
      const whole = encodeDocument(entries, [4, raws.length, 5, raws.length]);
      counts[expectSame(whole, 2, dice) ? "packed" : "opened"] += 1;
      expectSame(encodeCommit({ writer: WRITER, index: 0, entries: raws }), 1, dice);
    });
    fc.assert(property, { numRuns: 3_000 });
    expect(Math.min(counts.packed, counts.opened)).toBeGreaterThan(300);
  },
);

/** A node that keeps no idle session open, and has packed session 0. */
function nodeWithPacked(value: Live): TestNode {
  const node = new TestNode("a", { limits: { hotSessionsMax: 1, hotBytesMax: 10_000 } });
  node.write(0, value);
  node.write(1);
  return node;
}

function read({ replica }: TestNode): Snapshot & { value: Live } {
  const state = replica.get(sessionId(0), "value");
  if (state.status !== "held") throw new Error(state.status);
  return state.snapshot();
}

const SHOP = { user: { name: "Ada", roles: ["admin"] }, cart: [{ sku: "A" }], views: 1 };

test("a request that changes nothing opens no document", () => {
  const node = nodeWithPacked({ ...SHOP, key: Uint8Array.of(1) });
  const { value, base } = read(node);
  expect(base).toBeInstanceOf(PackedBase);
  Object.defineProperty(base, "root", { get: () => expect.unreachable("opened") });
  expect(differenceOf(base, { ...value }, LIMITS).operations).toEqual([]);
  expect(node.events.filter(({ type }) => type === "session-evicted")).toHaveLength(1);
});

test("M1: a write is compared with the version that was read, not with a later one", () => {
  const node = nodeWithPacked({ ...SHOP, token: atomic({ n: 1 }) });
  const snapshot = read(node);
  node.write(0, { views: 2, theme: "dark" });
  node.write(1, { n: 2 });
  snapshot.value["cart"].push({ sku: "B" });
  declareCounter(snapshot, ["visits"]);
  snapshot.value["visits"] = 1;
  const { base, value } = snapshot;
  node.replica.commit(sessionId(0), { operations: diff(base, value, LIMITS), base });
  const cart = [{ sku: "A" }, { sku: "B" }];
  const expected = { ...SHOP, cart, views: 2, theme: "dark", token: { n: 1 }, visits: 1 };
  expect(read(node).value).toEqual(expected);
  expect(node.replica.inspect().faults).toEqual([]);
});

test("a commit takes over the document that its diff has opened", () => {
  const node = nodeWithPacked(SHOP);
  const { value, base } = read(node);
  value["views"] = 2;
  node.replica.commit(sessionId(0), { operations: diff(base, value, LIMITS), base });
  expect(read(node).value).toEqual({ ...SHOP, views: 2 });
  expect(read(node).base.root?.fields.get("user")).toBe(base.root?.fields.get("user"));
});

test("a session that is read often is opened", () => {
  const node = nodeWithPacked(SHOP);
  const isPacked = Array.from({ length: 12 }, () => read(node).base instanceof PackedBase);
  expect([isPacked[0], isPacked.at(-1)]).toEqual([true, false]);
});
