/** Frames survive being cut into messages anywhere, and an oversized length is refused. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { concatBytes } from "../transports/bytes.js";
import { FrameReader, farewellOf, messagesOf, type Read } from "./frame-stream.js";

const FRAME_BYTES_MAX = 100_000;

function readAll(messages: Iterable<Uint8Array>): Read[] {
  const reader = new FrameReader();
  // Copied, since what is read may be a view of a message.
  return [...messages].flatMap((message) => [...reader.read(message, () => FRAME_BYTES_MAX)]);
}

const textOf = (read: Read): string =>
  read.kind === "too-large" ? read.kind : `${read.kind} ${Buffer.from(read.bytes).toString("hex")}`;

test("frames arrive unchanged however they are split into messages", () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 8 });
  const cuts = fc.array(fc.nat(2_000), { maxLength: 20 });
  fc.assert(
    fc.property(frames, cuts, (sent, places) => {
      const whole = concatBytes(
        ...sent.flatMap((frame) => [...messagesOf(frame)]),
        farewellOf("bye"),
      );
      const ends = [...places.map((place) => place % (whole.length + 1)), whole.length];
      let from = 0;
      const messages = ends.sort((a, b) => a - b).map((end) => whole.subarray(from, (from = end)));
      expect(readAll(messages).map(textOf)).toEqual([
        ...sent.map((bytes) => textOf({ kind: "frame", bytes })),
        textOf({ kind: "farewell", bytes: new TextEncoder().encode("bye") }),
      ]);
    }),
  );
});

test("a frame of many messages comes back whole", () => {
  const frame = Uint8Array.from({ length: FRAME_BYTES_MAX }, (_, i) => i * 7);
  const messages = [...messagesOf(frame)];
  expect(messages.length).toBeGreaterThan(5);
  expect(Math.max(...messages.map(({ length }) => length))).toBe(16_384);
  expect(readAll(messages).map(textOf)).toEqual([textOf({ kind: "frame", bytes: frame })]);
});

test("an oversized frame length ends the reading before memory is allocated", () => {
  for (const announced of [FRAME_BYTES_MAX + 1, 2 ** 31 - 1, 2 ** 31 + 124, 2 ** 32 - 1]) {
    const header = new Uint8Array(4);
    new DataView(header.buffer).setUint32(0, announced);
    expect(readAll([header])).toEqual([{ kind: "too-large" }]);
  }
});
