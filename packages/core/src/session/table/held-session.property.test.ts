/** A session survives the round trip through its record. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import type { NamedField } from "../../messages.js";
import type { RecordView } from "../document/bytes.js";
import { changedAtIn, digestIn, lifetimesIn } from "./record-codec.js";
import { SessionDigester } from "./digests.js";
import { createEnvelope } from "../life/envelope.js";
import { sessionId, TableNode } from "../model/table.suite.js";
import { NO_STAMP } from "../life/named-fields.js";
import { HeldSession } from "./held-session.js";

const S = sessionId(1);
const digester = new SessionDigester([7, 9]);

const time = fc.oneof(fc.nat(), fc.constantFrom(1_800_000_000_000, 1_800_000_000_000.25, 0.1));
const hlc = fc.maxSafeNat().map((value) => value as Hlc);
const writer = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }).map((w) => w as WriterId);
const someWriter = fc.oneof(
  writer,
  fc.constantFrom(1, 2, 3).map((w) => w as WriterId),
);
const stamp = fc.record({ hlc, writer: fc.oneof(someWriter, fc.constant(0 as WriterId)) });
const vector = fc
  .uniqueArray(fc.tuple(someWriter, fc.integer({ min: 1, max: 2 ** 40 })), {
    maxLength: 5,
    selector: ([each]) => each,
  })
  .map((pairs) => pairs.sort(([a], [b]) => a - b).flat());
const value = fc.oneof(
  fc.string(),
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.boolean(),
  fc.constant(null),
  fc.uint8Array({ maxLength: 9 }),
  fc.array(fc.oneof(fc.string(), fc.nat()), { maxLength: 3 }),
  fc.dictionary(fc.string(), fc.nat(), { maxKeys: 3, noNullPrototype: true }),
);
const join = fc.constantFrom("max", "min", "or", "last" as const);
const named = fc
  .array(fc.tuple(fc.string(), fc.record({ join, value, stamp })), { maxLength: 3 })
  .map((fields) => new Map<string, NamedField>(fields));
const envelope = fc.record({
  createdAtMs: time,
  absoluteExpiresAtMs: time,
  idleMs: time,
  idleStamp: stamp,
  touchedAtMs: time,
  revisions: vector,
  named,
});
const notes = fc.record({
  changedAtMs: time,
  heardAtMs: fc.nat(),
  firstSeq: fc.nat(),
  pushedSeq: fc.nat(),
  stateVector: vector,
});

function viewOf(bytes: Uint8Array): RecordView {
  const copy = new Uint8Array(bytes);
  return {
    bytes: copy,
    view: new DataView(copy.buffer),
    fromInclusive: 0,
    toExclusive: copy.length,
  };
}

test("a record returns every field, and shows digest and times without unpacking", () => {
  const property = fc.property(envelope, notes, (given, noted) => {
    const before = Object.assign(new HeldSession(S, given, digester), noted);
    const record = viewOf(before.toRecord() as Uint8Array);
    const after = HeldSession.fromRecord(S, record, digester);
    expect(after.envelope).toEqual(given);
    expect(after).toMatchObject({ ...noted, digest: before.digest, hlcMax: before.hlcMax });
    after.markChanged(noted.changedAtMs);
    expect(after.toRecord()).toEqual(record.bytes);
    expect(digestIn(record)).toEqual(before.digest);
    expect(changedAtIn(record)).toBe(noted.changedAtMs);
    const { absoluteExpiresAtMs, idleMs, touchedAtMs } = given;
    expect(lifetimesIn(record)).toEqual({ absoluteExpiresAtMs, idleMs, touchedAtMs });
  });
  fc.assert(property, { numRuns: 300 });
});

test("a session is not packed into a record when a field would be altered", () => {
  const born = createEnvelope({ nowMs: 1, idleMs: 1, absoluteMs: 1, stamp: NO_STAMP });
  const hasRecord = (value: unknown): boolean => {
    const named = new Map([["f", { join: "last" as const, value, stamp: NO_STAMP }]]);
    return new HeldSession(S, { ...born, named }, digester).toRecord() !== undefined;
  };
  const odd = [Number.NaN, "\ud800", 5n, undefined, new Date(0), new Map(), [new Set()], { a: 1n }];
  expect([...odd, "plain"].filter(hasRecord)).toEqual(["plain"]);
});

test("P4: a session sends another node's touch with the next local commit only", () => {
  const [other, node] = [new TableNode(11), new TableNode(22)];
  for (const n of [1, 2]) {
    other.nowMs += other.limits.idleMs / 2;
    const touch = other.write(S, (value) => (value["a"] = n));
    node.integrate(touch);
    const { touchedAtMs } = touch.fields;
    expect(node.write(S, (value) => (value["b"] = n)).fields).toStrictEqual({ touchedAtMs });
    expect(node.write(S, (value) => (value["c"] = n)).fields).toStrictEqual({});
  }
});
