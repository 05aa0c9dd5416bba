/** What happens when nodes go, in order or without a word, and when they come back. */
import type { Script } from "./script.js";

/** Crashes and deploys. */
export const DEPLOYS: readonly Script[] = [
  {
    name: "P1: a node crashes right after an acknowledgement, and nothing is lost",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      for (const acks of [1, 2, "all"] as const) {
        mesh.write("n1", `with ${acks}`, { user: "ada" });
        mesh.that(`${acks} acknowledged`, !mesh.acks("n1", acks).degraded);
      }
      mesh.crash("n1", { silent: true, lossy: true }).run("1s");
      mesh.settle({ among: ["n2", "n3"], within: "30s" });
      for (const acks of [1, 2, "all"]) mesh.expect("n2", `with ${acks}`, { user: "ada" });
    },
  },
  {
    name: "P1: without live peers a write is reported as degraded, and later writes do not wait again",
    play: (begin) => {
      const mesh = begin({ nodes: 2 }).pause("n2").write("n1", "ada", { n: 1 });
      const startedAtMs = mesh.nowMs;
      const { acks, degraded } = mesh.acks("n1", 1);
      mesh.that("nobody acknowledged", acks === 0 && degraded);
      mesh.that("it took no longer than the deadline", mesh.nowMs - startedAtMs < 120);
      const againAtMs = mesh.nowMs;
      mesh.that("nobody does", mesh.write("n1", "ada", { n: 2 }).acks("n1", 1).degraded);
      mesh.that("n2 was not waited for again", mesh.nowMs - againAtMs < 5);
      mesh.resume("n2").run("1s").write("n1", "ada", { n: 3 });
      mesh.that("n2 acknowledges again", mesh.acks("n1", 1).acks === 1);
    },
  },
  {
    name: "P7: a rolling deploy of all nodes loses nothing",
    play: (begin) => {
      const mesh = begin({ nodes: 3, keepsNodeIds: false });
      for (let i = 0; i < 50; i++) mesh.write(`n${(i % 3) + 1}`, `s${i}`, { i });
      mesh.destroy("n1", "s0");
      for (const node of ["n1", "n2", "n3"]) {
        const { confirmed, peers, soleHeldCount } = mesh.deploy(node);
        mesh.that(`two hold all of ${node}`, confirmed && peers === 2 && soleHeldCount === 0);
        mesh.write(node, "s1", { [node]: "new" });
      }
      mesh.settle({ within: "15s" }).expectEverywhere("s0", "destroyed");
      for (let i = 2; i < 50; i++) mesh.expectEverywhere(`s${i}`, { i });
      mesh.expectEverywhere("s1", { i: 1, n1: "new", n2: "new", n3: "new" });
    },
  },
  {
    name: "P7: the last node stops, and reports how many sessions only it had",
    play: (begin) => {
      const mesh = begin({ nodes: 2 }).crash("n2").run("10s");
      mesh.write("n1", "ada", {}).write("n1", "bob", {});
      const { confirmed, peers, soleHeldCount } = mesh.deploy("n1");
      mesh.that("nobody confirmed", !confirmed && peers === 0);
      mesh.that("it alone held two sessions", soleHeldCount === 2);
    },
  },
  {
    name: "P7: a stopping node does not rely on a confirmation from before its peer restarted",
    play: (begin) => {
      const mesh = begin({ nodes: 3 })
        .cut("n3", "n1")
        .write("n3", "ada", { cart: ["tea"] });
      mesh.that("n2 alone has what ada wrote", mesh.acks("n3", 1).acks === 1);
      mesh.cluster.deploy("n3", { downMs: 60_000 });
      // n3 no longer reaches n2, and learns from n1 that n2 has restarted empty.
      mesh.run("50ms").partition(["n2"], ["n3"]).crash("n2", { silent: true }).restart("n2");
      mesh.run("500ms").reset("n1", "n3").run("100ms");
      mesh
        .that("n3 stays", mesh.cluster.runOn("n3") !== undefined)
        .heal()
        .run("5s");
      mesh.that("n3 has gone", !mesh.cluster.runOn("n3"));
      mesh.expect("n1", "ada", { cart: ["tea"] }).expect("n2", "ada", { cart: ["tea"] });
    },
  },
  {
    name: "P7: writes during a shutdown reach the other nodes before the node exits",
    play: (begin) => {
      // Small chunks make the transfer outlast the running audit.
      const limits = { pushWindowBytesMax: 300, pushBatchBytesMax: 300 };
      const mesh = begin({ nodes: 3, limits, network: { latencyMs: 20 } }).run("1s");
      mesh.cluster.deploy("n1", { downMs: 60_000 });
      mesh.run("45ms");
      for (let i = 0; i < 30; i++) mesh.write("n1", `late ${i}`, { i });
      mesh.run("10s").that("n1 has gone", !mesh.cluster.runOn("n1"));
      for (let i = 0; i < 30; i++) mesh.expect("n2", `late ${i}`, { i });
    },
  },
  {
    name: "P7: an acknowledgement from a node that is shutting down does not count",
    play: (begin) => {
      const mesh = begin({ nodes: 2 }).run("1s");
      mesh.cluster.deploy("n2", { downMs: 60_000 });
      mesh.that("nobody counts", mesh.write("n1", "ada", {}).acks("n1", 1).degraded);
    },
  },
  {
    name: "P9: an empty node joins, and serves while it loads the sessions",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      for (let i = 0; i < 200; i++) mesh.write("n1", `s${i}`, { i });
      mesh.settle().crash("n3").run("5s").write("n1", "late", {}).restart("n3").run("400ms");
      mesh.that("n3 finds what it is asked for", mesh.pull("n3", "s150") === "found");
      mesh.expect("n3", "s150", { i: 150 }).settle({ within: "10s" });
      mesh.expect("n3", "s199", { i: 199 }).expect("n3", "late", {});
    },
  },
];
