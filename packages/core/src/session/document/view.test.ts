/** Views that were patched change by change, against views that are built at once. */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import { diff } from "./diff.js";
import { SessionDocument } from "./document.js";
import { readSnapshot, sizeOfView, type View } from "./view.js";

const name = fc.constantFrom(..."abcdefghijkl", "2", "10", "");
const scalar = fc.oneof(fc.constantFrom(null, 1, 0.5, 2.5), fc.string(), fc.uint8Array());
const value = fc.oneof(
  fc.constant(undefined),
  scalar,
  fc.array(scalar),
  fc.dictionary(name, scalar),
);
const request = fc.tuple(fc.nat(1), fc.dictionary(name, value, { maxKeys: 12 }), fc.boolean());

function summary(root: View | undefined): unknown {
  if (!root) return undefined;
  const { writer, index } = root.latest;
  return [readSnapshot(root).value, [...root.fields.keys()], sizeOfView(root), writer, index];
}

test("a patched view equals a rebuilt one, and later changes leave it as it was", () => {
  const property = fc.property(fc.array(request, { maxLength: 25, size: "max" }), (requests) => {
    const documents = [SessionDocument.create(), SessionDocument.create()];
    const history: [root: View | undefined, then: unknown, expected: unknown][] = [];
    requests.forEach(([node, changes, isSynced], i) => {
      const document = documents[node] as SessionDocument;
      const read = document.read();
      const operations = diff(read.base, Object.assign(read.value, changes), { bytesMax: 1e6 });
      document.commit(operations, { hlc: (i + 1) as Hlc, writer: (node + 1) as WriterId }, i + 1);
      if (isSynced) document.apply((documents[1 - node] as SessionDocument).encode(), 2);
      const rebuilt = SessionDocument.hydrate(document.encode());
      history.push([document.root, summary(document.root), summary(rebuilt.root)]);
    });
    for (const [root, then, expected] of history) {
      expect(then).toEqual(expected);
      expect(summary(root)).toEqual(expected);
    }
  });
  fc.assert(property, { numRuns: 200 });
});

test.each([3, 100])(
  "a view recognises a moved object by its identity in a list of %i",
  (length) => {
    const document = SessionDocument.create();
    const limits = { bytesMax: 1e6 };
    const initial = { list: Array.from({ length }, (_, id) => ({ id })) };
    const stamp = { hlc: 1 as Hlc, writer: 1 as WriterId };
    document.commit(diff(document.read().base, initial, limits), stamp, 1);
    const read = document.read();
    const list = read.value["list"] as unknown[];
    list.push(list.shift());
    expect(diff(read.base, read.value, limits)).toMatchObject([{ kind: "move" }]);
  },
);
