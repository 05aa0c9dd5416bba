/** `atomic(value)` is the value itself for the application and for any store. */
import session from "express-session";
import { atomic, type SessionHandle } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { opened, startCluster, stored } from "../../../kit/index.js";
import type { Live } from "./idioms.js";

async function startWith(start: Live) {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const id = await stored(mesh, start);
  const open = () => opened(mesh, id) as SessionHandle<Live>;
  const request = async (change: (value: Live) => unknown, handle = open()): Promise<Live> => {
    change(handle.value);
    await handle.commit();
    return open().value;
  };
  /** Two requests that overlap. Lists that merge keep the elements of both. */
  const pushTwice = async (name: string): Promise<unknown[]> => {
    const later = open();
    await request((s) => s[name].push("a"));
    return (await request((s) => s[name].push("b"), later))[name];
  };
  return { open, request, pushTwice };
}

test.each<[string, unknown, unknown?]>([
  ["a list", [{ id: 1 }]],
  ["a frozen object", Object.freeze({ ids: Object.freeze([1]) })],
  ["an object that looks like a wrapper", { value: [1] }],
  ["a number", 5],
  ["null", null],
  ["bytes", new Uint8Array([1])],
  ["a date", new Date(0), "1970-01-01T00:00:00.000Z"],
])("atomic returns %s as it is, and the next request reads it", async (_, value, read = value) => {
  expect(atomic(value)).toBe(value);
  const { request } = await startWith({ it: atomic(value) });
  expect(await request(() => {})).toEqual({ it: read });
});

test("later changes through either reference are saved, as one unit", async () => {
  const { request, pushTwice } = await startWith({});
  await request((s) => {
    const rows = [1];
    s.hits = atomic(rows);
    rows.push(2);
    s.hits.push(3);
  });
  expect(await pushTwice("hits")).toEqual([1, 2, 3, "b"]);
});

test("a stored list becomes one unit in its own place, even if it is unchanged", async () => {
  const { request, pushTwice } = await startWith({ hits: [1] });
  await request((s) => (s.hits = atomic(s.hits)));
  expect(await pushTwice("hits")).toEqual([1, "b"]);
});

test("a stored list goes on merging when it is also kept as a unit elsewhere", async () => {
  const { request, pushTwice } = await startWith({ cart: [1] });
  await request((s) => s.cart.push(2) && (s.order = atomic(s.cart)));
  expect((await pushTwice("cart")).toSorted()).toEqual([1, 2, "a", "b"]);
  expect(await pushTwice("order")).toEqual([1, 2, "b"]);
});

test("such a list goes on merging after a second save of the same request", async () => {
  const { open, request, pushTwice } = await startWith({ cart: [1] });
  const handle = open();
  await request((s) => (s.order = atomic(s.cart)), handle);
  await request((s) => delete s.order && s.cart.push(2), handle);
  expect((await pushTwice("cart")).toSorted()).toEqual([1, 2, "a", "b"]);
});

test("MeshStore keeps a unit of which it stores a converted copy", async () => {
  const store = new MeshStore<Live & session.SessionData>(
    (await startCluster({ nodes: 1 })).nodes[0],
  );
  await store.set("id", { hits: atomic([{ id: 1, render() {} }]) } as never);
  const reads = [await store.get("id"), await store.get("id")];
  for (const [i, read] of reads.entries()) await store.set("id", (read!.hits.push(i), read!));
  expect(await store.get("id")).toEqual({ hits: [{ id: 1 }, 1] });
});

test("a migration gives the old store the value, and marks none of the app's lists", async () => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const store = new MeshStore(mesh, {
    migration: { store: new session.MemoryStore(), decides: "old" },
  });
  const shared = [1];
  await store.set("id", { hits: atomic(["tea"]), shared } as never);
  expect(await store.get("id")).toEqual({ hits: ["tea"], shared });
  const { pushTwice } = await startWith({ shared });
  expect(await pushTwice("shared")).toHaveLength(3);
});

test("an object that was marked during a migration is one unit after it", async () => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const migration = { store: new session.MemoryStore(), decides: "old" } as const;
  await new MeshStore(mesh, { migration }).set("id", {
    range: atomic({ from: 1, to: 9 }),
  } as never);
  const store = new MeshStore<Live & session.SessionData>(mesh);
  const [first, second] = [await store.get("id"), await store.get("id")];
  await store.set("id", ((first!.range.from = 8), first!));
  await store.set("id", ((second!.range.to = 2), second!));
  expect((await store.get("id"))!.range).toEqual({ from: 1, to: 2 });
});
