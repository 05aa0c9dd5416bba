/** Frames are filled by estimated item sizes, so the estimate must include every large part. */
import { expect, test } from "vitest";
import type { Hlc, SessionId } from "./ids.js";
import { type Item, itemBytes, type NamedField } from "./messages.js";
import { createEnvelope } from "./session/life/envelope.js";
import { NO_STAMP } from "./session/life/named-fields.js";
import { encodeMessage } from "./wire/frames.js";

const session = "s".repeat(22) as SessionId;
const bytes = new Uint8Array(10_000);
const envelope = createEnvelope({ nowMs: 1, idleMs: 60, absoluteMs: 600, stamp: NO_STAMP });
const name: NamedField = { join: "max", value: "n".repeat(10_000), stamp: NO_STAMP };
const named = { ...envelope, named: new Map([["n", name]]) };
const state = { kind: "state", session, hlcMax: 0 as Hlc } as const;
const unreadable = { kind: "unreadable", session, isChange: false, isPassedOn: false } as const;

test.each<[string, Item]>([
  ["a document", { ...state, envelope, update: bytes }],
  ["a text of the shell", { ...state, envelope: named, update: new Uint8Array(2) }],
  ["the same in a change", { kind: "delta", session, fields: named, commit: undefined }],
  ["a copy that cannot be read", { ...unreadable, reason: "a test", bytes }],
])("the estimated size of %s matches its size in a frame", (_, item) => {
  const frame = encodeMessage({
    type: "push",
    fromSeqExclusive: 0,
    toSeqInclusive: 1,
    items: [item],
  });
  expect(Math.abs(frame.length - itemBytes(item))).toBeLessThan(150);
});
