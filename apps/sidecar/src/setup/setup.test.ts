import type { NetworkInterfaceInfo } from "node:os";
import { describe, expect, test } from "vitest";
import { candidatesOf } from "./address.js";
import { decodeToken, encodeToken, type Token } from "./token.js";

describe("the token", () => {
  const token: Token = {
    cluster: "läden",
    secrets: ["a".repeat(64), "b".repeat(64)],
    idKey: "c".repeat(64),
    tomcatKey: "d".repeat(64),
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

describe("the addresses that init offers", () => {
  const offered = (devices: Record<string, string[]>): string[] => {
    const infos = Object.entries(devices).map(([device, addresses]) => [
      device,
      addresses.map((address) => ({ address, internal: device === "lo" }) as NetworkInterfaceInfo),
    ]);
    return candidatesOf(Object.fromEntries(infos)).map(({ address }) => address);
  };

  test("leave out loopback, link-local addresses and bridges to containers", () => {
    const devices = {
      lo: ["127.0.0.1"],
      docker0: ["172.17.0.1"],
      br0: ["10.0.0.5", "fe80::1", "fd00::5"],
    };
    expect(offered(devices)).toEqual(["10.0.0.5"]);
  });

  test("are IPv6 on a machine without IPv4", () => {
    expect(offered({ eth0: ["169.254.0.9", "fe80::1", "fd00::5"] })).toEqual(["fd00::5"]);
  });
});
