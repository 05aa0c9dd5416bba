import { expect, test } from "vitest";
import { DeployLog } from "./deploy-log.js";

test("each Tomcat of a machine keeps its lane, also while the machine does not answer", () => {
  const log = new DeployLog();
  const shop = { node: "a", name: "/shop" };
  const one = { ...shop, tomcat: "one", state: "serving" } as const;
  const two = { ...shop, tomcat: "two", state: "failed" } as const;
  log.record({ counts: [], applications: [one, two] }, 0);
  log.record({ counts: [], applications: [{ ...shop, state: "unknown" }] }, 1_000);
  log.record({ counts: [], applications: [two, one] }, 2_000);
  const lanes = [...log.lanes.values()].map(({ now, phases }) =>
    [now.tomcat, ...phases.map(({ state }) => state)].join(" "),
  );
  expect(lanes).toEqual(["two failed unknown failed", "one serving unknown serving"]);
});
