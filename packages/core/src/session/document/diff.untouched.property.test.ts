/** The diff skips untouched attributes and no others. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { type Hlc, HLC_ZERO, type WriterId } from "../../ids.js";
import { declareCounter, diff, resetCounter } from "./diff.js";
import { SessionDocument } from "./document.js";
import { type JsonObject, setOwn } from "./values.js";
import type { Snapshot } from "./view.js";

const LIMITS = { bytesMax: 10_000 };
const name = fc.constantFrom("a", "b", "c", "__proto__", "toJSON", "constructor", "");
const leaf = fc.oneof(
  fc.integer({ min: 0, max: 3 }),
  fc.constantFrom("x", "", null, true),
  fc.uint8Array({ maxLength: 2 }),
);
const { value: attribute } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, depthSize: "small" },
    leaf,
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(name, tie("value"), { maxKeys: 3, noNullPrototype: false }),
  ),
}));
const session = fc.dictionary(name, attribute, { maxKeys: 5, noNullPrototype: false });

/** A session that holds `value`, as a request reads it. */
function reading(value: Record<string, unknown>): Snapshot {
  const document = SessionDocument.create();
  const { base } = document.read();
  const stamp = { hlc: (HLC_ZERO + 1_000_000) as Hlc, writer: 7 as WriterId };
  document.commit(diff(base, value, LIMITS), stamp, 1);
  return document.read();
}

/** Forces a full comparison by hiding the value behind `toJSON`. */
function withALookAtAll({ base, value }: Snapshot): unknown {
  return diff(base, { toJSON: () => value }, LIMITS);
}

const intent = fc.constantFrom(
  () => undefined,
  (read: Snapshot) => declareCounter(read, ["a"]),
  (read: Snapshot) => resetCounter(read, ["a"]),
);

test("skipping untouched attributes gives the same operations as a full comparison", () => {
  const edits = fc.array(fc.tuple(name, fc.option(attribute)), { maxLength: 4 });
  fc.assert(
    fc.property(session, edits, intent, (before, changes, intended) => {
      const read = reading(before);
      for (const [key, value] of changes) {
        if (value === null) Reflect.deleteProperty(read.value, key);
        else {
          const own = { value, writable: true, enumerable: true, configurable: true };
          Object.defineProperty(read.value, key, own);
        }
      }
      if (typeof read.value["a"] === "number") intended(read);
      fc.pre(typeof read.value["toJSON"] !== "function");
      expect(diff(read.base, read.value, LIMITS)).toEqual(withALookAtAll(read));
    }),
  );
});

test("a change in place at any depth gives the same operations as a full comparison", () => {
  const edits = fc.array(fc.tuple(fc.nat(), name, fc.option(attribute), fc.boolean()), {
    maxLength: 2,
  });
  const property = fc.property(session, edits, (before, changes) => {
    const read = reading(before);
    const { handedOut } = read.base;
    for (const [dice, key, value, removes] of changes) {
      const part = handedOut[dice % handedOut.length] as object;
      if (part instanceof Uint8Array) part.fill(dice);
      else if (Array.isArray(part))
        part.splice(dice % 3, Number(removes), ...(value === null ? [] : [value]));
      else {
        if (removes) Reflect.deleteProperty(part, Object.keys(part)[0] ?? "");
        if (value !== null) setOwn(part, key, value);
      }
    }
    expect(diff(read.base, read.value, LIMITS)).toEqual(withALookAtAll(read));
  });
  fc.assert(property, { numRuns: 2_000 });
});

test.each([-0, Number.NaN, Infinity, undefined, new Date(0), Object(2), 2.5, "", null])(
  "overwriting a number with %s gives the same operations as a full comparison",
  (value) => {
    const read = reading({ a: 1, b: { c: 1 } });
    Object.assign(read.value, { a: value });
    expect(diff(read.base, read.value, LIMITS)).toEqual(withALookAtAll(read));
  },
);

test("M12: overwriting a number also clears the object that it hides", () => {
  const documents = [{ a: { b: 1 } }, { a: 1 }].map((value, i) => {
    const document = SessionDocument.create();
    const stamp = { hlc: (i + 1) as Hlc, writer: (i + 1) as WriterId };
    document.commit(diff(document.read().base, value, LIMITS), stamp, 1);
    return document.encode();
  });
  const merged = SessionDocument.create();
  for (const update of documents) merged.apply(update, 2);
  const read = merged.read();
  expect(read.value).toEqual({ a: 1 });
  Object.assign(read.value, { a: 2 });
  expect(diff(read.base, read.value, LIMITS)).toContainEqual({ kind: "clear", key: "/a/b" });
});

test("an inherited or non-enumerable attribute counts as deleted", () => {
  const read = reading(JSON.parse('{ "__proto__": {}, "kept": 1 }') as JsonObject);
  Reflect.deleteProperty(read.value, "__proto__");
  expect(diff(read.base, read.value, LIMITS)).toEqual([{ kind: "clear", key: "/__proto__" }]);
  const hidden = reading({ a: 1 });
  Object.defineProperty(hidden.value, "a", { enumerable: false });
  expect(diff(hidden.base, hidden.value, LIMITS)).toHaveLength(1);
});

test("P14: untouched attributes count towards the size limit", () => {
  const read = reading({ large: "x".repeat(9_000), small: 1 });
  Object.assign(read.value, { small: "y".repeat(2_000) });
  expect(() => diff(read.base, read.value, LIMITS)).toThrow("would grow to");
});

test("M8: a counter that is reset to the number that it shows is reset all the same", () => {
  const read = reading({ a: 3, b: 1 });
  resetCounter(read, ["a"], 3);
  expect(diff(read.base, read.value, LIMITS)).toContainEqual({
    kind: "start",
    key: "/a",
    value: 3,
  });
});
