/** The codec against Yjs itself, and against malformed input (P12). */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import type { Hlc, WriterId } from "../../ids.js";
import { utf8Bytes } from "./bytes.js";
import {
  type CommitEntries,
  encodeCommit,
  encodeDocument,
  inspectUpdate,
  parseUpdate,
  rootName,
  type StoredEntry,
} from "./codec.js";
import { PackedDocument } from "../table/packed-document.js";
import { Mesh, stepsArbitrary } from "../model/mesh.suite.js";
import { type ActionName, ACTIONS } from "../model/requests.suite.js";
import { SessionDocument } from "./document.js";
import { EMPTY_VECTOR, withVersion } from "../life/version-vector.js";

const payload = fc.oneof(
  fc.constant(undefined),
  fc.constant(null),
  fc.boolean(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.maxSafeInteger(),
  fc.float(),
  fc.constantFrom(
    -0,
    2 ** 31 - 1,
    2 ** 31,
    -(2 ** 31),
    "\ufeffx",
    "\ud800",
    "é".repeat(70) + "\udc00",
  ),
  fc.string({ unit: "binary", minLength: 30, maxLength: 200 }),
  fc.string({ minLength: 60, maxLength: 300 }),
  fc.dictionary(fc.constantFrom("a", "b"), fc.integer(), { noNullPrototype: true }),
  fc.string({ unit: "grapheme" }),
  fc.uint8Array({ maxLength: 40 }),
  fc.array(fc.oneof(fc.integer(), fc.string()), { maxLength: 4 }),
);
const entry = fc
  .tuple(fc.string(), fc.nat(2 ** 52), payload)
  .map(([key, hlc, value]) => (value === undefined ? [key, hlc] : [key, hlc, value]));
const commits = fc.array(fc.array(entry, { minLength: 1, maxLength: 5 }), {
  minLength: 1,
  maxLength: 6,
});
const writer = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) as fc.Arbitrary<WriterId>;

/** The update that Yjs emits for each commit. */
function sentByYjs(author: WriterId, entries: readonly unknown[][]): Uint8Array[] {
  const doc = new Y.Doc({ guid: "s" });
  const sent: Uint8Array[] = [];
  doc.clientID = author;
  doc.on("update", (update: Uint8Array) => sent.push(update));
  for (const commit of entries) doc.getArray(rootName(author)).push(commit);
  return sent;
}

function appendedBy(author: WriterId, entries: readonly unknown[][]): CommitEntries[] {
  let index = 0;
  return entries.map((commit) => {
    const appended = { writer: author, index, entries: commit };
    index += commit.length;
    return appended;
  });
}

test("the update codec encodes a commit to the same bytes as Yjs", () => {
  fc.assert(
    fc.property(writer, commits, (author, entries) => {
      const ours = appendedBy(author, entries).map(encodeCommit);
      expect(ours).toEqual(sentByYjs(author, entries));
    }),
  );
});

/** Each writer's entries, and whether they are dropped. */
const written = fc.uniqueArray(
  fc.tuple(
    fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) as fc.Arbitrary<WriterId>,
    fc.array(fc.tuple(entry, fc.boolean()), { minLength: 1, maxLength: 12 }),
  ),
  { selector: ([writer]) => writer, maxLength: 4 },
);

test("the update codec encodes a whole document to the same bytes as Yjs", () => {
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
        for (let index = entries.length - 1; index >= 0; index--) {
          const [raw, isRemoved] = entries[index] as (typeof entries)[number];
          if (isRemoved) root.delete(index);
          else left.push({ writer, index, raw });
        }
      }
      const encoded = encodeDocument(left, clocks);
      const read = new Y.Doc({ guid: "s" });
      Y.applyUpdateV2(read, encoded);
      expect(read.store.pendingStructs).toBe(null);
      expect(Y.encodeStateAsUpdateV2(read)).toEqual(Y.encodeStateAsUpdateV2(made));
      const reencoded = Y.convertUpdateFormatV1ToV2(Y.convertUpdateFormatV2ToV1(encoded));
      expect(encoded).toEqual(reencoded);
      expect(inspectUpdate(encoded, 2)?.bytes).toEqual(encoded);
    }),
  );
});

test("the update codec stores only the count of consecutive dropped entries", () => {
  const writer = 99 as WriterId;
  const last = { writer, index: 89_999, raw: ["/views", 1, 1] };
  expect(encodeDocument([last], [writer, 90_000]).length).toBeLessThan(80);
});

