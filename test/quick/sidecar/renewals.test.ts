/** Renewals of the idle time that wait for each other, and the long leases that outlive them. */
import { createMemoryStorage, type Mesh, type MeshOptions } from "session-mesh";
import { describe, expect, test } from "vitest";
import { Keyspace } from "../../../packages/sidecar/src/keyspace/keyspace.js";
import { recordEvents, startCluster } from "../../kit/index.js";
import { startRedis } from "../../simulation/apps/integrations/connections.js";

const IDLE_MS = 400_000;
/** Uses are rounded up to this, and a crash may end a session this much early. */
const STEP_MS = IDLE_MS / 20;
const OPTIONS = { idleMs: IDLE_MS, ackDeadlineMs: 60_000, limits: { suspectFloorMs: 60_000 } };

async function start(nodes = 2, options: Pick<MeshOptions, "storage"> = {}) {
  const cluster = await startCluster({ nodes, mesh: { ...OPTIONS, ...options } });
  const { clock } = cluster;
  const nodeOf = (mesh: Mesh) => {
    const time = { wallMs: () => clock.now(), elapsedMs: () => clock.now() };
    const keyspace = new Keyspace(mesh, {}, time);
    const connection = startRedis(keyspace)();
    const call = async (line: string) => (await connection(line.split(" ")))[0] as unknown[];
    const ended = (port = 1) => keyspace.sessions.leases.watch(-port, port, () => {});
    /** The time left to the node's only session. */
    const leftMs = (): number => {
      const copy = mesh.records.get(mesh.records.held()[0]!, "envelope");
      if (copy.status !== "held") return 0;
      return Math.min(copy.expiresAtMs, copy.exactEndMs ?? Infinity) - clock.now();
    };
    return { mesh, call, ended, leftMs };
  };
  const [near, far] = [nodeOf(cluster.nodes[0]!), nodeOf(cluster.nodes.at(-1)!)];
  const untilOverdue = (ms: number) => clock.advance(Math.ceil(near.leftMs() - IDLE_MS + ms));
  return { cluster, clock, near, far, nodeOf, untilOverdue };
}

type Node = Awaited<ReturnType<typeof start>>["near"];

/** Each creates a session, and returns a use of it. */
const INTEGRATIONS = {
  "the library": async ({ mesh }: Node) => {
    const session = mesh.sessions.create();
    session.value["a"] = 1;
    await session.commit();
    return async () => {
      const usedAtMs = Math.floor(mesh.records.nowMs());
      session.touch();
      expect(session.expiresAtMs).toBeGreaterThanOrEqual(usedAtMs + IDLE_MS);
    };
  },
  Redis: async ({ call }: Node) => {
    await call(`SET s 1 PX ${IDLE_MS}`);
    return () => call(`PEXPIRE s ${IDLE_MS}`);
  },
  Tomcat: async ({ call }: Node) => {
    await call(`MESH.SAVE s ${IDLE_MS} create SET 1 a 1`);
    return () => call("MESH.LOAD s");
  },
};

describe.each(Object.entries(INTEGRATIONS))("a renewal through %s", (_name, create) => {
  async function renewed(overdueMs: number, ...how: Parameters<typeof start>) {
    const nodes = await start(...how);
    const use = await create(nodes.near);
    await nodes.untilOverdue(overdueMs);
    const events = recordEvents(nodes.near.mesh);
    await use();
    const hasWaited = !events.some(({ type }) => /^session-(touched|committed)/.test(type));
    return { ...nodes, hasWaited };
  }

  test("P4: shows on its node at once, and on the peer within a second", async () => {
    const { clock, near, far, hasWaited } = await renewed(10_000);
    expect(hasWaited).toBe(true);
    expect(near.leftMs()).toBeGreaterThan(IDLE_MS);
    await clock.advance(1_250);
    expect(far.leftMs()).toBeGreaterThan(IDLE_MS);
    expect(far.leftMs()).toBeLessThanOrEqual(IDLE_MS + STEP_MS);
  });

  test("P4: does not wait if a crash could end the session more than 5 % early", async () => {
    expect((await renewed(STEP_MS - 1_900)).hasWaited).toBe(false);
  });

  test("P7: is passed on by a drain", async () => {
    const { near, far } = await renewed(10_000);
    await near.mesh.drain();
    expect(far.leftMs()).toBeGreaterThan(IDLE_MS);
  });

  test("P7: is stored by the last node", async () => {
    const { cluster, near, nodeOf } = await renewed(10_000, 1, { storage: createMemoryStorage() });
    await near.mesh.close({ drain: false });
    expect(nodeOf(await cluster.add()).leftMs()).toBeGreaterThan(IDLE_MS);
  });
});

