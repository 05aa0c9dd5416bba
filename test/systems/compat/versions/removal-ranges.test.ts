/** Lists forget their removals, and the previous version still shows no removed element (P11). */
import { createPrng, type Prng } from "@session-mesh/core";
import { type Scenario, scenario, type ScenarioOptions, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { buildPrevious, dialectOf } from "./build-previous.js";

const previous = await buildPrevious();
const OLD = previous && dialectOf(previous);
const SEEDS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 6);

interface Value {
  pages?: { page: number }[];
  flash?: { info?: string[] };
  csrf?: string[];
}

const start = (options: Partial<ScenarioOptions> = {}): Scenario =>
  scenario({ nodes: 3, disks: {}, ...options });

/** Requests to the nodes in turn. The session keeps five pages, three tokens and a flash message. */
function browse(mesh: Scenario, nodes: readonly string[], requests: number): Scenario {
  for (let i = 0; i < requests; i++) {
    const page = mesh.nowMs;
    mesh.change(nodes[i % nodes.length]!, "s", (value: Value) => {
      value.pages = [{ page }, ...(value.pages ?? [])].slice(0, 5);
      value.csrf = [...(value.csrf ?? []), `token-${page}`].slice(-3);
      value.flash = i % 2 === 0 ? { info: ["Saved"] } : {};
    });
    mesh.run("15ms");
  }
  return mesh;
}

function bytesOf(mesh: Scenario): number {
  const { copies } = mesh.cluster.runOn("n1")!.input((replica) => replica.inspect());
  return copies.get(sessionIdOf("s"))!.bytes;
}

function valueOn(mesh: Scenario, node: string): unknown {
  const read = mesh.read(node, "s");
  return read.status === "found" ? read.value : read.status;
}

function startOld(mesh: Scenario, ...nodes: string[]): Scenario {
  for (const node of nodes) {
    mesh.crash(node).cluster.install(node, OLD);
    mesh.restart(node);
  }
  return mesh;
}

test.each([
  ["one node", { nodes: 1 }],
  ["three nodes with disks", { nodes: 3, disks: {} }],
])(
  "11,000 changes on %s take at most 4 KB by default",
  (_, options) => {
    const mesh = scenario(options);
    expect(bytesOf(browse(mesh, mesh.cluster.names, 11_000))).toBeLessThan(4_000);
  },
  600_000,
);

test.each<[string, ScenarioOptions]>([
  ["one node with a disk", { nodes: 1, disks: {} }],
  ["two nodes without disks", { nodes: 2, keepsNodeIds: false }],
  ["three nodes with disks", { nodes: 3, disks: {}, keepsNodeIds: false }],
  ["three nodes whose disks lag", { nodes: 3, disks: { durability: "memory" } }],
])("a restart of %s adds at most 80 bytes", (_, options) => {
  const mesh = scenario(options);
  const { names } = mesh.cluster;
  const bytesAfter = (restarts: number): number => {
    for (let i = 0; i < restarts; i++) {
      mesh.deploy(names[i % names.length]!);
      browse(mesh.run("2s"), names, 30);
    }
    return bytesOf(mesh);
  };
  const before = bytesAfter(6);
  expect((bytesAfter(30) - before) / 30).toBeLessThanOrEqual(80);
});

test("lists stay small when the session is packed between requests", () => {
  const mesh = start({ limits: { hotSessionsMax: 1 } });
  for (let i = 0; i < 200; i++) browse(mesh, ["n1"], 1).write("n1", "other", { i });
  expect(bytesOf(mesh)).toBeLessThan(2_000);
});

test("lists stay small when every request starts before the last one is acknowledged", () => {
  expect(bytesOf(browse(start({ network: { latencyMs: 20 } }), ["n1"], 300))).toBeLessThan(4_000);
});

