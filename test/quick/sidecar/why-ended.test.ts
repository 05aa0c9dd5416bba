/** Why a session in a sidecar has ended, with the commands that Tomcat's jar sends. */
import type { Mesh, SessionId } from "session-mesh";
import { beforeEach, expect, test } from "vitest";
import { nameOfUser } from "../../../packages/sidecar/src/tomcat/user-names.js";
import { linesOf } from "../../../packages/session-mesh/src/command/users.js";
import { answerOf } from "../../../packages/session-mesh/src/health/sessions/answer.js";
import { LOGIN_PATH } from "../../../packages/sidecar/src/keyspace/logins.js";
import { useNamesOf } from "../../../packages/sidecar/src/keyspace/session-search.js";
import { closedLater, startCluster, stopDate } from "../../kit/index.js";
import { answerFor } from "../../kit/nodes/answers.js";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

const MINUTE = 60_000;

beforeEach(stopDate);

async function sidecarOn(mesh: Mesh) {
  const clock = { wallMs: () => mesh.nowMs(), elapsedMs: () => mesh.nowMs() };
  const listener = closedLater(await openListenerOn(mesh, { clock }));
  mesh.inspector.applications = listener.keyspace.applications;
  useNamesOf(listener.keyspace);
  const connection = await connectTo(listener);
  // The jar sends UTF-8.
  const redis = {
    call: (...words: string[]) =>
      connection.call(...words.map((word) => Buffer.from(word).toString("latin1"))),
  };
  return {
    mesh,
    redis,
    create: (key: string, ...fields: string[]) => {
      const set = ["SET", `${1 + fields.length / 2}`, "m", "1", ...fields];
      return redis.call("MESH.SAVE", key, `${30 * MINUTE}`, "create", ...set);
    },
    report: async (name: string, keyPrefix = `tomcat:${name}:`, ...facts: string[]) => {
      await redis.call("MESH.REPORT", name, name, "serving", "0", "1.0", "9.9");
      await redis.call("MESH.FACTS", name, "keyPrefix", keyPrefix, ...facts);
    },
  };
}

async function twoSidecars() {
  const cluster = await startCluster({ mesh: { userAttribute: LOGIN_PATH } });
  await cluster.clock.advance(MINUTE);
  const [a, b] = [await sidecarOn(cluster.nodes[0]), await sidecarOn(cluster.nodes[1])];
  return { cluster, a, b, newId: () => a.mesh.sessions.createId() };
}

test("a tombstone is found by what a Tomcat has reported to another node, with any form of the route", async () => {
  const { a, b, newId } = await twoSidecars();
  const id = newId();
  await a.create(`site:/café:${id}.web.one`);
  await a.redis.call("MESH.DESTROY", `site:/café:${id}.web.one`);
  expect((await answerFor(b.mesh, id)).text).toContain("No Tomcat has reported");
  await a.report("/café", "site:/café:", "route", "web.one");
  const fate = { reason: "logged-out", application: "site:/café", endMs: a.mesh.nowMs() };
  for (const cookie of [id, `JSESSIONID=${id}.web.one`, `lb~${id}~web~one~.web.two`])
    expect((await answerFor(b.mesh, cookie)).fates).toMatchObject([fate]);
});

test("without any report, another session shows the application, and the cookie its route", async () => {
  const { a, newId } = await twoSidecars();
  const [ended, other] = [newId(), newId()];
  await a.create(`site:/shop:${other}`);
  await a.redis.call("MESH.DESTROY", `site:/shop:${ended}.web.one`);
  for (const cookie of [`${ended}.web.one`, `"${ended}~web~one~.two"`])
    expect((await answerFor(a.mesh, cookie)).reason).toBe("logged-out");
});

test("the id from before a login is replaced, despite its link and a late logout", async () => {
  const { cluster, a, b, newId } = await twoSidecars();
  const [before, after] = [newId(), newId()];
  for (const id of [before, after]) await a.create(`tomcat:/:${id}`);
  await a.create(`renamed-tomcat:/:${before}`, "id", after);
  await a.redis.call("MESH.DESTROY", `tomcat:/:${before}`, "REGENERATED");
  const fate = { reason: "replaced", endMs: a.mesh.nowMs() };
  await cluster.clock.advance(MINUTE);
  await a.redis.call("MESH.DESTROY", `tomcat:/:${before}`);
  expect((await answerFor(b.mesh, before)).fates).toMatchObject([fate]);
  const both = await answerFor(b.mesh, `Cookie: JSESSIONID=${before}; JSESSIONID=${after}`);
  expect(both.fates).toMatchObject([{ reason: "live", application: "/" }, fate]);
});

