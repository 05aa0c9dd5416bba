/** Requests that a test takes step by step, so that other things can happen between the steps. */
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import {
  Browser,
  opened,
  recordEvents,
  SECRET,
  startCluster,
  stopDate,
} from "../../../../test/kit/index.js";
import { MeshStore } from "../express-session/mesh-store.js";
import type { Event, Mesh } from "../index.js";
import { createMeshOn } from "../node/create-mesh.js";
import { CuttableNetwork } from "../testing/cuttable-network.js";
import type { TestNodeOptions } from "../testing/index.js";
import { MovableClock } from "../testing/movable-clock.js";
import { requestCookies } from "./cookie-headers.js";
import { type CookieJar, meshSession } from "../adapters/fetch.js";
import { koaSessionClass } from "../adapters/koa-session.js";
import { replaceAttributes, Session, type SessionHost } from "./request-session.js";
import { SessionAdapter, type SessionOptions } from "./session-adapter.js";

const MINUTE_MS = 60_000;
/** Beyond the deadlines for acknowledgements, for version cookies and for a missing session. */
const DEADLINE_MS = 200;

// No deadline passes unless a test moves the clock.
beforeEach(stopDate);

type Shown = Session & Record<string, unknown>;
type Options = Partial<SessionOptions<undefined>>;

/** Loads a request's session as Express does, unless `differences` say otherwise. */
async function begin(
  adapter: SessionAdapter<undefined>,
  browser: Browser,
  differences: Partial<SessionHost> = {},
) {
  let isHeadOpen = true;
  const request = {
    session: undefined as unknown as Shown,
    isMarkedStale: false,
    /** The messages of the failures that were reported to the app. */
    failures: [] as string[],
    /** Sends the headers. Resolves with the status and the cookies. */
    async sendHead() {
      const deciding = Session.beforeHead(session);
      isHeadOpen = false;
      const verdict = await deciding;
      if (!verdict.send) return { status: verdict.answer.status, cookies: [] };
      browser.keep(verdict.setCookies);
      return { status: 200, cookies: verdict.setCookies };
    },
    end: async () => Session.beforeEnd(session),
    /** Ends the request with a response that cannot carry cookies. */
    leave: () => Session.leave(session),
  };
  const { session, loading } = Session.load(adapter, {
    cookies: requestCookies(browser.cookieHeader, "sm.sid"),
    isOneObject: false,
    isSecure: () => false,
    publish: (published) => void (request.session = published as Shown),
    published: () => request.session,
    isHeadOpen: () => isHeadOpen,
    fields: () => new Headers(),
    markStale: () => void (request.isMarkedStale = true),
    answerTo(failure) {
      request.failures.push(failure.error.message);
      return adapter.answerTo(failure, undefined, () => {});
    },
    ...differences,
  });
  await loading;
  return request;
}

/** An app on a node. Requests come from `user`, unless they name another browser. */
function appOn(mesh: Mesh, options: Options, user: Browser) {
  const adapter = new SessionAdapter(mesh, { secret: SECRET, ...options }, "");
  const events = recordEvents(mesh);
  return {
    mesh,
    events,
    countOf: (type: Event["type"]) => events.filter((event) => event.type === type).length,
    sign: (id: string) => encodeURIComponent(adapter.ids.sign(id)),
    begin: (differences?: Partial<SessionHost>) => begin(adapter, user, differences),
    beginAs: (browser: Browser) => begin(adapter, browser),
    read: async (browser = user) => ({ ...(await begin(adapter, browser)).session }),
    async serve(handle: (session: Shown) => unknown) {
      const request = await begin(adapter, user);
      await handle(request.session);
      return request.sendHead();
    },
  };
}

/** Starts apps, and a user without a session. In a smaller cluster, the last app has several names. */
async function start(nodes: number, options: Options = {}, mesh: TestNodeOptions = {}) {
  const cluster = await startCluster({ nodes, mesh });
  const user = new Browser();
  const apps = cluster.nodes.map((node) => appOn(node, options, user));
  const at = (index: number) => apps[Math.min(index, nodes - 1)]!;
  /** Whether `work` still waits when all messages that can arrive have arrived. */
  const isWaiting = (work: Promise<unknown>) =>
    Promise.race([work.then(() => false), cluster.clock.advance(1).then(() => true)]);
  return { cluster, clock: cluster.clock, user, a: at(0), b: at(1), c: at(2), isWaiting };
}

/** The same, with a user who has logged in. */
async function loggedIn(...how: Parameters<typeof start>) {
  const site = await start(...how);
  await site.a.serve((session) => (session.user = "ada"));
  await site.cluster.settle();
  return site;
}

/** The user has logged in on `a`, while `b` is cut off and does not know the session. */
async function loggedInBeyondCut(options: Options = {}) {
  const site = await start(2, options);
  await site.cluster.cut(site.b.mesh);
  await site.a.serve((session) => (session.user = "ada"));
  return site;
}

