/**
 * The list of a user's sessions, and what log out everywhere needs, costs and refuses.
 */
import { createMesh, DEFAULT_LIMITS, type UserSession } from "session-mesh";
import { beforeEach, expect, test } from "vitest";
import {
  opened,
  startCluster,
  startNode,
  statusesOf,
  stored,
  stopDate,
} from "../../../kit/index.js";
import { login, startWithUsers, UNAWARE, WITH_USERS } from "./logins.js";

beforeEach(stopDate);

const DAY_MS = 86_400_000;

const namesOf = (sessions: readonly UserSession[]): string[] => sessions.map(({ name }) => name);

test("every node lists a user's sessions, latest login first, without unpacking them", async () => {
  const { cluster, nodes, a, b, c } = await startWithUsers(3);
  const startedAtMs = cluster.clock.now();
  const cart = await stored(b, { cart: [] });
  await cluster.clock.advance(10);
  const first = await login(a, "ada");
  await login(a, "bob");
  await cluster.clock.advance(10);
  opened(b, cart).value.cart = ["tea"];
  const late = opened(b, cart);
  late.value.user = { id: "ada" };
  await late.commit();

  const lists = nodes.map(({ sessions }) => sessions.ofUser("ada"));

  const expected = [a.sessions.nameOf(cart), a.sessions.nameOf(first)];
  expect(lists.map(namesOf)).toEqual([expected, expected, expected]);
  expect(lists[2]?.[0]).toMatchObject({
    createdAtMs: startedAtMs,
    loggedInAtMs: startedAtMs + 20,
    expiresAtMs: opened(a, cart).expiresAtMs,
  });
  expect(JSON.stringify(lists)).not.toContain(first);
  expect(c.status().sessions).toMatchObject({ hot: 0, cold: 3 });
});

test("destroying one listed session takes effect on every node", async () => {
  const { nodes, a, c } = await startWithUsers(3);
  const [one, two] = [await login(a, 7), await login(a, 7)];
  const listed = c.sessions.ofUser(7).find(({ name }) => name === c.sessions.nameOf(one));
  expect(await listed?.destroy({ deadlineMs: 5_000 })).toEqual({ acks: 2, degraded: false });
  expect(statusesOf(nodes, one)).toEqual(["destroyed", "destroyed", "destroyed"]);
  const left = nodes.map(({ sessions }) => namesOf(sessions.ofUser("7")));
  expect(left).toEqual(nodes.map(() => [a.sessions.nameOf(two)]));
});

test("the list omits sessions after logout, account change, destruction or expiry", async () => {
  const cluster = await startCluster({ nodes: 1, mesh: { ...WITH_USERS, idleMs: 60_000 } });
  const [a] = cluster.nodes;
  const [out, other, destroyed] = [
    await login(a, "ada"),
    await login(a, "ada"),
    await login(a, "ada"),
  ];
  const handle = opened(a, out);
  delete handle.value.user;
  await handle.commit();
  const changing = opened(a, other);
  changing.value.user = { id: "bob" };
  await changing.commit();
  await a.sessions.destroy(destroyed);
  expect(a.sessions.ofUser("ada")).toEqual([]);
  expect(a.sessions.ofUser("bob")).toHaveLength(1);
  await cluster.clock.advance(70_000);
  expect(a.sessions.ofUser("bob")).toEqual([]);
});

test("revokes leave one hidden record for each user and day", async () => {
  const { cluster, a, b, c } = await startWithUsers(3);
  const kept = await stored(a, { cart: [] });
  for (let ms = 1; ms <= 10; ms += 1) {
    await cluster.clock.advance(1);
    await login(a, "ada");
    await a.sessions.revoke({ user: "ada", deadlineMs: 5_000 });
  }
  for (const mesh of [a, b, c]) {
    const { hot, cold, tombstones } = mesh.status().sessions;
    expect({ held: hot + cold, tombstones }).toEqual({ held: 2, tombstones: 10 });
    expect(mesh.sessions.names()).toEqual([mesh.sessions.nameOf(kept)]);
  }
  await cluster.clock.advance(DAY_MS);
  await a.sessions.revoke({ user: "ada", deadlineMs: 5_000 });
  expect(b.status().sessions).toMatchObject({ hot: 0, cold: 3 });
});

