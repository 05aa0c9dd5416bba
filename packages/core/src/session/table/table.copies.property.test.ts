/** Whole copies of a session form a semilattice, and its digest decides what it shows. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { type Hlc, hlcAfter } from "../../ids.js";
import type { DeltaItem, ShellFields, StateItem } from "../../messages.js";
import { declareCounter, diff, resetCounter } from "../document/diff.js";
import { rewriteForGeneration } from "../document/generation-commit.js";
import { readSnapshot, type Snapshot } from "../document/view.js";
import { DELETIONS_DISCARDED } from "../life/deleted-names.js";
import { sessionId, TableNode } from "../model/table.suite.js";

const S = sessionId(1);

interface Value {
  name?: unknown;
  views?: number;
  cart?: { id: number; note?: number }[];
  user?: Record<string, number>;
}

const EDITS = {
  set: (value, n) => (value.name = [n, { a: n }, [n]][n % 3]),
  unset: (value) => delete value.name,
  push: (value, n) => (value.cart ??= []).push({ id: n }),
  shift: (value) => value.cart?.shift(),
  fill: (value, n) => (value.cart ??= []).push(...[1, 2, 3, 4].map((i) => ({ id: 100 * i + n }))),
  thin: (value) => (value.cart &&= value.cart.filter((_, i) => i % 2 === 1)),
  move: (value) => value.cart?.reverse(),
  annotate: (value, n) => value.cart?.forEach((item) => (item.note = n)),
  empty: (value) => delete value.cart,
  field: (value, n) => ((value.user ??= {})[`f${n % 2}`] = n),
  leave: (value) => delete value.user,
  increment: (value, _, snapshot) => {
    declareCounter(snapshot, ["views"]);
    value.views = (value.views ?? 0) + 1;
  },
  reset: (value, _, snapshot) => {
    resetCounter(snapshot, ["views"]);
    value.views = 0;
  },
} satisfies Record<string, (value: Value, n: number, snapshot: Snapshot) => unknown>;

/** `begin` adds a generation to those that are shown, and `replace` also ends those that it sees. */
type Write = keyof typeof EDITS | "forget" | "begin" | "replace";
type Action = Write | "copy" | "deliver";
type Step = readonly [action: Action, who: number, other: number];

const stepsOf = (...more: Action[]): fc.Arbitrary<Step[]> => {
  const actions = [...(Object.keys(EDITS) as Action[]), "copy", "deliver", "deliver"] as const;
  const step = fc.tuple(fc.constantFrom(...actions, ...more), fc.nat(2), fc.nat(2));
  return fc.array(step, { minLength: 10, maxLength: 40, size: "max" });
};

/** Building a node takes longer than a run, so the runs share them. */
const NODES = [11, 22, 33, 44].map((writer) => new TableNode(writer));

function emptied(node: TableNode): TableNode {
  node.table.drop(S, "absolute");
  node.events.length = 0;
  return node;
}

const copyOf = (node: TableNode): StateItem => node.table.toItem(S) as StateItem;
const digestOf = (node: TableNode): string => JSON.stringify(node.table.get(S)?.digest);
const valueOf = (node: TableNode): unknown => readSnapshot(node.table.get(S)!.shown).value;

function commit(node: TableNode, action: Write, n: number, removalsMax: number): DeltaItem {
  const session = node.table.use(node.table.get(S)!).open();
  const begins = action === "begin" || action === "replace";
  const snapshot = readSnapshot(begins ? undefined : session.shown);
  if (action !== "forget") EDITS[begins ? "push" : action](snapshot.value as Value, n, snapshot);
  const forgot: ShellFields = new Map([
    [DELETIONS_DISCARDED, { join: "max", value: session.hlcMax }],
  ]);
  const { nowMs, writer } = node;
  const hlc = hlcAfter(nowMs + n, 0 as Hlc, session.hlcMax);
  const { operations, fields } = rewriteForGeneration(
    {
      operations: diff(snapshot.base, snapshot.value, { bytesMax: 1_000_000 }),
      fields: action === "forget" ? forgot : undefined,
      generation: begins ? { kind: "begin", endsEarlier: action === "replace" } : undefined,
    },
    session.named,
    { hlc, seen: session.hlcMax, nowMs },
  );
  const stamp = { hlc, writer };
  return node.table.commit(session, {
    operations,
    removalsMax,
    idleMs: undefined,
    fields,
    nowMs,
    stamp,
  });
}

/**
 * Three nodes after these steps. At every step, equal digests must mean equal values. `shown` gets
 * the value after each step.
 */