test("a write without a request changes neither the last use nor the end", async () => {
  const { cluster, a, b, newId } = await twoSidecars();
  const id = newId();
  const key = `tomcat:/shop:${id}`;
  const save = (ttlMs: number, ...words: string[]) =>
    a.redis.call("MESH.SAVE", key, `${ttlMs}`, "update", "SET", "1", "u", newId(), ...words);
  const times = async () => {
    const [{ usedMs = [], endMs = 0 } = {}] = (await answerFor(b.mesh, id)).fates;
    return { fromMs: usedMs[0], endMs };
  };
  await a.create(key);
  const before = await times();
  for (const laterMs of [10_000, 20 * MINUTE]) {
    await cluster.clock.advance(laterMs);
    await save(30 * MINUTE, "NOTOUCH", "RENEW", "0");
    expect(await times()).toEqual(before);
  }

  await save(60 * MINUTE, "RENEW", "0");
  expect((await times()).endMs - before.endMs - 30 * MINUTE).toBeLessThan(2 * MINUTE);
  await save(60 * MINUTE, "NOTOUCH");
  expect(await times()).toEqual({ fromMs: a.mesh.nowMs(), endMs: a.mesh.nowMs() + 61.5 * MINUTE });
});

test("a write without a request does not bring an expired session back", async () => {
  const { cluster, a, newId } = await twoSidecars();
  const key = `tomcat:/shop:${newId()}`;
  await a.create(key);
  await cluster.clock.advance(31.5 * MINUTE + 100);
  await a.redis.call("MESH.SAVE", key, "1", "update", "NOTOUCH", "RENEW", "0", "SET", "1", "u", "");
  expect(String(await a.redis.call("MESH.LOAD", key))).toMatch(/^expired/);
});

test("the mark of a session's end is no session", async () => {
  const { a, b, newId } = await twoSidecars();
  const id = newId();
  await a.report("/shop");
  await a.redis.call("MESH.DESTROY", `tomcat:/shop:${id}`);
  await a.redis.call("SET", `ended-/shop-tomcat:/shop:${id}`, "heard", "PX", "600000");
  expect((await answerFor(b.mesh, id)).fates).toMatchObject([{ reason: "logged-out" }]);
});

test("a session has expired as soon as Tomcat is told so", async () => {
  const { cluster, a, b, newId } = await twoSidecars();
  const id = newId();
  await a.report("/shop");
  await a.create(`tomcat:/shop:${id}`);
  const usedAtMs = a.mesh.nowMs();
  await cluster.clock.advance(10 * MINUTE);
  const [live] = (await answerFor(b.mesh, id)).fates;
  expect(live).toMatchObject({ reason: "live", usedMs: [usedAtMs, expect.any(Number)] });
  await cluster.clock.advance((live?.endMs ?? 0) - a.mesh.nowMs() + 100);
  expect(String(await a.redis.call("MESH.LOAD", `tomcat:/shop:${id}`))).toMatch(/^expired/);
  expect((await answerFor(b.mesh, id)).text).toMatch(/^.*\/shop expired at .* 30 idle minutes/);

  await cluster.clock.advance(5 * MINUTE);
  expect((await answerFor(b.mesh, id)).reason).toBe("probably-expired");
});

test("a Redis client's deleted key is not live, and its unknown id is not called foreign", async () => {
  const { a } = await twoSidecars();
  await a.report("/shop");
  const id = "abcdefghijklmnopqrstuvwxyz";
  expect((await answerFor(a.mesh, id)).reason).toBe("never-issued");
  await a.redis.call("SET", `PHPREDIS_SESSION:${id}`, "x", "EX", "900");
  expect((await answerFor(a.mesh, id)).reason).toBe("live");
  await a.redis.call("DEL", `PHPREDIS_SESSION:${id}`);
  expect((await answerFor(a.mesh, id)).reason).toBe("ended");
  expect((await answerFor(a.mesh, `${id}2`)).reason).toBe("unknown");
  expect((await answerFor(a.mesh, "0123456789ABCDEF".repeat(2))).reason).toBe("never-issued");
});

