import { describe, expect, test } from "vitest";
import { decodeToken, encodeToken, type Token } from "./token.js";

describe("the token", () => {
  const token: Token = {
    cluster: "läden",
    secrets: ["a".repeat(64), "b".repeat(64)],
    idKey: "c".repeat(64),
    tomcatKeys: ["d".repeat(64), "e".repeat(64)],
    seeds: ["[fd00::5]:7946"],
  };
  const text = encodeToken(token);

  test.each([
    ["with a byte order mark and CRLF", `\uFEFF${text}\r\n`],
    ["wrapped by a mail", text.replace(/.{72}/g, "$&\n  ")],
    ["within the output of init", `paste this token:\n\n${text}\n\nThe token grants`],
    ["in quotes", `"${text}"`],
  ])("is read %s", (_name, written) => expect(decodeToken(written)).toEqual(token));

  test("is refused if any part is missing, without being repeated", () => {
    for (let at = 8; at < text.length; at += 1) {
      const damaged = text.slice(0, at) + text.slice(at + 1);
      expect(() => decodeToken(damaged)).toThrow(
        /^Standard input holds an incomplete token\. Copy/,
      );
    }
    expect(() => decodeToken("")).toThrow("holds no token");
  });
});
