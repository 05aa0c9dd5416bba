/** Why a session of a Node app has ended, and who is logged in. */
import type { SessionId } from "@session-mesh/core";
import express, { type Express } from "express";
import session from "express-session";
import { Passport } from "passport";
import { createMemoryStorage, type Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { beforeEach, expect, test } from "vitest";
import { answerOf } from "../../../../packages/session-mesh/src/health/sessions/answer.js";
import { textOf } from "../../../../packages/session-mesh/src/health/sessions/answer-text.js";
import { dataOf, SECRET, startApps, startCluster, stopDate, stored } from "../../../kit/index.js";
import { answerFor } from "../../../kit/nodes/answers.js";

const MINUTE = 60_000;
const INVENTED = "0123456789ABCDEF0123456789ABCDEF";

beforeEach(stopDate);

function routes(app: Express): void {
  app.get("/visit", (req, res) => res.json((dataOf(req).views = 1)));
  app.get("/login", (req, res) => {
    dataOf(req).regenerate(() => res.json((dataOf(req).user = "ada")));
  });
  app.get("/logout", (req, res) => dataOf(req).destroy(() => res.end()));
}

/** Returns the cookie that the response sets. */
async function visit(origin: string, path: string, cookie = ""): Promise<string> {
  const response = await fetch(origin + path, { headers: { cookie } });
  await response.text();
  const cookies = response.headers.getSetCookie().map((line) => line.split(";")[0] ?? "");
  return cookies.find((each) => /^\w+\.sid=/.test(each)) ?? "";
}

const startAdapters = (options = {}) =>
  startApps({ routes, session: { cookie: { maxAge: 30 * MINUTE }, ...options } });

test("a live session has its nodes, its last use and its end, however the cookie is pasted", async () => {
  const { cluster, a, b } = await startAdapters();
  const usedAtMs = a.mesh.nowMs();
  const cookie = await visit(a.origin, "/visit");
  await cluster.clock.advance(5 * MINUTE);
  const [name, value = ""] = cookie.split("=");
  for (const pasted of [
    value,
    decodeURIComponent(value),
    `"${value}"`,
    `'${cookie}'`,
    `${name}:"${value}"`,
    `${name}\t${value}\tshop.example\t/`,
    `Cookie: theme=dark; ${cookie}; other=${INVENTED}`,
    `-H 'cookie: ${cookie}' \\`,
    `Set-Cookie: ${cookie}; Path=/; HttpOnly`,
    encodeURIComponent(`theme=dark; ${cookie}`),
  ]) {
    const { fates } = await answerFor(b.mesh, pasted);
    expect([pasted, fates]).toMatchObject([pasted, [{ reason: "live", liveOn: ["n2", "n1"] }]]);
  }
  const { fates, text } = await answerFor(b.mesh, cookie);
  const { usedMs = [0, 0], endMs = 0 } = fates[0]!;
  expect([usedMs[0] - usedAtMs, usedMs[1] >= usedAtMs]).toEqual([0, true]);
  expect(endMs - usedMs[1]).toBe(30 * MINUTE);
  expect(text).toMatch(/^Found 1 live session\.\n.*last used at .*\(5 min ago\).* It ends at /);
});

test("a login, a logout, an expiry and an invented id each get their own answer", async () => {
  const { cluster, a, b } = await startAdapters();
  await cluster.clock.advance(MINUTE);
  const [before, idle] = [await visit(a.origin, "/visit"), await visit(a.origin, "/visit")];
  const loggedInAtMs = a.mesh.nowMs();
  const after = await visit(a.origin, "/login", before);
  await cluster.clock.advance(MINUTE);
  const loggedOutAtMs = a.mesh.nowMs();
  await visit(a.origin, "/logout", after);
  const { endMs = 0 } = (await answerFor(b.mesh, idle)).fates[0]!;
  await cluster.clock.advance(endMs - b.mesh.nowMs() + 1_000);
  const fateOf = async (cookie: string) => (await answerFor(b.mesh, cookie)).fates;
  expect(await fateOf(before)).toMatchObject([{ reason: "replaced", endMs: loggedInAtMs }]);
  expect(await fateOf(after)).toMatchObject([{ reason: "logged-out", endMs: loggedOutAtMs }]);
  expect(await fateOf(idle)).toMatchObject([{ reason: "expired", endMs }]);
  expect((await answerFor(b.mesh, idle)).text).toMatch(/expired at .*, after 30 idle minutes/);
  expect(await fateOf(INVENTED)).toMatchObject([{ reason: "never-issued" }]);
  await cluster.clock.advance(3 * MINUTE);
  const issuedAtMs = expect.closeTo(loggedInAtMs, -4);
  expect(await fateOf(idle)).toMatchObject([{ reason: "probably-expired", issuedAtMs }]);
});

test("in a partition, the answer is incomplete, and a postdated logout gets no false time", async () => {
  const { cluster, a, b } = await startAdapters();
  const cookie = await visit(a.origin, "/visit");
  await cluster.cut(b.mesh);
  const beyond = await visit(b.origin, "/visit");
  await cluster.clock.advance(MINUTE);
  const loggedOutAtMs = a.mesh.nowMs();
  await visit(a.origin, "/logout", cookie);
  await cluster.clock.advance(MINUTE);
  const cutOff = { isComplete: false, silent: ["n2"] };
  const answer = await answerFor(a.mesh, cookie);
  expect(answer).toMatchObject({ reason: "logged-out", ...cutOff });
  expect(answer.fates[0]?.earliestEndMs).toBeLessThanOrEqual(loggedOutAtMs);
  expect(answer.fates[0]?.endMs).toBe(a.mesh.nowMs());
  expect(answer.text).toMatch(/between about .* and now[^]*n2\. This answer is incomplete/);
  expect(await answerFor(b.mesh, cookie)).toMatchObject({ reason: "live", isComplete: false });
  for (const unseen of [beyond, INVENTED])
    expect(await answerFor(a.mesh, unseen)).toMatchObject({ reason: "unknown", ...cutOff });
  await cluster.heal();
  await cluster.clock.advance(15 * MINUTE);
  expect((await answerFor(b.mesh, cookie)).text).toMatch(
    /ago\), or earlier if the nodes were not in sync/,
  );
});