test("lists stop growing again after a peer has fallen out of the change log", () => {
  const limits = { changeLogEntriesMax: 4, pushWindowBytesMax: 200 };
  const mesh = browse(start({ limits }), ["n1"], 20).settle();
  mesh
    .pause("n3")
    .write("n1", "other", { text: "x".repeat(300) })
    .run("5ms");
  browse(mesh, ["n1"], 10).resume("n3").settle();
  for (let i = 0; i < 100; i++) browse(mesh, ["n1"], 1).run("30ms");
  expect(bytesOf(mesh)).toBeLessThan(2_000);
});

// The tests below need the previous version in the repository's history.

test.skipIf(!OLD).each<[string, "drain" | "crash", Partial<ScenarioOptions>]>([
  ["disks", "drain", { disks: {} }],
  ["disks", "crash", { disks: {} }],
  ["disks that lag", "drain", { disks: { durability: "memory" } }],
  ["no disks", "drain", {}],
])(
  "a rolling deploy of the previous version under load shows no removed element (%s, %s)",
  (_, end, options) => {
    const mesh = scenario({ nodes: 3, keepsNodeIds: false, version: OLD!, ...options });
    const { cluster } = mesh;
    browse(mesh, cluster.names, 30);
    for (const dialect of [undefined, OLD, undefined, OLD]) {
      for (const node of cluster.names) {
        const others = cluster.names.filter((name) => name !== node);
        if (end === "drain") cluster.drain(node);
        else mesh.crash(node);
        while (cluster.runOn(node)) browse(mesh, others, 2);
        browse(mesh, others, 20).cluster.install(node, dialect);
        browse(mesh.restart(node), others, 20).settle();
        expect(valueOn(mesh, node)).toEqual(valueOn(mesh, others[0]!));
        browse(mesh, cluster.names, 12);
      }
    }
  },
);

function strike(mesh: Scenario, random: Prng): void {
  const { cluster } = mesh;
  const node = random.pick(cluster.names);
  const others = cluster.names.filter((name) => name !== node);
  const heal = (): void => {
    mesh.heal();
    for (const name of cluster.names) {
      if (cluster.installed(name)) mesh.crash(name).cluster.install(name, undefined);
      if (!cluster.runOn(name)) mesh.restart(name);
    }
  };
  random.pick([
    heal,
    heal,
    heal,
    () => cluster.drain(node),
    () => mesh.crash(node, { silent: random.chance(0.5) }),
    () => startOld(mesh, node),
    () => mesh.partition([node], others),
    () => mesh.cut(node, random.pick(others)),
    () => mesh.reset(node, random.pick(others)),
    () => mesh.crash(node).cluster.diskOf(node)!.replace(new Map()),
  ])();
  mesh.run(random.pick(["1ms", "2s", "30s"] as const));
}

test.skipIf(!OLD).each(Array.from({ length: SEEDS }, (_, i) => i + 1))(
  "the previous version shows the same session on every disk that a process left (seed %i)",
  (seed) => {
    const random = createPrng(seed);
    const limits = { goneAfterMs: 15_000, listRemovalsMax: 1 };
    const mesh = start({ seed, limits, version: OLD!, keepsNodeIds: random.chance(0.5) });
    const { cluster } = mesh;
    const backups = [cluster.diskOf("n1")!.image()];
    cluster.onEnd(({ machine }) => backups.push(cluster.diskOf(machine)!.image()));
    browse(mesh, cluster.names, 30);
    for (let fault = 0; fault < 10; fault++) {
      strike(mesh, random);
      for (let i = 0; i < 40; i++) {
        const node = random.pick(cluster.names);
        if (!cluster.runOn(node) || valueOn(mesh, node) === "absent") continue;
        if (random.chance(0.2)) mesh.change(node, "s", (value: Value) => value.pages?.reverse());
        browse(mesh, [node], 1);
      }
    }
    const outdated = [...backups];
    startOld(mesh.heal(), ...cluster.names).settle({ within: "60s" });
    for (const backup of outdated) {
      mesh.crash("n3").cluster.diskOf("n3")!.replace(backup);
      mesh.restart("n3").settle({ within: "60s" });
    }
    // A current node shows what ranges remove, in case all older ones are wrong alike.
    mesh.crash("n1").cluster.install("n1", undefined);
    mesh.restart("n1").settle({ within: "60s" });
  },
);
