/** Encoding version cookies as text, and refusing malformed ones. */
import { createHmac } from "node:crypto";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeRevisions, encodeRevisions } from "./version-cookies.js";

const ID = "an id";
const SECRETS = ["new", "old"];

const writers = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const vectors = fc
  .uniqueArray(fc.tuple(writers, fc.integer({ min: 1, max: 16_383 })), {
    minLength: 1,
    maxLength: 3,
    selector: ([writer]) => writer,
  })
  // Three long counts leave no room for dots, which has a test of its own.
  .map((pairs) =>
    pairs.map(([writer, count]) => [writer, pairs.length < 3 ? count : 1 + (count % 127)] as const),
  )
  .map((pairs) => pairs.sort(([a], [b]) => a - b).flat());

/** As the first writer of a cookie, it puts these four characters into the value. */
const writerWith = (text: string): number =>
  Buffer.from(text, "base64url").readUIntBE(0, 3) * 2 ** 16;

describe("a version cookie", () => {
  test.each(["new", "ß".repeat(40)])(
    "P11: has the signature of earlier versions under %s",
    (secret) => {
      const bytes = Buffer.from(
        encodeRevisions([7, 300], "an ïd", [secret]) as string,
        "base64url",
      );
      const hmac = createHmac("sha256", secret).update("session-mesh token 1\0an ïd\0");
      expect(bytes.subarray(0, 10)).toEqual(
        hmac.update(bytes.subarray(10)).digest().subarray(0, 10),
      );
    },
  );

  test("P5: carries up to three revisions, and is signed for its session", () => {
    fc.assert(
      fc.property(vectors, (revisions) => {
        const token = encodeRevisions(revisions, ID, SECRETS);
        expect(token?.replaceAll(".", "").length).toBeLessThanOrEqual(50);
        const decoded = decodeRevisions(token as string);
        expect(decoded?.revisions).toEqual(revisions);
        expect(decoded?.isSignedFor(ID, SECRETS)).toBe(true);
        expect(decoded?.isSignedFor("another id", SECRETS)).toBe(false);
        expect(decoded?.isSignedFor(ID, ["a third"])).toBe(false);
      }),
    );
  });

  test.each(["A--A", "----", "-0xA"])("has dots in %s, which earlier versions skip", (text) => {
    const revisions = [writerWith(text), 1];
    const value = encodeRevisions(revisions, ID, SECRETS) as string;
    expect(value).not.toMatch(/--|\b0x/i);
    const undotted = Buffer.from(value, "base64url").toString("base64url");
    expect(undotted).toContain(text);
    for (const each of [value, undotted]) {
      expect(decodeRevisions(each)?.revisions).toEqual(revisions);
      expect(decodeRevisions(each)?.isSignedFor(ID, SECRETS)).toBe(true);
    }
  });

  test("is left out if escaping it for firewalls makes it too long for earlier versions", () => {
    const rest = [300, 2 ** 50, 300, 2 ** 51, 300];
    expect(encodeRevisions([writerWith("A-A-"), ...rest], ID, SECRETS)).toHaveLength(50);
    expect(encodeRevisions([writerWith("A--A"), ...rest], ID, SECRETS)).toBeUndefined();
  });

  test("preserves the largest revision counts", () => {
    const revisions = [Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER];
    expect(decodeRevisions(encodeRevisions(revisions, ID, SECRETS) as string)?.revisions).toEqual(
      revisions,
    );
  });

  test("is signed with the first secret, and accepted with an older one", () => {
    const revisions = [5, 7];
    expect(encodeRevisions(revisions, ID, SECRETS)).toBe(encodeRevisions(revisions, ID, ["new"]));
    const old = decodeRevisions(encodeRevisions(revisions, ID, ["old"]) as string);
    expect(old?.isSignedFor(ID, SECRETS)).toBe(true);
    expect(old?.isSignedFor(ID, ["new"])).toBe(false);
  });

  test("is not encoded when its revisions do not fit", () => {
    expect(encodeRevisions([1, 1, 2, 1, 3, 1, 4, 1], ID, SECRETS)).toBeUndefined();
  });

  test("fails verification when any byte is changed", () => {
    const bytes = Buffer.from(encodeRevisions([5, 7, 8, 300], ID, SECRETS) as string, "base64url");
    for (let bit = 0; bit < bytes.length * 8; bit += 1) {
      const changed = Buffer.from(bytes);
      changed.writeUInt8(changed.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      const decoded = decodeRevisions(changed.toString("base64url"));
      expect(decoded?.isSignedFor(ID, SECRETS) ?? false).toBe(false);
    }
  });

  test("fails verification without an exception when it is arbitrary text", () => {
    fc.assert(
      fc.property(
        fc.oneof(fc.string(), fc.base64String(), fc.string({ unit: "binary" })),
        (text) => {
          const decoded = decodeRevisions(text);
          if (decoded) expect(decoded.isSignedFor(ID, SECRETS)).toBe(false);
          for (const number of decoded?.revisions ?? []) expect(number).toBeGreaterThan(0);
        },
      ),
    );
  });
});
