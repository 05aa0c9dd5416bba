/** Our cookies are read from a Cookie header exactly as a full parser would read them. */
import { parseCookie } from "cookie";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { requestCookies } from "./cookie-headers.js";
import { isVersionCookieName } from "./version-cookies.js";

const NAME = "sid";

/** What `requestCookies` should find, by a parser that reads everything. */
function expected(header: string) {
  const all = Object.entries(parseCookie(header));
  return {
    session: all.find(([name]) => name === NAME)?.[1],
    versionCookies: new Map(all.filter(([name]) => isVersionCookieName(name, NAME))),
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
