/** Stored names depend on the keyed hash (P11). */
import { expect, test } from "vitest";
import { KeyedHash } from "./keyed-hash.js";
import { hashRawId } from "./session-ids.js";

test("a session's name is the start of its id's HMAC-SHA256, as in case 2 of RFC 4231", () => {
  const hash = new KeyedHash(Buffer.from("Jefe"));
  const id = "what do ya want for nothing?";
  const mac = Buffer.from(
    "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843",
    "hex",
  );
  expect(hash.of(Buffer.from(id), "binary")).toBe(mac.toString("binary"));
  expect(hashRawId(id, hash)).toBe(mac.toString("base64url").slice(0, 22));
});