const NO_COOKIES = { status: 200, cookies: [] };
const saying = (text: string): unknown => expect.stringContaining(text);
const matching = (form: RegExp): unknown => expect.stringMatching(form);
const idleMsOn = ({ sessions }: Mesh) => sessions.peek(sessions.names()[0]!)?.idleMs;
const KOA = { isOneObject: true, kind: koaSessionClass(() => {}) };

describe('P1: with onDegraded: "fail", a write that no peer confirms gets a 503', () => {
  test("after a save that was confirmed", async () => {
    const { cluster, a } = await loggedIn(2, { onDegraded: "fail" });
    const request = await a.begin();
    request.session.n = 1;
    await request.session.save();
    await cluster.cut(a.mesh);
    request.session.n = 2;
    expect((await request.sendHead()).status).toBe(503);
  });

  test("while the end of the former id is still pending", async () => {
    const { user, a } = await loggedIn(1);
    const request = await appOn(a.mesh, { onDegraded: "fail" }, user).begin();
    void request.session.regenerate();
    request.session.user = "ada";
    expect((await request.sendHead()).status).toBe(503);
  });
});

describe("P5: a write that one node lacks", () => {
  async function behind() {
    const site = await loggedIn(3);
    site.cluster.stall(site.c.mesh);
    return site;
  }

  test("sets a version cookie for a minute, with which that node waits for the write", async () => {
    const { cluster, a, c, isWaiting } = await behind();
    const { cookies } = await a.serve((session) => (session.n = 1));
    expect(cookies).toEqual([matching(/^sm\.sid-.*Max-Age=60;/)]);
    const reading = c.begin();
    expect(await isWaiting(reading)).toBe(true);
    await cluster.heal();
    const { session, isMarkedStale } = await reading;
    expect([session.n, session.isStale, isMarkedStale]).toEqual([1, false, false]);
  });

  test("makes that node's response stale after the deadline, but not a new session", async () => {
    const { clock, a, c, isWaiting } = await behind();
    await a.serve((session) => (session.n = 1));
    const reading = c.begin({ isOneObject: true });
    await isWaiting(reading);
    await clock.advance(DEADLINE_MS);
    const { session, isMarkedStale } = await reading;
    expect([{ ...session }, session.isStale, isMarkedStale]).toEqual([{ user: "ada" }, true, true]);
    expect(c.countOf("stale-served")).toBe(1);
    void session.regenerate();
    expect(session.isStale).toBe(false);
  });

  test("makes a server action wait for that node, and set no cookie", async () => {
    const { cluster, a, isWaiting } = await behind();
    const action = await a.begin({ avoidsVersionCookies: true });
    action.session.n = 1;
    const response = action.sendHead();
    expect(await isWaiting(response)).toBe(true);
    await cluster.heal();
    expect(await response).toEqual(NO_COOKIES);
  });

  test("needs no version cookie if the handler has unset its session", async () => {
    const { user, a } = await behind();
    const request = await a.begin({ published: () => undefined });
    request.session.n = 1;
    await request.session.save();
    expect(await request.sendHead()).toEqual(NO_COOKIES);
    expect(await a.read(user)).toEqual({ user: "ada", n: 1 });
  });

  test("is awaited when all version cookies are under way, and then counts as degraded", async () => {
    const { clock, a, isWaiting } = await behind();
    const requests = await Promise.all(Array.from({ length: 8 }, () => a.begin()));
    const responses = [];
    for (const [n, request] of requests.entries()) {
      request.session.n = n;
      responses.push(request.sendHead());
      await clock.advance(1);
    }
    expect(await isWaiting(Promise.all(responses))).toBe(true);
    await clock.advance(DEADLINE_MS);
    await Promise.all(responses);
    expect(a.events).toContainEqual(expect.objectContaining({ degraded: true }));
  });

  test("is marked there as missing if a server action has waited in vain", async () => {
    const { cluster, clock, a, c, isWaiting } = await behind();
    const action = await a.begin({ avoidsVersionCookies: true });
    action.session.n = 1;
    const response = action.sendHead();
    await isWaiting(response);
    await clock.advance(DEADLINE_MS);
    expect((await response).cookies).toEqual([matching(/^sm\.sid-more=.*Max-Age=600;/)]);
    expect(a.events).not.toContainEqual(expect.objectContaining({ degraded: true }));
    await cluster.cut(c.mesh);
    expect((await c.begin()).isMarkedStale).toBe(true);
  });

  test("is awaited by a save after the headers, which can set no version cookie", async () => {
    const { cluster, a, isWaiting } = await behind();
    const request = await a.begin();
    request.session.n = 1;
    expect(await isWaiting(request.session.save())).toBe(false);
    await request.sendHead();
    expect(await isWaiting(request.session.save())).toBe(false);
    request.session.n = 2;
    const saving = request.session.save();
    expect(await isWaiting(saving)).toBe(true);
    await cluster.heal();
    expect(await saving).toMatchObject({ status: "committed", degraded: false });
  });

  test("is awaited by a response that can carry no cookie", async () => {
    const { cluster, a, c, isWaiting } = await behind();
    const request = await a.begin();
    request.session.n = 1;
    const leaving = request.leave();
    expect(await isWaiting(leaving)).toBe(true);
    await cluster.heal();
    await leaving;
    expect(await c.read()).toEqual({ user: "ada", n: 1 });
  });

  test("sets a version cookie beside the cookie of a new session", async () => {
    const { cluster, a, c } = await start(3);
    cluster.stall(c.mesh);
    const { cookies } = await a.serve((session) => (session.n = 1));
    expect(cookies).toEqual([matching(/^sm\.sid=/), matching(/^sm\.sid-/)]);
  });

  test("sets no version cookie if the session's own cookie needs TLS", async () => {
    const { cluster, a, c } = await start(3, { cookie: { secure: true } });
    cluster.stall(c.mesh);
    expect(await a.serve((session) => (session.n = 1))).toEqual(NO_COOKIES);
  });
});

