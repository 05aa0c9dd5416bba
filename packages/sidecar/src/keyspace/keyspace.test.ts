/** Two sidecars with the same keys: what each one shows, and what stays destroyed. */
import { describe, expect, test, vi } from "vitest";
import { createRig } from "./model/rig.suite.js";
import { freezeDate } from "../../../../test/kit/frozen-date.js";

test("P9: a starting node asks its seeds before it reports a key as missing", async () => {
  const rig = await createRig(1);
  await rig.client(0)("SET", "k", "v");
  const late = await rig.add();
  expect(await late("GET", "k")).toBe("v");
});

describe("two sidecars", () => {
  test("DEL of more absent keys than are remembered leaves nothing behind", async () => {
    const rig = await createRig(2, { mesh: { limits: { pullDeadlineMs: 30_000 } } });
    const names = Array.from({ length: 1_500 }, (_, i) => `${i}.`.padEnd(1_100, "x"));
    expect(await rig.client(0)("DEL", ...names)).toBe(0);
    expect(rig.meshes[0]?.status().sessions).toMatchObject({ tombstones: 0 });
  });

  test("P5: a write that one has answered is readable on the other at once", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    freezeDate();
    expect(await a("SET", "k", "v", "EX", 100)).toBe("OK");
    expect(await b("GET", "k")).toBe("v");
    expect(await b("TTL", "k")).toBe(100);
    expect(await b("HSET", "h", "f", "1", "g", "2")).toBe(2);
    expect(await a("HGETALL", "h")).toEqual(["f", "1", "g", "2"]);
    expect(await a("EXPIRE", "h", 50)).toBe(1);
    expect(await b("TTL", "h")).toBe(50);
    expect(await b("EXISTS", "k", "h", "x", "k")).toBe(3);
    expect(await b("DEL", "k", "k", "x")).toBe(1);
    expect(await a("GET", "k")).toBeNull();
    expect(await a("SET", "k", "anew")).toBe("OK");
    expect(await b("GET", "k")).toBe("anew");
    expect(await b("TTL", "k")).toBe(-1);
  });

  test("MESH.* saves, loads and destroys a session", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    expect(await a("MESH.LOAD", "s")).toEqual(["absent", 0, [], 0, 0, "", 0]);
    const saved = (await a("MESH.SAVE", "s", 60_000, "create", "SET", 1, "f", "1")) as unknown[];
    expect([saved[0], saved[3], saved[4]]).toEqual(["committed", 1, 0]);
    expect(((await b("MESH.LOAD", "s")) as unknown[]).slice(0, 4)).toEqual([
      "found",
      60_000,
      ["f", "1"],
      0,
    ]);
    const args = ["MESH.SAVE", "s", 60_000, "update", "SET", 1, "g", "2", "DEL", 1, "f"];
    expect(((await b(...args)) as unknown[])[0]).toBe("committed");
    expect(((await b(...args)) as unknown[])[0]).toBe("unchanged");
    expect(((await a("MESH.LOAD", "s")) as unknown[]).slice(0, 4)).toEqual([
      "found",
      60_000,
      ["g", "2"],
      0,
    ]);
    expect(await a("MESH.DESTROY", "s")).toEqual([1, 0]);
    expect(await b("MESH.LOAD", "s")).toEqual(["destroyed", 0, [], 0, 0, "", 0]);
    expect(((await b(...args)) as unknown[])[0]).toBe("gone");
  });

  test("MESH.SAVE writes unchanged fields once for each value of mesh:together", async () => {
    const a = (await createRig(1)).client(0);
    const save = async (mode: string, mark: string) => {
      const fields = ["SET", 2, "org", "1", "mesh:together", mark, "DEL", 1, "role"];
      return ((await a("MESH.SAVE", "s", 60_000, mode, ...fields)) as unknown[])[0];
    };
    expect(await save("create", "x")).toBe("committed");
    expect(await save("update", "y")).toBe("committed");
    expect(await save("update", "y")).toBe("unchanged");
    expect(await a("HLEN", "s")).toBe(2);
  });

  test("MESH.LOAD sends the fields only if the caller has another version", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    const made = (await a("MESH.SAVE", "s", 0, "create", "SET", 1, "f", "1")) as string[];
    const version = made.at(-1) as string;
    const load = async (...more: (string | number)[]): Promise<unknown[]> =>
      (await a("MESH.LOAD", "s", ...more)) as unknown[];
    expect(await load("VERSION", version)).toEqual(["found", 0, null, 0, 0, version, 0]);
    const more = (await b("MESH.SAVE", "s", 0, "update", "SET", 1, "g", "2")) as string[];
    expect(more.at(-1)).toBe("");
    expect((await load("NOTOUCH", "VERSION", version))[2]).toEqual(["f", "1", "g", "2"]);
    const changed = (await load())[5] as string;
    const args = ["MESH.SAVE", "s", 0, "update", "NOTOKEN", "VERSION", changed, "DEL", 1, "f"];
    const after = ((await a(...args)) as string[]).at(-1) as string;
    expect(after).not.toBe("");
    expect((await load("VERSION", after))[2]).toBeNull();
  });

  test("P3: a lost session can be restored but not updated, and a destroyed one neither", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    const save = async (mode: string): Promise<unknown> =>
      ((await a("MESH.SAVE", "s", 60_000, mode, "SET", 1, "f", "1")) as unknown[])[0];
    expect(await save("update")).toBe("absent");
    expect(((await b("MESH.LOAD", "s")) as unknown[])[0]).toBe("absent");
    expect(await save("restore")).toBe("committed");
    expect(await b("MESH.DESTROY", "s")).toEqual([1, 0]);
    expect(await save("restore")).toBe("gone");
  });

  test("a write is refused when its caller's deadline has passed", async () => {
    const rig = await createRig(1);
    const a = rig.client(0);
    const save = (value: string, beforeMs: number): Promise<unknown> =>
      a("MESH.SAVE", "s", 60_000, "create", "SET", 1, "f", value, "BEFORE", beforeMs);
    expect(((await save("1", Date.now() + 60_000)) as unknown[])[0]).toBe("committed");
    expect(JSON.stringify(await save("2", Date.now() - 1))).toContain("TOOLATE");
    expect(await a("HGET", "s", "f")).toBe("1");
  });

  test("M13: a regenerated id is unknown for a while, and takes no writes", async () => {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    await a("MESH.SAVE", "s", 60_000, "create", "SET", 1, "f", "1");
    expect(await a("MESH.DESTROY", "s", "REGENERATED")).toEqual([1, 0]);
    const old = (await b("MESH.LOAD", "s")) as [string, ...number[]];
    expect([old[0], (old.at(-1) as number) > 9_000]).toEqual(["unknown", true]);
    const late = await b("MESH.SAVE", "s", 60_000, "update", "SET", 1, "f", "2");
    expect((late as unknown[])[0]).toBe("gone");
    // A logout with the old id is as late: its answer must not take the new one's cookie away.
    await b("MESH.DESTROY", "s");
    expect(((await b("MESH.LOAD", "s")) as unknown[])[0]).toBe("unknown");
  });
});

