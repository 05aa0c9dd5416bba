/** What users who have a session can still do on a full node (P14), in the commands of their apps. */
import { expect, test } from "vitest";
import { type Client, createRig } from "./model/rig.suite.js";

const OOM = { text: expect.stringMatching(/^OOM /) };
const CART = 'cart|a:1:{i:0;s:4:"book";}token|s:8:"4f7a09c1";';
const LOGGED_IN = `${CART}user|i:7;`;

let visitorCount = 0;
const visit = (client: Client) =>
  client("SET", `visitor:${++visitorCount}`, `token|i:${visitorCount};`, "EX", 1_800);

/** A node that is just above its limit. PHP makes a new connection for the new id. */
async function fullNode(): Promise<[Client, Client]> {
  const rig = await createRig(1, { mesh: { limits: { sessionsBytesMax: 200_000 } } });
  const client = rig.client();
  await client("SET", "old", CART, "EX", 1_800);
  await client("HSET", "hash", "cart", "book");
  await client("MESH.SAVE", "tomcat", 1_800_000, "create", "SET", 1, "a:cart", "book");
  await client("SET", "ballast", "x".repeat(205_000));
  expect(await visit(client)).toEqual(OOM);
  return [client, rig.client()];
}

test.each([
  ["SET", "old_LOCK", "mine", "NX", "PX", 30_000],
  ["SET", "old_LOCK", "mine", "NX", "EX", 3_600],
  ["SETEX", "old_LOCK", 10, "mine"],
  ["SETNX", "old_LOCK", "mine"],
  ["INCR", "throttle:7"],
  ["RENAME", "hash", "new"],
  ["MESH.SAVE", "new", 1_800_000, "create", "SET", 2, "a:cart", "book", "f", "tomcat"],
  ["MESH.SAVE", "renamed:tomcat", 120_000, "create", "SET", 1, "id", "new"],
])("P14: a full node accepts %s %s, and still refuses visitors", async (...command) => {
  const [client] = await fullNode();
  expect(await client(...command)).not.toEqual(OOM);
  expect(await client("EXISTS", command[command[0] === "RENAME" ? 2 : 1] as string)).toBe(1);
  expect(await visit(client)).toEqual(OOM);
});

test.each([
  ["SET", "new", "{}", "NX", "EX", 1_800],
  ["SET", "new", "x".repeat(300), "EX", 10],
  ["HSET", "new", "cart", ""],
  ["MESH.SAVE", "new", 1_800_000, "create", "SET", 1, "a:cart", "book"],
])("P14: a full node refuses a visitor's %s, also after a lock and a read", async (...command) => {
  const [client] = await fullNode();
  await client("SET", "old_LOCK", "mine", "NX", "EX", 30);
  await client("GET", "old");
  await client("DEL", "old_LOCK");
  expect(await client(...command)).toEqual(OOM);
});

test.each([
  ["DEL", "old"],
  ["MESH.DESTROY", "tomcat"],
])("P14: after %s on a full node, one new session takes the place", async (...command) => {
  const [client, next] = await fullNode();
  await client(...command);
  expect(await next("SET", "new", "user|i:7;", "EX", 1_800)).toBe("OK");
  expect(await visit(next)).toEqual(OOM);
});

test("P14: a cart gets its new id although a new session has filled the freed space", async () => {
  const [client, next] = await fullNode();
  await client("DEL", "old");
  expect(await visit(client)).toBe("OK");
  expect(await next("SET", "new", LOGGED_IN, "EX", 1_800)).toBe("OK");
});

test("P14: a session that was read can be copied once, and its deletion lets no visitor in", async () => {
  const [client, next] = await fullNode();
  await client("GET", "old");
  expect(await next("SET", "new", CART, "NX", "EX", 1_800)).toBe("OK");
  expect(await next("SET", "newer", CART, "NX", "EX", 1_800)).toEqual(OOM);
  await client("DEL", "old");
  expect(await visit(client)).toEqual(OOM);
});

test("P14: beyond the reserve, not even a lock is accepted", async () => {
  const [client] = await fullNode();
  await client("APPEND", "ballast", "x".repeat(30_000));
  expect(await client("SET", "old_LOCK", "mine", "NX", "EX", 30)).toEqual(OOM);
});
