/** Writes that the keyspace answers with an error. */
import { expect, test } from "vitest";
import { PATIENT } from "../../../../test/kit/index.js";
import { createRig } from "./model/rig.suite.js";

test.each([
  { onDegraded: "ok", outcome: "OK", reply: "OK" },
  {
    onDegraded: "fail",
    outcome: "NOREPLICAS",
    reply: { text: expect.stringMatching(/^NOREPLICAS /) },
  },
] as const)(
  "P1: an unacknowledged write gets $outcome when onDegraded is $onDegraded",
  async ({ onDegraded, reply }) => {
    const rig = await createRig(2, { acks: 1, onDegraded });
    await rig.cut();
    expect(await rig.client()("SET", "key", "value")).toEqual(reply);
    expect(rig.keyspaces[0]?.counts.degradedCount).toBe(1);
  },
);

test.each([
  { write: ["SET", "key"], read: ["GET", "key"] },
  { write: ["APPEND", "key"], read: ["GET", "key"] },
  { write: ["HSET", "key", "field"], read: ["HGET", "key", "field"] },
])(
  "P14: $write.0 above sessionBytesMax is refused, and the old value stays",
  async ({ write, read }) => {
    const rig = await createRig(1, { mesh: { limits: { sessionBytesMax: 2_000 } } });
    const client = rig.client();
    await client(...write, "old");
    expect(await client(...write, "x".repeat(2_001))).toEqual({
      text: expect.stringMatching(/^TOOLARGE .*sessionBytesMax/),
    });
    expect(await client(...read)).toBe("old");
  },
);

test("P14: a new local key is refused at localKeysMax, and existing ones can still change", async () => {
  const client = (await createRig(1, { localKeys: ["lock:*"], localKeysMax: 1 })).client();
  expect(await client("SET", "lock:a", "1")).toBe("OK");
  expect(await client("SET", "lock:b", "1")).toEqual({
    text: expect.stringMatching(/^OOM .*localKeysMax/),
  });
  expect(await client("SET", "lock:a", "2")).toBe("OK");
  await client("DEL", "lock:a");
  expect(await client("SET", "lock:b", "1")).toBe("OK");
});

test("P1, P3: onDegraded also fails a Tomcat's save and logout that reach no peer", async () => {
  const rig = await createRig(2, { onDegraded: "fail" });
  const client = rig.client();
  await client("MESH.SAVE", "s", 60_000, "create", "SET", 1, "user", "ada");
  await rig.cut();
  const refused = { text: expect.stringMatching(/^NOREPLICAS /) };
  expect(await client("MESH.SAVE", "s", 60_000, "update", "SET", 1, "n", "1")).toEqual(refused);
  expect(await client("MESH.DESTROY", "s")).toEqual(refused);
  expect(rig.keyspaces[0]?.counts.degradedCount).toBe(2);
});

test.each([
  ["DEL", "key"],
  ["UNLINK", "key", "other"],
  ["GETDEL", "key"],
  ["EXPIRE", "key", "0"],
  ["FLUSHALL"],
])("P3: %s that reaches no peer is degraded, as a Tomcat's logout is", async (...command) => {
  const rig = await createRig(2, { onDegraded: "fail" });
  const client = rig.client();
  await client("SET", "key", "ada");
  await rig.cut();
  expect(await client(...command)).toEqual({ text: expect.stringMatching(/^NOREPLICAS /) });
  expect(rig.keyspaces[0]?.counts.degradedCount).toBe(1);
  expect(await client("GET", "key")).toBeNull();
});

test("P1: a SET that reaches no peer is degraded until the missing member is back", async () => {
  const rig = await createRig(2, { onDegraded: "fail", mesh: PATIENT });
  const set = () => rig.client()("SET", "key", "ada");
  await rig.cut();
  expect(await set()).toEqual({ text: expect.stringMatching(/^NOREPLICAS /) });
  await rig.heal();
  expect(await set()).toBe("OK");
});

test.each([
  { when: "the node has no peers", count: 1, acks: "all" },
  { when: "keys.acks is 0", count: 2, acks: 0 },
] as const)("P1, P3: SET and DEL are not degraded if $when", async ({ count, acks }) => {
  const rig = await createRig(count, { acks, onDegraded: "fail" });
  const client = rig.client();
  if (count > 1) await rig.cut();
  expect(await client("SET", "key", "ada")).toBe("OK");
  expect(await client("DEL", "key")).toBe(1);
});

test("P3: Tomcat's logout waits for every peer, although its saves wait for one", async () => {
  const rig = await createRig(3, { mesh: PATIENT });
  const save = (id: string) => rig.client()("MESH.SAVE", id, 60_000, "create", "SET", 1, "a", "1");
  await save("ada");
  rig.stall(2);
  let isAnswered = false;
  const logout = rig
    .client()("MESH.DESTROY", "ada")
    .finally(() => (isAnswered = true));
  // A peer acknowledges in order, so the first one has the logout by the end of these.
  for (const id of ["bob", "eve"]) await save(id);
  expect(isAnswered).toBe(false);
  await rig.heal();
  await logout;
});
