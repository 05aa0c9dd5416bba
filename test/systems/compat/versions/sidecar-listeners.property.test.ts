/**
 * P11: what a sidecar accepts by either of its protocols, Redis' and that of Tomcat's manager,
 * every other one has, of this version and of a released one. A command may be refused, with the
 * error of Redis.
 */
import { createPrng } from "@session-mesh/core";
import type { Mesh } from "session-mesh";
import { expect, test as anyTest } from "vitest";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { keyIdOf, MEMCACHED_DB } from "../../../../packages/sidecar/src/keyspace/key.js";
import type { MeshKey } from "../../../../packages/sidecar/src/keyspace/mesh-key.js";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { someBlob } from "../../../kit/fuzz/honest-blobs.js";
import { exchange, openMemcached } from "../../../kit/sidecars/memcached-listener.js";
import { frame, RawClient } from "../../../kit/sidecars/raw-client.js";
import { buildPrevious, type Version } from "./build-previous.js";
import { openRedisPort, openTwoVersions, type TwoVersions } from "./two-versions.js";
import * as fc from "fast-check";
import * as current from "./version.js";

const RUNS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 150);
const FORMATS = ["json", "php", "php_serialize", "msgpack"] as const;
const MERGE = FORMATS.map((format) => ({ keys: `${format}:*`, format }));

type Command = readonly string[];

let cluster: TwoVersions;
let ports: number[] = [];
const failures: unknown[] = [];
const cleanUps: (() => unknown)[] = [];

async function open(version: Version, mesh: Mesh): Promise<number> {
  const onFailure = (failure: unknown): void => void failures.push(failure);
  const { server, port } = await openRedisPort(version, mesh, { merge: MERGE, onFailure });
  cleanUps.push(() => server.close(0));
  return port;
}

// Needs the version in the repository's history.
const previous = await buildPrevious();
const test = anyTest.skipIf(!previous);

sharedSetup({
  start: async () => {
    cluster = await openTwoVersions(previous!);
    cleanUps.push(() => cluster.close());
    const { first, second, old } = cluster;
    ports = [await open(current, first), await open(current, second), await open(previous!, old)];
  },
  stop: async () => {
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  },
});

test("SET NX has one winner among both versions", async () => {
  const take = async (key: string): Promise<string[]> => {
    const replies: string[] = [];
    for (const port of ports) {
      const client = await RawClient.open({ port });
      client.send(frame("SET", key, "1", "NX"));
      replies.push((await client.until("\r\n")).trim());
      client.close();
    }
    return replies;
  };
  expect(await take("lock:order")).toEqual(["+OK", "$-1", "$-1"]);
});

/** What a node answers to these commands, one after the other. */
async function say(port: number, ...commands: readonly Command[]): Promise<string> {
  const client = await RawClient.open({ port });
  client.send(commands.map((command) => frame(...command)).join("") + frame("QUIT"));
  return client.untilClosed();
}

const BYTES = fc
  .uint8Array({ maxLength: 24 })
  .map((bytes) => Buffer.from(bytes).toString("latin1"));
const ODD_TEXTS = ["", "\0", "__proto__", "constructor", "a/b~c", "life.x", "\r\n", "\xff\xfe"];
const TEXT = fc.oneof(fc.constantFrom(...ODD_TEXTS), BYTES);
const ODD_NUMBERS = [
  ...["0", "-0", "-1", "1", "0.1", "1e20", "nan", "inf", "-inf", "9007199254740993", "007"],
  ...["9223372036854775807", "-9223372036854775808", "9223372036854775808", "4.9e-324", "1e400"],
];
const NUMBER = fc.oneof(
  fc.constantFrom(...ODD_NUMBERS),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
  fc.integer().map(String),
  fc.double().map(String),
);
/** None that ends while the test looks, nor a moment ago. */
const TIME = NUMBER.filter((text) => !(Number(text) > 0 && Number(text) < 60_000));
const BLOB = fc.oneof(
  fc.dictionary(TEXT, fc.jsonValue(), { maxKeys: 5 }).map((value) => ({
    format: "json",
    text: Buffer.from(JSON.stringify(value)).toString("latin1"),
  })),
  fc.integer().map((seed) => someBlob(createPrng(seed))),
);

/** A write to the key `k`, or to another of this run, `l`. */
const WRITE = fc.oneof(
  fc.tuple(fc.constant("SET"), fc.constant("k"), fc.oneof(TEXT, NUMBER)),
  fc.tuple(
    ...[fc.constant("SET"), fc.constant("k"), TEXT],
    ...[fc.constantFrom("EX", "PX", "EXAT", "PXAT"), TIME],
  ),
  fc.tuple(fc.constantFrom("SETEX", "PSETEX"), fc.constant("k"), TIME, TEXT),
  fc.tuple(fc.constantFrom("GETSET", "APPEND", "SETNX"), fc.constant("k"), TEXT),
  fc.tuple(fc.constant("SETRANGE"), fc.constant("k"), fc.nat({ max: 99 }).map(String), TEXT),
  fc.tuple(fc.constantFrom("INCRBY", "DECRBY", "INCRBYFLOAT"), fc.constant("k"), NUMBER),
  fc.tuple(fc.constantFrom("HSET", "HMSET"), fc.constant("k"), TEXT, TEXT, TEXT, NUMBER),
  fc.tuple(fc.constantFrom("HINCRBY", "HINCRBYFLOAT"), fc.constant("k"), TEXT, NUMBER),
  fc.tuple(fc.constant("HDEL"), fc.constant("k"), TEXT, TEXT),
  fc.tuple(fc.constantFrom("EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT"), fc.constant("k"), TIME),
  fc.tuple(fc.constantFrom("PERSIST", "DEL", "GETDEL"), fc.constant("k")),
  fc.tuple(fc.constantFrom("RENAME", "COPY"), fc.constantFrom("k", "l"), fc.constantFrom("k", "l")),
);

