/** A read of some attributes agrees with a read of all, in each form of a session. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { sessionId, TableNode } from "../model/table.suite.js";
import { AttributeSelection } from "./attribute-selection.js";

const S = sessionId(1);
const NAMES = ["a", "ab", "a/b", "\0mark", "ü", "x".repeat(200)];
const name = fc.constantFrom(...NAMES);
const step = fc.record({
  side: fc.nat(1),
  name,
  value: fc.option(fc.jsonValue({ maxDepth: 2 }), { nil: undefined }),
  isPacked: fc.boolean(),
});

test("a selection has the values of a whole read, and leaves a packed session packed", () => {
  const property = fc.property(
    fc.array(step, { minLength: 1 }),
    fc.uniqueArray(name),
    (steps, names) => {
      const writers = [new TableNode(11), new TableNode(12)];
      const reader = new TableNode(13);
      const first = writers[0]!.write(S, (value) => (value["first"] = new Uint8Array(3)));
      for (const node of [writers[1]!, reader]) node.integrate(first);
      for (const { side, name: changed, value, isPacked } of steps) {
        reader.integrate(writers[side]!.write(S, (live) => (live[changed] = value)));
        const session = reader.table.get(S)!;
        if (isPacked) session.close();
        const selection = new AttributeSelection(names);
        const wasHot = session.isHot;
        const selected = selection.valueIn(session.shownWith(selection));
        expect(session.isHot).toBe(wasHot);
        const other = new TableNode(14);
        other.integrate(session.peekState());
        const all = Object.entries(other.read(S) as object);
        expect(selected).toEqual(Object.fromEntries(all.filter(([each]) => names.includes(each))));
      }
    },
  );
  fc.assert(property);
});
