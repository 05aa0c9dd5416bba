import { expect, test } from "vitest";
import { scenario } from "../scenario.js";
import { heirsOf } from "./deploys.js";

test("P7: a drain is confirmed only by the processes asked, not by others with their names", () => {
  const mesh = scenario({ nodes: 3 })
    .write("n1", "ada", { cart: ["book"] })
    .settle();
  const { cluster, network } = mesh;
  const leaving = cluster.runOn("n1")!;
  cluster.add("twin", {}, "n3");
  // It has a connection to n1, on which its hello does not arrive.
  mesh.partition(["twin"], ["n2", "n3"]).restart("twin").run("1ms").cut("twin", "n1");
  let heirs: string[] = [];
  let connected: string[] = [];
  cluster.onEvent((run, event) => {
    if (run !== leaving || event.type !== "drain-finished") return;
    expect(event).toMatchObject({ confirmed: true, peers: 2 });
    heirs = heirsOf(run, cluster.runs()).map(({ machine }) => machine);
    connected = network.endsOf(leaving).map(({ peer }) => peer.owner.machine);
  });
  cluster.drain("n1");
  mesh.run("1s");
  expect(connected).toContain("twin");
  expect(heirs).toEqual(["n2", "n3"]);
});
