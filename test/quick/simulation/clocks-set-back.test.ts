/** Clocks go back while the proofs of deleted keys exceed their budget. */
import type { LocalCommit } from "@session-mesh/core";
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";

const SET = { kind: "begin", endsEarlier: true } as const;
const DEL = { kind: "delete", keptUntilMs: 2 ** 42 } as const;

const keysOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, i) => `${prefix} ${i}`);

const EARLIER = keysOf("session", 20);
const LATER = keysOf("lock", 100);

function commit(
  mesh: Scenario,
  keys: string[],
  generation: LocalCommit["generation"],
  node = "n1",
): void {
  for (const key of keys) {
    const change = { operations: [], generation, birth: {} };
    mesh.cluster.runOn(node)!.input((replica) => replica.commit(sessionIdOf(key), change));
  }
  mesh.run("3s");
}

/** The keys' copies on all nodes. */
function copiesOf(mesh: Scenario, keys: string[]) {
  return mesh.cluster
    .runs()
    .flatMap(({ replica }) => keys.map((key) => replica.get(sessionIdOf(key), "envelope")))
    .filter((copy) => copy.status === "held");
}

function deleteAroundLeap(wrong: string[], seconds: number): Scenario {
  const limits = { sessionsBytesMax: 64_000 };
  const mesh = scenario({ nodes: 3, disks: {}, limits });
  // A node that restarts gets these changes again from their authors.
  commit(mesh, EARLIER.slice(0, 10), SET, "n2");
  commit(mesh, EARLIER.slice(10), SET, "n3");
  commit(mesh, EARLIER, DEL);
  for (const node of wrong) mesh.cluster.clockOf(node).offsetMs = -seconds * 1_000;
  commit(mesh.run("3s"), LATER, DEL);
  return mesh;
}

test.each([
  ["n1 n2", 3_600, "2s"],
  ["n2 n3", 3_600, "2s"],
  ["n1 n2 n3", 3_600, "2s"],
  ["n2 n3", 15, "65s"],
] as const)(
  "deleted keys stay deleted if the clocks of %s go back by %i s, and a node is down for %s",
  (names, seconds, outage) => {
    const wrong = names.split(" ");
    const mesh = deleteAroundLeap(wrong, seconds);
    mesh.crash("n1");
    for (const node of wrong) mesh.clock(node, "0s");
    mesh.run(outage).restart("n1").run("20s");
    expect(copiesOf(mesh, EARLIER).filter((copy) => !copy.isDeleted)).toHaveLength(0);
  },
);

test("if clocks stay back, earlier proofs still make room for later ones", () => {
  const mesh = deleteAroundLeap(["n1", "n2"], 3_600);
  expect(copiesOf(mesh, EARLIER).filter((copy) => copy.lifetime === "live")).toHaveLength(0);
});
