/** `session-mesh import` and `export` against a real Redis. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis-5";
import { describe, expect, test } from "vitest";
import { startRedis } from "../../kit/sidecars/redis.js";
import { missing } from "../../kit/processes/debian.js";
import { freePort, runNode, stoppedLater, tempFolder, until, whenOver } from "../../kit/index.js";
import { BUILT, startPatientSidecars } from "../../kit/sidecars/sidecars.js";

const BYTES = Buffer.from([0, 255, 13, 10, 200]);
const skipped = missing("redis-server");

function connect(place: string, password = ""): Redis {
  const client = new Redis(place, { password });
  whenOver(() => client.disconnect());
  return client;
}

async function contentOf(server: Redis): Promise<unknown> {
  const minutesLeft = async (key: string) => Math.ceil((await server.ttl(key)) / 600);
  await server.select(3);
  const elsewhere = await server.get("elsewhere");
  await server.select(0);
  return {
    elsewhere,
    count: (await server.keys("sess:*")).length,
    bytes: await server.getBuffer(BYTES),
    hash: await server.hgetallBuffer("hash"),
    set: (await server.smembers("set")).sort(),
    lifetimes: [await minutesLeft("sess:7"), await minutesLeft("hash"), await server.ttl("set")],
  };
}

describe.skipIf(skipped)(`import and export${skipped}`, () => {
  test(
    "move keys with their lifetimes, and report what they skip",
    { timeout: 120_000 },
    async () => {
      const server = stoppedLater((await startRedis())!);
      const redis = connect(server.url);
      await Promise.all(
        Array.from({ length: 500 }, (_, n) => redis.set(`sess:${n}`, `user ${n}`, "EX", 1_800)),
      );
      await redis
        .pipeline()
        .set(BYTES, BYTES)
        .hset("hash", "a", BYTES)
        .expire("hash", 600)
        .sadd("set", "x", "y")
        .rpush("queue:secret", "job")
        .select(3)
        .set("elsewhere", "here")
        .exec();
      const before = await contentOf(redis);
      await redis.config("SET", "requirepass", "of redis");
      const passwordFile = join(tempFolder(), "password");
      writeFileSync(passwordFile, "\uFEFFof redis\r\n");

      const [first, second] = await startPatientSidecars(
        2,
        { redis: { listen: "127.0.0.1:0", password: "of the sidecar" } },
        BUILT,
      );
      whenOver(() => Promise.all([first!.stop(), second!.stop()]));
      const placeOf = (sidecar: typeof first) =>
        `127.0.0.1:${(sidecar!.address as { port: number }).port}`;
      const run = async (...args: string[]): Promise<string> => {
        const env = { ...process.env, SESSION_MESH_REDIS_PASSWORD: "of the sidecar" };
        const program = runNode([...BUILT, ...args, "--sidecar", placeOf(first)], { env });
        return `${await program.exited} ${program.output}`;
      };
      const withPassword = [server.url, "--password-file", passwordFile];

      expect(await run("import", server.url)).toMatch(/^1 .*NOAUTH.*SM_TRANSFER_FAILED/);
      expect(await run("import", "redis://:secret@127.0.0.1:1")).toMatch(
        /^78 .*SM_TRANSFER_ADDRESS/,
      );
      const imported = await run("import", ...withPassword);
      expect(imported).toMatch(/^0 Copied 504 keys[^]*Skipped 1 of type list, such as queue:…/);
      expect(imported).not.toContain("secret");
      expect(await contentOf(connect(placeOf(second), "of the sidecar"))).toEqual(before);
      expect(await run("import", ...withPassword)).toMatch(/^1 .*holds 504 keys.*--force/);
      writeFileSync(passwordFile, "\uFEFFof redis\r\n", "utf16le");
      expect(await run("import", ...withPassword, "--force")).toMatch(/^0 Copied 504 keys/);

      expect(await run("export", ...withPassword)).toMatch(/^1 .*SM_TRANSFER_NOT_EMPTY/);
      await redis.flushall();
      expect(await run("export", ...withPassword)).toMatch(/^0 Copied 504 keys/);
      expect(await contentOf(redis)).toEqual(before);
    },
  );

  test(
    "copy all shards, and report a huge value, a long lifetime and a source that lacks keys",
    { timeout: 120_000 },
    async () => {
      const shards = [];
      for (const slots of [
        [0, 16_382],
        [16_383, 16_383],
      ]) {
        const bus = await freePort();
        const server = (await startRedis(
          "--cluster-enabled",
          "yes",
          "--cluster-port",
          String(bus),
          "--dir",
          tempFolder(),
        ))!;
        whenOver(() => server.stop());
        const redis = connect(server.url);
        await redis.call("CLUSTER", "ADDSLOTSRANGE", ...slots);
        shards.push({ server, redis, bus, port: new URL(server.url).port });
      }
      const [first, second] = shards as [(typeof shards)[0], (typeof shards)[0]];
      await first.redis.call("CLUSTER", "MEET", "127.0.0.1", second.port, second.bus);
      for (const { redis } of shards) {
        await redis.config("SET", "cluster-require-full-coverage", "no");
        await until("the cluster has formed", async () =>
          /state:ok[^]*slots_ok:16384/.test(await redis.cluster("INFO")),
        );
      }
      // This tag belongs to the last slot.
      await second.redis.set("{39296}other", "shard");
      await first.redis.set("huge", Buffer.alloc(17 << 20));
      await first.redis.set("year", "1", "EX", 365 * 86_400);
      await first.redis.set("hour", "1", "EX", 3_600);

      const [sidecar] = await startPatientSidecars(1, { redis: { listen: "127.0.0.1:0" } }, BUILT);
      whenOver(() => sidecar!.stop());
      const place = `127.0.0.1:${(sidecar!.address as { port: number }).port}`;
      const importFrom = async (port: string): Promise<string> => {
        const args = ["import", `127.0.0.1:${port}`, "--sidecar", place, "--force"];
        const program = runNode([...BUILT, ...args]);
        return `${await program.exited} ${program.output}`;
      };
      expect(await importFrom(first.port)).toMatch(
        /^1 [^]*Copied 3 keys[^]*1 end earlier[^]*Skipped 1 that are larger/,
      );
      expect(await connect(place).get("{39296}other")).toBe("shard");
      await first.redis.del("huge");
      expect(await importFrom(second.port)).toMatch(/^0 [^]*Copied 3 keys/);

      second.redis.disconnect();
      await second.server.stop();
      expect(await importFrom(first.port)).toMatch(
        new RegExp(`^1 [^]*Copied 2 keys[^]*shard 127.0.0.1:${second.port} .* not copied`),
      );
      const replica = stoppedLater((await startRedis("--replicaof", "127.0.0.1", second.port))!);
      expect(await importFrom(new URL(replica.url).port)).toMatch(/^1 [^]*cut off from its master/);
    },
  );
});
