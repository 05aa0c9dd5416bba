/** Our HMAC is Node's, whatever the lengths of key and message. Stored names depend on it (P11). */
import { createHmac } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { KeyedHash } from "./keyed-hash.js";
import { hashRawId } from "./session-ids.js";

const key = fc.uint8Array({ maxLength: 130, size: "max" });
const message = fc.oneof(
  fc.uint8Array({ maxLength: 300, size: "max" }),
  fc.string({ unit: "binary", maxLength: 100, size: "max" }),
  fc.constantFrom("", "\ud800", "a\udc00b", ...[255, 256, 257].map((n) => "x".repeat(n))),
);

test("a keyed hash equals createHmac for each of several messages", () => {
  const property = fc.property(key, fc.array(message, { minLength: 1 }), (bytes, messages) => {
    const hash = new KeyedHash(bytes);
    for (const each of messages) {
      const expected = createHmac("sha256", bytes).update(each).digest();
      expect(hash.of(each, "binary")).toBe(expected.toString("binary"));
      expect(hashRawId(each, hash)).toBe(expected.toString("base64url").slice(0, 22));
    }
  });
  fc.assert(property, { numRuns: 300 });
});
