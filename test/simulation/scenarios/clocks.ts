/** What happens when the clocks of machines do not agree. */
import type { Script } from "./script.js";

export const CLOCKS: readonly Script[] = [
  {
    name: "M2: a write supersedes the value it has read, although that was written by a clock 10 min ahead",
    play: (begin) => {
      const mesh = begin({ nodes: 3, clocks: { n1: 600_000 } });
      mesh.write("n1", "ada", { colour: "red" }).settle();
      mesh.write("n2", "ada", { colour: "blue" }).settle();
      mesh.expectEverywhere("ada", { colour: "blue" });
      mesh.write("n3", "ada", { colour: "green" }).settle();
      mesh.expectEverywhere("ada", { colour: "green" }).run("5s");
      mesh.that("n1 knows that its clock is wrong", !mesh.status("n1").isClockSafe);
      mesh.that("n2 knows that its own is not", mesh.status("n2").isClockSafe);
      const told = mesh.events.filter(({ event }) => event.type === "clock-offset");
      mesh.that("n1 says so, once, and nobody else", told.map(({ node }) => node).join() === "n1");
    },
  },
  {
    name: "P4: a clock is set an hour ahead, and no session ends",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      mesh.write("n1", "ada", { user: "ada" }, "60s").settle();
      mesh.clock("n1", "1h").expect("n1", "ada", { user: "ada" }).run("30s");
      mesh.expect("n1", "ada", { user: "ada" }).run("34s").expectEverywhere("ada", "expired");
    },
  },
  {
    name: "P4: two clocks disagree, and no session is deleted that is live by one of them",
    play: (begin) => {
      const mesh = begin({ nodes: 2 });
      mesh.write("n1", "ada", { user: "ada" }, "20m").settle();
      // Both go by the clock that has not leapt.
      mesh.clock("n2", "1h").run("2m").expectEverywhere("ada", { user: "ada" });
      mesh.clock("n2", "0ms").clock("n1", "1h").run("2m").expectEverywhere("ada", { user: "ada" });
      mesh.that("only n1 is not ready", !mesh.isReady("n1") && mesh.isReady("n2"));
      // Once the leap is long past, they go by the node that served first.
      mesh.run("9m").expectEverywhere("ada", "expired");
      mesh.clock("n1", "0ms").run("5s").expectEverywhere("ada", { user: "ada" });
    },
  },
  {
    name: "M2: a node whose clock is 25 h ahead is refused, and learns why",
    play: (begin) => {
      const mesh = begin({ nodes: 3, clocks: { n1: 25 * 3_600_000 } });
      mesh.write("n1", "ada", {}).write("n2", "bob", {}).run("30s");
      const { refusals } = mesh.status("n1");
      const isTold = refusals.some(({ code, byPeer }) => code === "clock" && byPeer);
      mesh.that("n1 is told that its clock is why", isTold);
      mesh.expect("n2", "ada", "absent").expect("n3", "bob", {});
    },
  },
  {
    name: "M2: a node whose clock jumps 25 h ahead writes with the time of the others",
    play: (begin) => {
      const mesh = begin({ nodes: 3 });
      mesh.clock("n1", "25h").write("n1", "ada", { by: "n1" }).run("10s");
      mesh.expect("n2", "ada", { by: "n1" }).write("n2", "ada", { by: "n2" }).run("10s");
      mesh.expect("n3", "ada", { by: "n2" });
      mesh.crash("n1").clock("n1", "0ms").restart("n1").settle();
      mesh.expectEverywhere("ada", { by: "n2" });
      mesh.that("nobody refuses n1", mesh.status("n1").refusals.length === 0);
      mesh.that("n2 refuses nobody", mesh.status("n2").refusals.length === 0);
    },
  },
];
