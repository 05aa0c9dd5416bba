/** `revoke` while the old store of a migration has sessions that the mesh lacks (P13). */
import { promisify } from "node:util";
import session, { type SessionData } from "express-session";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { startCluster, until } from "../../../kit/index.js";

const HOUR_MS = 3_600_000;

const sessionOf = (user?: string): SessionData =>
  ({ user, cookie: { originalMaxAge: HOUR_MS, expires: new Date(Date.now() + HOUR_MS) } }) as never;

const STEPS = [{ decides: "old" }, { decides: "mesh", adoptUntil: "2999-01-01" }] as const;

describe.each(STEPS)("with decides: $decides", (step) => {
  /** Two servers. Only the old store has the sessions of Ada and Bob. */
  async function start() {
    const cluster = await startCluster({ mesh: { userAttribute: "user" } });
    const old = new session.MemoryStore();
    for (const user of ["ada", "bob"]) old.set(user, sessionOf(user));
    const storeOn = (mesh: Mesh) => new MeshStore(mesh, { migration: { store: old, ...step } });
    const [a, b] = [storeOn(cluster.nodes[0]), storeOn(cluster.nodes[1])];
    const revoke = () => cluster.nodes[0].sessions.revoke({ user: "ada" });
    return { cluster, a, b, revoke, inOld: promisify(old.get.bind(old)) };
  }

  test("a revoked user does not return from the old store, and other users do", async () => {
    const { b, revoke, inOld } = await start();
    await revoke();
    expect(await b.all()).toMatchObject([{ user: "bob" }]);
    expect([await b.get("ada"), await inOld("ada")]).toEqual([null, undefined]);
    expect(await b.get("bob")).toMatchObject({ user: "bob" });
  });

  test("a request that was running does not save the revoked session as a new login", async () => {
    const { a, b, revoke } = await start();
    const read = await b.get("ada");
    await revoke();
    await b.set("ada", Object.assign(read!, { views: 1 }));
    expect([await a.get("ada"), await b.get("ada")]).toEqual([null, null]);
  });

  test("a session that is imported beyond a partition ends when that heals", async () => {
    const { cluster, a, b, revoke, inOld } = await start();
    await cluster.cut(cluster.nodes[1]);
    await revoke();
    await cluster.clock.advance(5_000);
    await b.set("ada", Object.assign((await b.get("ada"))!, { views: 1 }));
    await cluster.heal();
    await until("the old store has lost it", async () => (await inOld("ada")) === undefined);
    expect([await a.get("ada"), await b.get("ada")]).toEqual([null, null]);
  });

  test("a later login stays, also in a session that the old store had", async () => {
    const { cluster, a, b, revoke } = await start();
    await revoke();
    await a.set("new", sessionOf("ada"));
    await a.set("bob", Object.assign((await a.get("bob"))!, { user: "ada" }));
    await cluster.settle();
    for (const store of [a, b]) {
      for (const sid of ["new", "bob"]) expect(await store.get(sid)).toMatchObject({ user: "ada" });
    }
  });

  test("an imported session is listed with the time of its import", async () => {
    const { cluster, a } = await start();
    await a.set("ada", (await a.get("ada"))!);
    const [listed] = cluster.nodes[0].sessions.ofUser("ada");
    expect(listed?.loggedInAtMs).toBe(listed!.createdAtMs);
  });
});
