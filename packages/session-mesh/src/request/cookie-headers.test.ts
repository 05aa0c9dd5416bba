/** Our cookies are read from a Cookie header exactly as a full parser would read them. */
import { parseCookie } from "cookie";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { addCookies, isForSharedCaches, requestCookies, SignedIds } from "./cookie-headers.js";
import { isVersionCookieName } from "./version-cookies.js";

const NAME = "sid";

/** What `requestCookies` should find, by a parser that reads everything. */
function expected(header: string) {
  const all = Object.entries(parseCookie(header));
  return {
    session: all.find(([name]) => name === NAME)?.[1],
    versionCookies: new Map(
      all
        .filter(([name]) => isVersionCookieName(name, NAME))
        .map(([name, value]) => [name, value?.replaceAll('"', "")]),
    ),
  };
}

describe("the cookies of a request", () => {
  test("match those found by a full parser, for any header", () => {
    const names = ["sid", "sid-0abcdef", "sid-1abcdef", "sidx", "xsid", "-0abcdef"];
    const values = ["a", "%20", "%zz", '"', "s:id.mac", "sid=1", "other=sid=2"];
    const piece = fc.constantFrom(...names, "=", ";", "; ", " ", "\t", ...values);
    const headers = fc.array(piece, { maxLength: 12 }).map((pieces) => pieces.join(""));
    fc.assert(
      fc.property(headers, (header) => {
        const { sessions, versionCookies } = requestCookies(header, NAME);
        expect({ session: sessions[0], versionCookies }).toEqual(expected(header));
      }),
      { numRuns: 20_000 },
    );
  });

  test("are empty without a Cookie header", () => {
    expect(requestCookies(undefined, NAME)).toEqual({ sessions: [], versionCookies: new Map() });
  });

  test("are the first four session cookies, in their order", () => {
    const header = "sid=a; x=1; sid=%20b; sid=; sid=d; sid=e";
    expect(requestCookies(header, NAME).sessions).toEqual(["a", " b", "", "d"]);
  });
});

const signed = (id: string, secret: string): string => new SignedIds([secret]).sign(id);

test.each([
  ["the first secret", signed("id", "new"), { id: "id", isStale: false }],
  ["an older secret", signed("id", "old"), { id: "id", isStale: true }],
  ["another secret", signed("id", "other"), undefined],
  ["another id", signed("id", "new").replace("id", "di"), undefined],
  ["another prefix", signed("id", "new").replace("s:", "j:"), undefined],
  ["an empty id", signed("", "new"), undefined],
])("P12: a cookie with %s gets the same verdict each time", (_name, value, expected) => {
  const ids = new SignedIds(["new", "old"]);
  const verdict = ids.verify(value);
  expect(verdict).toEqual(expected);
  expect(ids.verify(value)).toBe(verdict);
});

test("invalid cookies do not evict a verified one", () => {
  const ids = new SignedIds(["new"]);
  const verdict = ids.verify(ids.sign("id"));
  for (let n = 0; n < 40_000; n++) ids.verify(String(n));
  expect(ids.verify(ids.sign("id"))).toBe(verdict);
});

test.each([
  ["60", true],
  ["0", false],
  ["off", false],
])("X-Accel-Expires: %s is an offer to nginx, which a cookie withdraws: %s", (value, isOffer) => {
  const headers = new Headers({ "x-accel-expires": value });
  addCookies(headers, []);
  expect(isForSharedCaches(headers)).toBe(isOffer);
  addCookies(headers, ["sid=a"]);
  expect(headers.has("x-accel-expires")).toBe(!isOffer);
});
