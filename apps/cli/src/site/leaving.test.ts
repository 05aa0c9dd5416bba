import { expect, test } from "vitest";
import { remainderOf } from "./leaving.js";

const host = (left: number, idleSeconds: number, passedSeconds: number) => ({
  counts: [{ left, idleSeconds }],
  passedSeconds,
});
const STOPPED = { counts: [], passedSeconds: 0 };

test.each([
  ["no session is left", [host(0, 1_800, 0), host(0, 1_800, 0)], undefined],
  ["the timeout has passed", [host(3, 1_800, 1_801), STOPPED], undefined],
  ["one host has left later", [host(3, 1_800, 5_000), host(3, 1_800, 800)], 1_000],
  ["only one host has the application", [host(3, 1_800, 0), host(0, 60, 0)], 1_800],
  ["the sessions never expire", [host(3, 0, 1e6)], Infinity],
])("when %s, the sidecars stay for the right time", (_, hosts, seconds) => {
  expect(remainderOf(hosts)?.seconds).toBe(seconds);
});