test("a postdated logout blames no node, and is not dated before the cluster's start", async () => {
  const { cluster, a, b } = await startAdapters();
  const cookie = await visit(a.origin, "/visit");
  await cluster.cut(b.mesh);
  await cluster.clock.advance(20_000);
  await visit(a.origin, "/logout", cookie);
  await cluster.heal();
  await cluster.clock.advance(5_000);
  // A search by name knows no time of the id, like one for an id that the cluster has not signed.
  const name = (await answerFor(a.mesh, cookie)).fates[0]!.name as SessionId;
  const query = { user: undefined, cookie: "", name, isEverywhere: true };
  const lookup = await a.mesh.inspector.lookup(query, false);
  const answer = answerOf(lookup);
  expect(answer.fates[0]?.earliestEndMs).toBe(lookup.background.beganAtMs);
  expect(textOf(answer, lookup).join()).toMatch(/and now\. The exact time is not stored\./);
});

test.each([
  { hasStorage: false, reasons: ["unknown", "unknown", "unknown"] },
  { hasStorage: true, reasons: ["live", "logged-out", "probably-expired"] },
])("after a restart with storage $hasStorage: $reasons", async ({ hasStorage, reasons }) => {
  const mesh = { node: "a", secret: SECRET.repeat(2) };
  const options = { ...mesh, ...(hasStorage && { storage: createMemoryStorage() }) };
  const cluster = await startCluster({ nodes: 0 });
  const first = await cluster.add(options);
  const handles = [{}, {}, { idleMs: MINUTE }].map((birth) => first.sessions.create(birth));
  for (const handle of handles) {
    handle.value["n"] = 1;
    await handle.commit();
  }
  await handles[1]?.destroy();
  await cluster.clock.advance(5 * MINUTE);
  await first.close();
  const second = await cluster.add(options);
  await cluster.clock.advance(MINUTE);
  const answers = await Promise.all(handles.map(({ id }) => answerFor(second, id)));
  expect(answers.map(({ reason }) => reason)).toEqual(reasons);
  expect(answers[0]?.text.includes("it was lost in that restart")).toBe(!hasStorage);
});

test("an id that was signed a moment ago and has no session is not called expired", async () => {
  const { a } = await startAdapters();
  expect((await answerFor(a.mesh, a.mesh.sessions.createId())).reason).toBe("lost");
});

