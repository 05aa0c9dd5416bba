/** Tomcat's sessions on sidecars in memory, with a clock that only the test moves. */
import { createMemoryStorage, type Mesh, type MeshOptions, type SessionId } from "session-mesh";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Gate, startCluster, stopDate, type TestCluster } from "../../../../test/kit/index.js";
import { largeDisk } from "../../../../test/kit/nodes/large-disk.js";
import type { Copy } from "./expiry.js";
import { Keyspace, type KeyspaceOptions } from "./keyspace.js";
import { LOGIN_PATH } from "./logins.js";
import type { MeshKey } from "./mesh-key.js";
import type { Load, Loaded, Save, Saved } from "./sessions.js";

const ID = "\0s";
const TTL_MS = 4_000;
/** Beyond the deadlines for acknowledgements, for version cookies and for a missing session. */
const DEADLINE_MS = 200;
const LEASE = { port: 1, number: 7, previous: 0 };
const NO_COOKIES: ReadonlyMap<string, string> = new Map();

beforeEach(stopDate);

/** A sidecar with one Tomcat, which watches for the ends of its leases. */
function sidecarOn(mesh: Mesh, { clock }: TestCluster, options: KeyspaceOptions = {}) {
  const now = () => clock.now();
  const keyspace = new Keyspace(mesh, options, { wallMs: now, elapsedMs: now });
  const { sessions } = keyspace;
  const endedLeases = () => sessions.leases.watch(1, LEASE.port, () => {});
  endedLeases();
  const usual = { lease: undefined, versionCookies: NO_COOKIES, version: "" };
  return {
    mesh,
    keyspace,
    endedLeases,
    load: async (how: Partial<Load> = {}) =>
      sessions.load(ID, { ...usual, isTouch: false, rawId: undefined, ...how }),
    save: (fields: Record<string, string>, how: Partial<Save> = {}) =>
      sessions.save(ID, {
        ...usual,
        mode: "update",
        ttlMs: TTL_MS,
        beforeMs: Infinity,
        isCookieless: false,
        fields: new Map(Object.entries(fields).map(([name, text]) => [name, Buffer.from(text)])),
        ...how,
      }),
    destroy: (regenerated = false) => sessions.destroy(ID, { regenerated }),
    reportUse: (ageMs = 0) => sessions.used(ID, { ...LEASE, ageMs }),
  };
}

/** In a cluster of fewer than three, the last sidecar has several names. */
async function start(nodes: number, options: KeyspaceOptions = {}, mesh: MeshOptions = {}) {
  const cluster = await startCluster({ nodes, mesh });
  const sidecars = cluster.nodes.map((node) => sidecarOn(node, cluster, options));
  const at = (index: number) => sidecars[Math.min(index, nodes - 1)]!;
  /** Whether `work` still waits when all messages that can arrive have arrived. */
  const isWaiting = (work: Promise<unknown>) =>
    Promise.race([work.then(() => false), cluster.clock.advance(1).then(() => true)]);
  return { cluster, clock: cluster.clock, a: at(0), b: at(1), c: at(2), isWaiting };
}

/** The same, with a session that all sidecars have. */
async function loggedIn(...how: Parameters<typeof start>) {
  const site = await start(...how);
  await site.a.save({ user: "ada" }, { mode: "create" });
  await site.clock.advance(250);
  return site;
}

const fieldsOf = ({ fields = [] }: Loaded) =>
  Object.fromEntries(fields.map(([name, bytes]) => [name, Buffer.from(bytes).toString()]));

/** What the user's next request brings. */
const bringing = ({ cookies }: Saved) => ({
  versionCookies: new Map(cookies.map(({ name, value }) => [name, value])),
});

