/** A page pays only for the large attributes that it uses, and cannot tell that from the session. */
import { inspect } from "node:util";
import { atomic } from "session-mesh";
import type { MeshSessionOptions } from "session-mesh/express";
import { describe, expect, test, vi } from "vitest";
import { JoinedBase } from "../../../../packages/core/src/session/table/split-read.js";
import { DeferredAttributes } from "../../../../packages/session-mesh/src/sessions/deferred-attributes.js";
import { Gate, startApps } from "../../../kit/index.js";
import type { Live } from "../../../kit/races.js";

type Handler = (session: Live, req: Live) => unknown;

const rows = (count: number): Live[] =>
  Array.from({ length: count }, (_, id) => ({ id, title: `the row with the number ${id}` }));

/** Its names are sorted, as those of a session that was read. */
const START = (): Live => ({
  cart: [{ id: 1 }],
  rows: rows(300),
  text: "x".repeat(5_000),
  user: { id: 7, name: "ann" },
  views: 1,
});

const PACKED = { hotSessionsMax: 1, hotBytesMax: 10_000 };

const save = (s: Live): Promise<unknown> => s.save?.();

async function start(limits: object, session: Partial<MeshSessionOptions> = {}) {
  const handlers: Handler[] = [];
  const { cluster, apps } = await startApps({
    mesh: { limits, acks: "all" },
    session,
    routes: (app) =>
      app.get("/:at", async (req, res) => {
        res.json({ result: await handlers[Number(req.params.at)]?.(req.session, req) });
      }),
  });
  const newUser = async (attributes: Live) => {
    const browser = cluster.browser();
    const get = (handler: Handler, node = 0) =>
      browser.get(`${apps[node]?.origin}/${handlers.push(handler) - 1}`);
    await get((s) => void Object.assign(s, attributes));
    return get;
  };
  /** Another user's session takes the only place for an unpacked one. */
  const rest = (): Promise<unknown> => newUser({ n: 1 });
  const visitor = async (attributes = START()) => {
    const get = await newUser(attributes);
    await rest();
    const ask = async (handler: Handler, node = 0) =>
      JSON.parse((await get(handler, node)).text).result;
    return { get, ask };
  };
  return { visitor, rest, meshes: apps.map(({ mesh }) => mesh) };
}

/** Each runs on a session and on plain data, with the same result and the same effect. */
const HANDLERS: Record<string, Handler> = {
  "a small read": (s) => s.user.name,
  "a number": (s) => ++s.views,
  "a push to a small list": (s) => s.cart.push({ id: 2 }),
  "a small deletion": (s) => delete s.user,
  "a new attribute": (s) => (s.zone = { a: 1, b: [1, 2] }),
  "the names": (s) => [Object.keys(s), "rows" in s, Object.hasOwn(s, "text")],
  "a spread": (s) => JSON.stringify({ ...s }),
  JSON: (s) => JSON.stringify(s),
  "console.log": (s) => inspect(s).replace(/^Session /, ""),
  "a large read": (s) => [s.rows[3], s.rows === s.rows],
  "a change in place": (s) => (s.rows[3].title = "new"),
  "a small change, and then a large one": (s) => [s.cart[0].id++, s.rows.pop(), s.cart.push(1)],
  "a large assignment": (s) => void (s.rows = rows(2)),
  "a large deletion": (s) => [delete s.rows, s.rows],
  "an unnoticed large deletion": (s) => delete s.text,
  "a redefinition": (s) => void Object.defineProperty(s, "rows", { value: 1, enumerable: true }),
  "a move between attributes": (s) => s.cart.push(s.rows.shift()),
  "saves between changes": async (s) => {
    const { cart } = s;
    s.views = 2;
    await save(s);
    s.rows.pop();
    await save(s);
    return cart.push({ id: 2 });
  },
};

