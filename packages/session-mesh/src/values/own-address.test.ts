import type { NetworkInterfaceInfo } from "node:os";
import { describe, expect, test } from "vitest";
import { candidatesOf } from "./own-address.js";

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
