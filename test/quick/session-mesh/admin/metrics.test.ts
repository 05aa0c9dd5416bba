/** The metrics of real meshes, read over real HTTP: they agree with the status and with the events. */
import { once } from "node:events";
import { createMemoryNetwork, createMemoryStorage, type Event, type Mesh } from "session-mesh";
import { describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { recordEvents, startCluster, startNode, stored, until } from "../../../kit/index.js";
import { ask, samples, startAdmin } from "../../../kit/nodes/admin-reader.js";

type EventOf<Type extends Event["type"]> = Extract<Event, { type: Type }>;

/** Every event from now on, as an admin that is created now hears them. */
function heard(mesh: Mesh): <Type extends Event["type"]>(type: Type) => EventOf<Type>[] {
  const events = recordEvents(mesh);
  return <Type extends Event["type"]>(type: Type) =>
    events.filter((event): event is EventOf<Type> => event.type === type);
}

async function write(mesh: Mesh, count: number): Promise<string[]> {
  const ids: string[] = [];
  for (let n = 0; n < count; n += 1) ids.push(await stored(mesh, { n }));
  return ids;
}

describe("counters", () => {
  test("agree with the events, in total and by type", async () => {
    const [a, b] = (await startCluster({ nodes: 2 })).nodes;
    const events = heard(b);
    const { origin } = await startAdmin(b);
    const [first, second] = await write(a, 5);
    await until("b holds them", () => events("session-integrated").length >= 5);
    await b.sessions.destroy(first!);
    await a.sessions.destroy(second!);
    await b.sessions.load("an-id-that-nobody-has");
    await write(b, 3);
    const shown = await samples(origin);
    const types = ["session-integrated", "session-destroyed", "acks-settled", "pull-finished"];
    for (const type of [...types, "session-created", "session-committed"] as const) {
      const count = events(type as Event["type"]).length;
      expect(count).toBeGreaterThan(0);
      expect([type, shown.get(`events_total{type="${type}"}`)]).toEqual([type, count]);
    }
    const bytes = events("session-committed").reduce((sum, { deltaBytes }) => sum + deltaBytes, 0);
    expect(shown.get("delta_bytes_total")).toBe(bytes);
    expect(shown.get('sessions_destroyed_total{origin="node"}')).toBe(1);
    expect(shown.get('sessions_destroyed_total{origin="peer"}')).toBe(1);
    // `load` asks for the id, and for a store's session of that id.
    expect(shown.get('misses_total{outcome="absent"}')).toBe(2);
    expect(shown.get('misses_total{outcome="found"}')).toBe(0);
  });

  test("P1: count acknowledged and degraded writes, and their durations", async () => {
    const [a, b] = (await startCluster({ nodes: 2 })).nodes;
    const events = heard(a);
    const { origin } = await startAdmin(a);
    await write(a, 4);
    await b.close({ drain: false });
    await until("it has gone", () => a.status().members.every(({ isLinked }) => !isLinked));
    await write(a, 2);
    const shown = await samples(origin);
    expect(shown.get('acks_settled_total{outcome="met"}')).toBe(4);
    expect(shown.get('acks_settled_total{outcome="degraded"}')).toBe(2);
    expect(shown.get("ack_wait_seconds_count")).toBe(6);
    const waitedMs = events("acks-settled").reduce((sum, event) => sum + event.waitedMs, 0);
    expect(shown.get("ack_wait_seconds_sum")).toBeCloseTo(waitedMs / 1_000, 9);
    expect(shown.get('member_changes_total{to="left"}')).toBe(1);
  });

  test("record the convergence lag by the route of a change", async () => {
    const [a, b] = (await startCluster({ nodes: 2 })).nodes;
    const events = heard(b);
    const { origin } = await startAdmin(b);
    await write(a, 10);
    await until("b has them", () => events("session-integrated").length >= 10);
    const shown = await samples(origin);
    expect(shown.get('convergence_lag_seconds_count{path="push"}')).toBe(10);
    expect(shown.get('convergence_lag_seconds_bucket{le="+Inf",path="push"}')).toBe(10);
    const lagMs = events("session-integrated").reduce((sum, event) => sum + event.lagMs, 0);
    expect(shown.get('convergence_lag_seconds_sum{path="push"}')).toBeCloseTo(lagMs / 1_000, 9);
  });

  test("P2: count concurrent writes that a merge rule decided", async () => {
    const [a, b] = (await startCluster({ nodes: 2 })).nodes;
    const events = heard(b);
    const { origin } = await startAdmin(b);
    const [id] = await write(a, 1);
    await until("b has it", () => b.sessions.open(id!).status === "found");
    const handles = [a, b].map((mesh) => {
      const found = mesh.sessions.open(id!);
      if (found.status !== "found") throw new Error(found.status);
      found.session.value.n = mesh.node;
      return found.session;
    });
    await Promise.all(handles.map((handle) => handle.commit()));
    await until("a law decided", () => events("merged").length > 0);
    const shown = await samples(origin);
    for (const law of new Set(events("merged").map((merge) => merge.law))) {
      const count = events("merged").filter((merge) => merge.law === law).length;
      expect([law, shown.get(`merges_total{law="${law}"}`)]).toEqual([law, count]);
    }
  });

  test("P14: count operations refused at a limit", async () => {
    const mesh = await startNode({ limits: { sessionsMax: 2 } });
    const { origin } = await startAdmin(mesh);
    await write(mesh, 2);
    const outcome = await mesh.sessions.create().commit();
    expect(outcome).toMatchObject({ status: "full", limit: "sessionsMax" });
    const shown = await samples(origin);
    expect(shown.get('limit_refusals_total{limit="sessionsMax"}')).toBe(1);
    expect(shown.get('limit_fill_ratio{limit="sessionsMax"}')).toBe(1);
  });

  test("P14: count sessions refused as too large", async () => {
    const mesh = await startNode({ limits: { sessionBytesMax: 1_000 } });
    const { origin } = await startAdmin(mesh);
    const session = mesh.sessions.create();
    session.value.text = "x".repeat(1_001);
    await expect(session.commit()).rejects.toThrow(/sessionBytesMax/);
    const shown = await samples(origin);
    expect(shown.get('limit_refusals_total{limit="sessionBytesMax"}')).toBe(1);
  });

  test("P10: count sessions restored from disk before listeners attach", async () => {
    const storage = createMemoryStorage();
    const first = await startNode({ storage });
    await write(first, 3);
    await first.close({ drain: false });
    const mesh = await startNode({ storage });
    const shown = await samples((await startAdmin(mesh)).origin);
    expect(shown.get('restored_records_total{outcome="session"}')).toBe(3);
    expect(shown.get('events_total{type="started"}')).toBe(1);
  });

  test("P12: count malformed frames", async () => {
    const mesh = await startNode();
    const { origin } = await startAdmin(mesh);
    const socket = new WebSocket(`${mesh.address}/session-mesh`);
    await once(socket, "open");
    socket.send(Buffer.from("what no peer sends"));
    await once(socket, "close");
    expect((await samples(origin)).get("frames_rejected_total")).toBe(1);
  });

  test("P12: count refused peers", async () => {
    const mesh = await startNode({ secret: "one secret of the tests", log: () => {} });
    const { origin } = await startAdmin(mesh);
    const stranger = await startNode({
      secret: "another secret of them",
      seeds: [mesh.address],
      log: () => {},
    });
    const { origin: itsOrigin } = await startAdmin(stranger);
    await until("it is refused", async () => (await samples(origin)).has(REFUSED_BY_NODE));
    await until("it knows", async () => (await samples(itsOrigin)).get("refusals_standing") === 1);
    expect((await samples(origin)).get(REFUSED_BY_NODE)).toBeGreaterThan(0);
    expect((await samples(itsOrigin)).get("ready")).toBe(0);
  });
});

const REFUSED_BY_NODE = 'refusals_total{code="proof",by="node"}';

describe("gauges", () => {
  test("agree with mesh.status()", async () => {
    const [a, b, c] = (await startCluster({ nodes: 3, mesh: { limits: { hotSessionsMax: 4 } } }))
      .nodes;
    const { origin } = await startAdmin(b);
    const ids = await write(b, 10);
    await a.sessions.destroy(ids[0]!);
    await c.close({ drain: false });
    await until("it left", () => b.status().members.some(({ state }) => state === "left"));
    const shown = await samples(origin);
    const { sessions, members, logFill } = b.status();
    expect(sessions).toMatchObject({ tombstones: 1 });
    expect(sessions.hot + sessions.cold).toBe(9);
    expect(shown.get('sessions{kind="hot"}')).toBe(sessions.hot);
    expect(shown.get('sessions{kind="cold"}')).toBe(sessions.cold);
    expect(shown.get("tombstones")).toBe(1);
    expect(shown.get("sessions_bytes")).toBe(sessions.bytes);
    expect(shown.get("peers_linked")).toBe(members.filter(({ isLinked }) => isLinked).length);
    for (const state of ["alive", "suspect", "down", "left", "gone"]) {
      const count = members.filter((member) => !member.isSelf && member.state === state).length;
      expect([state, shown.get(`members{state="${state}"}`)]).toEqual([state, count]);
    }
    const { limits } = b;
    const fill = (limit: string): number | undefined =>
      shown.get(`limit_fill_ratio{limit="${limit}"}`);
    expect(fill("hotSessionsMax")).toBe(sessions.hot / 4);
    expect(fill("sessionsMax")).toBe(9 / limits.sessionsMax);
    expect(fill("tombstonesMax")).toBe(1 / limits.tombstonesMax);
    expect(fill("membersMax")).toBe(3 / limits.membersMax);
    expect(fill("changeLogEntriesMax")).toBe(logFill.entries);
    expect(fill("changeLogBytesMax")).toBe(logFill.bytes);
    expect(sessions.bytes).toBeGreaterThan(0);
    expect(fill("sessionsBytesMax")).toBe(sessions.bytes / limits.sessionsBytesMax);
  });

  test("show the share of each limit that waits for a silent peer", async () => {
    const limits = { ackWaitersMax: 10, pullsMax: 20, tokenWaitersMax: 50 };
    const cluster = await startCluster({ nodes: 2, mesh: { limits } });
    const [a, b] = cluster.nodes;
    const { origin } = await startAdmin(a);
    const fills = async (): Promise<unknown[]> => {
      const shown = await samples(origin);
      const names = [...Object.keys(limits), "pushWindowBytesMax"];
      return names.map((limit) => shown.get(`limit_fill_ratio{limit="${limit}"}`));
    };
    const [id] = await write(a, 1);
    await cluster.settle();
    cluster.stall(b);
    const unseen = { seen: [7, 7] };
    const waits = [
      ...[1, 2, 3].map(() => write(a, 1)),
      ...[1, 2].map(() => a.sessions.load(id!, unseen)),
    ];
    const shown = await fills();
    const { inFlightBytes = 0 } = a.status().members.find(({ isSelf }) => !isSelf)!;
    expect(inFlightBytes).toBeGreaterThan(0);
    // The two reads share one question to the peer.
    expect(shown).toEqual([3 / 10, 1 / 20, 2 / 50, inFlightBytes / a.limits.pushWindowBytesMax]);
    await cluster.heal();
    await cluster.clock.advance(1_000);
    await Promise.all(waits);
    expect(await fills()).toEqual([0, 0, 0, 0]);
  });

  test("the push window fills while a peer has not confirmed", async () => {
    const [a] = (await startCluster({ nodes: 2 })).nodes;
    const session = a.sessions.create();
    session.value.text = "x".repeat(100_000);
    const committing = session.commit();
    const peer = a.status().members.find(({ isSelf }) => !isSelf);
    expect(peer?.inFlightBytes).toBeGreaterThan(100_000);
    await committing;
    await until("it is confirmed", () => {
      return a.status().members.every(({ inFlightBytes = 0 }) => inFlightBytes === 0);
    });
  });

  test("stay separate for several nodes in one process", async () => {
    const [a, b] = (await startCluster({ nodes: 2 })).nodes;
    const [ofA, ofB] = await Promise.all([startAdmin(a), startAdmin(b)]);
    const ids = await write(a, 3);
    await until("b has them", () => b.sessions.open(ids[2]!).status === "found");
    const shown = await Promise.all([samples(ofA.origin), samples(ofB.origin)]);
    expect(shown[0].get('events_total{type="session-committed"}')).toBe(3);
    expect(shown[1].get('events_total{type="session-committed"}')).toBeUndefined();
    expect(shown[0].get(`info{node="${a.node}"}`)).toBe(1);
    expect(shown[1].get(`info{node="${b.node}"}`)).toBe(1);
  });

  test("readiness, life, joining and draining are 0 or 1", async () => {
    const [a] = (await startCluster({ nodes: 2 })).nodes;
    const { origin } = await startAdmin(a);
    const before = await samples(origin);
    const flags = ["ready", "alive", "joined", "draining", "clock_safe"];
    expect(flags.map((name) => before.get(name))).toEqual([1, 1, 1, 0, 1]);
    await a.drain();
    const after = await samples(origin);
    expect(flags.map((name) => after.get(name))).toEqual([0, 1, 1, 1, 1]);
  });
});

test("the event loop delay shows a blocked loop at the next scrape", async () => {
  const { origin } = await startAdmin(await startNode());
  await samples(origin);
  await new Promise((resolve) => setTimeout(resolve, 30));
  const untilMs = performance.now() + 150;
  while (performance.now() < untilMs);
  await new Promise((resolve) => setTimeout(resolve, 30));
  const worst = 'event_loop_delay_seconds{quantile="1"}';
  expect((await samples(origin)).get(worst)).toBeGreaterThan(0.12);
});

test("every metric has a help text and a type", async () => {
  const { origin } = await startAdmin(await startNode());
  const { text, headers } = await ask(`${origin}/metrics`);
  expect(headers["content-type"]).toBe("text/plain; version=0.0.4; charset=utf-8");
  const named = (kind: string): string[] =>
    [...text.matchAll(new RegExp(`^# ${kind} (\\S+)`, "gm"))].map((match) => match[1] ?? "");
  expect(named("HELP")).toEqual(named("TYPE"));
  expect(named("HELP").every((name) => name.startsWith("session_mesh_"))).toBe(true);
});

test("the replication lag grows while an unreachable peer lacks a write", async () => {
  const network = createMemoryNetwork();
  const shared = { secret: "a secret of this test that is long enough", log: () => {} };
  const transport = network.transport("b");
  const a = await startNode({ ...shared, node: "a", transport: network.transport("a") });
  const b = await startNode({ ...shared, node: "b", transport, seeds: ["memory://a"] });
  await until("b is ready", () => b.readiness().ready);
  const { origin } = await startAdmin(a);
  const lag = async () => (await samples(origin)).get("replication_lag_seconds");
  expect(await lag()).toBe(0);
  await transport.close();
  await write(a, 1);
  await expect.poll(lag, { timeout: 10_000 }).toBeGreaterThan(0.1);
  expect(await lag()).toBeLessThan(30);
});