describe("P9: a session beyond a partition", () => {
  test("gets a version cookie for ten minutes", async () => {
    const { a } = await loggedInBeyondCut();
    const { cookies } = await a.serve((session) => (session.n = 1));
    expect(cookies).toEqual([matching(/^sm\.sid-.*Max-Age=600;/)]);
  });

  test("is empty and stale under its id, and merges when the partition heals", async () => {
    const { cluster, a, b } = await loggedInBeyondCut();
    const request = await b.begin();
    expect([{ ...request.session }, request.isMarkedStale]).toEqual([{}, true]);
    expect(b.countOf("miss-incomplete")).toBe(1);
    expect(request.session.id).toBe((await a.begin()).session.id);
    request.session.n = 1;
    await request.sendHead();
    await cluster.heal();
    expect(await a.read()).toEqual({ user: "ada", n: 1 });
  });

  test("keeps its cookie if a handler changes the cookie and stores nothing", async () => {
    const { b } = await loggedInBeyondCut();
    expect(await b.serve(({ cookie }) => (cookie.maxAge = 1_000))).toEqual(NO_COOKIES);
  });

  test("is found by a reload after the partition, and is then no longer new", async () => {
    const { cluster, b } = await loggedInBeyondCut();
    const { session } = await b.begin(KOA);
    await session.reload();
    expect([{ ...session }, session.isNew]).toEqual([{}, true]);
    await cluster.heal();
    await session.reload();
    expect([{ ...session }, session.isNew]).toEqual([{ user: "ada" }, false]);
  });

  test.each(["destroy", "regenerate"] as const)("P3: is ended by %s", async (end) => {
    const { cluster, user, a, b } = await loggedInBeyondCut();
    const thief = user.copy();
    await b.serve((session) => session[end]());
    await cluster.heal();
    expect(await a.read(thief)).toEqual({});
  });

  test('P3: gets a 503 for a logout that it does not await, with onDegraded: "fail"', async () => {
    const { cluster, b } = await loggedIn(2, { onDegraded: "fail" });
    await cluster.cut(b.mesh);
    expect((await b.serve((session) => void session.destroy())).status).toBe(503);
  });
});

describe("M13: a request with an id that a login has just replaced", () => {
  async function late() {
    const site = await loggedIn(1);
    const old = site.user.copy();
    await site.a.serve((session) => session.regenerate());
    return { ...site, old, request: await site.a.beginAs(old) };
  }

  test("stores nothing and sets no cookie, whenever it writes", async () => {
    const { a, request } = await late();
    request.session.n = 1;
    expect((await request.session.save()).status).toBe("gone");
    expect(await request.sendHead()).toEqual(NO_COOKIES);
    request.session.n = 2;
    await request.end();
    expect([a.mesh.sessions.names(), request.failures]).toEqual([[], []]);
  });

  test("needs no cookie for what it writes", async () => {
    const { request } = await late();
    request.session.n = 1;
    await request.sendHead();
    expect(Session.needsCookie(request.session)).toBe(false);
  });

  test("does not clear the cookie of that login when it logs out", async () => {
    const { request } = await late();
    await request.session.destroy();
    expect(await request.sendHead()).toEqual(NO_COOKIES);
  });

  test("begins a new session after the grace period", async () => {
    const { clock, a, old } = await late();
    await clock.advance(a.mesh.limits.regenerateGraceMs);
    const request = await a.beginAs(old);
    request.session.n = 1;
    await request.sendHead();
    expect(await a.read(old)).toEqual({ n: 1 });
  });
});

