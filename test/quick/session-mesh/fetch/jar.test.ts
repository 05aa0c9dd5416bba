/** A cookie jar behaves the same with any number of nodes, and loses no change silently. */
import { ResponseCookies } from "@edge-runtime/cookies";
import { type CookieJar, meshSession, type MeshSessionOptions } from "session-mesh/fetch";
import { expect, test } from "vitest";
import { SECRET, startCluster } from "../../../kit/index.js";

/** One browser's cookies, as an action and as a page get them. */
async function start(options: Partial<MeshSessionOptions> = {}) {
  const cluster = await startCluster({ nodes: 5 });
  const apps = cluster.nodes.map((mesh) => meshSession(mesh, { secret: SECRET, ...options }));
  const held = new ResponseCookies(new Headers());
  const sets: string[] = [];
  const reading = { get: held.get.bind(held), getAll: held.getAll.bind(held) };
  const action: CookieJar = {
    ...reading,
    set: (name, ...rest) => (sets.push(name), held.set(name, ...rest)),
  };
  const page: CookieJar = {
    ...reading,
    set() {
      throw new Error("read-only");
    },
  };
  const at = (turn: number) => apps[turn % apps.length]!;
  await at(0)(action, (session) => void (session.stored = 0));
  return { cluster, at, action, page, sets, held };
}

test.each([{}, { cookie: { maxAge: 3_600_000 } }])(
  "pages change their session with %o",
  async (options) => {
    const { at, page } = await start(options);
    for (let turn = 0; turn < 10; turn += 1) {
      expect(await at(turn)(page, (session) => (session.stored as number)++)).toBe(turn);
    }
  },
);

test("actions that read or write set no cookie after the first", async () => {
  const { at, action, sets } = await start();
  for (let turn = 0; turn < 10; turn += 1) {
    await at(turn)(action, (session) => void (session.stored = turn));
    expect(await at(turn + 2)(action, ({ stored }) => stored)).toBe(turn);
  }
  expect(sets).toEqual(["sm.sid"]);
});

test("an action renews a rolling cookie only after a twentieth of its life", async () => {
  const { cluster, at, action, sets } = await start({ rolling: true, cookie: { maxAge: 200_000 } });
  await at(0)(action, () => {});
  expect(sets).toHaveLength(1);
  await cluster.clock.advance(10_001);
  await at(0)(action, () => {});
  await at(0)(action, () => {});
  expect(sets).toHaveLength(2);
});

test("P5: behind a cut, actions set one cookie, and the other side marks its answer", async () => {
  const { cluster, at, action, sets, held } = await start();
  await cluster.cut(cluster.nodes[4]!);
  for (const turn of [0, 1, 2])
    await at(turn)(action, (session) => void (session.stored = turn + 1));
  expect(sets).toEqual(["sm.sid", "sm.sid-more"]);
  const cookie = held.getAll().map(({ name, value }) => `${name}=${encodeURIComponent(value)}`);
  const request = new Request("http://app.example/", { headers: { cookie: cookie.join("; ") } });
  const response = await at(4)(request, () => new Response());
  expect(response.headers.get("session-mesh-stale")).toBe("1");
});

test("a session that outlives withSession sets its cookie when it is saved", async () => {
  const { at, action, page } = await start();
  const session = await at(0)(action, (own) => own);
  await session.regenerate();
  session.user = "ada";
  await session.save();
  expect(await at(1)(page, (own) => ({ ...own }))).toEqual({ user: "ada" });
  await session.destroy();
  expect(action.get("sm.sid")).toMatchObject({ value: "" });
});

test("save fails for a new session whose cookie can no longer be set", async () => {
  const { at, page } = await start();
  const ofPage = await at(0)({ get: () => undefined, set: page.set }, (own) => own);
  ofPage.user = "ada";
  await expect(ofPage.save()).rejects.toThrow("SM_COOKIE_NOT_SET");
  let late = ofPage;
  await at(0)(new Request("http://app.example/"), (own) => ((late = own), new Response()));
  late.user = "ada";
  await expect(late.save()).rejects.toThrow("SM_SESSION_TOO_LATE");
});

test("a page can ask whether its session may be stale", async () => {
  const { cluster, at, action, page } = await start();
  await cluster.cut(cluster.nodes[4]!);
  await at(0)(action, (session) => void (session.stored = 1));
  const look = (turn: number) => at(turn)(page, ({ stored, isStale }) => ({ stored, isStale }));
  expect(await look(4)).toEqual({ stored: 0, isStale: true });
  await cluster.heal();
  await cluster.settle();
  expect(await look(4)).toEqual({ stored: 1, isStale: false });
});

test.each([
  ["inside Next's proxy", { nextUrl: {} }, "secret"],
  ["in a server that relays Next's response", {}, null],
])("%s, a request's header is passed on as %j", async (_, extra, passed) => {
  const { at } = await start();
  const request = new Request("http://app.example/", { headers: { "x-token": "secret" } });
  const response = await at(0)(Object.assign(request, extra), (session) => {
    session.stored = 1;
    return new Response(null, { headers: { "x-middleware-rewrite": "/en" } });
  });
  expect(response.headers.get("x-middleware-request-x-token")).toBe(passed);
  expect(response.headers.has("x-middleware-request-cookie")).toBe(passed !== null);
});
