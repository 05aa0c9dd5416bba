/** What a node says of a peer that is back, and of which it has only heard through a third. */
import { expect, test } from "vitest";
import { createMeshOn } from "../../../../packages/session-mesh/src/node/create-mesh.js";
import { MovableClock } from "../../../../packages/session-mesh/src/testing/movable-clock.js";
import { CuttableNetwork, whenOver } from "../../../kit/index.js";

/** c is down for two minutes, and then starts without a path to a. */
async function restartBehindFirewall() {
  const network = new CuttableNetwork();
  const clock = new MovableClock(() => network.delivered());
  const lines: string[] = [];
  const start = async (node: string) => {
    const log = (line: string) => void (node === "a" && lines.push(line));
    const transport = network.transport(node);
    const mesh = await createMeshOn(clock, { node, transport, seeds: ["memory://b"], log });
    whenOver(() => mesh.close({ drain: false }));
    return mesh;
  };
  const [b, a, c] = [await start("b"), await start("a"), await start("c")];
  await clock.advance(15_000);
  network.cut([c.address]);
  await c.close({ drain: false });
  await clock.advance(120_000);
  network.reaches = (...ends) => ends.includes(b.address);
  await start("c");
  await clock.advance(2_000);
  return { network, clock, lines, problems: () => a.problems.list().map(({ text }) => text) };
}

test("a node that has just restarted is connecting, and no firewall is blamed", async () => {
  const { network, clock, lines, problems } = await restartBehindFirewall();
  expect(problems()).toEqual(["c runs, and is still connecting to a."]);
  network.reaches = () => true;
  await clock.advance(10_000);
  expect(problems()).toEqual([]);
  expect(lines.join()).toContain("c is back.");
  expect(lines.join()).not.toMatch(/firewall|link-cut/);
});

test("a firewall is blamed for the time in which both nodes ran", async () => {
  const { clock, lines, problems } = await restartBehindFirewall();
  await clock.advance(43_000);
  expect(problems()).toEqual([expect.stringMatching(/no link to a for 4\d(\.\d)? s/)]);
  expect(lines.filter((line) => line.includes("firewall"))).toHaveLength(1);
});
