/** An object's keys come back in the order that express-session's own stores give them. */
import { createPrng, type Prng } from "@session-mesh/core";
import express from "express";
import type { Mesh } from "session-mesh";
import type { MeshStoreOptions } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { startCluster } from "../../../kit/index.js";
import { INTEGRATIONS } from "../../../kit/nodes/express-session.js";
import type { Handler, Live } from "../../../kit/races.js";

type Together = NonNullable<MeshStoreOptions["together"]>;

const NAMES = ["tea", "milk", "jam", "a/b", "~x", "7", "10", "", "07", "4294967295", "\0order"];

function valueOf(random: Prng, depth = 0): unknown {
  const kind = depth > 1 ? "number" : random.pick(["number", "number", "object", "list"]);
  if (kind === "number") return random.range(0, 3);
  const names = random.shuffle(NAMES.slice(0, -1)).slice(0, random.range(0, 5));
  const object = Object.fromEntries(names.map((name) => [name, valueOf(random, depth + 1)]));
  return kind === "list" ? [object, { z: 1, a: 2 }] : object;
}

/** Sets, deletes or moves a key at some depth, or assigns a copy with its keys in another order. */
function edit(object: Live, random: Prng): void {
  const name = random.pick([...NAMES.slice(0, -1), ...Object.keys(object)]);
  const part = object[name];
  const inner = Array.isArray(part) ? random.pick(part) : part;
  const kind = random.pick(["set", "set", "delete", "move", "shuffle", "inner", "inner", "inner"]);
  const shuffled = () => Object.fromEntries(random.shuffle(Object.entries(inner)));
  if (name === "views") return;
  if (kind === "inner" && typeof inner === "object") return edit(inner, random);
  if (kind === "delete" || kind === "move") delete object[name];
  if (kind === "shuffle" && typeof inner === "object")
    object[name] = Array.isArray(part) ? [...part.slice(1), shuffled()] : shuffled();
  else if (kind !== "delete") object[name] = (kind === "move" && part) || valueOf(random);
}

describe.each(Object.entries(INTEGRATIONS))("%s", (_, integration) => {
  async function start(together: Together = []) {
    const cluster = await startCluster({ mesh: { acks: "all", limits: { hotSessionsMax: 1 } } });
    const jobs: Handler[] = [];
    const appOn = (mesh: Mesh) =>
      express().use(integration(mesh, { together, counters: ["data.views"] }), async (req, res) => {
        const before = JSON.stringify((req.session as Live).data);
        await jobs[Number(req.path.slice(1))]?.(req.session);
        res.json({ before, after: JSON.stringify((req.session as Live).data) });
      });
    const origins = await Promise.all(cluster.nodes.map((mesh) => cluster.serve(appOn(mesh))));
    const user = (browser = cluster.browser()) => {
      return (handler: Handler = () => {}, node = 0) =>
        browser.json<Live>(`${origins[node]}/${jobs.push(handler) - 1}`);
    };
    return { cluster, user };
  }

  test.each<[Together]>([[[]], [[["data", "other"]]], ["all"], ["nothing"]])(
    "each request sees the order that the last one left, with together: %j",
    async (together) => {
      const { user } = await start(together);
      const random = createPrng(1);
      // Each user's session packs the other's.
      const users = [user(), user()].map((ask) => ({ ask, last: undefined as unknown }));
      for (let step = 0; step < 120; step++) {
        const each = random.pick(users);
        const handler: Handler = async (s) => {
          if (random.chance(0.05)) return void delete s.data;
          s.data = random.chance(0.1) ? { ...s.data } : (s.data ?? {});
          edit(s.data, random);
          if (random.chance(0.2)) await new Promise((done) => s.save(done));
          if (random.chance(0.5)) edit(s.data, random);
          if (!random.chance(0.2)) return;
          if (s.counter) s.counter("data", "views").increment();
          else s.data.views = (s.data.views ?? 0) + 1;
        };
        const { before, after } = await each.ask(handler, random.range(0, 2));
        expect(before, `step ${step}`).toBe(each.last);
        each.last = after;
      }
    },
  );

  test("keeps the order of 100 keys, and sorts more", async () => {
    const ask = (await start()).user();
    const names = Array.from({ length: 101 }, (_, n) => `k${200 - n}`);
    const keys = async () => Object.keys(JSON.parse((await ask()).before));
    await ask((s) => (s.data = Object.fromEntries(names.slice(0, 100).map((name) => [name, 1]))));
    await ask((s) => (s.data.k200 = 2));
    expect(await keys()).toEqual(names.slice(0, 100));
    await ask((s) => (s.data.k100 = 1));
    expect(await keys()).toEqual(names.toSorted());
    await ask((s) => delete s.data.k200);
    expect(await keys()).toEqual(names.slice(1).toSorted());
  });

  test("keeps a value whose name is that of the order entry", async () => {
    const ask = (await start()).user();
    await ask((s) => (s.data = { b: 1, a: 1 }));
    await ask((s) => (s.data.b = 2));
    await ask((s) => (s.data[NAMES.at(-1)!] = "own"));
    await ask((s) => (s.data.a = 2));
    expect(JSON.parse((await ask()).before)).toEqual({ a: 2, b: 2, "\0order": "own" });
  });

  test("a page that only reads writes nothing", async () => {
    const { cluster, user } = await start();
    const ask = user();
    await ask((s) => (s.data = { z: 1, 10: 1, 7: { y: 1, x: 1 }, a: [{ c: 1, b: 1 }] }));
    await ask((s) => (s.data.z = 2));
    const { seq } = cluster.nodes[1]!.status();
    await ask((s) => (s.data = structuredClone(s.data)), 1);
    expect(cluster.nodes[1]!.status().seq).toBe(seq);
  });
});
