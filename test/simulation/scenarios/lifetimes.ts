/** How sessions end: idle, too old, logged out, or refused for want of room. */
import type { Script } from "./script.js";

export const LIFETIMES: readonly Script[] = [
  {
    name: "P4: a session expires on all nodes at the same time, although their clocks differ",
    play: (begin) => {
      const mesh = begin({ nodes: 3, clocks: { n1: -20_000, n3: 20_000 } });
      mesh.write("n1", "ada", { user: "ada" }, "60s").settle().run("50s");
      mesh.expectEverywhere("ada", { user: "ada" }).touch("n2", "ada").run("50s");
      mesh.expectEverywhere("ada", { user: "ada" }).run("15s").expectEverywhere("ada", "expired");
    },
  },
  {
    name: "P4: a touch on the other side of a cut revives a session that looked expired",
    play: (begin) => {
      const mesh = begin({ nodes: 3 }).write("n1", "ada", { user: "ada" }, "60s").settle();
      mesh.partition(["n1"], ["n2", "n3"]);
      for (let i = 0; i < 6; i++) mesh.run("30s").touch("n2", "ada");
      mesh.expect("n1", "ada", "expired").heal().settle({ within: "15s" });
      mesh.expectEverywhere("ada", { user: "ada" });
    },
  },
  {
    name: "P4: an expired session is deleted on all nodes, and not sent around again",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      for (let i = 0; i < 10; i++) mesh.write("n1", `s${i}`, {}, "60s");
      mesh.settle().run("10m");
      for (const node of ["n1", "n2", "n3"]) {
        const { hot, cold } = mesh.status(node).sessions;
        mesh.that(`${node} holds nothing`, hot + cold === 0);
      }
      const moved = mesh.events.filter(({ event }) => {
        return event.type === "session-integrated" && event.path === "audit";
      });
      mesh.that("hardly any was sent once more", moved.length < 20);
    },
  },
  {
    name: "P4: an expired session is kept while the other side of a cut may still use it",
    play: (begin) => {
      const mesh = begin({ nodes: 3 }).write("n1", "ada", {}, "60s").settle();
      mesh.partition(["n1", "n2"], ["n3"]).write("n1", "ada", { alone: true });
      for (let i = 0; i < 10; i++) mesh.run("30s").touch("n3", "ada");
      mesh.expect("n1", "ada", "expired").heal().settle({ within: "15s" });
      mesh.expectEverywhere("ada", { alone: true });
    },
  },
  {
    name: "P4: a reused session id shows nothing of the expired session",
    play: (begin) => {
      const mesh = begin({ nodes: 3 }).write("n1", "ada", { user: "ada" }, "60s").settle();
      mesh.write("n2", "ada", { cart: 7 }).settle().run("10m").expectEverywhere("ada", "absent");
      mesh.write("n1", "ada", { guest: 1 }).settle().write("n2", "ada", { visits: 1 }).settle();
      mesh.deploy("n3");
      mesh.settle().expectEverywhere("ada", { guest: 1, visits: 1 });
    },
  },
  {
    name: "P4: a node that was suspended does not bring back an expired session under a reused id",
    play: (begin) => {
      // The others keep their expired copies if n3 may lack the last write, and drop them if not.
      for (const [quiet, copy] of [
        ["0s", "expired"],
        ["100s", "absent"],
      ] as const) {
        const mesh = begin({ nodes: 3 }).write("n1", "ada", { user: "ada" }, "120s").settle();
        mesh.run(quiet).pause("n3").run("15m").expect("n1", "ada", copy);
        mesh.write("n1", "ada", { guest: 1 }).write("n2", "ada", { visits: 1 }).resume("n3");
        mesh.settle({ within: "60s" }).expectEverywhere("ada", { guest: 1, visits: 1 });
      }
    },
  },
  {
    name: "P3: a logout is remembered longer than any copy of the session exists",
    play: (begin) => {
      const mesh = begin({ nodes: 2, limits: { absoluteMs: 3_600_000 } });
      mesh.partition(["n1"], ["n2"]).run("5s").write("n1", "ada", {});
      mesh.run("30m").destroy("n2", "ada").run("25m").heal().settle({ within: "30s" });
      mesh.expectEverywhere("ada", "destroyed").run("2h").expectEverywhere("ada", "absent");
      mesh.that("no tombstone is left", mesh.status("n1").sessions.tombstones === 0);
    },
  },
  {
    name: "P3: a logout on a node without the session lasts as long as its last copy",
    play: (begin) => {
      const limits = { goneAfterMs: 7_200_000, changeLogEntriesMax: 4 };
      const mesh = begin({ nodes: 3, limits }).write("n1", "ada", {}).write("n1", "bob", {});
      mesh.settle().partition(["n1"], ["n2"], ["n3"]).crash("n2").restart("n2").run("5s");
      // As far as n2 can know they are over soon.
      const soon = { absoluteExpiresAtMs: (mesh.cluster.runOn("n2")?.wallMs() ?? 0) + 60_000 };
      mesh.destroy("n1", "bob").destroy("n2", "ada", soon).destroy("n2", "bob", soon);
      mesh.heal().partition(["n1", "n2"], ["n3"]).run("5s");
      for (const node of ["n1", "n2"]) for (let i = 0; i < 9; i++) mesh.write(node, "eve", { i });
      mesh.run("30m").heal().settle({ within: "30s" });
      mesh.expectEverywhere("ada", "destroyed").expectEverywhere("bob", "destroyed");
    },
  },
  {
    name: "P3: a logout holds although a node whose clock is behind still has a copy",
    play: (begin) => {
      const mesh = begin({ nodes: 2, limits: { absoluteMs: 300_000 }, clocks: { n2: -50_000 } });
      mesh.write("n1", "ada", {}).settle().partition(["n1"], ["n2"]).run("5s");
      mesh.destroy("n1", "ada").run("290s").heal().run("1s").expect("n1", "ada", "destroyed");
    },
  },
  {
    name: "P14: at sessionsMax creating fails, while writes and changes from other nodes are accepted",
    play: (begin) => {
      const mesh = begin({ nodes: 2, limits: { sessionsMax: 2 } }).partition(["n1"], ["n2"]);
      mesh.write("n1", "ada", {}).write("n1", "bob", {}).write("n1", "eve", {});
      mesh.that("there is no room for eve", mesh.last.status === "full");
      mesh.write("n1", "ada", { more: 1 });
      mesh.that("ada may write", mesh.last.status === "committed");
      mesh.write("n2", "joe", {}).heal().settle({ within: "15s" });
      mesh.expectEverywhere("ada", { more: 1 }).expectEverywhere("joe", {});
      mesh.destroy("n2", "ada").destroy("n2", "bob").settle().write("n1", "eve", { ok: true });
      mesh.that("there is room for eve", mesh.last.status === "committed");
    },
  },
  {
    name: "P1: a second process with the same name does not confirm writes for a node behind a cut",
    play: (begin) => {
      const limits = { clockMarginMs: 200, collectIntervalMs: 200, goneAfterMs: 60_000 };
      const mesh = begin({ nodes: 2, limits });
      mesh.write("n1", "ada", { user: "ada" }, "3s").settle().write("n2", "ada", { cart: "" });
      mesh.settle().partition(["n1"], ["n2"]).write("n2", "ada", { cart: "tea" });
      for (let second = 0; second < 12; second++) {
        if (second === 4) {
          mesh.cluster.add("twin", {}, "n1");
          mesh.partition(["n1"], ["twin"]).restart("twin");
        }
        mesh.touch("n1", "ada").run("1s");
      }
      mesh.crash("twin").cluster.remove("twin");
      mesh.heal().settle().expectEverywhere("ada", { user: "ada", cart: "tea" });
    },
  },
];