describe.each(["Redis", "Tomcat"] as const)("a waiting renewal through %s", (integration) => {
  test.each([
    ["near", "EXPIRE s 50"],
    ["far", "EXPIRE s 50"],
    ["far", "PERSIST s"],
    ["far", "PEXPIREAT s SOONER"],
    ["far", "DEL s"],
    ["far", "MESH.DESTROY s"],
  ] as const)("P1, P3: does not undo the %s node's %s", async (side, command) => {
    const nodes = await start();
    const use = await INTEGRATIONS[integration](nodes.near);
    await nodes.untilOverdue(10_000);
    await use();
    await nodes[side].call(command.replace("SOONER", `${nodes.clock.now() + IDLE_MS - STEP_MS}`));
    const ttlMs = Number(await nodes[side].call("PTTL s"));
    // The nodes' ideas of the cluster's time differ a little.
    expect(await nodes.near.call("PTTL s")).toBeLessThan(ttlMs + 1_000);
    await nodes.clock.advance(2_000);
    expect(await nodes.near.call("PTTL s")).toBeLessThanOrEqual(ttlMs);
    expect(await nodes.far.call("PTTL s")).toBeLessThanOrEqual(ttlMs);
  });
});

describe("M10: a change of the idle time that is on its way", () => {
  const LONG_MS = 28_800_000;
  const SHORT_MS = 5_000;

  /** Holds all messages back while `act` runs, and until waiting renewals are committed. */
  async function crossed(
    integration: keyof typeof INTEGRATIONS,
    act: (nodes: Awaited<ReturnType<typeof start>>, use: () => Promise<unknown>) => Promise<void>,
  ): Promise<number> {
    const nodes = await start();
    const use = await INTEGRATIONS[integration](nodes.near);
    await nodes.untilOverdue(1_000);
    nodes.cluster.stall(nodes.far.mesh);
    const fromMs = nodes.clock.now();
    await act(nodes, use);
    await nodes.clock.advance(1_250);
    await nodes.cluster.heal();
    const [here = 0, there = 0] = [nodes.near, nodes.far].map(({ leftMs }) => leftMs());
    expect(Math.abs(here - there)).toBeLessThan(500);
    return here + nodes.clock.now() - fromMs;
  }

  function expectLife(lifeMs: number, idleMs: number): void {
    expect(lifeMs).toBeGreaterThan(Math.min(idleMs, 10 * LONG_MS) - 1_000);
    expect(lifeMs).toBeLessThan(idleMs * 1.05 + 3_000);
  }

  test.each([
    ["Redis", `SET s 2 PX ${LONG_MS}`, LONG_MS],
    ["Redis", `PEXPIRE s ${SHORT_MS}`, SHORT_MS],
    ["Redis", "PERSIST s", Infinity],
    ["Tomcat", `MESH.SAVE s ${LONG_MS} update SET 1 a 2`, LONG_MS],
    ["Tomcat", `MESH.SAVE s ${SHORT_MS} update`, SHORT_MS],
    ["Tomcat", "MESH.SAVE s 0 update", Infinity],
  ] as const)("outlasts an earlier use through %s: %s", async (integration, command, idleMs) => {
    const lifeMs = await crossed(integration, async ({ far }, use) => {
      await use();
      void far.call(command);
    });
    expectLife(lifeMs, idleMs);
  });

  test.each([LONG_MS, SHORT_MS])("outlasts an earlier touch in the library: %i", async (idleMs) => {
    const lifeMs = await crossed("the library", async ({ far: { mesh } }, use) => {
      await use();
      mesh.records.commit(mesh.records.held()[0]!, { operations: [], idleMs });
    });
    expectLife(lifeMs, idleMs);
  });

  test.each(["MESH.LOAD s", "MESH.USED 1 s 7 500", `MESH.SAVE s ${IDLE_MS} update SET 1 b 2`])(
    "outlasts Tomcat's later %s",
    async (command) => {
      const lifeMs = await crossed("Tomcat", async ({ clock, near, far }) => {
        void far.call(`MESH.SAVE s ${LONG_MS} update`);
        await clock.advance(2_000);
        void near.call(command);
      });
      expectLife(lifeMs, LONG_MS);
    },
  );

  test("gives way to a later EXPIRE, as on one Redis", async () => {
    const lifeMs = await crossed("Redis", async ({ clock, far }, use) => {
      void far.call(`PEXPIRE s ${LONG_MS}`);
      await clock.advance(2_000);
      await use();
    });
    expectLife(lifeMs - 2_000, IDLE_MS);
  });
});

