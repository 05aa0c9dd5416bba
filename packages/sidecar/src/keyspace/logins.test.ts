import { expect, test } from "vitest";
import { until } from "../../../../test/kit/index.js";
import { LOGIN_PATH } from "./logins.js";
import { type Client, createRig, ErrorReply } from "./model/rig.suite.js";

async function twoSidecars() {
  const rig = await createRig(2, { mesh: { userAttribute: LOGIN_PATH, ackDeadlineMs: 10_000 } });
  return { rig, one: rig.client(0), two: rig.client(1) };
}

const first = async (reply: unknown): Promise<unknown> => ((await reply) as unknown[])[0];
const statusOf = (client: Client, key: string) => first(client("MESH.LOAD", key));
const keysOf = (client: Client, name: string) => first(client("MESH.SESSIONS", name));
const create = (client: Client, key: string, login: string) =>
  first(client("MESH.SAVE", key, "600000", "create", "SET", "1", "mesh:user", login));

async function logIn(client: Client, key: string, ...names: string[]): Promise<string> {
  const login = [await client("MESH.LOGINTIME", ...names), ...names].join(" ");
  expect(await create(client, key, login)).toBe("committed");
  return login;
}

test("a login that gains a name keeps its time, unless that name was logged out since", async () => {
  const { one } = await twoSidecars();
  await one("MESH.REVOKE", "ann");
  expect(await one("MESH.LOGINTIME", "bob", "since=5")).toBe(5);
  const sinceMs = await one("MESH.LOGINTIME", "bob", "ann", "since=5");
  expect(await create(one, "switched", `${sinceMs} bob ann`)).toBe("committed");
});

test("another sidecar finds a session by each of its names, and ends only that name's", async () => {
  const { one, two } = await twoSidecars();
  await logIn(one, "phone", "ann", "sid1");
  await logIn(one, "desk", "ann", "sid2");
  await logIn(one, "other", "bob");
  expect(await two("MESH.REVOKE", "sid1", "1000")).toEqual([1, 1]);
  expect(await statusOf(one, "phone")).toBe("destroyed");
  expect(await keysOf(two, "ann")).toEqual(["desk"]);
  expect(await two("MESH.REVOKE", "ann")).toEqual([1, 1]);
  expect(await keysOf(one, "sid2")).toEqual([]);
  await logIn(one, "later", "ann");
  expect(await keysOf(two, "ann")).toEqual(["later"]);
  expect(await two("DBSIZE")).toBe(2);
});

test("a session leaves the index with its login, and with its end", async () => {
  const { one, two } = await twoSidecars();
  await logIn(one, "anonymous", "ann", "alias");
  await logIn(one, "ended", "ann", "alias");
  await one("MESH.SAVE", "anonymous", "600000", "update", "DEL", "1", "mesh:user");
  await one("MESH.DESTROY", "ended");
  for (const name of ["ann", "alias"]) expect(await two("MESH.REVOKE", name)).toEqual([0, 1]);
  expect(await statusOf(two, "anonymous")).toBe("found");
});

test("a logout during a cut says so, and ends a login beyond it even under a new id", async () => {
  const { rig, one, two } = await twoSidecars();
  await rig.cut();
  const login = await logIn(two, "beyond", "ann", "alias");
  expect(await one("MESH.SESSIONS", "ann")).toEqual([[], 0]);
  expect(await one("MESH.REVOKE", "alias")).toEqual([0, 0]);
  await create(two, "renamed", login);
  await rig.heal();
  for (const key of ["beyond", "renamed"]) {
    await until("it has ended", async () => (await statusOf(two, key)) === "destroyed");
  }
});

test("a logout ends earlier logins that were not indexed, when they are used", async () => {
  const { one } = await twoSidecars();
  await one("HSET", "imported", "mesh:user", "5 ann");
  await one("MESH.SAVE", "old", "600000", "create", "SET", "1", "a", "1");
  expect(await one("MESH.REVOKE", "ann")).toEqual([0, 1]);
  const marked = one("MESH.SAVE", "old", "600000", "update", "SET", "1", "mesh:user", "5 ann");
  expect(await first(marked)).toBe("gone");
  for (const key of ["old", "imported"]) expect(await statusOf(one, key)).toBe("destroyed");
});

test("a malformed login is saved as none, and a malformed command is refused", async () => {
  const { one } = await twoSidecars();
  expect(await create(one, "key", "soon ann")).toBe("committed");
  expect(await keysOf(one, "ann")).toEqual([]);
  expect(await one("MESH.REVOKE", "ann", "soon")).toBeInstanceOf(ErrorReply);
  expect(await one("MESH.SESSIONS", "")).toBeInstanceOf(ErrorReply);
});
