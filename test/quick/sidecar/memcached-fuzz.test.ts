/** Seeded streams of valid and damaged commands. SESSION_MESH_FUZZ_SEED chooses other streams. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { binaryRequests } from "../../../packages/sidecar/src/protocols/memcached/binary.js";
import { Input } from "../../../packages/sidecar/src/protocols/memcached/input.js";
import { textRequests } from "../../../packages/sidecar/src/protocols/memcached/text.js";
import { closedLater } from "../../kit/index.js";
import { BINARY, META, TEXT } from "../../kit/sidecars/generators/memcached-commands.js";
import { openListener } from "../../kit/sidecars/redis-listener.js";
import { exchange, openMemcached } from "../../kit/sidecars/memcached-listener.js";
import { FUZZ_SEED } from "../../kit/fuzz/seeds.js";

const seed = FUZZ_SEED;
const numRuns = Number(process.env.MEMCACHED_RUNS ?? 400);
const VALUE_BYTES_MAX = 12;

const damage = fc.record({
  at: fc.nat(),
  removed: fc.nat(2),
  inserted: fc.oneof(
    fc.nat(255).map((byte) => String.fromCharCode(byte)),
    fc.constantFrom(
      "",
      " ",
      "\n",
      "-",
      "9".repeat(20),
      " b ",
      " I ",
      " x ",
      " N-1 ",
      " c t l ",
      " E18446744073709551615 ",
    ),
  ),
});

describe.each([
  ["text and meta", fc.oneof(TEXT, META), textRequests],
  ["binary", BINARY, binaryRequests],
])("damaged %s commands", (_name, command, decode) => {
  const streams = fc
    .tuple(fc.array(command, { minLength: 1 }), fc.array(damage, { maxLength: 4 }))
    .map(([commands, damages]) =>
      damages.reduce(
        (text, { at, removed, inserted }) => {
          const start = at % (text.length + 1);
          return text.slice(0, start) + inserted + text.slice(start + removed);
        },
        commands.map((each) => each.encode(1n)).join(""),
      ),
    );

  function decoded(stream: string, chunkBytes: number): string {
    const input = new Input();
    const requests = decode(input, VALUE_BYTES_MAX);
    const all = [];
    for (let at = 0; at < stream.length; at += chunkBytes) {
      input.push(Buffer.from(stream.slice(at, at + chunkBytes), "latin1"));
      for (let next = requests.next(); next.value; next = requests.next()) all.push(next.value);
    }
    return JSON.stringify(all);
  }

  test("decode alike however they are cut into chunks", () => {
    const property = fc.property(streams, fc.integer({ min: 1, max: 40 }), (stream, chunkBytes) => {
      expect(decoded(stream, chunkBytes)).toBe(decoded(stream, Infinity));
    });
    fc.assert(property, { seed, numRuns });
  }, 60_000);

  test("make no command throw, and leave no connection hanging", async () => {
    const listener = closedLater(await openListener());
    const server = await openMemcached(listener);
    for (const stream of fc.sample(streams, { seed, numRuns })) {
      await exchange(server, stream);
      expect(listener.failures, JSON.stringify(stream)).toEqual([]);
    }
    expect(await exchange(server, "mn\r\n")).toBe("MN\r\n");
    await server.close(0);
  }, 60_000);
});