describe.each([
  ["an unpacked session", {}],
  ["a packed session", PACKED],
])("in %s", (_, limits) => {
  test.each([0, 1])("every handler finds plain data, after %i small writes", async (writes) => {
    const { visitor, rest } = await start(limits);
    for (const [name, handler] of Object.entries(HANDLERS)) {
      const { ask } = await visitor();
      const plain = START();
      if (writes > 0) plain.views = await ask((s) => ++s.views);
      const expected = JSON.parse(JSON.stringify({ result: await handler(plain, {}) })).result;
      expect(await ask(handler), name).toEqual(expected);
      await rest();
      for (const node of [0, 1]) expect(await ask((s) => ({ ...s }), node), name).toEqual(plain);
    }
  });

  test("a page that uses only small attributes reads no large one", async () => {
    const { visitor } = await start(limits);
    const { ask } = await visitor();
    const deferrals = vi.spyOn(DeferredAttributes.prototype, "defineOn");
    const reads = vi.spyOn(DeferredAttributes.prototype, "read");
    await ask((s) => [s.user.name, s.cart.push(1), s.counter("hits").increment()]);
    expect(await ask((s) => s.counter("hits").increment(), 1)).toBe(2);
    expect([deferrals.mock.calls.length, reads.mock.calls.length]).toEqual([2, 0]);
  });

  test("a slow request sees the large attribute as it was, and both changes merge", async () => {
    const { ask } = await (await start(limits)).visitor();
    const [hasRead, mayGo] = [new Gate(), new Gate()];
    const slow = ask(async (s) => (hasRead.open(), await mayGo.wait(), s.rows.push("slow")));
    await hasRead.wait();
    await ask((s) => s.rows.shift());
    mayGo.open();
    expect(await slow).toBe(301);
    expect(await ask((s) => [s.rows[0].id, s.rows.at(-1)], 1)).toEqual([1, "slow"]);
  });

  test("a slow request's small write merges with one that came in between", async () => {
    const { ask } = await (await start(limits)).visitor();
    const [hasRead, mayGo] = [new Gate(), new Gate()];
    const slow = ask(async (s) => (hasRead.open(), await mayGo.wait(), s.cart.push("slow")));
    await hasRead.wait();
    await ask((s) => s.cart.shift());
    mayGo.open();
    await slow;
    expect(await ask((s) => [s.cart, s.rows.length], 1)).toEqual([["slow"], 300]);
  });

  test("the old session keeps its large attribute after `regenerate`", async () => {
    const { ask } = await (await start(limits)).visitor();
    await ask(async (s, req) => {
      await new Promise((done) => s.regenerate(done));
      req.session.kept = s.rows.length;
    });
    expect(await ask((s) => ({ ...s }))).toEqual({ kept: 300 });
  });

  test("a group still writes its large attribute", async () => {
    const { ask } = await (await start(limits, { together: [["rows", "views"]] })).visitor();
    await ask((s) => ++s.views);
    expect(await ask((s) => [s.views, s.rows.length], 1)).toEqual([2, 300]);
  });

  test("`sessionBytesMax` counts the unread attributes exactly", async () => {
    const { visitor } = await start({ ...limits, sessionBytesMax: 100_000 });
    const { get } = await visitor({ flags: atomic(Array.from({ length: 15_000 }, () => true)) });
    expect((await get((s) => void (s.a = "x".repeat(9_000)))).status).toBe(200);
    expect((await get((s) => void (s.b = "x".repeat(2_000)))).status).toBe(500);
  });
});

test("a packed session stays packed after a small write, and after a read of its list", async () => {
  const { visitor, meshes } = await start(PACKED);
  const { ask } = await visitor();
  const roots = vi.spyOn(JoinedBase.prototype, "root", "get");
  const evicted: unknown[] = [];
  meshes[0]?.on("event", (event) => event.type === "session-evicted" && evicted.push(event));
  expect(await ask((s) => s.rows.length)).toBe(300);
  expect(await ask((s) => ++s.views)).toBe(2);
  expect([roots.mock.calls.length, evicted.length]).toEqual([0, 0]);
});

describe.each([[[]], ["nothing"]] as const)("with together: %j", (together) => {
  const visit = async (attributes = START()) =>
    (await (await start(PACKED, { together })).visitor(attributes)).ask;

  test.each([START(), { text: "x".repeat(9_000) }])(
    "a sealed session takes and saves a large attribute, %#",
    async (attributes) => {
      const ask = await visit(attributes);
      await ask((s) => void (Object.seal(s).text = "first"));
      expect(await ask((s) => s.text)).toBe("first");
      await ask((s) => save(Object.assign(Object.seal(s), { text: "second" })));
      expect(await ask((s) => s.text)).toBe("second");
    },
  );

  test("a frozen session refuses a large attribute", async () => {
    const ask = await visit();
    const refusal = (s: Live): unknown => {
      try {
        return Object.assign(Object.freeze(s), { text: "" }).text;
      } catch (error) {
        return (error as Error).name;
      }
    };
    expect(await ask(refusal)).toBe("TypeError");
    expect(await ask((s) => s.text.length)).toBe(5_000);
  });

  test("an object that inherits from the session keeps its own large attribute", async () => {
    const ask = await visit();
    expect(await ask((s) => Object.assign(Object.create(s), { text: "own" }).text)).toBe("own");
    expect(await ask((s) => s.text.length)).toBe(5_000);
  });
});