test("a cutoff is dropped once every session it could end has expired", async () => {
  const cluster = await startCluster({
    nodes: 1,
    mesh: { ...WITH_USERS, limits: { collectIntervalMs: 5 } },
  });
  const [a] = cluster.nodes;
  const { clockMarginMs } = DEFAULT_LIMITS;
  await a.sessions.revoke({ user: "ada" });
  await login(a, "bob");
  const heldCount = (): number => a.status().sessions.hot + a.status().sessions.cold;
  await cluster.clock.advance(400 * DAY_MS + 2 * clockMarginMs - 1);
  expect(heldCount()).toBe(1);
  expect(a.sessions.names()).toEqual([]);
  await cluster.clock.advance(DAY_MS + 2 * clockMarginMs + 1);
  expect(heldCount()).toBe(0);
});

test("a revoke is not refused when the mesh is full", async () => {
  const cluster = await startCluster({
    nodes: 1,
    mesh: { ...WITH_USERS, limits: { sessionsMax: 1 } },
  });
  const [a] = cluster.nodes;
  await login(a, "bob");
  expect(await a.sessions.create().commit()).toMatchObject({ status: "full" });
  await expect(a.sessions.revoke({ user: "ada" })).resolves.toMatchObject({ destroyedCount: 0 });
});

test("a revoke also ends sessions from before `userAttribute` was set", async () => {
  const { cluster, a } = await startWithUsers(1);
  const old = await cluster.add(UNAWARE);
  await cluster.settle();
  const [ended, marked] = [await login(old, "ada"), await login(old, "bob")];
  const handle = opened(a, marked);
  handle.value.note = "a node that knows of users writes it";
  await handle.commit();
  expect(a.sessions.ofUser("bob")).toHaveLength(1);
  await cluster.clock.advance(10);
  await a.sessions.revoke({ user: "ada" });
  expect(statusesOf([a, old], ended)).toEqual(["destroyed", "found"]);
  await cluster.settle();
  expect(statusesOf([old], ended)).toEqual(["destroyed"]);
});

test("user operations fail with a remedy when `userAttribute` is not set", async () => {
  const mesh = await startNode();
  const remedy = { code: "option", message: expect.stringContaining("userAttribute") as string };
  await expect(mesh.sessions.revoke({ user: "ada" })).rejects.toMatchObject(remedy);
  expect(() => mesh.sessions.ofUser("ada")).toThrow(expect.objectContaining(remedy));
});

test.each(["", null, undefined, Number.NaN, true, {}, ["ada"]])(
  "revoking the invalid user %j fails and changes nothing",
  async (user) => {
    const { a } = await startWithUsers(1);
    const revoking = a.sessions.revoke({ user: user as string });
    await expect(revoking).rejects.toMatchObject({ code: "option" });
    expect(a.status().sessions).toMatchObject({ hot: 0, cold: 0 });
  },
);

test.each(["", "user..id", ".", [], [""], [7], 7, {}])(
  "createMesh rejects %j as `userAttribute`",
  async (userAttribute) => {
    const creating = createMesh({ userAttribute: userAttribute as string });
    await expect(creating).rejects.toMatchObject({
      code: "option",
      message: expect.stringContaining("`userAttribute` must be the path") as string,
    });
  },
);

test("creating a session fails when it would outlive its user's cutoffs", async () => {
  const cluster = await startCluster({ nodes: 1, mesh: { ...WITH_USERS, absoluteMs: DAY_MS * 2 } });
  const [a] = cluster.nodes;
  expect(() => a.sessions.create({ absoluteMs: DAY_MS * 2 + 1 })).toThrow(
    /`absoluteMs` of createMesh/,
  );
  expect(a.sessions.create({ absoluteMs: DAY_MS }).absoluteExpiresAtMs).toBe(
    cluster.clock.now() + DAY_MS,
  );
});