test("an id is found between any characters, as in a mail or a URL", async () => {
  const { a, newId } = await twoSidecars();
  const id = newId();
  await a.create(`tomcat:/shop:${id}.one`);
  for (const pasted of [
    `“${id}.one”`,
    `JSESSIONID:${id}`,
    `(${id})`,
    `\u200b${id}`,
    `https://shop.example/cart;jsessionid=${id}?page=2`,
  ]) {
    expect([pasted, (await answerFor(a.mesh, pasted)).reason]).toEqual([pasted, "live"]);
  }
});

test("an unsigned id is not called foreign while a Tomcat's session has such an id", async () => {
  const { a, newId } = await twoSidecars();
  await a.create(`tomcat:/shop:${newId()}`);
  const reasons = () =>
    Promise.all(
      ["A".repeat(32), "A".repeat(48)].map(async (id) => (await answerFor(a.mesh, id)).reason),
    );
  expect(await reasons()).toEqual(["never-issued", "never-issued"]);
  await a.create(`tomcat:/shop:${"B".repeat(32)}`);
  expect(await reasons()).toEqual(["unknown", "never-issued"]);
});

test("the page's panel, which knows only a hash, gives the same reason as the search", async () => {
  const { a, newId } = await twoSidecars();
  const id = newId();
  await a.report("/shop");
  await a.redis.call("MESH.DESTROY", `tomcat:/shop:${id}`);
  const { reason, name } = (await answerFor(a.mesh, id)).fates[0]!;
  const query = { user: undefined, cookie: "", name: name as SessionId, isEverywhere: true };
  const byHash = answerOf(await a.mesh.inspector.lookup(query, false));
  expect([reason, byHash.reason]).toEqual(["logged-out", "logged-out"]);
});

test("the list gives no all-clear for a Redis client's sessions, or for a mistyped application", async () => {
  const { a, newId } = await twoSidecars();
  const listed = async (app?: string) => linesOf(await a.mesh.inspector.users(app), app).join("\n");
  expect(await listed()).toBe("No user is logged in.");
  await a.redis.call("SET", "PHPREDIS_SESSION:abcdefghijklmnop", "user|ada", "EX", "900");
  expect(await listed()).toMatch(/^No user is known[^]*have stored 1 key\./);
  await a.create(`tomcat:/shop:${newId()}`);
  expect(await listed("shop")).toMatch(/^No session was found .* have sessions: \/shop\.$/);
});

test("a user's name is the text that the index has hashed, and other keys are not sessions", async () => {
  const { cluster, a, b, newId } = await twoSidecars();
  const logIn = async (application: string, user: string, ...fields: string[]) => {
    const names = `${nameOfUser(user, application)} ${nameOfUser(user)}`;
    const login = ["mesh:user", `${a.mesh.nowMs()} ${names}`];
    await a.create(`tomcat:${application}:${newId()}`, ...login, "a:pin", "s1234", ...fields);
    await cluster.clock.advance(1_000);
  };
  await logIn("/shop", "ada", "p", "FORM\0ada\0admin");
  await logIn("/wiki", "ada", "p", "FORM\0ada");
  await logIn("/shop", "Zoë", "p", "FORM\0shared", "a:user", "sZoë");
  await logIn("/shop", "bob", "a:SPRING_SECURITY_CONTEXT", "j..t\0\u0004ROLEt\0\u0003bob..");
  await logIn("/shop", "hidden");
  await logIn("/shop", "ada", "p", "FORM\0ada");
  await a.create(`tomcat:/blog:${newId()}`, "a:login", "seve");
  for (const prefix of ["renamed-tomcat:/shop:", "tomcat-sso::"]) await a.create(prefix + newId());
  await a.redis.call("SET", `cache:page:${newId()}`, "x");
  const { users, unknown } = await b.mesh.inspector.users();
  expect(users.map((row) => `${row.user} ${row.application} ${row.sessions}`)).toEqual([
    "ada /shop 2",
    "null /shop 1",
    "bob /shop 1",
    "Zoë /shop 1",
    "ada /wiki 1",
  ]);
  expect(unknown).toEqual({ sessions: 1, applications: ["/blog"] });
  expect((await b.mesh.inspector.users("/wiki")).count).toBe(1);
});
