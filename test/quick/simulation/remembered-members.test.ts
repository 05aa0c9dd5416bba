/**
 * P9 after a power cut: a node asks the members that it has stored, and gives up on those that do
 * not return.
 */
import { scenario, type Scenario } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";

const NAMES = ["n1", "n2", "n3"];

type Options = Omit<Parameters<typeof scenario>[0], "nodes">;

/** Nodes with disks, of which none but n1 and n2 is a seed. */
function begin(options: Options = {}): Scenario {
  const limits = { goneAfterMs: 60_000 };
  return scenario({ nodes: 3, disks: {}, seedsMax: 1, limits, ...options });
}

/** The power of all is cut after n3 alone has written a session; n1 and n2 are back. */
function cutWithLoneCopy(options: Options = {}): Scenario {
  const script = begin(options).partition(["n1", "n2"], ["n3"]);
  script.write("n3", "ada", { cart: ["book"] }).run("1s");
  for (const name of NAMES) script.crash(name, { silent: true });
  return script.heal().restart("n1").restart("n2").run("5s");
}

const stateOf = (script: Scenario, from: string, node: string): string | undefined =>
  script.status(from).members.find((member) => member.node === node)?.state;

describe("P9: the first nodes to restart after a cluster-wide power cut", () => {
  test("do not report a session absent when it is on a non-seed member's disk", () => {
    const script = cutWithLoneCopy();
    expect(script.pull("n1", "ada")).toBe("unknown");
    expect(script.pull("n2", "ada")).toBe("unknown");
    script.restart("n3").run("1s");
    expect(script.pull("n1", "ada")).toBe("found");
    expect(script.pull("n2", "bob")).toBe("absent");
  });

  test("reconnect by remembered address when neither node is the other's seed", () => {
    const script = begin();
    for (const name of NAMES) script.crash(name, { silent: true });
    script.run("1s").restart("n2").restart("n3").run("6s");
    expect(stateOf(script, "n2", "n3")).toBe("alive");
  });

  test("share the expected members with a node that joins without a disk", () => {
    const script = cutWithLoneCopy().crash("n1");
    script.cluster.diskOf("n1")!.replace(new Map());
    script.restart("n1").run("1s");
    expect(script.pull("n1", "ada")).toBe("unknown");
  });

  test("P12: ignore and report a damaged member record", () => {
    const script = begin();
    for (const name of NAMES) script.crash(name, { silent: true });
    script.cluster.diskOf("n1")!.checkpoint([1, 2]);
    expect(script.cluster.diskOf("n1")!.tear(1)).toBe(1);
    script.run("1s").restart("n1").run("1s");
    expect(script.status("n1").members.map(({ node }) => node)).toEqual(["n1"]);
    const restored = script.events.find(({ event }) => event.type === "restored");
    expect(restored?.event).toMatchObject({ damaged: 1, sessions: 0 });
  });
});

describe("members that will not return", () => {
  test("a member is dropped after the maximum downtime", () => {
    const script = cutWithLoneCopy().run("50s");
    expect(script.pull("n1", "bob")).toBe("unknown");
    script.run("10s");
    expect(script.pull("n1", "bob")).toBe("absent");
    expect(script.pull("n2", "bob")).toBe("absent");
  });

  test("a member that left is not remembered", () => {
    const script = begin();
    script.cluster.drain("n3");
    script.run("3s");
    for (const name of ["n1", "n2"]) script.crash(name, { silent: true });
    script.run("1s").restart("n1").restart("n2").run("3s");
    expect(script.pull("n1", "bob")).toBe("absent");
  });

  test.each(["10s", "10m"] as const)(
    "a member that left %s ago, while this node was down, is not awaited",
    (ago) => {
      const script = begin().crash("n1");
      script.cluster.drain("n3");
      script.run(ago).restart("n1").run("3s");
      expect(script.pull("n1", "bob")).toBe("absent");
      expect(script.pull("n2", "bob")).toBe("absent");
      expect(stateOf(script, "n2", "n3")).toBe(ago === "10s" ? "left" : undefined);
    },
  );

  test("members replaced by new names at the same addresses are not awaited", () => {
    const script = begin({ keepsNodeIds: false });
    for (const name of NAMES) script.crash(name, { silent: true });
    for (const name of NAMES) script.restart(name);
    script.run("3s");
    for (const name of NAMES) expect(script.pull(name, "bob")).toBe("absent");
  });
});

test.each(["4s", "20s"] as const)(
  "P9: a node that stalls for %s after its start is not ready before it has met its peer",
  (stall) => {
    const mesh = scenario({ nodes: 2, disks: {}, seeding: "first" }).run("1s").crash("n1");
    mesh.write("n2", "ada", { n: 1 }).partition(["n1"], ["n2"]).run("1s");
    mesh.restart("n1").run("10ms").pause("n1").run(stall).resume("n1").run("300ms");
    expect(mesh.status("n1").filling.isFilled).toBe(false);
    mesh.heal().untilReady("n1").expect("n1", "ada", { n: 1 });
  },
);
