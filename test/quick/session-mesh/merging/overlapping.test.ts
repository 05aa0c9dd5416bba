/** Two overlapping requests on two nodes, beside a store that saves whole sessions (M14, M15). */
import { createServer } from "node:http";
import express, { type RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import {
  Browser,
  Gate,
  listen,
  SECRET,
  startCluster,
  until,
  whenOver,
} from "../../../kit/index.js";
import type { Handler, Live } from "../../../kit/races.js";

type Options = Pick<MeshStoreOptions, "together">;
type Integration = (mesh: Mesh, options: Options) => RequestHandler;

const over = (store: session.Store): RequestHandler =>
  session({ store, secret: SECRET, resave: true, saveUninitialized: true });

const INTEGRATIONS: [string, Integration][] = [
  [
    "meshSession",
    (mesh, options) =>
      meshSession(mesh, { secret: SECRET, acks: "all", saveUninitialized: true, ...options }),
  ],
  ["MeshStore", (mesh, options) => over(new MeshStore(mesh, { acks: "all", ...options }))],
];

function plainIntegration(): Integration {
  const store = new session.MemoryStore();
  return () => over(store);
}

interface Pair extends Options {
  readonly start: Live;
  readonly earlier: Handler;
  readonly later: Handler;
}

/** Both requests read `start`. Returns the attributes that both nodes show afterwards. */
async function overlap(
  integration: Integration,
  { start, earlier, later, ...options }: Pair,
): Promise<Live> {
  const { nodes } = await startCluster({ nodes: 2 });
  const gate = new Gate();
  whenOver(() => gate.open());
  let hasRead = false;
  const handlers: Record<string, Handler> = {
    start: (attributes) => Object.assign(attributes, structuredClone(start)),
    earlier,
    later: async (attributes) => {
      hasRead = true;
      await gate.wait();
      await later(attributes);
    },
  };
  const serve = (mesh: Mesh): Promise<string> => {
    const app = express().use(integration(mesh, options), async (req, res) => {
      await handlers[req.path.slice(1)]?.(req.session);
      res.json({ ...req.session, cookie: undefined });
    });
    return listen(createServer(app));
  };
  const [a, b] = await Promise.all(nodes.map(serve));
  const browser = new Browser();
  await browser.get(`${a}/start`);
  const slow = browser.get(`${b}/later`);
  await until("the later request has read its session", () => hasRead);
  await browser.get(`${a}/earlier`);
  gate.open();
  await slow;
  const shown = await browser.json(`${a}/read`);
  expect(await browser.json(`${b}/read`)).toEqual(shown);
  return shown as Live;
}

const save = (attributes: Live): Promise<unknown> =>
  new Promise((done) => attributes["save"](done));

const add =
  (item: string, price: number): Handler =>
  (attributes) => {
    attributes["cart"][item] = price;
    attributes["total"] = Object.values<number>(attributes["cart"]).reduce(
      (sum, each) => sum + each,
    );
  };

const SWITCH: Pair = {
  start: { org: { id: 1, role: "member" } },
  earlier: (s) => (s["org"] = { id: 2, role: "admin" }),
  later: (s) => (s["org"] = { id: 3, role: "member" }),
};

const SHOP: Pair = { start: { cart: {} }, earlier: add("lamp", 200), later: add("pen", 2) };

describe.each(INTEGRATIONS)("%s", (_, integration) => {
  test.each<[string, Pair]>([
    ["two assigned objects", SWITCH],
    [
      "two logins",
      {
        start: { visits: 1 },
        earlier: (s) => (s["user"] = { id: 1, isAdmin: true, roles: ["admin"] }),
        later: (s) => (s["user"] = { id: 2, roles: ["member"] }),
      },
    ],
    [
      "an assignment and a deletion",
      {
        start: { user: { id: 2, roles: [] } },
        earlier: (s) => (s["user"] = { id: 1, isAdmin: true, roles: ["admin"] }),
        later: (s) => delete s["user"],
      },
    ],
    [
      "a cart that is changed in place, in a group with its total",
      { ...SHOP, together: [["cart", "total"]] },
    ],
    [
      "a group that is saved twice",
      {
        ...SHOP,
        together: [["cart", "total"]],
        later: async (s) => (add("pen", 2)(s), await save(s), add("ink", 5)(s)),
      },
    ],
    [
      "a session that is one group",
      { ...SHOP, together: "all", earlier: (s) => (s["role"] = "admin") },
    ],
  ])("gives the plain store's result for %s", async (__, pair) => {
    expect(await overlap(integration, pair)).toEqual(await overlap(plainIntegration(), pair));
  });

  test("merges a cart that is changed in place, but not its total, without a group", async () => {
    expect(await overlap(integration, SHOP)).toEqual({ cart: { lamp: 200, pen: 2 }, total: 200 });
  });

  test("merges changes in place that follow a save", async () => {
    const later: Handler = async (s) => ((s["cart"].pen = 2), await save(s), (s["cart"].ink = 5));
    expect((await overlap(integration, { ...SHOP, later }))["cart"]).toEqual({
      lamp: 200,
      pen: 2,
      ink: 5,
    });
  });

  test('merges assigned objects field by field with "nothing"', async () => {
    const shown = await overlap(integration, { ...SWITCH, together: "nothing" });
    expect(shown).toEqual({ org: { id: 3, role: "admin" } });
  });

  test.each([
    [["cart", "total"], "a list of groups"],
    [true, "a list of groups"],
    [[["cart.items", "total"]], "name its top-level attribute"],
    [
      [
        ["a", "b"],
        ["b", "c"],
      ],
      "join its groups",
    ],
    [[["cookie"]], "leave it out"],
  ])("refuses together: %j", async (together, remedy) => {
    const { nodes } = await startCluster({ nodes: 1 });
    expect(() => integration(nodes[0]!, { together } as Options)).toThrow(remedy);
  });
});

test("MeshStore: an object that is given a method in place still merges", async () => {
  const later: Handler = (s) => Object.assign(s["cart"], { pen: 2, sum: () => 0 });
  const shown = await overlap(INTEGRATIONS[1]![1], { ...SHOP, later });
  expect(shown["cart"]).toEqual({ lamp: 200, pen: 2 });
});

test("mesh.sessions: of two assigned objects, the later stays whole", async () => {
  const { sessions } = (await startCluster({ nodes: 1 })).nodes[0]!;
  const later = sessions.create<Live>();
  later.value = structuredClone(SWITCH.start);
  await later.commit();
  const earlier = sessions.open<Live>(later.id);
  if (earlier.status !== "found") throw new Error(`The session is ${earlier.status}.`);
  SWITCH.earlier(earlier.session.value);
  await earlier.session.commit();
  SWITCH.later(later.value);
  await later.commit();
  expect(later.value).toEqual({ org: { id: 3, role: "member" } });
});

test.each<[string, Options, Live, Handler]>([
  ["the whole session", { together: "all" }, { user: { id: "ada" } }, (s) => (s["theme"] = 1)],
  ["a group", { together: [["user", "org"]] }, { user: { id: "ada" } }, (s) => (s["org"] = 1)],
  ["a group without a user", { together: [["user", "org"]] }, {}, (s) => (s["org"] = 1)],
  ["a copy", {}, { user: { id: "ada" } }, (s) => (s["user"] = { ...s["user"], theme: 1 })],
  ["another attribute", {}, { user: { id: "ada" } }, (s) => (s["theme"] = 1)],
])("ofUser lists the user that shows after a later write of %s", async (...row) => {
  const [, options, start, later] = row;
  const mesh = (await startCluster({ nodes: 1, mesh: { userAttribute: "user.id" } })).nodes[0]!;
  const store = new MeshStore<session.SessionData & Live>(mesh, options);
  await store.set("id", structuredClone(start) as never);
  const [first, second] = [(await store.get("id"))!, (await store.get("id"))!];
  first.user = { id: "bob", isAdmin: true };
  await store.set("id", first);
  later(second);
  await store.set("id", second);
  const listed = ["ada", "bob"].filter((user) => mesh.sessions.ofUser(user).length > 0);
  expect(listed[0]).toBe((await store.get("id"))!.user?.id);
});
