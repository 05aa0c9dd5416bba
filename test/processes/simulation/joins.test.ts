/** P9: an empty node bootstraps from several donors at once, even if they fail meanwhile. */
import { DIGEST_VERSION, type EventBody } from "@session-mesh/core";
import { nextVersion, scenario } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";

const COUNT = 1_200;

type Mesh = ReturnType<typeof scenario>;

/** Chunks small enough that a join takes many of them. */
const LIMITS = { rangeChunkBytesMax: 400, changeLogBytesMax: 20_000, changeLogEntriesMax: 50 };

/** Some nodes that hold sessions, and others that are down. */
function withSessions(nodes: number, down: readonly string[], count = COUNT): Mesh {
  const mesh = scenario({ nodes, limits: LIMITS });
  for (const node of down) mesh.crash(node);
  for (let i = 0; i < count; i++) {
    mesh.write(`n${(i % (nodes - down.length)) + 1}`, `s${i}`, { i });
    if (i % 100 === 0) mesh.run("5ms");
  }
  const among = mesh.cluster.names.filter((name) => !down.includes(name));
  return mesh.settle({ among, within: "60s" });
}

type Told<Type extends EventBody["type"]> = Extract<EventBody, { type: Type }>;

function told<Type extends EventBody["type"]>(mesh: Mesh, node: string, type: Type): Told<Type>[] {
  const events = mesh.events.filter((each) => each.node === node && each.event.type === type);
  return events.map(({ event }) => event as Told<Type>);
}

/** Runs until so many partitions of a join are there. */
function runUntil(mesh: Mesh, node: string, partitions: number, step: () => void = () => {}): void {
  const before = told(mesh, node, "join-progress").length;
  const untilMs = mesh.nowMs + 20_000;
  const isThere = (): boolean => {
    const done = told(mesh, node, "join-progress").slice(before);
    return done.some(({ partitionsDone }) => partitionsDone >= partitions);
  };
  while (!isThere()) {
    expect(mesh.nowMs).toBeLessThan(untilMs);
    mesh.run("1ms");
    step();
  }
}

function outcomes(mesh: Mesh, node: string): string[] {
  return told(mesh, node, "join-finished").map(({ outcome }) => outcome);
}

function donorsOf(mesh: Mesh, node: string): Set<string> {
  const joined = told(mesh, node, "session-integrated").filter(({ path }) => path === "join");
  return new Set(joined.map(({ origin }) => origin));
}

test("P9: a joining node serves requests while it loads from several donors and audits them", () => {
  const mesh = withSessions(4, ["n4"]);
  mesh.restart("n4");
  runUntil(mesh, "n4", 32);
  expect(mesh.status("n4").sessions.cold).toBeLessThan(COUNT);
  expect(mesh.pull("n4", `s${COUNT - 1}`)).toBe("found");
  mesh.expect("n4", `s${COUNT - 1}`, { i: COUNT - 1 }).settle({ within: "2s" });
  expect(outcomes(mesh, "n4").at(-1)).toBe("complete");
  expect(donorsOf(mesh, "n4")).toEqual(new Set(["n1", "n2", "n3"]));
  mesh.run("1s");
  const received = told(mesh, "n4", "audit-finished").map((audit) => audit.received);
  expect(received.reduce((sum, count) => sum + count)).toBeLessThan(COUNT * 1.3);
});

describe("donors", () => {
  test("P9: a donor that dies halfway is replaced by a live one", () => {
    const mesh = withSessions(4, ["n4"]);
    mesh.restart("n4");
    runUntil(mesh, "n4", 32);
    mesh.crash("n2");
    runUntil(mesh, "n4", 96);
    mesh.crash("n3", { silent: true, lossy: true });
    mesh.settle({ among: ["n1", "n4"], within: "10s" }).run("6s");
    expect(outcomes(mesh, "n4").at(-1)).toBe("complete");
  });

  test("P9: a donor that drains halfway is replaced, and its drain is confirmed", () => {
    const mesh = withSessions(4, ["n4"]);
    mesh.restart("n4");
    runUntil(mesh, "n4", 32);
    mesh.cluster.deploy("n2", { downMs: 500 });
    mesh.run("5s").settle({ within: "15s" });
    expect(outcomes(mesh, "n4").at(-1)).toBe("complete");
    expect(told(mesh, "n2", "drain-finished").at(-1)).toMatchObject({ confirmed: true });
  });
});