describe("P1: the reply to a save", () => {
  test.each([
    { change: "a field", fields: { n: "1" }, ttlMs: TTL_MS, status: "committed" },
    { change: "the idle time", fields: {}, ttlMs: 2 * TTL_MS, status: "unchanged" },
  ])("waits for a peer after a change of $change", async ({ fields, ttlMs, status }) => {
    const { cluster, a, isWaiting } = await loggedIn(2);
    cluster.stall(a.mesh);
    const saving = a.save(fields as Record<string, string>, { ttlMs });
    expect(await isWaiting(saving)).toBe(true);
    await cluster.heal();
    expect(await saving).toMatchObject({ status, acks: 1, degraded: false, cookies: [] });
  });

  test("waits for a peer after the creation of an empty session", async () => {
    const { a } = await start(2);
    expect(await a.save({}, { mode: "create" })).toMatchObject({ status: "committed", acks: 1 });
  });

  test("does not wait if nothing has changed", async () => {
    const { cluster, a } = await loggedIn(2, { onDegraded: "fail" });
    await cluster.cut(a.mesh);
    const saved = await a.save({ user: "ada" });
    expect(saved).toMatchObject({ status: "unchanged", acks: 0, degraded: false });
  });

  test("is degraded and counted when the peer misses the deadline", async () => {
    const { cluster, clock, a, isWaiting } = await loggedIn(2);
    expect(a.keyspace.counts.degradedCount).toBe(0);
    cluster.stall(a.mesh);
    const saving = a.save({ n: "1" });
    await isWaiting(saving);
    await clock.advance(DEADLINE_MS);
    expect(await saving).toMatchObject({ status: "committed", acks: 0, degraded: true });
    expect(a.keyspace.counts.degradedCount).toBe(1);
  });

  test('is degraded with "all" if no peer is reachable, as a logout is', async () => {
    const { cluster, a } = await loggedIn(2, { sessionAcks: "all" });
    await cluster.cut(a.mesh);
    expect((await a.save({ n: "1" })).degraded).toBe(true);
    expect((await a.destroy()).degraded).toBe(true);
  });

  test("P10: waits for the disk", async () => {
    const disk = new Gate();
    let isSlow = false;
    const memory = createMemoryStorage();
    const open: typeof memory.open = async (...how) => {
      const opened = await memory.open(...how);
      const write: typeof opened.write = async (batch) => {
        if (isSlow) await disk.wait();
        return opened.write(batch);
      };
      return { ...opened, write };
    };
    const { a, isWaiting } = await loggedIn(
      1,
      { sessionAcks: 0 },
      { storage: { ...memory, open } },
    );
    isSlow = true;
    const saving = a.save({ n: "1" });
    const hasWaited = await isWaiting(saving);
    isSlow = false;
    disk.open();
    expect([hasWaited, (await saving).degraded]).toEqual([true, false]);
  });
});

describe("P5: a write that one sidecar lacks", () => {
  async function behind() {
    const site = await loggedIn(3);
    site.cluster.stall(site.c.mesh);
    return site;
  }

  test("needs a version cookie, and gets no lease, until all sidecars have it", async () => {
    const { cluster, a } = await behind();
    const { version } = await a.load();
    const saved = await a.save({ n: "1" }, { lease: LEASE, version });
    expect([saved.cookies.length, saved.leaseMs]).toEqual([1, 0]);
    expect(await a.load({ lease: LEASE })).toMatchObject({ isUnshared: true, leaseMs: 0 });
    await cluster.heal();
    expect(await a.load()).toMatchObject({ isUnshared: false, isStale: false });
  });

  test("is awaited there by a request with that cookie", async () => {
    const { cluster, a, c, isWaiting } = await behind();
    const loading = c.load(bringing(await a.save({ n: "1" })));
    expect(await isWaiting(loading)).toBe(true);
    await cluster.heal();
    expect(fieldsOf(await loading)).toEqual({ user: "ada", n: "1" });
    expect((await loading).isStale).toBe(false);
  });

  test("makes that request stale after the deadline", async () => {
    const { clock, a, c, isWaiting } = await behind();
    const loading = c.load({ ...bringing(await a.save({ n: "1" })), isTouch: true });
    await isWaiting(loading);
    await clock.advance(DEADLINE_MS);
    expect(await loading).toMatchObject({ status: "found", isStale: true });
    expect(c.mesh.problems.list().map(({ id }) => id)).toContain("stale-reads");
  });

  test("P3: does not show the session to that request if it was logged out meanwhile", async () => {
    const { cluster, a, c, isWaiting } = await behind();
    const loading = c.load(bringing(await a.save({ n: "1" })));
    await isWaiting(loading);
    const logout = c.destroy();
    await cluster.heal();
    await logout;
    expect(await loading).toMatchObject({ status: "destroyed", fields: [], isStale: false });
  });

  test("gets its version cookie although the key has begun another session meanwhile", async () => {
    const lifetimeMs = 60_000;
    const { cluster, clock, a, b } = await start(3, { lifetimeMs });
    // The two saves fall on either side of the moment at which a key's next session begins.
    await clock.advance(lifetimeMs - 1 - (clock.now() % lifetimeMs));
    cluster.stall(a.mesh);
    const saving = a.save({ user: "ada" }, { mode: "create" });
    await clock.advance(2);
    await b.save({ user: "bob" }, { mode: "create" });
    cluster.stall(a.mesh, b.mesh);
    expect((await saving).cookies).toHaveLength(1);
    // A node that counts as behind asks all peers, and this clock would never reach the deadline.
    await cluster.heal();
    expect(fieldsOf(await a.load())).toEqual({ user: "bob" });
  });

  test("is awaited by a save whose response can set no cookie", async () => {
    const { cluster, a, isWaiting } = await behind();
    const saving = a.save({ n: "1" }, { isCookieless: true });
    expect(await isWaiting(saving)).toBe(true);
    await cluster.heal();
    expect((await saving).cookies).toEqual([]);
  });

  test("gets a spare cookie after a wait that timed out, when all the usual cookies are in use", async () => {
    const { clock, a, isWaiting } = await behind();
    let saving = a.save({ n: "0" });
    for (let n = 1; n <= 4 && !(await isWaiting(saving)); n++) saving = a.save({ n: String(n) });
    expect(await isWaiting(saving)).toBe(true);
    await clock.advance(DEADLINE_MS);
    expect((await saving).cookies).toHaveLength(1);
  });
});

