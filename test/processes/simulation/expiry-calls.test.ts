/** When a replica reports an expired session to its host. */
import { createPrng, readSnapshot } from "@session-mesh/core";
import {
  type NodeRun,
  type Scenario,
  scenario,
  type ScenarioOptions,
  sessionIdOf,
} from "@session-mesh/sim";
import { expect, test } from "vitest";

const limits = {
  goneAfterMs: 60_000,
  clockMarginMs: 2_000,
  auditIntervalMs: 2_000,
  collectIntervalMs: 1_000,
  absoluteMs: 100_000,
};

interface Call {
  readonly run: NodeRun;
  readonly session: string;
  readonly expiredAtMs: number;
  readonly value: unknown;
}

/** A cluster in which every process takes its expiries. */
function watched(options: ScenarioOptions, onCall: (call: Call) => void = () => {}) {
  const mesh = scenario({ ...options, limits: { ...limits, ...options.limits } });
  const calls: Call[] = [];
  const watch = (node: string): Scenario => {
    const run = mesh.cluster.runOn(node)!;
    const take = (): void => {
      const expiry = run.input((replica) => replica.takeExpiry());
      if (!expiry) return;
      calls.push({ ...expiry, run, value: readSnapshot(expiry.root).value });
      onCall(calls.at(-1)!);
      run.later(1, take);
    };
    run.input((replica) => replica.watchExpiries(() => run.later(1, take)));
    return mesh;
  };
  mesh.cluster.names.forEach(watch);
  const restart = (node: string): Scenario => mesh.restart(node) && watch(node);
  const callers = (): string[] => calls.map(({ run }) => run.machine).toSorted();
  return { mesh, calls, callers, restart };
}

test("a gone member holds no call back, and the copy that is kept for it is reported once", () => {
  const { mesh, calls, callers } = watched({ nodes: 3, limits: { absoluteMs: 1e7 } });
  mesh.write("n1", "s", { n: 1 }, "10s").settle().crash("n3").write("n1", "s", { n: 2 });
  mesh.run("55s");
  expect(calls).toEqual([]);
  mesh.run("40s").expect("n1", "s", "expired");
  expect(callers()).toEqual(["n1", "n2"]);
  expect(calls[0]!.value).toEqual({ n: 2 });

  expect(mesh.touch("n1", "s").last.status).toBe("gone");
  expect(mesh.idle("n1", "s", "1h").last.status).toBe("gone");
  mesh.expect("n1", "s", "expired");
});

test("a dropped session that a peer sends again is not reported again", () => {
  const { mesh, callers } = watched({ nodes: 2 });
  // It stays on n2, whose host takes nothing.
  mesh.cluster.runOn("n2")!.input((replica) => replica.watchExpiries(() => {}));
  mesh.write("n1", "s", { n: 1 }, "5s").run("20s").expect("n1", "s", "absent");
  mesh.pull("n1", "s", { thorough: true });
  mesh.expect("n1", "s", "expired").run("10s").expect("n1", "s", "absent");
  expect(callers()).toEqual(["n1"]);
});

test("a member that left with a disk and runs behind a partition holds calls back", () => {
  const { mesh, calls, restart } = watched({ nodes: 2, disks: {} });
  mesh.write("n1", "s", { n: 1 }, "15s").settle().stop("n2");
  mesh.partition(["n1"], ["n2"]);
  restart("n2");
  for (let i = 0; i < 8; i++) mesh.run("5s").touch("n2", "s");
  mesh.heal().settle().expectEverywhere("s", { n: 1 });
  expect(calls).toEqual([]);
});

test("a member that left with a disk holds no call back if its machine says that it is stopped", () => {
  const { mesh, callers } = watched({ nodes: 2, disks: {} });
  mesh.write("n1", "s", { n: 1 }, "5s").settle().stop("n2");
  mesh.run("15s");
  expect(callers()).toEqual(["n1"]);
});

const FIRST_SEED = Number(process.env["SESSION_MESH_FUZZ_SEED"] ?? 1);
const SEEDS = Array.from(
  { length: Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 12) },
  (_, index) => FIRST_SEED + index,
);

test.each(SEEDS)("no call comes for a session that a user can still use: seed %i", (seed) => {
  const random = createPrng(seed);
  const nodes = random.range(2, 5);
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const clocks = Object.fromEntries(names.map((name) => [name, random.range(-900, 900)]));
  const called = new Set<string>();
  const loggedOut = new Set<string>();
  const { mesh, calls, restart } = watched(
    { nodes, seed, clocks, keepsNodeIds: random.chance(0.5), ...(seed % 2 && { disks: {} }) },
    ({ session }) => called.add(session),
  );
  const users: { name: string; node: string; chance: number }[] = [];
  const running = (): string[] => mesh.cluster.runs().map(({ machine }) => machine);

  function second(): void {
    for (const user of users) {
      const { name } = user;
      const usable = running().filter((node) => mesh.read(node, name).status === "found");
      if (called.has(sessionIdOf(name))) expect(usable, `${name} at ${mesh.nowMs}`).toEqual([]);
      if (usable.length === 0 || !random.chance(user.chance)) continue;
      if (!usable.includes(user.node) || random.chance(0.1)) user.node = random.pick(usable);
      if (random.chance(0.7)) mesh.touch(user.node, name);
      else mesh.increment(user.node, name, "views");
    }
    mesh.run("1s");
  }
  function arrive(chance: number): string {
    const user = { name: `user${users.length}`, node: random.pick(running()), chance };
    users.push(user);
    mesh.write(user.node, user.name, { name: user.name }, `${random.range(5, 20)}s`);
    return user.name;
  }
  function pass(seconds: number): void {
    for (let left = seconds; left > 0; left--) second();
  }

  for (let round = 0; round < 5; round++) {
    for (const chance of [0, 0.05, 0.2, 0.5, 0.5]) arrive(chance);
    pass(2);
    const node = random.pick(names);
    const side = names.filter((name) => name === node || random.chance(0.2));
    const cut = (): unknown =>
      mesh.partition(
        side,
        names.filter((name) => !side.includes(name)),
      );
    if (random.chance(0.3)) cut();
    const fault = random.pick(["crash", "stop", "none"]);
    if (fault === "crash") mesh.crash(node, { silent: random.chance(0.5) });
    if (fault === "stop") mesh.stop(node);
    if (random.chance(0.6)) cut();
    pass(random.range(0, 5));
    if (fault !== "none") restart(node);
    // With a drain's 25 s, no node is out of reach for `goneAfterMs`.
    pass(random.range(1, 24));
    mesh.heal();
    pass(8);
    const out = arrive(0);
    mesh.destroy(users.at(-1)!.node, out, { regenerated: random.chance(0.5) });
    loggedOut.add(sessionIdOf(out));
    pass(1);
  }
  const last = sessionIdOf(arrive(0.2));
  pass(110);

  expect([...loggedOut].filter((session) => called.has(session))).toEqual([]);
  const ends = calls.map((call) => `${call.run.config.writer} ${call.session} ${call.expiredAtMs}`);
  expect(new Set(ends).size).toBe(ends.length);
  const callers = calls.filter(({ session }) => session === last).map(({ run }) => run.machine);
  expect(callers.toSorted()).toEqual(names);
});
