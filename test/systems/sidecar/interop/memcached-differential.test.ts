/**
 * Seeded commands go to memcached and, in turn, to two linked nodes. Replies and items must be equal,
 * except for CAS values. SESSION_MESH_FUZZ_SEED and MEMCACHED_RUNS choose another campaign.
 */
import { userInfo } from "node:os";
import { join } from "node:path";
import { Program, scratchDirectory } from "@session-mesh/rig";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { MemcachedServer } from "../../../../packages/sidecar/src/protocols/memcached/server.js";
import { type TestListener, openLinkedListeners } from "../../../kit/sidecars/redis-listener.js";
import { exchange, openMemcached } from "../../../kit/sidecars/memcached-listener.js";
import type { Place } from "../../../kit/sidecars/raw-client.js";
import { missing } from "../../../kit/processes/debian.js";
import {
  BINARY,
  type Command,
  META,
  TEXT,
} from "../../../kit/sidecars/generators/memcached-commands.js";
import { FUZZ_SEED } from "../../../kit/fuzz/seeds.js";

const seed = FUZZ_SEED;
const numRuns = Number(process.env.MEMCACHED_RUNS ?? 400);
const lacking = missing("memcached");

function withoutCas(reply: string): string {
  return reply.startsWith("\x81") ? reply.slice(0, 16) + reply.slice(24) : reply;
}

/** memcached pads a number that became shorter with spaces; its protocol makes that optional. */
async function unpad(place: Place, key: string): Promise<void> {
  const [, flags, digits] =
    /f(\d+)\r\n(\d+) +\r\n$/.exec(await exchange(place, `mg ${key} f v\r\n`)) ?? [];
  if (digits) await exchange(place, `set ${key} ${flags} 0 ${digits.length}\r\n${digits}\r\n`);
}

/** Reads the item and its CAS value at one place, and runs the command at the other. */
async function run({ key, encode }: Command, reader: Place, writer: Place): Promise<object> {
  const item = await exchange(reader, `mg ${key} f v c\r\n`);
  const reply = await exchange(writer, encode(BigInt(/ c(\d+)/.exec(item)?.[1] ?? 1)));
  return { before: item.replace(/ c\d+/, ""), reply: withoutCas(reply) };
}

describe.skipIf(lacking)(`compared with memcached${lacking}`, () => {
  const scratch = scratchDirectory();
  const real = { path: join(scratch.path, "memcached.sock") };
  let memcached: Program;
  let listeners: TestListener[] = [];
  let servers: MemcachedServer[] = [];

  beforeAll(async () => {
    memcached = new Program("memcached", ["-s", real.path, "-u", userInfo().username]);
    listeners = await openLinkedListeners();
    servers = await Promise.all(listeners.map((listener) => openMemcached(listener)));
    await vi.waitFor(() => exchange(real, "mn\r\n"), 10_000);
  }, 30_000);

  afterAll(async () => {
    await memcached.stop();
    for (const server of servers) await server.close(0);
    for (const listener of listeners) await listener.close();
    scratch.remove();
  });

  test.each([
    ["text", TEXT],
    ["meta", META],
    ["binary", BINARY],
  ])(
    "%s commands get the same replies",
    async (_name, commands) => {
      for (const place of [real, ...servers]) await exchange(place, "flush_all\r\n");
      for (const [index, command] of fc.sample(commands, { seed, numRuns }).entries()) {
        const nodeAt = (turn: number): Place =>
          servers[command.key.startsWith("lock:") ? 0 : turn % 2] as Place;
        const expected = await run(command, real, real);
        await unpad(real, command.key);
        const actual = await run(command, nodeAt(index), nodeAt(index + 1));
        expect(actual, `seed ${seed}, command ${index}: ${fc.stringify(command)}`).toEqual(
          expected,
        );
      }
    },
    300_000,
  );
});