describe("the end of a session", () => {
  test("P3: a request that overlaps a logout neither revives the session nor sets a cookie", async () => {
    const { user, a, b } = await loggedIn(2, { rolling: true });
    const thief = user.copy();
    const slow = await b.beginAs(thief);
    await a.serve((session) => session.destroy());
    slow.session.n = 1;
    expect(await slow.sendHead()).toEqual(NO_COOKIES);
    expect(await b.read(thief)).toEqual({});
  });

  test("the cookie of a session that was logged out gets a new session at once", async () => {
    const { user, a } = await loggedIn(1);
    const old = user.copy();
    await a.serve((session) => session.destroy());
    const request = await a.beginAs(old);
    request.session.n = 1;
    await request.sendHead();
    expect(await a.read(old)).toEqual({ n: 1 });
  });

  test("P3: a failed logout gives a 500, even if the handler ignores the error", async () => {
    const { a } = await loggedIn(1);
    const request = await a.begin();
    await a.mesh.close({ drain: false });
    await request.session.destroy().catch(() => {});
    expect((await request.sendHead()).status).toBe(500);
  });

  test("P3: a logout also ends a session that the same request has begun", async () => {
    const { a } = await loggedIn(1);
    const request = await a.begin();
    await request.session.regenerate();
    request.session.user = "bob";
    await request.session.save();
    await request.session.destroy();
    expect([request.session, a.mesh.sessions.names()]).toEqual([undefined, []]);
    expect((await request.sendHead()).cookies).toEqual([matching(/^sm\.sid=; Max-Age=0/)]);
  });

  test("onExpire hears of a session that a logout ends unseen, and not of one that was shown", async () => {
    const { clock, a } = await start(1, { cookie: { maxAge: 1_000 } });
    const expired: unknown[] = [];
    a.mesh.sessions.onExpire(({ value }) => void expired.push(value));
    await a.serve((session) => (session.cart = "unseen"));
    await clock.advance(1_250);
    const { session } = await a.begin();
    session.cart = "shown";
    await session.save();
    await clock.advance(1_250);
    await session.destroy();
    await a.mesh.close();
    expect(expired).toEqual([{ cart: "unseen" }]);
  });

  test("the logout of a visitor without a cookie records nothing, and clears nothing", async () => {
    const { a } = await start(1);
    expect(await a.serve((session) => session.destroy())).toEqual(NO_COOKIES);
    expect(a.countOf("session-destroyed")).toBe(0);
  });

  test("a session that was destroyed cannot be regenerated", async () => {
    const { a } = await loggedIn(1);
    const request = await a.begin();
    const { session } = request;
    await session.destroy();
    await request.sendHead();
    await session.regenerate();
    expect([request.session, request.failures]).toEqual([undefined, []]);
  });
});

describe("a login", () => {
  test("P14: replaces its session on a full node", async () => {
    const { a } = await loggedIn(1, {}, { limits: { sessionsBytesMax: 200_000 } });
    await fill(a.mesh, 205_000);
    const request = await a.begin();
    await request.session.regenerate();
    await request.session.regenerate();
    request.session.user = "bob";
    expect((await request.sendHead()).status).toBe(200);
    expect(await a.read()).toEqual({ user: "bob" });
  });

  test.each([205_000, 250_000])(
    "P14: gets a 503 without an earlier session when the node is over its limit with %i bytes",
    async (bytes) => {
      const { a } = await start(1, {}, { limits: { sessionsBytesMax: 200_000 } });
      await fill(a.mesh, bytes);
      const request = await a.begin();
      await request.session.regenerate();
      request.session.user = "bob";
      expect((await request.sendHead()).status).toBe(503);
    },
  );

  test("P14: is refused beyond the reserve for a session that is out of reach", async () => {
    const { cluster, a, b } = await start(2, {}, { limits: { sessionsBytesMax: 200_000 } });
    await cluster.cut(b.mesh);
    await a.serve((session) => (session.user = "ada"));
    await fill(b.mesh, 250_000);
    await expect((await b.begin()).session.regenerate()).rejects.toMatchObject({ code: "full" });
  });

  test("P14: is refused beyond the reserve, and the old id neither ends nor logs in", async () => {
    const { a } = await loggedIn(1, {}, { limits: { sessionsBytesMax: 200_000 } });
    await fill(a.mesh, 250_000);
    const request = await a.begin();
    await expect(request.session.regenerate()).rejects.toMatchObject({ code: "full" });
    request.session.user = "bob";
    expect((await request.sendHead()).status).toBe(503);
    expect(await a.read()).toEqual({ user: "ada" });
  });

  function fill(mesh: Mesh, bytes: number) {
    const ballast = mesh.sessions.create();
    ballast.value.text = "x".repeat(bytes);
    return ballast.commit();
  }

  test("lets Passport copy the old session with its cookie, as keepSessionInfo does", async () => {
    const { a } = await loggedIn(1);
    await a.serve(({ cookie }) => (cookie.maxAge = MINUTE_MS));
    const request = await a.begin();
    const old = request.session;
    await old.regenerate();
    for (const name in old) request.session[name] = old[name];
    expect((await request.sendHead()).cookies).toEqual([matching(/^sm\.sid=.+Max-Age=60;/)]);
    expect([{ ...old }, await a.read()]).toEqual([{ user: "ada" }, { user: "ada" }]);
  });

  test.each([
    { hasPassport: true, hasCallback: true, old: { user: "ada" } },
    { hasPassport: true, hasCallback: false, old: {} },
    { hasPassport: false, hasCallback: true, old: {} },
  ])("under Koa keeps the old object only for Passport's callback: %o", async (row) => {
    const { a } = await loggedIn(1);
    const request = await a.begin({ ...KOA, keepsEnded: () => row.hasPassport });
    const old = request.session;
    expect(old.isNew).toBe(false);
    await (row.hasCallback ? new Promise((done) => old.regenerate(done)) : old.regenerate());
    expect([{ ...old }, { ...request.session }, old.isNew]).toEqual([row.old, {}, true]);
  });
});

