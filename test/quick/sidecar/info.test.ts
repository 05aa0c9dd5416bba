/** The keyspace lines of INFO, which monitoring tools read. */
import { expect, test } from "vitest";
import { closedLater } from "../../kit/index.js";
import { openListener } from "../../kit/sidecars/redis-listener.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";
import { encodeCommand } from "../../kit/sidecars/resp-frame.js";

test("INFO counts the keys of each database, and those that expire", async () => {
  const client = await connectTo(closedLater(await openListener()));
  expect(await client.call("INFO", "keyspace")).toBe("# Keyspace\r\n");
  await client.call("MSET", "a", "1", "deleted", "1");
  await client.call("DEL", "deleted");
  await client.call("SETEX", "b", "1000", "1");
  await client.call("SELECT", "3");
  await client.call("HSET", "c", "field", "1");
  expect(await client.call("INFO")).toMatch(
    /# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=(9\d{5}|10\d{5})\r\ndb3:keys=1,expires=0,avg_ttl=0\r\n$/,
  );
});

test("INFO estimates many keys from a sample, and INFO keyspace counts them", async () => {
  const client = await connectTo(closedLater(await openListener()));
  const commands = Array.from({ length: 1_500 }, (_, n) =>
    encodeCommand(["SET", `key:${n}`, "1", ...(n < 750 ? ["EX", "1000"] : [])]),
  );
  await client.send(Buffer.concat(commands), commands.length);
  expect(await client.call("INFO")).toMatch(/db0:keys=1500,expires=[678]\d\d,/);
  expect(await client.call("INFO", "keyspace")).toContain("db0:keys=1500,expires=750,");
});
