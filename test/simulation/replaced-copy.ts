/** A user carries the session "s" through three sides of a cut, and then two sides meet. */
import { type Scenario, scenario, type ScenarioOptions } from "@session-mesh/sim";

/** n1 has replaced its expired copy with n3's provisional one. Only n2 knows that they are one. */
export function withReplacedCopy(options: Partial<ScenarioOptions> = {}): Scenario {
  const mesh = scenario({ nodes: 3, limits: { clockMarginMs: 2_000 }, ...options });
  mesh.partition(["n1"], ["n2"], ["n3"]).run("10s").write("n1", "s", { first: 1 }, "30s");
  mesh.run("20s").visit("n2", "s", { second: 1 });
  mesh.run("20s").visit("n3", "s", { third: 1 });
  mesh.network.heal("n1", "n3");
  mesh.network.heal("n3", "n1");
  return mesh.run("5s").expect("n1", "s", { third: 1 });
}
