/** Requests whose saves cross, and the repairs that follow. */
import type { Scenario, ScenarioOptions } from "@session-mesh/sim";
import type { Handler, Live } from "../../kit/races.js";
import type { Script, StartCluster } from "./script.js";

const USER = { id: 7, token: 0 };

const switchTo =
  (org: number): Handler =>
  (s) =>
    Object.assign(s, { org, role: "guest" });
const promote: Handler = (s) => s.org === 0 && (s.role = "admin");

/** Serves a whole request at once, and lets a millisecond pass. */
function serve(mesh: Scenario, node: string, handler: Handler): void {
  const request = mesh.request(node, "ada");
  handler(request.session as Live);
  request.save();
  mesh.run("1ms");
}

/** Three nodes, whose messages take 50 ms, with one session. */
function site(begin: StartCluster, session: Live, options: Partial<ScenarioOptions> = {}) {
  const network = { latencyMs: 50, jitterMs: 0 };
  const mesh = begin({ nodes: 3, network, ...options }).write("n1", "ada", session);
  return mesh.settle().run("1s");
}

const commitsOf = ({ events }: Scenario): number =>
  events.filter(({ event }) => event.type === "session-committed").length;

/** n1 and n2 refresh the user at once, and n1's repair is on its way when this returns. */
function crossRefreshes(mesh: Scenario, user: (token: number) => unknown): void {
  const before = commitsOf(mesh);
  serve(mesh, "n1", (s) => s.user && Object.assign(s, { user: user(1), theme: "dark" }));
  mesh.run("10ms");
  serve(mesh, "n2", (s) => s.user && (s.user = user(2)));
  mesh.run("60ms").that("n1 has repaired", commitsOf(mesh) === before + 3);
}

export const OVERLAPS: readonly Script[] = [
  {
    name: "M16, M17: a promotion that crosses a switch is undone by one repair",
    play: (begin) => {
      const mesh = site(begin, { org: 0, role: "guest" });
      serve(mesh, "n1", switchTo(2));
      serve(mesh, "n2", promote);
      mesh.run("60s").expectEverywhere("ada", { org: 2, role: "guest" });
      mesh.that("there was one repair", commitsOf(mesh) === 4);
    },
  },
  {
    name: "M17: a switch is repaired after a partition, also from a whole copy",
    play: (begin) => {
      for (const limits of [{}, { changeLogBytesMax: 1 }]) {
        const mesh = site(begin, { org: 0, role: "guest" }, { limits });
        mesh.partition(["n1"], ["n2", "n3"]).run("10s");
        serve(mesh, "n1", switchTo(2));
        serve(mesh, "n2", promote);
        mesh.run("60s").heal().run("60s").settle();
        mesh.expectEverywhere("ada", { org: 2, role: "guest" });
      }
    },
  },
  {
    name: "M17: a later switch on the other side of a partition stays, with what follows it",
    play: (begin) => {
      const mesh = site(begin, { org: 0, role: "guest" }).partition(["n1"], ["n2", "n3"]);
      serve(mesh.run("10s"), "n1", switchTo(2));
      serve(mesh, "n2", switchTo(3));
      serve(mesh, "n2", (s) => (s.role = `owner of ${s.org}`));
      mesh.heal().run("60s").expectEverywhere("ada", { org: 3, role: "owner of 3" });
    },
  },
  {
    name: "M18: a repair does not undo a logout whose node then crashes",
    play: (begin) => {
      for (const user of [
        (token: number) => ({ ...USER, token }),
        (token: number) => `t${token}`,
      ]) {
        const mesh = site(begin, { user: user(0) });
        crossRefreshes(mesh, user);
        serve(mesh, "n2", (s) => delete s.user);
        mesh.run("5ms").crash("n2").run("5s").restart("n2").run("30s");
        mesh.expectEverywhere("ada", { theme: "dark" });
      }
    },
  },
  {
    name: "M18: a repair does not undo a logout that was made before it",
    play: (begin) => {
      const mesh = site(begin, { user: "t0" });
      serve(mesh, "n1", (s) => s.user && Object.assign(s, { user: "t1", theme: "dark" }));
      serve(mesh, "n2", (s) => s.user && (s.user = "t2"));
      serve(mesh.run("20ms"), "n2", (s) => delete s.user);
      mesh.run("30s").expectEverywhere("ada", { theme: "dark" });
      mesh.that("n1 has repaired", commitsOf(mesh) > 4);
    },
  },
  {
    name: "M9: a repair does not bring back a destroyed session",
    play: (begin) => {
      const mesh = site(begin, { user: USER });
      crossRefreshes(mesh, (token) => ({ ...USER, token }));
      mesh.destroy("n2", "ada").run("30s").expectEverywhere("ada", "destroyed");
    },
  },
  {
    name: "M18: a login that follows a logout on both sides of a partition stays",
    play: (begin) => {
      const mesh = site(begin, { user: USER }).partition(["n1"], ["n2", "n3"]).run("10s");
      serve(mesh, "n1", (s) => delete s.user);
      serve(mesh, "n2", (s) => delete s.user);
      serve(mesh, "n2", (s) => (s.user = { id: 8, token: 0 }));
      mesh
        .heal()
        .run("60s")
        .expectEverywhere("ada", { user: { id: 8, token: 0 } });
    },
  },
  {
    name: "M17, P4: a repair does not renew its session",
    play: (begin) => {
      const mesh = begin({ nodes: 2 })
        .write("n1", "ada", { org: 0, role: "guest" }, "10m")
        .settle();
      mesh.partition(["n1"], ["n2"]).run("10s");
      serve(mesh, "n1", switchTo(2));
      serve(mesh, "n2", promote);
      mesh.run("8m").heal().run("1m").expectEverywhere("ada", { org: 2, role: "guest" });
      mesh.run("2m").that("it has expired", mesh.read("n1", "ada").status !== "found");
    },
  },
];