test("P5: an overflowed version cookie makes a load stale only while a sidecar is missing", async () => {
  const { cluster, a, b } = await loggedIn(2);
  // The session must outlast the time that the nodes need to notice the cut.
  await a.save({}, { ttlMs: 0 });
  const versionCookies = new Map([["mesh-token-more", "1"]]);
  expect((await b.load({ versionCookies })).isStale).toBe(false);
  await cluster.cut(a.mesh);
  expect([(await b.load({ versionCookies })).isStale, (await b.load()).isStale]).toEqual([
    true,
    false,
  ]);
});

describe("a missing session", () => {
  test("P9: is unknown and stale after one deadline if a peer is silent", async () => {
    const { cluster, clock, a, isWaiting } = await start(2);
    cluster.stall(a.mesh);
    const loading = a.load();
    expect(await isWaiting(loading)).toBe(true);
    await clock.advance(DEADLINE_MS);
    expect(await isWaiting(loading)).toBe(false);
    expect(await loading).toMatchObject({ status: "unknown", isStale: true });
  });

  // The key ends a little before its metadata, by an amount that depends on the time of its last use.
  test.each([1_010, 1_060, 1_110, 1_160])(
    "P9: is unknown if it was used after %i ms, and ends here while a silent peer's write is awaited",
    async (usedAfterMs) => {
      const { cluster, clock, a, b } = await loggedIn(2, { sessionAcks: 0 });
      await clock.advance(usedAfterMs);
      await a.save({ cart: "jam" });
      await clock.advance(250);
      const { leftMs } = await b.load();
      cluster.stall(a.mesh);
      await clock.advance(1_000);
      const saved = await a.save({ cart: "tea" });
      await clock.advance(leftMs - 1_000 - 149);
      const loading = b.load(bringing(saved));
      await clock.advance(2 * DEADLINE_MS);
      expect(await loading).toMatchObject({ status: "unknown", isStale: true });
    },
  );

  test("is absent at once for a caller that wants no peer to be asked", async () => {
    const { cluster, a, isWaiting } = await start(2);
    cluster.stall(a.mesh);
    const loading = a.load({ trustsMiss: true });
    expect(await isWaiting(loading)).toBe(false);
    expect(await loading).toMatchObject({ status: "absent", isStale: false });
  });

  test("is counted as stale for a request, but is no problem unless a write is known to be missing", async () => {
    const { cluster, clock, a } = await start(2);
    const heard: string[] = [];
    a.mesh.on("event", ({ type }) => void heard.push(type));
    cluster.stall(a.mesh);
    const loads = [a.load({ isTouch: true }), a.load()];
    await clock.advance(DEADLINE_MS + 1);
    await Promise.all(loads);
    expect(heard.filter((type) => type === "stale-served")).toHaveLength(1);
    expect(a.mesh.problems.list().map(({ id }) => id)).not.toContain("stale-reads");
  });

  test("is no problem if a script still sends the version cookie from before its expiry", async () => {
    const { cluster, clock, a } = await start(2, { sessionAcks: 0 });
    cluster.stall(a.mesh);
    const saved = await a.save({ user: "ada" }, { mode: "create" });
    expect(saved.cookies).toHaveLength(1);
    await cluster.heal();
    await clock.advance(180_000);
    expect(await a.load({ ...bringing(saved), isTouch: true })).toMatchObject({ status: "absent" });
    expect(a.mesh.problems.list()).toEqual([]);
  });

  test("P5: is stale if its user has seen a write that was lost with its sidecar", async () => {
    const { cluster, a, b } = await start(2, { sessionAcks: 0 });
    cluster.stall(a.mesh);
    const saved = await a.save({ user: "ada" }, { mode: "create" });
    await cluster.crash(a.mesh);
    b.mesh.problems.forget(a.mesh.node);
    await cluster.settle();
    expect(await b.load(bringing(saved))).toMatchObject({ status: "absent", isStale: true });
    expect(await b.load()).toMatchObject({ status: "absent", isStale: false });
  });

  test("is fetched by a sidecar that has just started, before it saves", async () => {
    const { cluster } = await loggedIn(1);
    const started = sidecarOn(await cluster.add(), cluster);
    expect((await started.save({ n: "1" })).status).toBe("committed");
    expect(fieldsOf(await started.load())).toEqual({ user: "ada", n: "1" });
  });

  test("P3: is fetched by a sidecar that has just started, before it logs out", async () => {
    const { cluster, a } = await loggedIn(1);
    await a.destroy();
    await a.save({ user: "bob" }, { mode: "create" });
    await sidecarOn(await cluster.add(), cluster).destroy();
    await cluster.settle();
    expect((await a.load()).status).toBe("destroyed");
  });

  test("P14: is restored on a full node, which refuses a new one", async () => {
    const { a } = await start(1, {}, { limits: { sessionsBytesMax: 200_000 } });
    const ballast = a.mesh.sessions.create();
    ballast.value["text"] = "x".repeat(205_000);
    await ballast.commit();
    const ttlMs = 1_800_000;
    await expect(a.save({ n: "1" }, { mode: "create", ttlMs })).rejects.toThrow("OOM");
    expect((await a.save({ n: "1" }, { mode: "restore", ttlMs })).status).toBe("committed");
  });

  test("M13: is not stale under an id that was replaced, and is destroyed after the grace", async () => {
    const { clock, a } = await loggedIn(1);
    await a.destroy(true);
    const leftMs = a.mesh.limits.regenerateGraceMs;
    const late = await a.load({ rawId: "made elsewhere" });
    expect(late).toMatchObject({ status: "unknown", isStale: false, leftMs });
    await clock.advance(leftMs);
    expect(await a.load()).toMatchObject({ status: "destroyed", leftMs: 0 });
  });

  test("P3: can be created after a logout, and a second logout ends it again", async () => {
    const { a } = await loggedIn(1);
    await a.destroy(true);
    expect((await a.save({ n: "1" }, { mode: "adopt" })).status).toBe("gone");
    await a.save({ n: "2" }, { mode: "create" });
    expect(fieldsOf(await a.load())).toEqual({ n: "2" });
    await a.destroy();
    expect((await a.load()).status).toBe("destroyed");
  });
});