function play(steps: readonly Step[], removalsMax = 1, shown: unknown[] = []): TableNode[] {
  const nodes = NODES.slice(0, 3).map(emptied);
  const first = nodes[0]!.write(S, (value) => (value["cart"] = [{ id: -1 }, { id: -2 }]));
  for (const node of nodes) node.integrate(first);
  const logs: DeltaItem[][] = [[], [], []];
  const values = new Map<string, unknown>();
  for (const [n, [action, who, other]] of steps.entries()) {
    const node = nodes[who]!;
    if (action === "copy") node.integrate(copyOf(nodes[other]!));
    else if (action === "deliver") for (const delta of logs[other]!) node.integrate(delta);
    else logs[who]!.push(commit(node, action, n, removalsMax));
    if (!values.has(digestOf(node))) values.set(digestOf(node), valueOf(node));
    expect(valueOf(node)).toEqual(values.get(digestOf(node)));
    shown.push(valueOf(node));
  }
  return nodes;
}

function joined(...copies: StateItem[]): TableNode {
  const node = emptied(NODES[3]!);
  for (const copy of copies) node.integrate(copy);
  return node;
}

const outcomeOf = (node: TableNode): unknown => [digestOf(node), valueOf(node)];

const GENERATIONS: Action[] = ["begin", "begin", "replace", "fill", "thin", "thin"];

test.each([
  ["one generation", []],
  ["several generations", GENERATIONS],
])("M11: merging copies with %s is commutative, associative and idempotent", (_, more) => {
  const property = fc.property(stepsOf(...more), (steps) => {
    const [a, b, c] = play(steps).map(copyOf) as [StateItem, StateItem, StateItem];
    const expected = outcomeOf(joined(a, b, c));
    expect(outcomeOf(joined(c, b, a))).toEqual(expected);
    expect(outcomeOf(joined(a, copyOf(joined(c, b))))).toEqual(expected);
    expect(outcomeOf(joined(b, a, c, a, b))).toEqual(expected);
  });
  fc.assert(property, { numRuns: 200 });
});

test("M6: with several generations, removal ranges show what single removals show", () => {
  const property = fc.property(stepsOf(...GENERATIONS), (steps) => {
    const [singly, folded]: [unknown[], unknown[]] = [[], []];
    play(steps, 0, singly);
    play(steps, 1, folded);
    expect(folded).toEqual(singly);
  });
  fc.assert(property, { numRuns: 200 });
});

test("a list with two generations does not grow with the number of its changes", () => {
  const sizeAfter = (count: number): number => {
    const changes = Array.from({ length: count }, (_, i): Step => [i % 2 ? "shift" : "push", 0, 0]);
    const [node] = play([["begin", 0, 0], ...changes]) as [TableNode];
    return node.table.get(S)!.open().encode().length;
  };
  expect(sizeAfter(400)).toBeLessThan(sizeAfter(40) + 100);
});

function expectConvergence(steps: readonly Step[]): void {
  const nodes = play(steps);
  for (const to of [...nodes, ...nodes, ...nodes]) {
    for (const from of nodes) if (digestOf(to) !== digestOf(from)) to.integrate(copyOf(from));
  }
  for (const node of nodes) expect(outcomeOf(node)).toEqual(outcomeOf(nodes[0]!));
}

test("M3, P8: nodes that forget deletions at any time converge by exchanging what differs", () => {
  const property = fc.property(
    fc.oneof(stepsOf("forget", "forget"), stepsOf("forget", "forget", ...GENERATIONS)),
    expectConvergence,
  );
  fc.assert(property, { numRuns: 200 });
});

test("M3, P8: a move in a later generation converges with a forgotten deletion of its list", () => {
  expectConvergence([
    ["begin", 0, 0],
    ["empty", 1, 0],
    ["set", 0, 0],
    ["forget", 0, 0],
    ["move", 0, 0],
    ["set", 1, 0],
  ]);
});

test("M3, P8: digests differ if a late write met its deletion on only one node", () => {
  const steps: Step[] = [
    ["set", 1, 0],
    ["set", 0, 0],
    ["unset", 0, 0],
    ["forget", 0, 0],
    ["deliver", 1, 0],
    ["deliver", 0, 1],
  ];
  const [forgetful, author] = play(steps) as [TableNode, TableNode];
  expect(forgetful.read(S)).toHaveProperty("name");
  expect(digestOf(forgetful)).not.toBe(digestOf(author));
  forgetful.integrate(copyOf(author));
  expect(outcomeOf(forgetful)).toEqual(outcomeOf(author));
  expect(author.read(S)).not.toHaveProperty("name");
});