describe("after the headers", () => {
  test("P1: a change is written, and the response's end waits for a peer", async () => {
    const { cluster, a, b, isWaiting } = await loggedIn(2);
    const request = await a.begin();
    await request.sendHead();
    cluster.stall(a.mesh);
    expect(await request.end()).toBeUndefined();
    request.session.n = 1;
    const ending = request.end();
    expect(await isWaiting(ending)).toBe(true);
    await cluster.heal();
    expect([await ending, await b.read()]).toEqual([undefined, { user: "ada", n: 1 }]);
    expect(a.countOf("changed-after-headers")).toBe(1);
  });

  test.each([
    { code: "unsupported-value", value: () => {} },
    { code: "full", value: "more" },
  ])("a change that fails as $code fails the response's end", async ({ code, value }) => {
    const { a } = await loggedIn(1, {}, { limits: { sessionsBytesMax: 200_000 } });
    const request = await a.begin();
    await a.serve((session) => (session.ballast = "x".repeat(250_000)));
    await request.sendHead();
    request.session.n = value;
    expect(await request.end()).toMatchObject({ code, isTooLate: true });
    expect(request.failures).toHaveLength(1);
  });

  test.each(["end", "leave"] as const)("%s drops and reports a new session", async (step) => {
    const { a } = await start(1);
    const request = await a.begin();
    await request.sendHead();
    await request[step]();
    expect(request.failures).toEqual([]);
    request.session.n = 1;
    expect(await request[step]()).toBeUndefined();
    expect(request.failures).toEqual([saying("SM_SESSION_TOO_LATE")]);
    expect(a.mesh.sessions.names()).toEqual([]);
  });

  test("a save of a new session does nothing if it is empty, and fails otherwise", async () => {
    const { a } = await start(1);
    const { session, sendHead } = await a.begin();
    await sendHead();
    session.n = undefined;
    expect((await session.save()).status).toBe("unchanged");
    session.n = 1;
    await expect(session.save()).rejects.toThrow("SM_SESSION_TOO_LATE");
    expect(a.mesh.sessions.names()).toEqual([]);
  });

  test("a visitor without a session leaves without a failure when the node has closed", async () => {
    const { a } = await start(1);
    const request = await a.begin();
    await a.mesh.close();
    await request.leave();
    expect(request.failures).toEqual([]);
  });

  test("a session that the handler has set to null stays as it was stored", async () => {
    const { a } = await loggedIn(1);
    const request = await a.begin();
    request.session.n = 1;
    Object.assign(request, { session: null });
    expect([await request.sendHead(), await request.end()]).toEqual([NO_COOKIES, undefined]);
    expect([await a.read(), request.failures]).toEqual([{ user: "ada" }, []]);
  });
});

