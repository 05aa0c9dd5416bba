/** Troubles that leave an app server without sessions while the cluster looks well. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { watchCrashes } from "../../../packages/sidecar/src/daemon/crashes.js";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { CuttableNetwork, startNode, tempFolder } from "../../kit/index.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";

const start = () => startNode({ transport: new CuttableNetwork().transport("a"), log: () => {} });

/** Moves a clock that the code under test reads, and leaves the timers alone. */
function skipper(clock: { now(): number }): (ms: number) => void {
  const now = clock.now.bind(clock);
  let skippedMs = 0;
  const spy = vi.spyOn(clock, "now").mockImplementation(() => now() + skippedMs);
  onTestFinished(() => spy.mockRestore());
  return (ms) => void (skippedMs += ms);
}

test.each([
  { settings: { password: "the right one" }, text: "wrong password" },
  { settings: { clientsMax: 0 }, text: "clientsMax" },
])("refusals for $text are a problem only while they keep coming", async ({ settings, text }) => {
  const listener = await openListenerOn(await start(), { settings });
  onTestFinished(() => listener.close());
  const skip = skipper(performance);
  const problems = () => listener.mesh.problems.list().filter(({ id }) => id === "clients-refused");
  const knock = async (): Promise<void> => {
    const client = await RespConnection.open(listener);
    await client.call("AUTH", "another").catch(() => {});
    client.close();
  };
  await knock();
  skip(6_000);
  await knock();
  expect(problems()).toEqual([]);
  await knock();
  expect(problems()).toMatchObject([{ text: expect.stringContaining(text) }]);
  skip(30_000);
  expect(problems()).toEqual([]);
});

test("three crashes in a row are a problem, until a run outlasts them or ends in order", async () => {
  const peersFile = join(tempFolder(), "peers.json");
  const [skipDate, skipUptime] = [skipper(Date), skipper(performance)];
  const run = async () => {
    skipDate(60_000);
    const mesh = await start();
    watchCrashes(mesh, peersFile);
    const isCrashing = () => mesh.problems.list().some(({ id }) => id === "node-crashing");
    return { mesh, isCrashing };
  };
  for (let count = 0; count < 3; count++) expect((await run()).isCrashing()).toBe(false);
  const fourth = await run();
  expect(fourth.isCrashing()).toBe(true);
  skipUptime(300_000);
  expect(fourth.isCrashing()).toBe(false);
  const fifth = await run();
  expect(fifth.isCrashing()).toBe(true);
  await fifth.mesh.close();
  expect((await run()).isCrashing()).toBe(false);
});
