/** Whole documents encoded without a Yjs document: Yjs reads what it would have made itself. */
import * as Y from "yjs";
import fc from "fast-check";
import { expect, test } from "vitest";
import type { WriterId } from "../ids.js";
import { encodeDocument, type StoredEntry } from "./document-update.js";
import { EMPTY_VECTOR, withVersion } from "./envelope.js";
import { inspectUpdate, rootName } from "./update.js";

const payload = fc.oneof(
  fc.constant(null),
  fc.boolean(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.string({ unit: "grapheme" }),
  fc.uint8Array({ maxLength: 40 }),
  fc.array(fc.oneof(fc.integer(), fc.string()), { maxLength: 4 }),
);
const entry = fc.tuple(fc.string(), fc.nat(), payload);
/** Of each writer its entries, and whether each is removed in the end. */
const written = fc.uniqueArray(
  fc.tuple(
    fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) as fc.Arbitrary<WriterId>,
    fc.array(fc.tuple(entry, fc.boolean()), { minLength: 1, maxLength: 12 }),
  ),
  { selector: ([writer]) => writer, maxLength: 4 },
);

test("Yjs reads what is encoded as the document that it makes of the same entries", () => {
  fc.assert(
    fc.property(written, (all) => {
      const left: StoredEntry[] = [];
      let clocks = EMPTY_VECTOR;
      const made = new Y.Doc({ guid: "s" });
      for (const [writer, entries] of all) {
        made.clientID = writer;
        const root = made.getArray(rootName(writer));
        root.push(entries.map(([each]) => each));
        clocks = withVersion(clocks, writer, entries.length);
        for (let clock = entries.length - 1; clock >= 0; clock--) {
          const [raw, isRemoved] = entries[clock] as (typeof entries)[number];
          if (isRemoved) root.delete(clock);
          else left.push({ writer, clock, raw });
        }
      }
      const encoded = encodeDocument(left, clocks);
      const read = new Y.Doc({ guid: "s" });
      Y.applyUpdateV2(read, encoded);
      expect(read.store.pendingStructs).toBe(null);
      expect(Y.encodeStateAsUpdateV2(read)).toEqual(Y.encodeStateAsUpdateV2(made));
      expect(inspectUpdate(encoded, 2)?.bytes).toEqual(encoded);
    }),
  );
});

test("of entries in a row that were removed only their number is left", () => {
  const writer = 99 as WriterId;
  const last = { writer, clock: 89_999, raw: ["/views", 1, 1] };
  expect(encodeDocument([last], [writer, 90_000]).length).toBeLessThan(80);
});