describe("what a handler calls", () => {
  test("P2: save shows the changes of an overlapping request, deletions included", async () => {
    const { a } = await loggedIn(1);
    const { session } = await a.begin();
    await a.serve((other) => (delete other.user, (other.theme = "dark")));
    session.n = 1;
    await session.save();
    expect({ ...session }).toEqual({ theme: "dark", n: 1 });
  });

  test("M10: save takes over the maxAge that an overlapping request has set", async () => {
    const { a } = await loggedIn(1, { cookie: { maxAge: MINUTE_MS } });
    const request = await a.begin();
    await a.serve(({ cookie }) => (cookie.maxAge = 2 * MINUTE_MS));
    request.session.n = 1;
    await request.session.save();
    request.session.n = 2;
    expect((await request.sendHead()).cookies).toEqual([saying("Max-Age=120;")]);
    expect((await a.begin()).session.cookie.originalMaxAge).toBe(2 * MINUTE_MS);
  });

  test.each([undefined, 1])("M10: a slow response with n = %s undoes no new maxAge", async (n) => {
    const { a } = await loggedIn(1, { rolling: true, cookie: { maxAge: MINUTE_MS } });
    const slow = await a.begin();
    await a.serve(({ cookie }) => (cookie.maxAge = 2 * MINUTE_MS));
    slow.session.n = n;
    expect([await slow.sendHead(), idleMsOn(a.mesh)]).toEqual([NO_COOKIES, 2 * MINUTE_MS]);
  });

  test("M10: a maxAge that was saved is not written again over a later one", async () => {
    const { a } = await loggedIn(1);
    const slow = await a.begin();
    slow.session.cookie.maxAge = MINUTE_MS;
    await slow.session.save();
    await a.serve(({ cookie }) => (cookie.maxAge = 2 * MINUTE_MS));
    slow.session.n = 1;
    await slow.sendHead();
    expect(idleMsOn(a.mesh)).toBe(2 * MINUTE_MS);
  });

  test("a write keeps an idle time that was set without the cookie", async () => {
    const { a } = await loggedIn(1);
    await opened(a.mesh, (await a.begin()).session.id).commit({ idleMs: MINUTE_MS });
    await a.serve((session) => (session.n = 1));
    expect(idleMsOn(a.mesh)).toBe(MINUTE_MS);
  });

  test("a write renews the cookie from the time of its response, even if that is public", async () => {
    const { a } = await loggedIn(1, { cookie: { maxAge: MINUTE_MS } });
    const request = await a.begin({ fields: () => new Headers({ "cache-control": "public" }) });
    vi.setSystemTime(Date.now() + 1_000);
    request.session.n = 1;
    expect((await request.sendHead()).cookies).toEqual([saying("Max-Age=60;")]);
  });

  test("a maxAge beyond the session's absolute end is logged", async () => {
    const lines: string[] = [];
    const { a } = await loggedIn(1, {}, { log: (line) => lines.push(line) });
    await a.serve(({ cookie }) => (cookie.maxAge = 401 * 24 * 60 * MINUTE_MS));
    expect(lines).toContainEqual(saying("absoluteMs"));
  });

  test("a save that fails also fails the response, if the handler ignores the error", async () => {
    const onCallFailed = vi.fn();
    const request = await (await loggedIn(1)).a.begin({ onCallFailed });
    request.session.n = () => {};
    await new Promise((done) => request.session.save(done));
    expect(onCallFailed).toHaveBeenCalledOnce();
    expect((await request.sendHead()).status).toBe(500);
  });

  test("the deletion of a session's last attribute is stored", async () => {
    const { a } = await loggedIn(1);
    await a.serve((session) => delete session.user);
    expect(await a.read()).toEqual({});
  });

  test("a library can replace a method with its wrapper, which is no attribute", async () => {
    const { session } = await (await loggedIn(1)).a.begin();
    const save = vi.fn();
    Object.assign(session, { save });
    expect([session.save, { ...session }]).toEqual([save, { user: "ada" }]);
    expect(() => Object.assign(session, { touch: 1 })).toThrow("SM_RESERVED_ATTRIBUTE");
  });

  test("an attribute named isStale is stored like any other", async () => {
    const { a } = await loggedIn(1);
    await a.serve((session) => (session.isStale = true));
    expect(await a.read()).toEqual({ user: "ada", isStale: true });
  });

  test("a maxAge that is removed and saved reaches the browser, and the idle time", async () => {
    const { a } = await loggedIn(1, { cookie: { maxAge: MINUTE_MS } });
    const { cookies } = await a.serve(
      (session) => ((session.cookie.maxAge = null), session.save()),
    );
    expect(cookies).toEqual([matching(/^sm\.sid=(?!.*Max-Age)/)]);
    expect(idleMsOn(a.mesh)).toBe(a.mesh.limits.idleMs);
  });

  test("a cookie that is set back to the app's attributes stays so", async () => {
    const { a } = await loggedIn(1);
    await a.serve(({ cookie }) => (cookie.sameSite = "strict"));
    await a.serve(({ cookie }) => (cookie.sameSite = "lax"));
    expect((await a.begin()).session.cookie.sameSite).toBe("lax");
  });

  test("P4: touch keeps the session of a long request alive", async () => {
    const { clock, a } = await loggedIn(1, { cookie: { maxAge: 2_000 } });
    const { session } = await a.begin();
    await clock.advance(1_500);
    session.touch();
    await clock.advance(1_500);
    expect(await a.read()).toEqual({ user: "ada" });
  });

  test.each(["touch", "resetMaxAge"] as const)("%s counts maxAge from now", async (call) => {
    const { a } = await loggedIn(1, { cookie: { maxAge: 2_000 } });
    const { session } = await a.begin();
    vi.setSystemTime(Date.now() + 500);
    expect([session.cookie.maxAge, session[call]().cookie.maxAge]).toEqual([1_500, 2_000]);
  });

  test("reload shows the stored attributes and cookie in place of unsaved ones", async () => {
    const { a } = await loggedIn(1);
    const { session } = await a.begin();
    await a.serve((other) => ((other.n = 1), (other.cookie.maxAge = MINUTE_MS)));
    session.unsaved = true;
    await session.reload();
    expect([{ ...session }, session.cookie.maxAge]).toEqual([{ user: "ada", n: 1 }, MINUTE_MS]);
  });

  test.each(["logout", "expiry"])("P3, P4: reload fails after the session's %s", async (end) => {
    const { clock, a } = await loggedIn(1, { cookie: { maxAge: 1_000 } });
    const { session } = await a.begin();
    await (end === "logout" ? a.serve((other) => other.destroy()) : clock.advance(1_250));
    const error = await new Promise((done) => session.reload(done));
    expect(error).toMatchObject({ message: saying("SM_SESSION_GONE") });
  });

  test("a cookie can be assigned only to `cookie`, and a function only to a method", async () => {
    const { session } = await (await start(1)).a.begin();
    for (const attributes of [{ id: session.cookie }, { id() {} }, { cookie() {} }]) {
      expect(() => Object.assign(session, attributes)).toThrow("SM_RESERVED_ATTRIBUTE");
    }
  });

  test("Koa's assignment of a session replaces its attributes, unless one is reserved", async () => {
    const { session } = await (await loggedIn(1)).a.begin(KOA);
    expect(() => replaceAttributes(session, { save: 1 })).toThrow("SM_RESERVED_ATTRIBUTE");
    replaceAttributes(session, { n: 1 });
    expect({ ...session }).toEqual({ n: 1 });
  });

  test("a counter with a reserved name counts, and stays hidden", async () => {
    const { a } = await loggedIn(1);
    await a.serve((session) => session.counter("save").increment());
    const { session } = await a.begin();
    expect([session.counter("save").increment(), { ...session }]).toEqual([2, { user: "ada" }]);
  });

  test("a counter with a reserved name does not reach the session after a login", async () => {
    const { a } = await loggedIn(1);
    const request = await a.begin({ isOneObject: true });
    const counter = request.session.counter("save");
    await request.session.regenerate();
    request.session.user = "bob";
    counter.increment();
    await request.sendHead();
    expect((await a.begin()).session.counter("save").increment()).toBe(1);
  });
});

