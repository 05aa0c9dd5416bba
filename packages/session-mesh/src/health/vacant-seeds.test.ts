import { expect, test } from "vitest";
import { vacantSeeds } from "./vacant-seeds.js";

const DNS: Readonly<Record<string, readonly string[]>> = {
  "ws://a:1": ["ws://127.0.1.1:1"],
  "ws://b:1": ["ws://10.0.0.2:1", "ws://[fd00::2]:1"],
  "ws://c:1": ["ws://10.0.0.3:1", "ws://[fd00::3]:1"],
};

const NAMES = {
  addressesOf: (seed: string) => DNS[seed] ?? [],
  nameOf: (address: string) => Object.keys(DNS).find((seed) => DNS[seed]?.includes(address)),
};

const BY_IP = ["ws://10.0.0.1:1", "ws://10.0.0.2:1"];

test.each([
  { what: "the host's own name on Debian", members: BY_IP, silent: DNS["ws://a:1"], named: [] },
  { what: "a member's IPv6 address", members: BY_IP, silent: ["ws://[fd00::2]:1"], named: [] },
  { what: "a member's seed for TLS", members: BY_IP, silent: ["wss://10.0.0.2:1"], named: [] },
  { what: "a member's name", members: ["ws://b:1"], silent: DNS["ws://b:1"], named: [] },
  { what: "localhost", members: ["ws://127.0.0.1:1"], silent: ["ws://localhost:1"], named: [] },
  { what: "a missing host", members: BY_IP, silent: DNS["ws://c:1"], named: ["ws://10.0.0.3:1"] },
  { what: "a host beside names", members: ["ws://x:1", ""], silent: DNS["ws://c:1"] },
  { what: "an IPv6 seed that was written so", members: BY_IP, silent: ["ws://[fd00::9]:1"] },
  { what: "another port of a member's host", members: BY_IP, silent: ["ws://10.0.0.2:2"] },
])("names only the seeds that may be a machine: $what", ({ members, silent = [], named }) => {
  const state = {
    health: {
      members: members.map((address) => ({ address })),
      seeds: silent.map((address) => ({ address })),
    },
    machines: [],
    remembered: [],
    unreached: new Map(silent.map((address) => [address, "ECONNREFUSED"])),
  } as unknown as Parameters<typeof vacantSeeds>[0];
  expect(vacantSeeds(state, NAMES)).toEqual(named ?? silent);
});
