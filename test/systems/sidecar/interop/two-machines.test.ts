/** Two sidecar processes as Redis clients see them: a race, a crash and a join. */
import { expect, test, vi } from "vitest";
import { RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { type Sidecar, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";

vi.setConfig({ testTimeout: 60_000 });

/** How often two writes are made to meet. */
const ROUNDS = 50;

const started: Sidecar[] = [];
const opened: RespConnection[] = [];
let pair: RespConnection[] = [];

sharedSetup({
  start: async () => {
    pair = await Promise.all((await start({ count: 2 })).map(client));
  },
  stop: async () => {
    for (const connection of opened.splice(0)) connection.close();
    for (const sidecar of started.splice(0)) await sidecar.stop();
  },
});

async function start({ count, seeds }: { count: number; seeds?: string[] }): Promise<Sidecar[]> {
  const sidecars = await startPatientSidecars(count, seeds && { seeds });
  started.push(...sidecars);
  return sidecars;
}

async function client(sidecar: Sidecar | undefined): Promise<RespConnection> {
  if (!sidecar) throw new Error("no such sidecar");
  const connection = await RespConnection.open(sidecar.address);
  opened.push(connection);
  return connection;
}

/** Two commands that are sent at the same moment, each on a machine of its own. */
function atOnce(...commands: readonly [readonly string[], readonly string[]]): Promise<unknown[]> {
  return Promise.all(commands.map((args, index) => pair[index]?.call(...args)));
}

test("P3, M9: a key deleted during a write on another machine is gone or holds only that write", async () => {
  for (let round = 0; round < ROUNDS; round++) {
    const key = `gone:${round}`;
    await pair[0]?.call("HSET", key, "user", "ada");
    await atOnce(["DEL", key], ["HSET", key, "late", "1"]);
    const [one, two] = await atOnce(["HGETALL", key], ["HGETALL", key]);
    expect(two).toEqual(one);
    expect(one).not.toContain("ada");
  }
});

test("P6: a machine whose neighbour was killed carries on alone, with all that was acknowledged", async () => {
  const [first, second] = await start({ count: 2 });
  const [one, two] = [await client(first), await client(second)];
  const keys = Array.from({ length: 200 }, (_, index) => `kept:${index}`);
  await Promise.all(keys.map((key) => one.call("SET", key, key)));
  await first?.stop();
  expect(await two.call("MGET", ...keys)).toEqual(keys);
  await vi.waitFor(async () => expect(await peersOf(two)).toBe(0));
  expect(await two.call("SET", "alone", "yes")).toBe("OK");
  expect(await two.call("GET", "never written")).toBe(null);
  expect(await two.call("DEL", "alone")).toBe(1);
});

test("P9: a machine that joins later serves existing keys immediately", async () => {
  const [first] = await start({ count: 1 });
  const one = await client(first);
  const keys = Array.from({ length: 500 }, (_, index) => `old:${index}`);
  await Promise.all(keys.map((key) => one.call("HSET", key, "n", key)));
  const [late] = await start({ count: 1, seeds: [first?.mesh as string] });
  const two = await client(late);
  for (const key of keys.toReversed()) expect(await two.call("HGET", key, "n")).toBe(key);
});

async function peersOf(at: RespConnection): Promise<number> {
  const info = (await at.call("MESH.INFO")) as unknown[];
  return Number(info[info.indexOf("peers") + 1]);
}
