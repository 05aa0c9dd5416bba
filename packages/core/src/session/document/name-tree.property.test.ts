/** A tree of names, and the wide objects that use it, hold what a sorted map would. */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import { Entries } from "./entries.js";
import { NameTree } from "./name-tree.js";
import { sizeOfView, type View } from "./view.js";

/** Runs of neighbouring names that are set or removed, so that nodes split and go. */
const runs = fc.array(
  fc.record({ from: fc.nat(6_000), count: fc.nat(400), isRemoval: fc.boolean() }),
  { minLength: 1, maxLength: 12 },
);

const nameOf = (n: number): string => `${n}`.padStart(5, "0");
const SUM = { of: (_: string, value: number) => value, join: (a: number, b: number) => a + b };

test("a tree equals a map after any changes, and its earlier versions stay", () => {
  fc.assert(
    fc.property(runs, (changes) => {
      const model = new Map(Array.from({ length: 4_096 }, (_, n) => [nameOf(n + 300), 1]));
      const first = NameTree.of<number, number>([...model.keys()], [...model.values()]);
      let tree = first.with("~", 0) as typeof first;
      model.set("~", 0);
      for (const { from, count, isRemoval } of changes) {
        for (let n = from; n < from + count; n++) {
          tree = tree.with(nameOf(n), isRemoval ? undefined : n) as typeof first;
          if (isRemoval) model.delete(nameOf(n));
          else model.set(nameOf(n), n);
        }
        expect(tree.summarize(SUM)).toBe([...model.values()].reduce(SUM.join));
        expect(tree.get(nameOf(from))).toBe(model.get(nameOf(from)));
      }
      expect([...tree.entries()].join(" ")).toBe([...model].sort().join(" "));
      expect(first.summarize(SUM)).toBe(4_096);
    }),
    { numRuns: 20 },
  );
});

test("a wide object that is changed step by step shows what one built at once does", () => {
  const facts = (root: View | undefined): unknown =>
    root && [root.fields.size, sizeOfView(root), root.latest.index, root.fields.names.join()];
  fc.assert(
    fc.property(runs, (changes) => {
      const [patched, whole] = [new Entries(), new Entries()];
      let index = 0;
      for (const { from, count, isRemoval } of changes) {
        for (let n = from % 300; n < (from % 300) + count; n++) {
          const raw = [`/${nameOf(n)}`, ++index as Hlc, ...(isRemoval ? [] : [`${index}`])];
          for (const entries of [patched, whole])
            entries.add({ writer: 1 as WriterId, index, raw });
          if (n % 11 === 0) patched.view();
        }
      }
      expect(facts(patched.view())).toEqual(facts(whole.view()));
    }),
    { numRuns: 50 },
  );
});
