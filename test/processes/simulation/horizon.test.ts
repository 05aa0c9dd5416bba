/** Beyond their budget tombstones are forgotten, and logouts stay final all the same (P3). */
import { createPrng, type LocalCommit, PARTITION_COUNT } from "@session-mesh/core";
import { type Scenario, scenario, type ScenarioOptions, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";

const BUDGET = 20;
const LIMITS = {
  tombstonesMax: BUDGET,
  regenerateGraceMs: 1_000,
  collectIntervalMs: 500,
  auditIntervalMs: 2_000,
  goneAfterMs: 5_000,
  clockMarginMs: 1_000,
};

const start = (options: Partial<ScenarioOptions> = {}): Scenario =>
  scenario({ nodes: 3, disks: {}, limits: LIMITS, ...options }).run("7ms");

/** Twice as many logins and logouts as the budget holds, over twelve seconds. */
function churn(mesh: Scenario, node: string): Scenario {
  for (let i = 0; i < 2 * BUDGET; i++) {
    const session = `${node} at ${mesh.nowMs}`;
    expect(mesh.write(node, session, { i }).last.status).toBe("committed");
    mesh.destroy(node, session).run("301ms");
  }
  return mesh.run("2s");
}

const tombstonesOn = (mesh: Scenario, node: string): number =>
  mesh.status(node).sessions.tombstones;

function expectEnded(mesh: Scenario, session: string): void {
  for (const node of mesh.cluster.names) expect(mesh.read(node, session).status).not.toBe("found");
}

test("the oldest tombstones go on every node, and neither audits nor restarts bring them back", () => {
  const mesh = churn(start().write("n1", "ada", { n: 1 }).destroy("n1", "ada"), "n2");
  mesh.write("n1", "bob", { n: 1 }).destroy("n1", "bob").run("5s").deploy("n3");
  mesh.settle().expectEverywhere("ada", "absent").expectEverywhere("bob", "destroyed");
  mesh.events.length = 0;
  const audits = mesh.run("10s").events.filter(({ event }) => event.type === "audit-finished");
  expect(audits.length).toBeGreaterThan(0);
  for (const { event } of audits) expect(event).toMatchObject({ outcome: "equal" });
  for (const node of mesh.cluster.names) {
    expect(tombstonesOn(mesh, node)).toBeLessThanOrEqual(BUDGET);
    expect(tombstonesOn(mesh, node)).toBeGreaterThan(BUDGET * 0.8);
    expect(mesh.status(node).history.logoutsRememberedMs).toBeLessThan(40_000);
  }
});

test.each([
  ["at once", "0s"],
  ["after running alone for long", "30s"],
] as const)(
  "an old disk that returns %s undoes no logout, and keeps what still lives",
  (_, alone) => {
    const mesh = start().write("n1", "ada", { n: 1 }).write("n1", "bob", { n: 1 }).run("1s");
    churn(mesh.crash("n3").destroy("n1", "ada"), "n1").expect("n1", "ada", "absent");
    mesh.partition(["n3"], ["n1", "n2"]).restart("n3").run(alone);
    mesh.write("n3", "bob", { m: 2 }).write("n3", "eve", { n: 1 }).heal().run("10s").settle();
    expectEnded(mesh, "ada");
    mesh.expectEverywhere("bob", { n: 1, m: 2 }).expectEverywhere("eve", { n: 1 });
  },
);

test("an old disk undoes no logout when all nodes start together", () => {
  const mesh = start().write("n1", "ada", { n: 1 }).run("1s");
  churn(mesh.crash("n3").destroy("n1", "ada"), "n1").crash("n1").crash("n2");
  expectEnded(mesh.restart("n3").restart("n2").restart("n1").run("10s").settle(), "ada");
});

test("a node on an old disk that asks for a session learns of its logout before any audit", () => {
  const mesh = start({ nodes: 2, network: { latencyMs: 20 } }).write("n1", "ada", { n: 1 });
  churn(mesh.run("1s").crash("n2").destroy("n1", "ada"), "n1").restart("n2");
  expect(mesh.pull("n2", "ada", { thorough: true })).toBe("absent");
});

test("a logout on the quiet side of a cut counts, although it lies before the other's horizon", () => {
  const mesh = start().write("n1", "ada", { n: 1 }).run("1s").partition(["n3"], ["n1", "n2"]);
  churn(mesh.destroy("n3", "ada"), "n1").heal().run("10s").settle();
  expectEnded(mesh, "ada");
});

test("P1: a new node that has forgotten logouts alone ends no earlier session of the cluster", () => {
  const mesh = start().write("n1", "ada", { n: 1 });
  mesh.run("3s").crash("n3").cluster.diskOf("n3")!.replace(new Map());
  churn(mesh.partition(["n3"], ["n1", "n2"]).restart("n3").run("11s"), "n3");
  expect(tombstonesOn(mesh, "n3")).toBeLessThanOrEqual(BUDGET);
  mesh.heal().run("10s").expectEverywhere("ada", { n: 1 });
});

test("P1: tombstones that fill an old disk's budget do not end the sessions that follow them", () => {
  const limits = { ...LIMITS, syncChunkBytesMax: 200, changeLogEntriesMax: 4, goneAfterMs: 60_000 };
  const mesh = start({ nodes: 2, limits, network: { latencyMs: 100 } });
  mesh.write("n1", "ada", { n: 1 }).run("3s").crash("n2").run("1s");
  const sessions = Array.from({ length: 60 }, (_, i) => `user ${i}`);
  for (const session of sessions) mesh.write("n1", session, { n: 1 });
  churn(mesh.run("1s"), "n1").restart("n2");
  // These reach n2 at once, and exceed its budget while the sessions are still on their way.
  for (let i = 0; i < 400; i++) mesh.destroy("n1", `guest ${i}`).run("20ms");
  mesh.run("10s");
  for (const session of sessions) mesh.expectEverywhere(session, { n: 1 });
});

test("P13: a cutoff from before the horizon arrives, although only an old disk has it", () => {
  const mesh = start().partition(["n3"], ["n1", "n2"]);
  const fields = new Map([["cutoff", { join: "max", value: 5 } as const]]);
  const change = { operations: [], fields, birth: {} };
  mesh.cluster.runOn("n3")!.input((replica) => replica.commit(sessionIdOf("cutoff"), change));
  churn(mesh, "n1").heal().run("10s").expectEverywhere("cutoff", {});
});

test("an old disk undoes no deletion of a key whose proof is forgotten, and the key keeps its id", () => {
  const mesh = start({ limits: { ...LIMITS, sessionsBytesMax: 20_000 } });
  const commit = (key: string, generation: NonNullable<LocalCommit["generation"]>): void => {
    const change = { operations: [], generation, birth: {} };
    mesh.cluster.runOn("n1")!.input((replica) => replica.commit(sessionIdOf(key), change));
    mesh.run("50ms");
  };
  const set = (key: string): void => commit(key, { kind: "begin", endsEarlier: true });
  const del = (key: string): void => commit(key, { kind: "delete", keptUntilMs: 2 ** 42 });
  const isSet = (key: string): boolean[] =>
    mesh.cluster.runs().map(({ replica }) => {
      const copy = replica.get(sessionIdOf(key), "envelope");
      return copy.status === "held" && !copy.isDeleted;
    });
  for (const key of ["ada", "bob"]) set(key);
  mesh.run("1s").crash("n3");
  del("ada");
  for (let i = 0; i < 300; i++) del(`lock ${i}`);
  mesh.run("5s").expect("n1", "ada", "absent").restart("n3").run("5s");
  expect(isSet("ada")).toEqual([false, false, false]);
  expect(isSet("bob")).toEqual([true, true, true]);
  set("ada");
  expect(isSet("ada")).toEqual([true, true, true]);
});

test("P1: a node whose disk is damaged takes no missing session for a logout", () => {
  const mesh = churn(start({ nodes: 2 }).write("n1", "ada", { n: 1 }), "n1");
  const disk = mesh.crash("n2").cluster.diskOf("n2")!;
  mesh.crash("n1");
  disk.replace(new Map(disk.image()).set(sessionIdOf("ada"), Uint8Array.of(1)));
  mesh.restart("n1").restart("n2").run("5s").expectEverywhere("ada", { n: 1 });
});

test.each([1, 2, 3, 4, 5, 6])(
  "through cuts, crashes, old and empty disks no logout is undone, and no shared session ends (%i)",
  (seed) => {
    const random = createPrng(seed);
    const mesh = start({ seed, nodes: 4, keepsNodeIds: random.chance(0.5) });
    const { cluster } = mesh;
    const sessions = Array.from({ length: 12 }, (_, i) => `user ${i}`);
    for (const session of sessions) mesh.write("n1", session, { n: 1 });
    const backup = mesh.run("1s").cluster.diskOf("n1")!.image();
    const loggedOut: string[] = [];
    for (let round = 0; round < 4; round++) {
      const [first = "", second = "", ...rest] = random.shuffle(cluster.names);
      const logOut = (node: string): void => {
        loggedOut.push(sessions.pop()!);
        churn(mesh.destroy(node, loggedOut.at(-1)!), node);
      };
      if (random.chance(0.5)) {
        mesh.partition([first, second], rest);
        logOut(first);
        if (random.chance(0.5)) logOut(rest[0]!);
        mesh.heal();
      } else {
        mesh.crash(first).crash(second);
        logOut(rest[0]!);
        for (const node of [first, second]) {
          const disk = cluster.diskOf(node)!;
          disk.replace(random.pick([disk.image(), backup, new Map()]));
          mesh.restart(node).run(random.pick(["1ms", "300ms"] as const));
        }
      }
      mesh.run("12s").settle();
      for (const session of loggedOut) expectEnded(mesh, session);
      for (const session of sessions) mesh.expectEverywhere(session, { n: 1 });
    }
  },
);

const inferred = (mesh: Scenario): string[] =>
  mesh.events.flatMap(({ event }) => (event.type === "end-inferred" ? [event.outcome] : []));

test("an absent member is owed the logouts of its sessions, and no others", () => {
  const mesh = start({ limits: { ...LIMITS, goneAfterMs: 60_000 } }).write("n3", "ada", { n: 1 });
  churn(mesh.run("50ms").crash("n3").run("1s").destroy("n1", "ada"), "n1");
  expect(tombstonesOn(mesh.expect("n2", "ada", "destroyed"), "n2")).toBeLessThanOrEqual(BUDGET);
  expectEnded(mesh.restart("n3").run("5s"), "ada");
  expect(inferred(mesh)).toEqual([]);
  churn(mesh.run("1m"), "n1").expectEverywhere("ada", "absent");
});

test("P1: a session from the other side of a long cut lives on, and is counted", () => {
  const mesh = start({ nodes: 2 }).partition(["n1"], ["n2"]).write("n2", "eve", { n: 1 });
  churn(mesh.run("10s"), "n1").heal().run("10s").expectEverywhere("eve", { n: 1 });
  expect(inferred(mesh)).toEqual(["unproven"]);
});

test("an old disk undoes no logout of a session that came from a backup", () => {
  const { replica } = start({ seed: 2 }).write("n1", "ada", { n: 1 }).cluster.runOn("n1")!;
  const records = Array.from({ length: PARTITION_COUNT }, (_, at) => replica.backUp(at)).flat();
  const mesh = start({
    nodes: 2,
    limits: { ...LIMITS, changeLogEntriesMax: 4 },
    clocks: { n1: 60_000, n2: 60_000 },
  });
  for (const record of records) mesh.cluster.runOn("n1")!.input((it) => it.restoreBackup(record));
  mesh.run("1s").expectEverywhere("ada", { n: 1 }).crash("n2").run("10s");
  churn(mesh.destroy("n1", "ada"), "n1").expect("n1", "ada", "absent");
  expectEnded(mesh.restart("n2").run("5s"), "ada");
  expect(inferred(mesh)).toEqual(["ended"]);
});

test("an old disk undoes no deletion of a key that version 0.5 wrote", () => {
  const mesh = start({
    nodes: 2,
    limits: { ...LIMITS, sessionsBytesMax: 20_000, changeLogEntriesMax: 4 },
  });
  const commit = (key: string, change: Omit<LocalCommit, "operations">): void => {
    mesh.cluster
      .runOn("n1")!
      .input((it) => it.commit(sessionIdOf(key), { operations: [], ...change }));
    mesh.run("50ms");
  };
  const del = { generation: { kind: "delete", keptUntilMs: 2 ** 42 }, birth: {} } as const;
  commit("ada", { birth: { absoluteExpiresAtMs: Date.UTC(2026, 1, 1) } });
  mesh.expectEverywhere("ada", {}).run("1s").crash("n2").run("10s");
  commit("ada", del);
  for (let i = 0; i < 300; i++) commit(`lock ${i}`, del);
  expectEnded(mesh.run("5s").expect("n1", "ada", "absent").restart("n2").run("5s"), "ada");
  expect(inferred(mesh)).toEqual(["ended"]);
});

test("a node that starts after a member has left owes it the logouts too", () => {
  const mesh = start({ keepsNodeIds: false, limits: { ...LIMITS, goneAfterMs: 120_000 } });
  mesh.write("n3", "ada", { n: 1 }).stop("n3");
  mesh.deploy("n1");
  churn(mesh.destroy("n1", "ada"), "n1").expect("n1", "ada", "destroyed");
});

test("a logout holds for a session from the last moment of a node that has drained", () => {
  const mesh = start({ limits: { ...LIMITS, changeLogEntriesMax: 4 } });
  mesh.run("1s").write("n3", "ada", { n: 1 }).run("50ms").stop("n3");
  churn(mesh.run("10s").destroy("n1", "ada"), "n1").expect("n1", "ada", "absent");
  expectEnded(mesh.restart("n3").run("5s"), "ada");
});

test("P1: a session that a full node dropped during a cut is not taken for a logout", () => {
  const mesh = start({ nodes: 2, limits: { ...LIMITS, goneAfterMs: 120_000, sessionsMax: 2 } });
  mesh.write("n1", "ada", { n: 1 }, "50s").run("42s").partition(["n1"], ["n2"]).run("1s");
  for (let i = 0; i < 2; i++) mesh.touch("n2", "ada").run("5s");
  mesh.write("n1", "bob", {}).write("n1", "eve", {});
  churn(mesh.expect("n1", "ada", "absent").destroy("n1", "eve"), "n1");
  mesh.crash("n2").restart("n2").heal().run("15s").expectEverywhere("ada", { n: 1 });
});

test("P4: a session that expires on one side of a long cut and is used on the other lives on", () => {
  const mesh = start({ nodes: 2, limits: { ...LIMITS, changeLogEntriesMax: 4 } });
  mesh.write("n1", "ada", { n: 1 }, "20s");
  mesh.write("n1", "bob", { n: 1 }).run("15s").partition(["n1"], ["n2"]).destroy("n1", "bob");
  for (let i = 0; i < 10; i++) mesh.touch("n2", "ada").touch("n2", "bob").run("3s");
  for (let i = 0; i < 2 * BUDGET; i++)
    mesh.destroy("n1", `guest ${i}`).touch("n2", "ada").run("301ms");
  mesh.expect("n1", "ada", "absent").expect("n1", "bob", "absent");
  mesh.heal().run("7s").expectEverywhere("ada", { n: 1 });
  // This one cannot have expired, so its absence still proves the logout.
  expectEnded(mesh, "bob");
  expect(new Set(inferred(mesh))).toEqual(new Set(["ended", "unproven"]));
});

test.each([
  ["have leapt back", (mesh: Scenario) => mesh],
  ["were behind at the start", (mesh: Scenario) => mesh.crash("n1").restart("n1").run("2s")],
])("P3: a logout holds that is made while the clocks %s", (_, restart) => {
  const mesh = start({ limits: { ...LIMITS, goneAfterMs: 60_000 } }).run("20s");
  churn(mesh.write("n1", "ada", { n: 1 }), "n1")
    .write("n1", "bob", { n: 1 })
    .run("1s");
  for (const node of mesh.cluster.names) mesh.cluster.clockOf(node).offsetMs = -3_600_000;
  restart(mesh.run("3s")).destroy("n1", "ada").destroy("n1", "bob").run("5s");
  for (const session of ["ada", "bob"]) expectEnded(mesh, session);
  for (const node of mesh.cluster.names) mesh.clock(node, "0s");
  for (const session of ["ada", "bob"]) expectEnded(mesh.run("5s"), session);
});
