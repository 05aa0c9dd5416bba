/** What users see on their next request in typically configured clusters. */
import { isSafeEnd, type Scenario } from "@session-mesh/sim";
import type { Script } from "./script.js";

/** How many sessions there are where many must move. */
const MANY = 300;

/** As many sessions as a node does not give another one at once. */
function writeMany(mesh: Scenario, node: string): void {
  for (let i = 0; i < MANY; i++) mesh.write(node, `s${i}`, { i, blob: "x".repeat(2_000) });
}

/** How many of them a node finds. */
function foundOn(mesh: Scenario, node: string): number {
  const names = Array.from({ length: MANY }, (_, i) => `s${i}`);
  return names.filter((name) => mesh.read(node, name).status === "found").length;
}

/** Users and their cookies. */
export const VISITORS: readonly Script[] = [
  {
    name: "P9, P7: the only seed is deployed, and its users stay logged in",
    play: (begin) => {
      const mesh = begin({ nodes: 3, seeding: "first" }).write("n2", "ada", { user: "ada" });
      mesh.settle().that("its drain is confirmed", mesh.stop("n1")[0]?.confirmed === true);
      mesh.run("2s").restart("n1");
      mesh.that("n1 finds ada at once", mesh.visit("n1", "ada", { back: 1 }) === "found");
      mesh.settle().expectEverywhere("ada", { user: "ada", back: 1 });
    },
  },
  {
    name: "P7, P9: nodes that all use the first one as their seed are deployed one after the other",
    play: (begin) => {
      const mesh = begin({ nodes: 3, seeding: "first" }).write("n1", "ada", { user: "ada" });
      mesh.write("n1", "bob", {}).settle();
      for (const node of ["n1", "n2", "n3"]) {
        mesh.stop(node);
        mesh.run("500ms").restart(node).untilReady(node);
        mesh.that(`${node} knows ada`, mesh.visit(node, "ada", { [node]: 1 }) === "found");
        if (node === "n1") mesh.destroy(node, "bob");
      }
      mesh.settle().expectEverywhere("ada", { user: "ada", n1: 1, n2: 1, n3: 1 });
      mesh.expectEverywhere("bob", "destroyed");
    },
  },
  {
    name: "P9: an old cookie is recognized as expired while a machine is down",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      const bornAtMs = mesh.cluster.runOn("n1")?.wallMs() ?? 0;
      mesh.run("5m").crash("n2", { silent: true }).run("10s");
      mesh.that("it is absent", mesh.visit("n1", "ada", {}, { bornAtMs }) === "absent");
    },
  },
  {
    name: "P9: a visitor whose id has no creation time keeps the new session's data while a machine is down",
    play: (begin) => {
      const mesh = begin({ nodes: 3 }).crash("n2", { silent: true }).run("10s");
      mesh.that("it is unknown", mesh.visit("n1", "ada", { tea: 1 }) === "unknown").run("1s");
      mesh.that("the next node has it", mesh.visit("n3", "ada", { milk: 1 }) === "found");
      mesh.run("1s").expect("n1", "ada", { tea: 1, milk: 1 }).restart("n2").settle();
      mesh.expectEverywhere("ada", { tea: 1, milk: 1 });
    },
  },
  {
    name: "P9, P1: a restarted node is ready only once it has the sessions of the last other node",
    play: (begin) => {
      const network = { bytesPerMs: 400 };
      const mesh = begin({ nodes: 2, network });
      writeMany(mesh, "n2");
      mesh.settle().stop("n1");
      mesh.run("1s").restart("n1").untilReady("n1").crash("n2");
      mesh.that("n1 has all sessions", foundOn(mesh, "n1") === MANY);
    },
  },
  {
    name: "P4, P9: the clocks of two nodes disagree, and one of them continues to serve",
    play: (begin) => {
      const mesh = begin({ nodes: 2 }).write("n1", "ada", { user: "ada" }).settle();
      mesh.clock("n2", "3m").run("10s");
      const ready = ["n1", "n2"].filter((node) => mesh.isReady(node));
      mesh.that("one of them is ready", ready.length === 1);
      mesh.expectEverywhere("ada", { user: "ada" });
    },
  },
  {
    name: "P10, P7: all nodes with storage stop at the same time, lose nothing, and report that",
    play: (begin) => {
      const mesh = begin({ nodes: 3, disks: {} });
      for (const node of ["n1", "n2", "n3"]) mesh.write(node, `of ${node}`, { user: "ada" });
      const outcomes = mesh.stop("n1", "n2", "n3");
      mesh.that("none reports a loss", outcomes.every(isSafeEnd));
      mesh.run("10s").restart("n3").restart("n1").restart("n2").settle();
      for (const node of ["n1", "n2", "n3"]) mesh.expectEverywhere(`of ${node}`, { user: "ada" });
    },
  },
];
