/** Keys that are deleted and set again, and keys of a cache that are evicted. */
import { describe, expect, test, vi } from "vitest";
import { createRig, ErrorReply, type Rig } from "./model/rig.suite.js";

async function untilAll(rig: Rig, command: string, expected: unknown): Promise<void> {
  await vi.waitFor(async () => {
    const prints = rig.meshes.map((mesh) => mesh.status().fingerprint);
    expect(new Set(prints).size).toBe(1);
    for (const at of rig.meshes.keys()) {
      expect(await rig.client(at)(...command.split(" "))).toEqual(expected);
    }
  });
}

/** The clocks of two nodes tell apart only what is a millisecond apart. */
const later = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 3));

describe("a key that is deleted and set again", () => {
  test.each(["whole", "cut"])("has one record that does not grow, on a %s network", async (how) => {
    const rig = await createRig(2);
    if (how === "cut") await rig.cut();
    const sizeAfter = async (rounds: number) => {
      for (let i = 0; i < rounds; i++) {
        const client = rig.client(how === "cut" ? 0 : i % 2);
        expect(await client("HSET", "k", `field ${i}`, "x".repeat(100))).toBe(1);
        expect(await client("DEL", "k")).toBe(1);
      }
      const { hot, cold, tombstones, bytes } = rig.meshes[0]!.status().sessions;
      return { records: hot + cold + tombstones, bytes };
    };
    const [first, second] = [await sizeAfter(10), await sizeAfter(100)];
    // A missing member may also hold the key in the window before this one.
    expect(second.records).toBe(how === "cut" ? 2 : 1);
    expect(second.bytes).toBeLessThan(first.bytes + 20);
  });

  test("is not reported as a session at risk by a lone node that stops", async () => {
    const rig = await createRig(1);
    for (const key of ["kept", "deleted"]) await rig.client()("SET", key, "v");
    await rig.client()("DEL", "deleted");
    expect(await rig.meshes[0]!.drain({ deadlineMs: 100 })).toMatchObject({ soleHeldCount: 1 });
  });

  test("M9: does not get a late write to its former value, nor that write's expiry", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    await a("HSET", "k", "user", "ada");
    await rig.cut();
    await a("DEL", "k");
    await a("HSET", "k", "user", "bob");
    await later();
    await b("HSET", "k", "user", "ada", "admin", "yes");
    await b("PEXPIRE", "k", 1);
    await rig.heal();
    await untilAll(rig, "HGETALL k", ["user", "bob"]);
  });

  test("P1: survives an earlier DEL that its node had not heard of, but not a later one", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    await rig.cut();
    await a("MSET", "earlier", "a", "later", "a");
    await a("DEL", "earlier");
    await later();
    await b("MSET", "earlier", "b", "later", "b");
    await later();
    await a("DEL", "later");
    await rig.heal();
    await untilAll(rig, "MGET earlier later", ["b", null]);
  });

  test("M8: adds up the increments of two nodes that created it at once", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    await a("INCRBY", "k", 100);
    await a("DEL", "k");
    await rig.cut();
    await Promise.all([a("INCRBY", "k", 1), b("INCRBY", "k", 2)]);
    await rig.heal();
    await untilAll(rig, "GET k", "3");
    expect([await a("INCR", "k"), await b("INCR", "k")]).toEqual([4, 5]);
  });
});

test("P14: deleted keys refuse no write, and stay within their budget", async () => {
  const limits = { sessionsMax: 10, sessionsBytesMax: 80_000 };
  const rig = await createRig(2, { mesh: { limits } });
  const client = rig.client();
  for (let i = 0; i < 400; i++) {
    expect([await client("SET", i, "v"), await client("DEL", i)]).toEqual(["OK", 1]);
  }
  await vi.waitFor(() => {
    for (const mesh of rig.meshes) expect(mesh.status().sessions.bytes).toBeLessThan(11_000);
  });
  expect(await client("DBSIZE")).toBe(0);
});

describe.each([{ sessionsBytesMax: 100_000 }, { sessionsMax: 40 }])("at %o", (limits) => {
  const page = "x".repeat(2_000);

  test("P14: keys of `keys.cache` make room on every node, and nothing else does", async () => {
    const rig = await createRig(2, { cache: ["page:*"], mesh: { limits } });
    const [a, b] = [rig.client(0), rig.client(1)];
    for (let i = 0; i < 200; i++) expect(await a("SET", `page:${i}`, page)).toBe("OK");
    expect(await b("GET", "page:199")).toBe(page);
    expect(await b("GET", "page:0")).toBeNull();
    let count = 0;
    while ((await b("SET", `sess:${count}`, page)) === "OK") count++;
    expect(count).toBeGreaterThan(35);
    expect(await a("KEYS", "*")).toHaveLength(count);
    expect(await a("KEYS", "page:*")).toEqual([]);
  });

  test("P14: without `keys.cache`, the node names what fills it, and smaller values fit", async () => {
    const rig = await createRig(1, { mesh: { limits } });
    const client = rig.client();
    let count = 0;
    while (!((await client("SET", `page:${count}`, page)) instanceof ErrorReply)) count++;
    expect(await client("DBSIZE")).toBe(count);
    expect(await client("SET", "page:0", "small")).toBe("OK");
    expect(rig.keyspaces[0]?.problems()).toMatchObject([{ values: { prefixes: "page:* 100 %" } }]);
  });
});