describe("a save after the headers", () => {
  test("P9: stores an empty provisional session, whose user has the cookie", async () => {
    const { b } = await loggedInBeyondCut();
    const request = await b.begin();
    await request.sendHead();
    expect((await request.session.save()).status).toBe("committed");
  });
});

describe("the problem stale-reads, after a server action", () => {
  type App = ReturnType<typeof appOn>;

  /** For ten minutes, its nodes cannot rule out a member at the seed that never answers. */
  async function withSpareSeed(nodes: number) {
    const network = new CuttableNetwork();
    const user = new Browser();
    const names = ["a", "b"].slice(0, nodes);
    const seeds = [...names, "spare"].map((name) => `memory://${name}`);
    const clock = new MovableClock(() => network.delivered());
    const add = async (node: string) => {
      const transport = network.transport(node);
      const mesh = await createMeshOn(clock, { node, seeds, transport, log: () => {} });
      onTestFinished(async () => void (await mesh.close({ drain: false })));
      await clock.advance(10_000);
      return appOn(mesh, {}, user);
    };
    const apps: App[] = [];
    for (const name of names) apps.push(await add(name));
    return { a: apps[0]!, b: apps.at(-1)!, network, clock, add };
  }

  async function act(app: App): Promise<void> {
    const action = await app.begin({ avoidsVersionCookies: true });
    action.session.n = 1;
    await action.sendHead();
  }

  const hasProblem = ({ mesh }: App) => mesh.problems.list().some(({ id }) => id === "stale-reads");

  test.each([1, 2])("is not raised by a spare seed beside %i nodes", async (nodes) => {
    const { a } = await withSpareSeed(nodes);
    await act(a);
    const { session, isMarkedStale } = await a.begin();
    expect([session.n, session.isStale, isMarkedStale]).toEqual([1, true, true]);
    expect([a.countOf("stale-served"), hasProblem(a)]).toEqual([1, false]);
  });

  test("is raised beside a spare seed if a known member is silent", async () => {
    const { a, b, network, clock } = await withSpareSeed(2);
    await act(a);
    network.cut([a.mesh.address]);
    await clock.advance(10_000);
    expect([await b.read(), hasProblem(b)]).toEqual([{ n: 1 }, true]);
  });

  test("is raised by a lone node that has lost the session in a restart", async () => {
    const { a, add } = await withSpareSeed(1);
    await act(a);
    await a.mesh.close({ drain: false });
    const restarted = await add("a");
    expect([await restarted.read(), hasProblem(restarted)]).toEqual([{}, true]);
  });

  test("is raised if the action's node has crashed with the write", async () => {
    const { cluster, a, b } = await loggedIn(2);
    await cluster.cut(a.mesh);
    await act(a);
    await cluster.crash(a.mesh);
    expect([await b.read(), hasProblem(b)]).toEqual([{ user: "ada" }, true]);
  });
});