test("the update codec measures and encodes text that is longer than the codec's buffers", () => {
  for (const text of ["x".repeat(200_000), "x" + "😀".repeat(50_000), "é€".repeat(40_000)]) {
    const appended = { writer: 7 as WriterId, index: 0, entries: [["/a", 1, text]] };
    expect(utf8Bytes(text)).toBe(new TextEncoder().encode(text).length);
    const [expected] = sentByYjs(appended.writer, [appended.entries]);
    expect(encodeCommit(appended).join()).toBe(expected?.join());
  }
});

test("every commit, whole document and part of a random run applies to a Y.Doc", () => {
  const actions = (Object.keys(ACTIONS) as ActionName[]).filter((name) => name !== "pushEqual");
  const property = fc.property(
    stepsArbitrary(
      actions.filter((name) => name !== "move"),
      60,
    ),
    (steps) => {
      const mesh = new Mesh(3);
      mesh.removalsMax = steps.length % 2;
      for (const step of steps) mesh.step(step);
      for (const { document, has } of mesh.replicas) {
        const [ofCommits, ofWhole, ofParts] = [new Y.Doc(), new Y.Doc(), new Y.Doc()];
        for (const { update } of has) Y.applyUpdate(ofCommits, update);
        Y.applyUpdateV2(ofWhole, document.encode());
        for (const { update } of document.encodeParts(100)) Y.applyUpdateV2(ofParts, update);
        for (const doc of [ofCommits, ofWhole, ofParts]) {
          expect(doc.store.pendingStructs).toBe(null);
          const copy = SessionDocument.hydrate(Y.encodeStateAsUpdateV2(doc));
          expect(copy.stateVector).toEqual(document.stateVector);
          expect(copy.read().value).toEqual(document.read().value);
        }
      }
    },
  );
  fc.assert(property);
});

describe("reading a value", () => {
  /** Wraps the bytes of one value in an update, and reads it with both readers and with Yjs. */
  function expectSameAsYjs(bytes: Uint8Array): void {
    const cursor = { arr: new Uint8Array(bytes), pos: 0 };
    let expected: unknown[] | undefined;
    try {
      expected = [new Y.UpdateDecoderV1(cursor).readAny()];
    } catch {
      cursor.pos = bytes.length;
    }
    if (cursor.pos > bytes.length) expected = undefined;
    const update = Uint8Array.of(1, 1, 9, 1, 0x88, 9, 0, 1, ...bytes.subarray(0, cursor.pos), 0);
    const hlcMax = Number.POSITIVE_INFINITY as Hlc;
    expect(parseUpdate(update, 1, hlcMax)?.[0]?.entries.map(({ raw }) => raw)).toEqual(expected);
    for (const limit of [hlcMax, 1_000 as Hlc]) {
      expect(!inspectUpdate(update, 1, limit)).toBe(!parseUpdate(update, 1, limit));
    }
  }

  test("agrees with Yjs on valid, truncated and corrupted values", () => {
    const value = fc.oneof(entry, fc.anything({ key: fc.constantFrom("a", "é", "") }));
    const property = fc.property(value, fc.nat(), fc.nat(255), (each, at, byte) => {
      const encoder = new Y.UpdateEncoderV1();
      encoder.writeAny(each);
      const bytes = encoder.toUint8Array();
      expectSameAsYjs(bytes);
      expectSameAsYjs(bytes.subarray(0, at % bytes.length));
      expectSameAsYjs(bytes.with(at % bytes.length, byte));
    });
    fc.assert(property, { numRuns: 2_000 });
  });

  test("agrees with Yjs on random bytes", () => {
    const byte = fc.oneof(fc.integer({ min: 112, max: 128 }), fc.nat(255), fc.nat(9));
    const bytes = fc.array(byte, { maxLength: 40 }).map((each) => Uint8Array.from(each));
    fc.assert(fc.property(bytes, expectSameAsYjs), { numRuns: 5_000 });
  });
});

/** A Yjs update of one writer's root array with `entries`. */
function updateOf(entries: unknown[], format: 1 | 2 = 1): Uint8Array {
  const doc = new Y.Doc({ guid: "x" });
  doc.clientID = 99;
  doc.getArray("2r").push(entries);
  return format === 1 ? Y.encodeStateAsUpdate(doc) : Y.encodeStateAsUpdateV2(doc);
}