describe("P4: the idle time", () => {
  test.each([
    { isTouch: true, status: "found" },
    { isTouch: false, status: "expired" },
  ])("is renewed by a load only if that touches: $isTouch", async ({ isTouch, status }) => {
    const { clock, a } = await loggedIn(1);
    await clock.advance(TTL_MS / 2);
    const { leftMs } = await a.load({ isTouch });
    expect(leftMs).toBeLessThanOrEqual(TTL_MS / 2);
    expect(leftMs).toBeGreaterThan(TTL_MS / 4);
    await clock.advance(TTL_MS * 0.75);
    expect((await a.load()).status).toBe(status);
  });

  test.each([
    { mode: "update", fields: { user: "ada", n: "1" } },
    { mode: "adopt", fields: { n: "1" } },
  ] as const)(
    "has run out, and a save in the mode $mode leaves $fields",
    async ({ mode, fields }) => {
      const { clock, a } = await loggedIn(1);
      await clock.advance(TTL_MS * 1.25);
      await a.save({ n: "1" }, { mode });
      expect(fieldsOf(await a.load())).toEqual(fields);
    },
  );

  test.each([0, 20_000, 45_000, 70_000])(
    "of 30 minutes is renewed once in 90 s, and ends at most 5 %% late (from %i ms on)",
    async (fromMs) => {
      const ttlMs = 1_800_000;
      const { clock, a, b } = await start(2);
      await a.save({ user: "ada" }, { mode: "create", ttlMs });
      await clock.advance(100_000 + fromMs);
      const [session] = (await a.load()).version.split(":") as [SessionId];
      const copyOn = ({ mesh }: typeof a) => mesh.records.get(session, "envelope") as Copy;
      const ends = new Set<number | undefined>();
      for (const sidecar of [a, b, a, b, a, b, a, b, a, b]) {
        const usedAtMs = clock.now();
        await sidecar.load({ isTouch: true });
        await clock.advance(17_000);
        const { exactEndMs, expiresAtMs } = copyOn(sidecar === a ? b : a);
        ends.add(exactEndMs);
        const livesMs = Math.min(exactEndMs!, expiresAtMs) - usedAtMs;
        expect(livesMs).toBeGreaterThanOrEqual(ttlMs);
        expect(livesMs).toBeLessThanOrEqual(ttlMs * 1.05);
      }
      expect(ends.size).toBe(2);
      await clock.advance(ttlMs * 1.05 - 17_000);
      for (const sidecar of [a, b]) expect((await sidecar.load()).status).toBe("expired");
    },
  );

  test("M10: stays as another request has set it, unless a save changes it", async () => {
    const { a } = await start(1);
    await a.save({}, { mode: "create", ttlMs: 2 * TTL_MS, keepsTtl: true });
    await a.save({ n: "1" }, { keepsTtl: true });
    expect((await a.load()).ttlMs).toBe(2 * TTL_MS);
    await a.save({ n: "2" });
    expect((await a.load()).ttlMs).toBe(TTL_MS);
  });

  test("is renewed by a use that Tomcat reports to a sidecar which has just started", async () => {
    const { cluster, clock, a } = await loggedIn(1);
    await clock.advance(TTL_MS / 2);
    await sidecarOn(await cluster.add(), cluster).reportUse();
    await clock.advance(TTL_MS * 0.75);
    expect((await a.load()).status).toBe("found");
  });

  test("is not set by a reported use if the session is missing or has no idle time", async () => {
    const { a } = await start(1);
    expect(await a.reportUse()).toBe(0);
    await a.save({ user: "ada" }, { mode: "create", ttlMs: 0 });
    await a.reportUse();
    expect(await a.load()).toMatchObject({ status: "found", ttlMs: 0, leftMs: 0 });
  });

  test("P3: is renewed after a stall only once the peers were asked", async () => {
    const { cluster, clock, a, isWaiting } = await loggedIn(2);
    cluster.stall(a.mesh);
    expect(await isWaiting(a.reportUse())).toBe(false);
    vi.advanceTimersByTime(1_500);
    const reporting = a.reportUse();
    expect(await isWaiting(reporting)).toBe(true);
    await clock.advance(DEADLINE_MS);
    await cluster.heal();
    await reporting;
  });
});