test.each([0, 5_000, 28_800_000])(
  "M10: a save that has not changed the idle time keeps another request's %i",
  async (idleMs) => {
    const { near, far } = await start();
    await INTEGRATIONS.Tomcat(near);
    await far.call(`MESH.SAVE s ${idleMs} update SET 1 a 2`);
    await near.call(`MESH.SAVE s ${IDLE_MS} update NOTOUCH SET 1 b 3`);
    expect((await far.call("MESH.LOAD s")).slice(1, 3)).toEqual([idleMs, ["a", "2", "b", "3"]]);
  },
);

test("a renewal from before WATCH does not abort the transaction", async () => {
  const { clock, near, untilOverdue } = await start(1);
  const use = await INTEGRATIONS.Redis(near);
  await untilOverdue(10_000);
  await use();
  await near.call("WATCH s");
  await clock.advance(2_000);
  await near.call("MULTI");
  await near.call("GET s");
  expect(await near.call("EXEC")).toEqual(["1"]);
});

describe("a session with a long lease", () => {
  async function leased() {
    const nodes = await start();
    const { near, clock } = nodes;
    await clock.advance(15_000);
    await INTEGRATIONS.Tomcat(near);
    near.ended();
    const loaded = await near.call("MESH.LOAD s LEASE 1 7 0");
    expect(loaded[7]).toBeGreaterThan(STEP_MS / 2);
    return { ...nodes, version: String(loaded[5]) };
  }

  test("keeps its lease and its version when either node renews it", async () => {
    const { clock, near, far, version, untilOverdue } = await leased();
    for (const node of [near, far]) {
      await untilOverdue(10_000);
      await node.call("MESH.LOAD s");
      await clock.advance(1_250);
    }
    expect(near.ended()).toEqual([]);
    expect((await far.call(`MESH.LOAD s VERSION ${version}`))[2]).toBeNull();
  });

  test.each(["HSET s a 2", "HDEL s a", "HINCRBY s a 1", "EXPIRE s 9000", "PERSIST s", "DEL s"])(
    "P5: loses its lease and its version with %s",
    async (command) => {
      const { near, far, version } = await leased();
      await far.call(command);
      expect(near.ended()).toEqual([7]);
      expect(await near.call("MESH.USED 1 s 7 0")).toEqual([0]);
      expect((await near.call("MESH.LOAD s"))[5]).not.toBe(version);
    },
  );

  test("P4: loses its lease when its end is brought forward", async () => {
    const { clock, near, far } = await leased();
    await far.call(`PEXPIREAT s ${clock.now() + IDLE_MS - STEP_MS}`);
    expect(near.ended()).toEqual([7]);
  });

  test("P4: ends at most 5 % early if its uses are never reported", async () => {
    const { near } = await leased();
    const leaseMs = Number((await near.call("MESH.LOAD s LEASE 1 8 7"))[7]);
    expect(near.leftMs() - leaseMs).toBeGreaterThanOrEqual(IDLE_MS - STEP_MS);
  });

  test("P4: is renewed from the time of a reported use", async () => {
    const { clock, near, far } = await leased();
    await clock.advance(100_000);
    await near.call("MESH.USED 1 s 7 50000");
    await clock.advance(1_250);
    expect(far.leftMs()).toBeGreaterThan(IDLE_MS - 50_000);
    expect(far.leftMs()).toBeLessThan(IDLE_MS - 50_000 + STEP_MS);
    const [own, other, missing] = await near.call("MESH.USED 1 s 7 0 s 8 0 t 7 0");
    expect(own).toBeGreaterThan(STEP_MS / 2);
    expect([other, missing]).toEqual([0, 0]);
  });

  test("P3: can be leased to a second server, and a logout ends both leases", async () => {
    const { near, far } = await leased();
    near.ended(2);
    await near.call("MESH.LOAD s LEASE 2 9 0");
    await far.call("MESH.DESTROY s");
    expect([near.ended(1), near.ended(2)]).toEqual([[7], [9]]);
  });
});

test("P5: a provisional session gets a new version when a renewal shows that its original lives", async () => {
  const { cluster, clock, near, far } = await start();
  await near.call("MESH.SAVE s 100000 create SET 1 a 1");
  await cluster.cut(far.mesh);
  for (let time = 0; time < 3; time++) {
    await far.call("MESH.LOAD s");
    await clock.advance(40_000);
  }
  await near.call("MESH.SAVE s 100000 adopt SET 1 b 2");
  const alone = await near.call("MESH.LOAD s");
  expect(alone[2]).toEqual(["b", "2"]);
  await cluster.heal();
  expect((await near.call(`MESH.LOAD s VERSION ${String(alone[5])}`))[2]).toContain("a");
});
