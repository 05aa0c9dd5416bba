/** Packing is lossless for any input, and makes sessions smaller. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import { ByteWriter, RecordReader } from "../document/bytes.js";
import { encodeCommit } from "../document/codec.js";
import { PackedDocument } from "./packed-document.js";
import { sessionId, TableNode } from "../model/table.suite.js";
import { SessionDocument } from "../document/document.js";

/** Random bytes, mixed with sequences that look like parts of entries. */
const piece = fc.oneof(
  fc.uint8Array({ maxLength: 20 }),
  fc.constantFrom(116, 117, 2, 3, 119, 123, 0, 127, 128, 255).map((byte) => Uint8Array.of(byte)),
  fc
    .record({
      arity: fc.constantFrom(1, 2, 3, 4),
      key: fc.oneof(
        fc.constantFrom("", "/cart", "/cart/items", "/cart/items~@KcqObyjK5a8/qty", "/é"),
        fc.string({ maxLength: 140 }),
      ),
      hlc: fc.constantFrom(454_990_233_600_001, 454_990_233_700_002, 454_990_233_600_001.5),
      cut: fc.option(fc.nat(8), { freq: 8 }),
    })
    .map(({ arity, key, hlc, cut }) => {
      const text = new TextEncoder().encode(key);
      const clock = new Uint8Array(8);
      new DataView(clock.buffer).setFloat64(0, hlc);
      const entry = [117, arity, 119, text.length & 0xff, ...text, 123, ...clock];
      return Uint8Array.from(entry.slice(0, entry.length - (cut ?? 0)));
    }),
);

test("unpacking returns any input unchanged", { tags: "unsampled" }, () => {
  let smaller = 0;
  const property = fc.property(fc.array(piece, { maxLength: 40, size: "max" }), (pieces) => {
    const update = Uint8Array.from(pieces.flatMap((each) => [...each]));
    const packed = PackedDocument.of(update);
    expect(packed.unpack().base).toEqual(update);
    expect(packed.length).toBeLessThanOrEqual(update.length + 4);
    if (packed.length < update.length) smaller += 1;
  });
  fc.assert(property, { numRuns: 500 });
  expect(smaller, "updates that became smaller").toBeGreaterThan(100);
});

test("a session's update takes little more than half of its bytes", () => {
  const node = new TableNode(4_503_599_627_370_497);
  const { commit } = node.write(sessionId(1), (value) => {
    value["user"] = { id: 12_345, name: "Ada", roles: ["admin", "editor"] };
    value["cart"] = { items: [{ sku: "A-1", qty: 2 }], total: 59.9 };
    value["csrf"] = "d2f1c0ffee00aa55";
  });
  const update = commit?.update ?? new Uint8Array();
  expect(PackedDocument.of(update).length).toBeLessThan(update.length * 0.55);
});

test("packing leaves bytes without repetition unchanged", () => {
  for (const length of [0, 1, 12, 13, 100, 10_000]) {
    const update = Uint8Array.from({ length }, (_, i) => (i * 7) & 0xff);
    expect(PackedDocument.of(update).unpack().base).toEqual(update);
    expect(PackedDocument.of(update).length).toBeLessThanOrEqual(length + 4);
  }
});

test("a packed session returns base and deltas, whether added before or after a record", () => {
  const bytes = fc.uint8Array({ maxLength: 300, size: "max" });
  const bases = fc.option(bytes, { nil: undefined });
  const property = fc.property(
    bases,
    fc.array(bytes, { minLength: 1 }),
    fc.nat(6),
    (base, deltas, at) => {
      let document = base ? PackedDocument.of(base) : new PackedDocument();
      deltas.forEach((delta, i) => {
        document.append(delta, false);
        if (i === at) document = throughRecord(document);
      });
      expect(document.unpack()).toEqual({ base, deltas });
      expect(document.unpackToScratch()).toEqual({ base, deltas });
      expect(throughRecord(document).unpack()).toEqual({ base, deltas });
    },
  );
  fc.assert(property, { numRuns: 200 });
});