test("a short id of an adapter is not called foreign after its session has gone", async () => {
  const { cluster, a } = await startAdapters({ idLength: 32 });
  const cookie = await visit(a.origin, "/visit");
  await cluster.clock.advance(40 * MINUTE);
  expect((await answerFor(a.mesh, cookie)).reason).toBe("unknown");
});

test("MeshStore cannot tell a login from a logout, or an old id from an invented one", async () => {
  const app = (mesh: Mesh): Express => {
    const options = { secret: SECRET, resave: false, saveUninitialized: false };
    const store = new MeshStore(mesh, { prefix: "shop:" });
    const served = express().use(session({ ...options, store, cookie: { maxAge: 30 * MINUTE } }));
    routes(served);
    return served;
  };
  const { cluster, a, b } = await startApps({ app });
  const before = await visit(a.origin, "/visit");
  const after = await visit(a.origin, "/login", before);
  await cluster.settle();
  const [live] = (await answerFor(b.mesh, after)).fates;
  expect(live?.reason).toBe("live");
  expect((await answerFor(b.mesh, before)).text).toMatch(
    /^.* by a logout or by a change of its id/,
  );
  await cluster.clock.advance((live?.endMs ?? 0) - b.mesh.nowMs() + 1_000);
  expect((await answerFor(b.mesh, after)).reason).toBe("expired");
  await cluster.clock.advance(5 * MINUTE);
  expect((await answerFor(b.mesh, after)).reason).toBe("unknown");
});

test("the users are listed by their latest use, in a bounded page, without ended sessions", async () => {
  const cluster = await startCluster({ mesh: { userAttribute: "user.name" } });
  const [a, b] = cluster.nodes;
  for (const name of [...Array(120).keys(), "ada", "eve", "bob", "ada"]) {
    await stored(a, { user: { name }, secret: "sesame" });
    await cluster.clock.advance(10);
  }
  await stored(a, { cart: [] });
  await a.sessions.revoke({ user: "eve" });
  await cluster.settle();
  const list = await b.inspector.users();
  expect(list).toMatchObject({ count: 122, unknown: { sessions: 1 }, isComplete: true });
  expect(list.users).toHaveLength(100);
  const rows = list.users.map(({ user, sessions }) => `${user} ${sessions}`);
  expect(rows.slice(0, 4)).toEqual(["ada 2", "bob 1", "119 1", "118 1"]);
  expect(JSON.stringify(list)).not.toContain("sesame");
  await cluster.cut(a);
  expect(await b.inspector.users()).toMatchObject({ isComplete: false, silent: ["n1"] });
});

test("a session from before `userAttribute` is listed, and ends with its user's logout", async () => {
  const cluster = await startCluster({ nodes: 1 });
  const id = await stored(cluster.nodes[0], { user: "ada" });
  expect(await cluster.nodes[0].inspector.users()).toMatchObject({ unknown: { sessions: 1 } });
  const later = await cluster.add({ userAttribute: "user" });
  await cluster.settle();
  expect((await later.inspector.users()).users).toMatchObject([{ user: "ada", sessions: 1 }]);
  await later.sessions.revoke({ user: "ada" });
  expect((await later.inspector.users()).users).toEqual([]);
  expect((await answerFor(later, id)).reason).toBe("logged-out");
});

test("overlapping lists of users share one count, and a later list counts again", async () => {
  const [a] = (await startCluster({ nodes: 1, mesh: { userAttribute: "user" } })).nodes;
  await stored(a, { user: "ada" });
  const lists = await Promise.all([a.inspector.users(), a.inspector.users()]);
  expect(lists[1]).toBe(lists[0]);
  await stored(a, { user: "bob" });
  expect([lists[0].count, (await a.inspector.users()).count]).toEqual([1, 2]);
});

test("Passport's logout, which replaces the id, is not called a login", async () => {
  const passport = new Passport();
  const { a } = await startApps({
    routes(app) {
      routes(app);
      app.get("/leave", passport.initialize(), (req, res) => req.logout(() => res.end()));
    },
  });
  const cookie = await visit(a.origin, "/login");
  await visit(a.origin, "/leave", cookie);
  const { reason, text } = await answerFor(a.mesh, cookie);
  expect([reason, text]).toEqual(["replaced", expect.stringContaining("at a login or a logout")]);
});