describe("finding the session", () => {
  test("a session of MeshStore is taken over under its id, also by a node that lacks it", async () => {
    const { cluster, user, a } = await start(1);
    const data = { user: "ada", cookie: { originalMaxAge: null } };
    await new Promise((done) => new MeshStore(a.mesh).set("of-store", data as never, done));
    user.cookies.set("sm.sid", a.sign("of-store"));
    const newcomer = appOn(await cluster.add(), {}, user);
    for (const app of [newcomer, a]) {
      const { session } = await app.begin();
      expect([session.id, { ...session }]).toEqual(["of-store", { user: "ada" }]);
    }
  });

  test("a live session is served without asking the peers about a second cookie", async () => {
    const { cluster, user, a, isWaiting } = await loggedIn(2);
    cluster.stall(a.mesh);
    const header = `${user.cookieHeader}; sm.sid=${a.sign("other")}`;
    const loading = a.begin({ cookies: requestCookies(header, "sm.sid") });
    expect(await isWaiting(loading)).toBe(false);
    expect((await loading).session.user).toBe("ada");
  });

  test("a request outside the cookie's path stores no session, which would replace the user's", async () => {
    const { a } = await start(1);
    const request = await a.begin({ isOutsidePath: true });
    request.session.n = 1;
    expect([await request.sendHead(), a.mesh.sessions.names()]).toEqual([NO_COOKIES, []]);
  });
});

describe("a page of Next, which can set no cookie,", () => {
  async function page(handle: (session: Shown) => unknown) {
    const { user, a } = await loggedIn(1);
    const jar: CookieJar = {
      get: (name) => decodeURIComponent(user.cookies.get(name) ?? ""),
      set: () => expect.unreachable("read-only"),
    };
    const withSession = meshSession(a.mesh, { secret: SECRET, rolling: true });
    return withSession(jar, (session) => handle(session as Shown));
  }

  test.each<[string, (session: Shown) => unknown]>([
    ["writes", (session) => (session.n = 1)],
    ["logs out", (session) => session.destroy()],
    ["saves an empty session", (session) => session.regenerate().then(() => session.save())],
  ])("succeeds if it %s", async (_name, handle) => {
    await expect(page(handle)).resolves.toBeDefined();
  });

  test.each<[string, (session: Shown) => unknown]>([
    ["changes the cookie", ({ cookie }) => (cookie.maxAge = MINUTE_MS)],
    ["logs in", (session) => session.regenerate().then(() => (session.user = "bob"))],
  ])("fails if it %s", async (_name, handle) => {
    await expect(page(handle)).rejects.toThrow("SM_COOKIE_NOT_SET");
  });
});

describe("a cookie jar", () => {
  async function withJar() {
    const { a, user } = await start(1);
    const jar: CookieJar = {
      get: (name) => decodeURIComponent(user.cookies.get(name) ?? ""),
      set: (name, value) => user.cookies.set(name, encodeURIComponent(value)),
    };
    return { a, user, jar, withSession: meshSession(a.mesh, { secret: SECRET, rolling: true }) };
  }

  test("gets the cookie of a login that is saved after its handler has returned", async () => {
    const { a, jar, withSession } = await withJar();
    const session = await withSession(jar, (own) => own as Shown);
    session.user = "ada";
    await session.save();
    expect(await a.read()).toEqual({ user: "ada" });
  });

  test("of SvelteKit gets a session's cookie at a save, only if the request lacks it", async () => {
    const { user, jar, withSession } = await withJar();
    const namesSetBy = async (call: "save" | "regenerate", cookie: string) => {
      const request = new Request("http://app.example/", { headers: { cookie } });
      user.cookies.clear();
      const response = await withSession({ request, cookies: jar }, async (session) => {
        await session[call]();
        return Response.json([...user.cookies.keys()]);
      });
      return response.json();
    };
    expect(await namesSetBy("regenerate", "")).toEqual([]);
    expect(await namesSetBy("save", "")).toEqual(["sm.sid"]);
    const cookie = user.cookieHeader;
    expect(await namesSetBy("save", cookie)).toEqual([]);
    expect(await namesSetBy("regenerate", cookie)).toEqual([]);
  });
});