describe("a lease", () => {
  test("passes to the version that its holder saves or loads, without a signal", async () => {
    const { a } = await loggedIn(2);
    const { version, leaseMs } = await a.load({ lease: LEASE, isTouch: true });
    expect(leaseMs).toBeGreaterThan(0);
    const lease = { ...LEASE, number: 8, previous: 7 };
    const saved = await a.save({ n: "1" }, { lease, version });
    expect(saved.leaseMs).toBeGreaterThan(0);
    const next = { ...LEASE, number: 9, previous: 8 };
    const loaded = await a.load({ lease: next, version: saved.version });
    expect([loaded.fields, loaded.leaseMs > 0, a.endedLeases()]).toEqual([undefined, true, []]);
  });

  test("P5: is refused if the version cookie names a write that this sidecar lacks", async () => {
    const { cluster, clock, a, b, isWaiting } = await start(2, { sessionAcks: 0 });
    await b.save({ user: "ada" }, { mode: "create", ttlMs: 0 });
    await clock.advance(250);
    cluster.stall(a.mesh);
    const loading = b.load({ ...bringing(await a.save({ n: "1" }, { ttlMs: 0 })), lease: LEASE });
    await isWaiting(loading);
    await clock.advance(DEADLINE_MS);
    expect(await loading).toMatchObject({ isStale: true, isUnshared: false, leaseMs: 0 });
    expect((await b.load({ lease: LEASE })).leaseMs).toBeGreaterThan(0);
  });

  test("P5: is refused to a save that had an older version", async () => {
    const { a } = await loggedIn(1);
    const { version } = await a.load();
    await a.save({ theme: "dark" });
    const saved = await a.save({ n: "1" }, { lease: LEASE, version });
    expect(saved).toMatchObject({ version: "", leaseMs: 0 });
  });

  test.each(["write", "logout"])("P3, P5: is refused after a %s during the save", async (event) => {
    const { a } = await loggedIn(2);
    const { version } = await a.load();
    const saving = a.save({ n: "1" }, { lease: LEASE, version });
    await (event === "write" ? a.save({ theme: "dark" }) : a.destroy());
    expect(await saving).toMatchObject({ status: "committed", leaseMs: 0 });
  });
});

