/** Troubles that leave an app server without sessions while the cluster looks well. */
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { watchCrashes } from "../../../packages/sidecar/src/daemon/crashes.js";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { closedLater, CuttableNetwork, startNode, tempFolder } from "../../kit/index.js";
import { callOnce, RespConnection } from "../../kit/sidecars/resp-connection.js";

const start = () => startNode({ transport: new CuttableNetwork().transport("a"), log: () => {} });

/** Moves a clock that the code under test reads, and leaves the timers alone. */
function skipper(clock: { now(): number }): (ms: number) => void {
  const now = clock.now.bind(clock);
  let skippedMs = 0;
  vi.spyOn(clock, "now").mockImplementation(() => now() + skippedMs);
  return (ms) => void (skippedMs += ms);
}

test.each([
  { settings: { password: "the right one" }, text: "wrong password" },
  { settings: { clientsMax: 0 }, text: "clientsMax" },
])("refusals for $text are a problem only while they keep coming", async ({ settings, text }) => {
  const listener = closedLater(await openListenerOn(await start(), { settings }));
  const skip = skipper(performance);
  const problems = () => listener.mesh.problems.list().filter(({ id }) => id === "clients-refused");
  const knock = () => callOnce(listener, ["AUTH", "another"]).catch(() => {});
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

const DAY = 86_400;

test.each([
  ["a TTL of 90 days", 1, [`SET k v EX ${90 * DAY}`, `SET l v EX ${90 * DAY}`], []],
  ["a renewal beyond the key's end", 1, [`SET k v EX ${30 * DAY}`], [`EXPIRE k ${40 * DAY}`]],
  ["an old set without a TTL that still grows", 1, ["SADD k a"], ["SADD k b"]],
  ["an old key that is made persistent", 1, [`SET k v EX ${30 * DAY}`], ["PERSIST k"]],
  ["a TTL of 30 days that SET renews", 0, [`SET k v EX ${30 * DAY}`], [`SET k v EX ${30 * DAY}`]],
  ["a cache entry without a TTL", 0, ["SET k v"], ["GET k", "SET k w"]],
  ["an old set that expires in time", 0, ["SADD k a", `EXPIRE k ${30 * DAY}`], ["SADD k b"]],
])("%s logs SM_KEY_ENDS_EARLY %i times", async (_, count, first, later) => {
  const skip = skipper(Date);
  const windowMs = 30 * DAY * 1_000;
  // Ten days before a window of `keys.lifetimeMs` ends.
  skip(windowMs - (Date.now() % windowMs) + 20 * DAY * 1_000);
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const mesh = await startNode({ transport: new CuttableNetwork().transport("a"), log });
  const listener = closedLater(await openListenerOn(mesh, {}));
  const client = await RespConnection.open(listener);
  for (const command of first) await client.say(command);
  skip(15 * DAY * 1_000);
  for (const command of later) await client.say(command);
  client.close();
  expect(lines.filter((line) => line.includes("SM_KEY_ENDS_EARLY"))).toHaveLength(count);
});
