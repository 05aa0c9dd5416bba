import { createCipheriv, createHmac } from "node:crypto";
import type { SessionRecords } from "session-mesh/internal";
import { expect, test } from "vitest";
import { SealedNames } from "./key.js";

const KEY = Buffer.alloc(32, 7);
const names = new SealedNames({ deriveKey: () => KEY } as unknown as SessionRecords);

// With 313 blocks, the counter carries into its second byte whatever it starts with.
test.each([1, 15, 16, 17, 300, 5_000])(
  "a name of %i bytes is sealed with AES-256-CTR",
  (length) => {
    const plain = Buffer.from(Array.from({ length }, (_, at) => at * 37));
    const siv = createHmac("sha256", KEY).update(plain).digest().subarray(0, 16);
    const sealed = Buffer.concat([siv, createCipheriv("aes-256-ctr", KEY, siv).update(plain)]);
    expect(names.seal(plain.toString("latin1"))).toBe(sealed.toString("base64url"));
    expect(names.open(sealed.toString("base64url"))).toBe(plain.toString("latin1"));
    sealed[16] = sealed[16]! ^ 1;
    expect(names.open(sealed.toString("base64url"))).toBeUndefined();
  },
);