describe("P13: a sidecar that still reads its disk", () => {
  /** Logs the user out everywhere, and restarts with the session as it was stored before that. */
  async function restarted(store: (sidecar: Sidecar, login: string) => unknown, user: string) {
    const records = new Map<SessionId, Uint8Array>();
    const mesh = { userAttribute: LOGIN_PATH, storage: largeDisk(records) };
    const { cluster, clock, a } = await start(1, {}, mesh);
    await store(a, `${clock.now()} ada`);
    await clock.advance(250);
    const before = new Map(records);
    await a.keyspace.sessions.logins.revoke(user);
    await a.mesh.close({ drain: false });
    // A node stores this if a peer's cutoff arrives before it has read the session.
    for (const [name, bytes] of before) records.set(name, bytes);
    const sidecar = sidecarOn(await cluster.add(), cluster);
    expect(sidecar.mesh.users?.isLoading).toBe(true);
    return sidecar;
  }

  type Sidecar = ReturnType<typeof sidecarOn>;
  const logIn = (sidecar: Sidecar, login: string) =>
    sidecar.save({ "mesh:user": login }, { mode: "create" });
  const importLogin = (sidecar: Sidecar, login: string) =>
    (sidecar.keyspace.key(ID) as MeshKey).setFields(new Map([["mesh:user", Buffer.from(login)]]));

  test.each([
    { how: "saved", store: logIn, user: "ada", status: "destroyed" },
    { how: "imported", store: importLogin, user: "ada", status: "destroyed" },
    { how: "saved", store: logIn, user: "bob", status: "found" },
  ])("has ada's $how login as $status after a logout of $user", async ({ store, user, status }) => {
    expect((await (await restarted(store, user)).load()).status).toBe(status);
  });

  test("refuses a save to a session whose user was logged out", async () => {
    expect((await (await restarted(logIn, "ada")).save({ n: "1" })).status).toBe("gone");
  });

  test("keeps a session ended although a Redis client had overwritten its login", async () => {
    const overwrite = async (sidecar: Sidecar, login: string) => {
      await logIn(sidecar, login);
      importLogin(sidecar, "5 bob");
    };
    expect((await (await restarted(overwrite, "ada")).load()).status).toBe("destroyed");
  });

  test("serves a session without a login", async () => {
    const visit = (sidecar: Sidecar) => sidecar.save({ n: "1" }, { mode: "create" });
    expect((await (await restarted(visit, "ada")).load()).status).toBe("found");
  });
});