function throughRecord(document: PackedDocument): PackedDocument {
  const out = new ByteWriter();
  document.write(out);
  const bytes = out.end();
  const view = new DataView(bytes.buffer);
  const reader = new RecordReader({ bytes, view, fromInclusive: 0, toExclusive: bytes.length });
  return PackedDocument.read(reader);
}

test(
  "P1: dropping overwritten deltas gives the same document as applying them all",
  { tags: "unsampled" },
  () => {
    const keys = ["/a", "/b", "/a/b", "/é", "/", "a", "", "/l~@x", "/n~-b", "/a~?"];
    const values = [1, -300, 0.5, 0.1, "", "u".repeat(200), true, null, Uint8Array.of(117), [1]];
    const commit = fc.record({
      writer: fc.constantFrom(11, 11, 11, 11, 2 ** 52),
      // Mostly the clock rises. It can also stand still, go back, or be invalid.
      step: fc.constantFrom(0, 0, 0, 0, 0, -2, -9, 0.5),
      payloads: fc.array(fc.constantFrom<unknown>(...values, undefined), { minLength: 3 }),
      isRecorded: fc.boolean(),
    });
    const names = fc.array(fc.constantFrom(...keys, "/a", "/b"), { minLength: 1, maxLength: 3 });
    let droppedCount = 0;
    const property = fc.property(fc.array(fc.tuple(names, fc.array(commit))), (runs) => {
      const [expected, actual] = [SessionDocument.create(), SessionDocument.create()];
      const indexes = new Map<number, number>();
      let packed = new PackedDocument();
      let hlc = 454_990_233_600_001 as Hlc;
      for (const [written, commits] of runs) {
        for (const { writer, step, payloads, isRecorded } of commits) {
          hlc = (hlc + 2) as Hlc;
          const entries = written.map((key, i) =>
            payloads[i] === undefined ? [key, hlc + step] : [key, hlc + step, payloads[i]],
          );
          const index = indexes.get(writer) ?? 0;
          indexes.set(writer, index + entries.length);
          const delta = encodeCommit({ writer: writer as WriterId, index, entries });
          expect(expected.apply(delta, 1).verdict).toBe("applied");
          packed.append(delta, true);
          if (isRecorded) packed = throughRecord(packed);
          droppedCount += 1;
        }
      }
      droppedCount -= packed.deltaCount;
      for (const delta of packed.unpack().deltas) actual.apply(delta, 1);
      expect(actual.encode().join()).toBe(expected.encode().join());
    });
    fc.assert(property, { numRuns: 500 });
    expect(droppedCount).toBeGreaterThan(300);
  },
);

test("a peer keeps a session packed and small while the same attributes are overwritten", () => {
  const [writer, peer, id] = [new TableNode(11), new TableNode(22), sessionId(1)];
  for (let n = 1; n <= 500; n++) {
    peer.integrate(writer.write(id, (value) => Object.assign(value, { n, text: `at ${n}` })));
    if (n % 7 === 0) peer.table.tick();
  }
  expect(peer.table.counts.hot).toBe(0);
  expect(peer.table.counts.bytes).toBeLessThan(300);
  expect(peer.table.toItem(id)).toEqual(writer.table.toItem(id));
});

test("an open session keeps its bytes when the next one is unpacked", () => {
  const [writer, peer] = [new TableNode(11), new TableNode(22)];
  const ids = [1, 2, 3].map((n) => sessionId(n));
  for (const [n, id] of ids.entries()) {
    const view = new Uint8Array(300).fill(n);
    peer.integrate(writer.write(id, (value) => Object.assign(value, { view })));
  }
  const opened = ids.map((id) => peer.table.get(id)?.open());
  expect(opened.map((session) => session?.encode())).toEqual(
    ids.map((id) => writer.table.get(id)?.open().encode()),
  );
});