describe("inspectUpdate", () => {
  test("reports each writer's span, in both formats", () => {
    const span = { writer: 99, fromInclusive: 0, toExclusive: 2 };
    const entries = [
      ["/a", 1, 1],
      ["/b", 2],
    ];
    for (const format of [1, 2] as const) {
      expect(inspectUpdate(updateOf(entries, format), format)?.spans).toMatchObject([span]);
      expect(inspectUpdate(updateOf(entries, format), format, 1 as Hlc)).toBeUndefined();
      expect(inspectUpdate(updateOf(entries, format), format, 2 as Hlc)).toBeDefined();
    }
  });

  test("never throws on random bytes", () => {
    const property = fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      for (const format of [1, 2] as const) {
        inspectUpdate(bytes, format);
        const document = SessionDocument.hydrate(bytes, [bytes]);
        document.apply(bytes, format);
        document.read();
        document.encode();
      }
    });
    fc.assert(property, { numRuns: 2000 });
  });

  test("rejects a corrupted update, or applies it consistently", () => {
    const flips = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 1, max: 255 })), {
      minLength: 1,
      maxLength: 4,
    });
    const text = ["/t~@x", 7, [5, "a0", "text"]];
    const original = updateOf([["/a", 5, 1], text, ["/n~+2r", 6, [6, 1, 0]], ["/b", 9]], 2);
    const property = fc.property(flips, (changes) => {
      const bytes = Uint8Array.from(original);
      for (const [at, flip] of changes) {
        const index = at % bytes.length;
        bytes[index] = (bytes[index] as number) ^ flip;
      }
      const document = SessionDocument.create();
      const { verdict } = document.apply(bytes, 2);
      expect(verdict === "rejected").toBe(inspectUpdate(bytes, 2) === undefined);
      const again = SessionDocument.hydrate(document.encode());
      expect(again.read().value).toEqual(document.read().value);
    });
    fc.assert(property, { numRuns: 2000 });
  });

  test("rejects a short update that claims many items, entries or levels", () => {
    const level = [117, 1];
    const nested = [1, 1, 99, 0, 8, 1, 2, 50, 114, 1, ...Array(200_000).fill(level).flat(), 127, 0];
    const many = [1, 0xff, 0xff, 0xff, 0xff, 0x7f, 99, 0, 8, 1, 2, 50, 114, 1, 127, 0];
    const entries = [1, 1, 99, 0, 8, 1, 2, 50, 114, 0xff, 0xff, 0xff, 0xff, 0x7f, 127, 0];
    for (const bytes of [nested, many, entries]) {
      expect(inspectUpdate(Uint8Array.from(bytes), 1)).toBeUndefined();
      expect(inspectUpdate(Uint8Array.from(bytes), 2)).toBeUndefined();
    }
    const deleted = updateOf([], 1);
    expect(inspectUpdate(deleted, 1)?.spans).toEqual([]);
  });

  test("does not read beyond the end of an update", () => {
    const memory = new Uint8Array(200).fill(65);
    const update = updateOf([["/a", 1, "short"]]);
    memory.set(update);
    const slice = memory.subarray(0, update.length);
    const at = update.findIndex((byte, i) => byte === 119 && update[i + 1] === 5);
    slice[at + 1] = 100;
    expect(inspectUpdate(slice, 1)).toBeUndefined();
  });

  test("rejects an entry that follows another writer's", () => {
    const doc = new Y.Doc({ guid: "x" });
    for (const writer of [99, 98, 99]) {
      doc.clientID = writer;
      doc.getArray("2r").push([["/a", writer, 1]]);
    }
    const only99 = Y.encodeStateAsUpdate(doc, Uint8Array.from([1, 98, 1]));
    expect(inspectUpdate(only99, 1)).toBeUndefined();
  });

  test("keeps no reference to the buffer of an update", () => {
    const update = updateOf([
      ["/a", 1, new Uint8Array([1, 2, 3])],
      ["/b", 1, "text"],
    ]);
    const document = SessionDocument.create();
    document.apply(update, 1);
    update.fill(0);
    const expected = { a: new Uint8Array([1, 2, 3]), b: "text" };
    expect(document.read().value).toEqual(expected);
    expect(SessionDocument.hydrate(document.encode()).read().value).toEqual(expected);
  });
});

test("a packed first commit becomes the same document as its decoded entries", () => {
  const entries = fc.array(fc.tuple(fc.string(), fc.nat(), payload), { minLength: 1, size: "+1" });
  const writers = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }) as fc.Arbitrary<WriterId>;
  const property = fc.property(writers, entries, (writer, raws) => {
    const packed = new PackedDocument();
    packed.append(encodeCommit({ writer, index: 0, entries: raws }), true);
    const stored = raws.map((raw, index) => ({ writer, index, raw }));
    expect(packed.toUpdate()).toEqual(encodeDocument(stored, [writer, raws.length]));
  });
  fc.assert(property);
});
