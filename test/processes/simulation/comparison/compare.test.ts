import { expect, test } from "vitest";
import { compareBuilds } from "../../../simulation/comparison/compare.js";

const SAME = { commit: undefined, from: 1, seeds: 1 };

test("the comparison finds no difference between two copies of core", async () => {
  expect(await compareBuilds(SAME)).toBeUndefined();
});

test.each([
  ["events", "replica.ts", '"started", node, writer }', '"started", node, writer: 1 }'],
  ["timers", "replica.ts", "* 0.75", "* 0.76"],
  ["link", "messages.ts", "PROTOCOL_MAX = 1", "PROTOCOL_MAX = 2"],
])("the comparison finds a harmless difference in %s", async (channel, file, find, replace) => {
  const defect = { name: channel, file: `packages/core/src/${file}`, find, replace };
  expect(await compareBuilds({ ...SAME, defect })).toMatch(new RegExp(`${channel}.* before:`));
});

test("the comparison reaches the code for stuck links", async () => {
  const edit = {
    file: "packages/core/src/members/link-table.ts",
    find: "heartbeatIntervalMs + 2 * TICK_MS",
    replace: "heartbeatIntervalMs * 0",
  };
  const defect = { name: "stuck", ...edit };
  expect(await compareBuilds({ ...SAME, seeds: 10, defect })).toContain("The builds differ");
});