describe("an id that no reachable node knows, while a member is missing", () => {
  const WEEK_MS = 7 * 86_400_000;

  /** Two sidecars that were compared with one another, and are cut off. */
  async function apart() {
    const rig = await createRig(2);
    const [a, b] = [rig.client(0), rig.client(1)];
    const { ids } = (rig.meshes[1] as (typeof rig.meshes)[0]).records;
    const load = async (id: string): Promise<unknown[]> =>
      (await b("MESH.LOAD", `app:${id}`, "ID", id)) as unknown[];
    const save = async (id: string, mode: string, field: string): Promise<unknown> =>
      ((await b("MESH.SAVE", `app:${id}`, 60_000, mode, "SET", 1, field, "1")) as unknown[])[0];
    return { rig, a, b, ids, load, save };
  }

  test("P9: begins a session that lasts, says that it may be stale, and merges after the heal", async () => {
    const { rig, a, ids, load, save } = await apart();
    const id = ids.create(Date.now());
    await rig.cut();
    await a("MESH.SAVE", `app:${id}`, 60_000, "create", "SET", 1, "user", "ada");
    expect(await load(id)).toEqual(["unknown", 0, [], 1, 0, "", 0]);
    expect(await save(id, "adopt", "cart")).toBe("committed");
    expect((await load(id)).slice(0, 4)).toEqual(["found", 60_000, ["cart", "1"], 1]);
    expect(await save(id, "adopt", "theme")).toBe("committed");
    await rig.heal();
    await vi.waitFor(async () => {
      const fields = ["cart", "1", "theme", "1", "user", "ada"];
      expect((await load(id)).slice(0, 4)).toEqual(["found", 60_000, fields, 0]);
    });
  });

  test("P9: is foreign unless the cluster made it", async () => {
    const { rig, b, ids, load } = await apart();
    await rig.cut();
    const id = ids.create(Date.now());
    const altered = id.slice(0, -1) + (id.endsWith("-") ? "_" : "-");
    for (const made of ["0123456789ABCDEF", `x${id}`, altered]) {
      expect(await load(made)).toEqual(["foreign", 0, [], 1, 0, "", 0]);
    }
    expect(((await b("MESH.LOAD", "app:0123")) as unknown[])[0]).toBe("unknown");
  });

  test("P9: is absent if it was made before the missing member was last compared with", async () => {
    const { rig, ids, load } = await apart();
    const id = ids.create(Date.now() - WEEK_MS);
    await vi.waitFor(async () => {
      await rig.cut();
      const [status] = await load(id);
      await rig.heal();
      expect(status).toBe("absent");
    });
  });

  test("P3: a logout is final where the session was never heard of, whenever it was made", async () => {
    const { rig, a, b } = await apart();
    await rig.cut();
    await a("MESH.SAVE", "s", 60_000, "create", "SET", 1, "user", "ada");
    await b("MESH.DESTROY", "s");
    await rig.heal();
    await vi.waitFor(async () => {
      expect(((await a("MESH.LOAD", "s")) as unknown[])[0]).toBe("destroyed");
    });
  });
});

test("MESH.IDKEY returns the same key on every node, and the time", async () => {
  const rig = await createRig(2);
  freezeDate();
  const [key, nowMs] = (await rig.client(0)("MESH.IDKEY")) as [string, number];
  expect(await rig.client(1)("MESH.IDKEY")).toEqual([key, expect.any(Number)]);
  expect(Math.abs(nowMs - Date.now())).toBeLessThan(1_000);
});