test("P9, P11: a node with another digest version is ready once its peers have sent everything", () => {
  const mesh = scenario({ nodes: 2, network: { latencyMs: 50, bytesPerMs: 100 } });
  for (let i = 0; i < 100; i++) mesh.write("n2", `s${i}`, { i, blob: "x".repeat(2_000) });
  mesh.settle({ within: "30s" }).crash("n1").run("5s");
  mesh.cluster.install("n1", nextVersion({ digestVersion: DIGEST_VERSION + 1 }));
  mesh.restart("n1").untilReady("n1");
  for (let i = 0; i < 100; i++) expect(mesh.read("n1", `s${i}`).status).toBe("found");
});

describe("a join", () => {
  test("P8, P9: loads one side's sessions during a partition, and the rest after the heal", () => {
    const mesh = withSessions(4, ["n4"]);
    mesh.partition(["n1", "n4"], ["n2", "n3"]).run("10s").write("n2", "s7", { other: true });
    mesh
      .restart("n4")
      .run("5s")
      .settle({ among: ["n1", "n4"] });
    expect(donorsOf(mesh, "n4")).toEqual(new Set(["n1"]));
    mesh.write("n4", "s8", { here: true }).heal().settle({ within: "20s" });
    mesh.expectEverywhere("s7", { i: 7, other: true }).expectEverywhere("s8", { i: 8, here: true });
  });

  test("P8, P9: resumes where it stopped after losing all peers", () => {
    const mesh = withSessions(3, ["n3"]);
    mesh.restart("n3");
    runUntil(mesh, "n3", 96);
    mesh.partition(["n3"], ["n1", "n2"]).run("20s");
    expect(outcomes(mesh, "n3").at(-1)).toBe("incomplete");
    const before = told(mesh, "n3", "join-finished").at(-1)?.sessions ?? 0;
    mesh.heal().run("10s").settle({ within: "15s" });
    const arrived = told(mesh, "n3", "session-integrated");
    expect([before > COUNT / 4, arrived.length]).toEqual([true, COUNT]);
  });

  test("P3: does not restore a session that is destroyed meanwhile", () => {
    const mesh = withSessions(4, ["n4"]);
    mesh.restart("n4");
    const destroyed: string[] = [];
    let i = 0;
    runUntil(mesh, "n4", 250, () => {
      const node = `n${(i % 4) + 1}`;
      const session = `s${(i * 37) % COUNT}`;
      if (i % 3 === 0) {
        mesh.destroy(node, session);
        destroyed.push(session);
      } else if (!destroyed.includes(session)) {
        mesh.write(node, session, { [`w${i}`]: i });
        mesh.write(node, `new${i}`, { i });
      }
      i += 1;
      const [dead] = destroyed;
      if (dead !== undefined && destroyed.length > 8) mesh.expect("n4", dead, "destroyed");
    });
    expect(destroyed.length).toBeGreaterThan(10);
    mesh.settle({ within: "15s" });
    for (const session of destroyed) mesh.expectEverywhere(session, "destroyed");
    mesh.run("30s");
    for (const session of destroyed) mesh.expectEverywhere(session, "destroyed");
  });

  test("P9: fills two new nodes at once from the nodes that hold sessions", () => {
    const mesh = withSessions(5, ["n4", "n5"]);
    mesh.restart("n4").restart("n5").settle({ within: "5s" });
    for (const node of ["n4", "n5"]) {
      expect(outcomes(mesh, node).at(-1)).toBe("complete");
      const donors = donorsOf(mesh, node);
      for (const joining of ["n4", "n5"]) expect(donors.has(joining)).toBe(false);
      expect(donors.size).toBe(3);
    }
  });

  test("P1: does not delay acknowledgements, of others or its own", () => {
    const mesh = withSessions(4, ["n4"]);
    mesh.restart("n4");
    runUntil(mesh, "n4", 32);
    for (const node of ["n1", "n4"]) {
      const startedAtMs = mesh.nowMs;
      expect(mesh.write(node, "s1", { at: node }).acks(node, "all")).toEqual(
        expect.objectContaining({ acks: 3, degraded: false }),
      );
      expect(mesh.nowMs - startedAtMs).toBeLessThan(50);
    }
    mesh.settle();
  });
});
