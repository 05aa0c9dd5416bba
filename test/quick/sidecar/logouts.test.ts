/** P13: "log out everywhere" on nodes that read their disk, miss a machine, or are full. */
import { createServer } from "node:net";
import type { Mesh, MeshOptions, SessionId } from "session-mesh";
import { describe, expect, test } from "vitest";
import { Keyspace } from "../../../packages/sidecar/src/keyspace/keyspace.js";
import { closedLater, listenOnLoopback, startCluster, startNode } from "../../kit/index.js";
import { largeDisk } from "../../kit/nodes/large-disk.js";
import { startRedis } from "../../simulation/apps/integrations/connections.js";

const MINUTE_MS = 60_000;
const IDLE_MS = 600 * MINUTE_MS;

function start(nodes: number, options: MeshOptions = {}) {
  const mesh = { userAttribute: "user", idleMs: IDLE_MS, ackDeadlineMs: MINUTE_MS, ...options };
  return startCluster({ nodes, mesh });
}

function library({ sessions }: Mesh) {
  return {
    async logIn(user: string) {
      const session = sessions.create();
      session.value["user"] = user;
      expect((await session.commit()).status).toBe("committed");
      return session.id;
    },
    statusOf: async (id: string): Promise<unknown> => (await sessions.load(id)).status,
    async revoke(user: string) {
      const { destroyedCount, degraded } = await sessions.revoke({ user });
      return { ended: destroyedCount, isConfirmed: !degraded };
    },
  };
}

function sidecar(mesh: Mesh) {
  const clock = { wallMs: () => mesh.nowMs(), elapsedMs: () => mesh.nowMs() };
  const connection = startRedis(new Keyspace(mesh, {}, clock))();
  const call = async (...words: (string | number)[]) => (await connection(words))[0] as unknown[];
  return {
    call,
    async logIn(user: string) {
      const login = `${Math.floor(mesh.nowMs())} ${user}`;
      const saved = await call("MESH.SAVE", user, IDLE_MS, "create", "SET", 1, "mesh:user", login);
      expect(saved[0]).toBe("committed");
      return user;
    },
    statusOf: async (id: string) => (await call("MESH.LOAD", id))[0],
    async revoke(user: string) {
      const [ended, confirmed] = await call("MESH.REVOKE", user);
      return { ended, isConfirmed: confirmed === 1 };
    },
  };
}

describe.each(Object.entries({ library, sidecar }))(
  "P13: through the %s",
  (_name, integrationOf) => {
    const USERS = Array.from({ length: 20 }, (_, n) => `user${n}`);

    async function stored() {
      const records = new Map<SessionId, Uint8Array>();
      const cluster = await start(1, { storage: largeDisk(records) });
      const integration = integrationOf(cluster.nodes[0]!);
      const ids = [];
      for (const user of USERS) ids.push(await integration.logIn(user));
      const restart = async (meanwhile = () => {}) => {
        await cluster.nodes[0]!.close({ drain: false });
        meanwhile();
        const mesh = await cluster.add();
        expect(mesh.users?.isLoading).toBe(true);
        return integrationOf(mesh);
      };
      return { records, integration, ids, restart };
    }

    test("a revoke ends the sessions that the node has yet to read from its disk", async () => {
      const integration = await (await stored()).restart();
      const results = [];
      for (const user of USERS) results.push(await integration.revoke(user));
      expect(results.map(({ ended }) => ended)).toEqual(USERS.map(() => 1));
    });

    test("a session is not served if its cutoff is on the disk beside it", async () => {
      const { records, integration, ids, restart } = await stored();
      const before = new Map(records);
      for (const user of USERS.slice(1)) await integration.revoke(user);
      // A node stores this if a peer's cutoff arrives before it has read the session.
      const next = await restart(() => before.forEach((bytes, name) => records.set(name, bytes)));
      const seen = [];
      for (const id of ids) seen.push(await next.statusOf(id));
      expect(seen).toEqual(["found", ...USERS.slice(1).map(() => "destroyed")]);
    });

    test("P14: cutoffs take no session's room on any node, and many raise a warning", async () => {
      const lines: string[] = [];
      const limits = { sessionsMax: 10, sessionsBytesMax: 4_000 };
      const { nodes, clock } = await start(2, { limits, log: (line) => lines.push(line) });
      const integrations = nodes.map((mesh) => integrationOf(mesh));
      for (const user of USERS) await integrations[0]!.revoke(user);
      await clock.advance(15_000);
      for (const mesh of nodes) {
        const fill = { sessionsMax: 0, sessionsBytesMax: 0 };
        expect(mesh.health()).toMatchObject({ cutoffCount: USERS.length, fill });
      }
      for (const [n, integration] of integrations.entries()) await integration.logIn(`visitor${n}`);
      expect(lines.filter((line) => line.includes("SM_MANY_CUTOFFS"))).toHaveLength(2);
    });
  },
);

describe("P13: logouts and lists agree with the status", () => {
  async function machines(count: number) {
    const lines: string[] = [];
    const limits = { goneAfterMs: 20_000 };
    const cluster = await start(count, { limits, log: (line) => lines.push(line) });
    for (const { problems } of cluster.nodes) {
      problems.machines.keep([], { store: async () => {}, stop: () => {} });
      problems.machines.enrol();
    }
    await cluster.clock.advance(15_000);
    const [near, far] = [cluster.nodes[0]!, cluster.nodes.at(-1)!];
    const integration = sidecar(near);
    const expectWhole = async (isWhole: boolean) =>
      expect([
        !near.problems.list().some(({ id }) => id === "node-down"),
        (await library(near).revoke("ada")).isConfirmed,
        (await integration.revoke("ada")).isConfirmed,
        (await integration.call("MESH.SESSIONS", "ada"))[1] === 1,
      ]).toEqual([isWhole, isWhole, isWhole, isWhole]);
    await expectWhole(true);
    return { cluster, near, far, lines, expectWhole };
  }

  test.each([2, 3])("while one of %i machines is cut off, for however long", async (count) => {
    const { cluster, near, far, lines, expectWhole } = await machines(count);
    await cluster.cut(far);
    await expectWhole(false);
    await cluster.clock.advance(2 * MINUTE_MS);
    expect(near.health().members).toHaveLength(count - 1);
    const logged = [...lines];
    await expectWhole(false);
    expect(lines).toEqual(logged);
    await cluster.heal();
    await cluster.clock.advance(5_000);
    await expectWhole(true);
  });

  test("when a node has just started, and its seed is silent", async () => {
    const silent = closedLater(createServer((socket) => socket.on("error", () => {}).resume()));
    const seeds = [`127.0.0.1:${await listenOnLoopback(silent)}`];
    const mesh = await startNode({ seeds, userAttribute: "user" });
    expect((await library(mesh).revoke("ada")).isConfirmed).toBe(false);
    expect((await sidecar(mesh).revoke("ada")).isConfirmed).toBe(false);
  });

  test("when a crashed machine is forgotten", async () => {
    const { cluster, near, far, expectWhole } = await machines(2);
    await cluster.crash(far);
    await expectWhole(false);
    near.problems.forget(far.node);
    await expectWhole(true);
  });

  test("when a machine stops in order, and stays away", async () => {
    const { cluster, far, expectWhole } = await machines(2);
    await far.close();
    await cluster.clock.advance(MINUTE_MS);
    await expectWhole(true);
    await cluster.clock.advance(5 * MINUTE_MS);
    await expectWhole(false);
  });
});
