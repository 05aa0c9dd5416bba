/** Transactions where a sidecar is more than one Redis server: peers, slices and bounds. */
import { expect, test, vi } from "vitest";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { type Sidecar, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";

vi.setConfig({ testTimeout: 60_000 });

const COMMANDS_MAX = 3_000;

let sidecars: Sidecar[] = [];
sharedSetup({
  start: async () => {
    sidecars = await startPatientSidecars(2, {
      redis: { listen: "127.0.0.1:0", transactionMax: COMMANDS_MAX },
    });
  },
  stop: () => Promise.all(sidecars.map(({ stop }) => stop())),
});

/** A client that pipelines lines, and returns the last reply. */
async function client(machine = 0): Promise<(...lines: string[]) => Promise<unknown>> {
  const connection = await connectTo((sidecars[machine] as Sidecar).address);
  return (...lines) => connection.say(...lines);
}

test("the other machine has all writes when EXEC answers", async () => {
  const [here, there] = [await client(), await client(1)];
  await here("MSET a 1 b 1");
  const lines = ["INCR a", "MSET b 2 c 3", "MOVE c 1", "SELECT 1", "GET c"];
  expect(await here("MULTI", ...lines, "EXEC")).toEqual([2, "OK", 1, "OK", "3"]);
  expect(await there("MGET a b c")).toEqual(["2", "2", null]);
});

test.each([
  { key: "w", machine: 1, lines: ["SET w 2", "SET w 1"] },
  { key: "w", machine: 1, lines: ["DEL w", "SET w 1"] },
  { key: "w", machine: 1, lines: ["EXPIRE w 100"] },
  { key: "w", machine: 0, lines: ["SET w 1"] },
  { key: "lock:w", machine: 0, lines: ["SET lock:w 2"] },
])("WATCH notices $lines on machine $machine", async ({ key, machine, lines }) => {
  const [watcher, writer] = [await client(), await client(machine)];
  await watcher(`SET ${key} 1`, `WATCH ${key}`);
  await writer(`GET ${key}`);
  expect(await watcher("MULTI", "PING", "EXEC")).toEqual(["PONG"]);
  await watcher(`WATCH ${key}`);
  await writer(...lines);
  expect(await watcher("MULTI", "PING", "EXEC")).toBeNull();
});

test("long transactions on one key do not interleave", async () => {
  const clients = [await client(), await client()];
  const lines = Array<string>(COMMANDS_MAX).fill("INCR count");
  for (const send of clients) await send("MULTI", ...lines);
  for (const counts of (await Promise.all(clients.map((send) => send("EXEC")))) as number[][]) {
    expect(Math.max(...counts) - Math.min(...counts)).toBe(COMMANDS_MAX - 1);
  }
});

test.each([
  { machine: 1, read: "GET seen", write: "SET seen #" },
  { machine: 1, read: "MGET seen other", write: "MSET seen # other #" },
  { machine: 0, read: "HGET saved n", write: "MESH.SAVE saved 0 create SET 1 n #" },
])("$write on machine $machine does not come between", async ({ machine, read, write }) => {
  const [reader, writer] = [await client(), await client(machine)];
  const done = new AbortController();
  const writing = (async () => {
    for (let n = 0; !done.signal.aborted; n++) await writer(write.replaceAll("#", `${n}`));
  })();
  const lines = Array.from({ length: COMMANDS_MAX }, (_, at) => (at % 2 ? read : "INCR work"));
  const replies = (await reader("MULTI", ...lines, "EXEC")) as unknown[];
  done.abort();
  await writing;
  expect(new Set(replies.filter((_, at) => at % 2).map(String)).size).toBe(1);
});

test("FLUSHDB does not come between the commands of a long transaction", async () => {
  const [counter, flusher] = [await client(), await client()];
  await counter("MULTI", ...Array<string>(COMMANDS_MAX).fill("INCR flushed"));
  const [counts] = await Promise.all([counter("EXEC"), flusher("FLUSHDB", "FLUSHDB")]);
  expect((counts as number[]).at(-1)).toBe(COMMANDS_MAX);
});

test("a key does not expire within a transaction", async () => {
  const send = await client();
  const lines = Array<string>(COMMANDS_MAX - 1).fill("INCR brief");
  const counts = (await send("MULTI", "SET brief 1 PX 25", ...lines, "EXEC")) as number[];
  expect(counts.at(-1)).toBe(COMMANDS_MAX);
});

test("long commands and long replies within a transaction keep their order", async () => {
  const send = await client();
  const keys = Array.from({ length: 500 }, (_, at) => `${at}`.padStart(400, "k"));
  const pairs = keys.map((key) => `${key} ${key}`).join(" ");
  const lines = [`MSET ${pairs}`, `MGET ${keys.join(" ")}`, "DBSIZE", "FLUSHDB", "DBSIZE"];
  const replies = await send("SELECT 5", "MULTI", ...lines, "EXEC");
  expect(replies).toEqual(["OK", keys, keys.length, "OK", 0]);
});

test("a transaction above transactionMax is refused and writes nothing", async () => {
  const send = await client();
  const lines = Array<string>(COMMANDS_MAX + 1).fill("INCR refused");
  await expect(send("MULTI", ...lines)).rejects.toThrow("redis.transactionMax");
  await expect(send("EXEC")).rejects.toThrow("EXECABORT");
  expect(await send("GET refused")).toBeNull();
});
