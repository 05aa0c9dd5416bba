/** Groups in the session that a user gets while the original is out of reach (P9, M15). */
import { createServer } from "node:http";
import express, { type RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { Browser, listen, SECRET, startCluster } from "../../../kit/index.js";
import type { Handler, Live } from "../../../kit/races.js";

type Together = NonNullable<MeshStoreOptions["together"]>;
type Integration = (mesh: Mesh, together: Together) => RequestHandler;

const INTEGRATIONS: [string, Integration][] = [
  ["meshSession", (mesh, together) => meshSession(mesh, { secret: SECRET, together })],
  [
    "MeshStore",
    (mesh, together) => {
      const store = new MeshStore(mesh, { together, counters: ["views"] });
      return session({ store, secret: SECRET, resave: true, saveUninitialized: false });
    },
  ],
];

/**
 * The user's session begins on one side of a cut. Returns a way to send requests to either side.
 */
async function cutOff(integration: Integration, together: Together, original: Live) {
  const cluster = await startCluster({ nodes: 2, mesh: { userAttribute: "user" } });
  let handler: Handler | undefined;
  const browser = new Browser();
  const sides = cluster.nodes.map(async (mesh) => {
    const app = express().use(integration(mesh, together), async (req, res) => {
      await handler?.(req.session);
      res.json({ ...req.session, cookie: undefined });
    });
    const url = await listen(createServer(app));
    return (handle?: Handler) => ((handler = handle), browser.json(url));
  });
  const [home, away] = [await sides[0]!, await sides[1]!];
  cluster.cut(cluster.nodes[0]!);
  await cluster.clock.advance(15_000);
  await home((s) => Object.assign(s, original));
  const heal = (): Promise<void> => (cluster.heal(), cluster.settle());
  return { cluster, home, away, heal, sessions: cluster.nodes[1]!.sessions };
}

const add: Handler = (s) => {
  (s["cart"] ??= []).push("pen");
  s["total"] = (s["total"] ?? 0) + 2;
};

const save: Handler = (s) => new Promise((done) => s["save"](done));

describe.each(INTEGRATIONS)("%s", (_, integration) => {
  const original = { user: "ada", cart: ["lamp"], total: 200, coupon: "half" };

  test.each<[Together, Live]>([
    ["all", original],
    [[["cart", "total", "coupon"]], { ...original, csrf: "token", views: 1 }],
  ])("with together: %j, writes work behind a cut and spare the original", async (...row) => {
    const [together, expected] = row;
    const { home, away, heal } = await cutOff(integration, together, original);
    await away((s) => Object.assign(s, { csrf: "token", views: 1 }));
    await away(async (s) => (add(s), await save(s), add(s)));
    expect(await away()).toEqual({ csrf: "token", views: 1, cart: ["pen", "pen"], total: 4 });
    await heal();
    expect([await home(), await away()]).toEqual([expected, expected]);
    await away((s) => (delete s["cart"], delete s["total"], delete s["coupon"]));
    expect(await away()).not.toHaveProperty("cart");
  });

  test("keeps a group from behind a cut if the original has none of it", async () => {
    const { home, away, heal } = await cutOff(integration, [["cart", "total"]], { user: "ada" });
    await away(add);
    await heal();
    expect(await home(add)).toEqual({ user: "ada", cart: ["pen", "pen"], total: 4 });
  });

  test.each<[Together]>([["all"], [[["user", "a/b"]]]])(
    "with together: %j, lists the session under the original's user after a login behind a cut",
    async (together) => {
      const { away, heal, sessions } = await cutOff(integration, together, original);
      await away((s) => (s["user"] = "bob"));
      await heal();
      expect(await away()).toEqual(original);
      expect([sessions.ofUser("ada").length, sessions.ofUser("bob").length]).toEqual([1, 0]);
    },
  );

  test("lists a login that is concurrent with the first write after a cut", async () => {
    const guest = { cart: ["lamp"], total: 200 };
    const { cluster, home, away, heal, sessions } = await cutOff(
      integration,
      [["cart", "total"]],
      guest,
    );
    await away(add);
    await heal();
    cluster.cut(cluster.nodes[0]!);
    await cluster.clock.advance(70_000);
    await home((s) => ((s["user"] = "ada"), save(s)));
    await cluster.clock.advance(1_000);
    await away(add);
    await heal();
    expect(sessions.ofUser("ada")).toHaveLength(1);
  });
});