let count = 0;

/** The commands with keys of their own. */
function named(commands: readonly Command[], name: string): Command[] {
  const prefix = `${name}${(count += 1)}`;
  return commands.map((command) =>
    command.map((word, at) => (at > 0 && /^[kl]$/.test(word) ? `${prefix}${word}` : word)),
  );
}

/** All that a node tells of a key but its age. */
function shown(key: string): Command[] {
  return [
    ["TYPE", key],
    ["GET", key],
    ["HGETALL", key],
    ["PEXPIRETIME", key],
  ];
}

test("P11: values accepted through Redis commands reach current and released nodes", async () => {
  let accepted = 0;
  const writes = fc.array(WRITE, { minLength: 1, maxLength: 6 });
  const property = fc.asyncProperty(TEXT, writes, async (name, commands) => {
    const said = named(commands, `${name}:`);
    const replies = await say(ports[0] as number, ...said);
    if (!replies.startsWith("-")) accepted += 1;
    const keys = new Set(said.flatMap((command) => command.slice(1, 2)));
    await cluster.expectSame(ports, (port) => say(port, ...[...keys].flatMap(shown)));
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(failures).toEqual([]);
  expect(accepted).toBeGreaterThan(RUNS / 2);
});

test("P11: values accepted through merged blobs reach current and released nodes", async () => {
  const property = fc.asyncProperty(BLOB, BLOB, TEXT, async (one, other, junk) => {
    const key = `${one.format}:${(count += 1)}`;
    for (const text of [one.text, other.text, junk]) {
      expect(await say(ports[0] as number, ["GET", key], ["SET", key, text])).toMatch(/\+OK\r\n/);
      await cluster.expectSame(ports, (port) => say(port, ...shown(key)));
    }
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(failures).toEqual([]);
});

test("P11: a released node keeps memcached items, and its Redis clients do not reach them", async () => {
  const server = await openMemcached({ keyspace: new Keyspace(cluster.first), failures });
  cleanUps.push(() => server.close(0));
  const oldPort = ports[2] as number;
  await exchange(server, "set item 7 600 1\r\n1\r\nincr item 2\r\n");
  const { session } = server.keyspace.key(keyIdOf(MEMCACHED_DB, Buffer.from("item"))) as MeshKey;
  const digestOn = ({ records }: Mesh): unknown =>
    Reflect.get(records.get(session, "envelope"), "digest");
  await expect
    .poll(() => digestOn(cluster.old), { timeout: 30_000 })
    .toEqual(digestOn(cluster.first));
  expect(await say(oldPort, ["GET", "item"], ["KEYS", "item"], ["FLUSHALL"])).toBe(
    "$-1\r\n*0\r\n+OK\r\n+OK\r\n",
  );
  expect(digestOn(cluster.old)).toBeDefined();
  expect(await exchange(server, "get item\r\n")).toBe("VALUE item 7 1\r\n3\r\nEND\r\n");
});

const MODE = fc.constantFrom("create", "update", "restore", "adopt");
const PAIRS = fc.array(fc.tuple(TEXT, fc.oneof(TEXT, NUMBER)), { maxLength: 4 });
const TTL = fc.oneof(
  { weight: 4, arbitrary: fc.bigInt({ min: 60_000n, max: 10n ** 13n }).map(String) },
  TIME,
);
const SAVE = fc.record({
  ttl: TTL,
  mode: MODE,
  set: PAIRS,
  del: fc.array(TEXT, { maxLength: 2 }),
});

test("P11: values accepted through Tomcat's session commands reach current and released nodes", async () => {
  let accepted = 0;
  const saves = fc.array(SAVE, { minLength: 1, maxLength: 4 });
  const property = fc.asyncProperty(TEXT, saves, async (name, all) => {
    const key = `tomcat:${name}:${(count += 1)}`;
    for (const { ttl, mode, set, del } of all) {
      const fields = ["SET", String(set.length), ...set.flat(), "DEL", String(del.length), ...del];
      const reply = await say(ports[0] as number, ["MESH.SAVE", key, ttl, mode, ...fields]);
      if (reply.startsWith("*")) accepted += 1;
    }
    await cluster.expectSame(ports, async (port) => {
      const reply = await say(port, ["MESH.LOAD", key, "NOTOUCH"], ["PEXPIRETIME", key]);
      // Which node lacks what, and how long the session has still to live, are other questions.
      return reply.replace(
        /(?::[01]\r\n){2}\$\d+\r\n[\w.:/-]*\r\n:\d+\r\n(:-?\d+\r\n\+OK\r\n)$/,
        "$1",
      );
    });
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(failures).toEqual([]);
  expect(accepted).toBeGreaterThan(RUNS / 2);
});
