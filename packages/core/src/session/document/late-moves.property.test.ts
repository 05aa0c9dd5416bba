/** Long histories of a list on three nodes, which forget deletions at any time. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { HLC_ZERO, hlcAfter } from "../../ids.js";
import type { DeltaItem, ShellFields } from "../../messages.js";
import { DELETIONS_DISCARDED } from "../life/deleted-names.js";
import { sessionId, TableNode } from "../model/table.suite.js";
import { declareCounter, diff } from "./diff.js";
import { rewriteForGeneration } from "./generation-commit.js";
import { readSnapshot, type Snapshot } from "./view.js";

const S = sessionId(1);

interface Value {
  page?: number;
  cart?: { id: number; note?: number; count?: number }[];
}

const EDITS = {
  set: (value, n) => (value.page = n),
  push: (value, n) => (value.cart ??= []).push({ id: n }),
  shift: (value) => value.cart?.shift(),
  move: (value) => value.cart?.reverse(),
  delete: (value) => delete value.cart,
  annotate: (value, n) => value.cart?.forEach((item) => (item.note = n)),
  count: (value, _, snapshot) =>
    value.cart?.forEach((item, i) => {
      declareCounter(snapshot, ["cart", `${i}`, "count"]);
      item.count = (item.count ?? 0) + 1;
    }),
  forget: () => {},
  /** Begins another generation. */
  begin: (value, n) => (value.cart = [{ id: n }]),
} satisfies Record<string, (value: Value, n: number, snapshot: Snapshot) => unknown>;

/** `hold` reads the session for the node's next move, as a slow request does. */
type Action = keyof typeof EDITS | "copy" | "deliver" | "hold";
type Step = readonly [action: Action, who: number, from?: number];

/** Building a node takes longer than a history, so the histories share them. */
const NODES = [11, 22, 33].map((writer) => new TableNode(writer));

const read = ({ table }: TableNode): Snapshot => readSnapshot(table.use(table.get(S)!).shown);
const digestOf = ({ table }: TableNode): string => JSON.stringify(table.get(S)!.digest);
const idsIn = ({ value }: Snapshot): number[] => (value as Value).cart?.map(({ id }) => id) ?? [];

function commit(node: TableNode, action: Action, n: number, { base, value }: Snapshot): DeltaItem {
  const { table, nowMs, writer } = node;
  const session = table.use(table.get(S)!);
  const hlc = hlcAfter(nowMs + n, HLC_ZERO, session.hlcMax);
  const forgot: ShellFields = new Map([
    [DELETIONS_DISCARDED, { join: "max", value: session.hlcMax }],
  ]);
  const { operations, fields } = rewriteForGeneration(
    {
      operations: diff(base, value, { bytesMax: 1_000_000 }),
      fields: action === "forget" ? forgot : undefined,
      generation: action === "begin" ? { kind: "begin", endsEarlier: false } : undefined,
    },
    session.named,
    { hlc, seen: session.hlcMax, nowMs },
  );
  const stamp = { hlc, writer };
  return table.commit(session, {
    operations,
    fields,
    idleMs: undefined,
    removalsMax: 2,
    nowMs,
    stamp,
  });
}

function expectLaws(steps: readonly Step[]): void {
  for (const node of NODES) {
    node.table.drop(S, "absolute");
    node.events.length = 0;
  }
  const [added, removed] = [new Set([-1, -2, -3]), new Set<number>()];
  const cart = [...added].map((id) => ({ id }));
  const first = NODES[0]!.write(S, (value) => Object.assign(value, { page: -1, cart }));
  for (const node of NODES) node.integrate(first);
  const logs: DeltaItem[][] = [[], [], []];
  const held = new Map<TableNode, Snapshot>();
  const values = new Map<string, unknown>();
  const check = (node: TableNode): void => {
    const [snapshot, digest] = [read(node), digestOf(node)];
    expect(idsIn(snapshot).includes(undefined!), "an element without its fields").toBe(false);
    if (values.has(digest)) expect(snapshot.value, "equal digests").toEqual(values.get(digest));
    values.set(digest, snapshot.value);
  };

  for (const [n, [action, who, from = 0]] of steps.entries()) {
    const node = NODES[who]!;
    if (action === "copy") node.integrate(NODES[from]!.table.toItem(S)!);
    else if (action === "deliver") for (const delta of logs[from]!) node.integrate(delta);
    else if (action === "hold") held.set(node, read(node));
    else {
      let snapshot = action === "begin" ? readSnapshot(undefined) : read(node);
      if (action === "move") {
        snapshot = held.get(node) ?? snapshot;
        held.delete(node);
      }
      const before = idsIn(snapshot);
      EDITS[action](snapshot.value as Value, n, snapshot);
      for (const id of idsIn(snapshot)) added.add(id);
      for (const id of before) if (!idsIn(snapshot).includes(id)) removed.add(id);
      logs[who]!.push(commit(node, action, n + 1, snapshot));
    }
    check(node);
  }

  for (const to of [...NODES, ...NODES, ...NODES]) {
    for (const from of NODES) {
      if (digestOf(to) === digestOf(from)) continue;
      to.integrate(from.table.toItem(S)!);
      check(to);
    }
  }
  expect(new Set(NODES.map(digestOf)).size, "digests after the exchange").toBe(1);
  expect(idsIn(read(NODES[0]!)).sort()).toEqual([...added].filter((id) => !removed.has(id)).sort());
}

const RARE: Action[] = ["set", "shift", "delete", "annotate", "count", "hold"];
const FREQUENT: Action[] = ["push", "move", "forget", "copy", "deliver"];

test.each<[string, Action[]]>([
  ["one generation", []],
  ["several generations", ["begin"]],
])("M6, P8: with %s, nodes agree on exactly the elements that nobody removed", (_, more) => {
  const action = fc.constantFrom(...RARE, ...FREQUENT, ...FREQUENT, ...more);
  const steps = fc.array(fc.tuple(action, fc.nat(2), fc.nat(2)), { maxLength: 40, size: "max" });
  fc.assert(fc.property(steps, expectLaws), { numRuns: 600 });
});

test.each([
  ["arrives in a delta", "move 1, delete 0, forget 0, deliver 0 1"],
  ["arrives in a copy", "move 1, delete 0, forget 0, copy 0 1"],
  ["meets a copy that has forgotten the removal", "move 1, delete 0, forget 0, copy 1 0"],
  ["comes from a slow request", "hold 0, delete 0, forget 0, move 0"],
  ["follows a late edit", "annotate 1, delete 0, forget 0, deliver 0 1, move 1, copy 0 1"],
  ["is in another generation", "begin 1, move 1, delete 0, deliver 1 0, forget 0, copy 0 1"],
  ["was hidden by another generation", "begin 1, move 1, delete 0, deliver 1 0, forget 1"],
])("M6: a removed element stays removed if a late move %s", (_, history) => {
  const steps = history.split(", ").map((step) => step.split(" "));
  expectLaws(steps.map(([action, who, from = 0]) => [action as Action, Number(who), Number(from)]));
});
