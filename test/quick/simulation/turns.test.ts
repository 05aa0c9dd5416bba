/** The search of the Tomcats' questions through real nodes (P6, P7), and a canary for each check. */
import * as healthy from "@session-mesh/sim";
import { expect, test } from "vitest";
import { bundleSimulation, type Simulation } from "../../simulation/bundle.js";
import { LATE_WAIT, searchTurns, STICKY_ASKS, TWO_TURNS } from "../../simulation/turns.js";

const DEPTH = 2;

test("no order of two steps breaks a rule of the turns", () => {
  expect(searchTurns(healthy, DEPTH)).toEqual({ orderCount: 67 });
});

test.for([
  {
    // Version 0.20 had this fault, so one sidecar's restart took all turns of all other Tomcats.
    name: "a node that has ever asked begins each link by recalling everything",
    find: "heard < this.#lastDropped",
    replace: "this.#lastRequest > 0",
    failure: `${STICKY_ASKS}, after: n1 restarts, click on n1`,
  },
  {
    name: "a new link repeats no question",
    find: "request > heard || this.#open.has(request)",
    replace: "false",
    failure: TWO_TURNS,
  },
  { name: "a question has no deadline", find: " && nowMs < deadlineMs", failure: LATE_WAIT },
])("the search fails if $name", async ({ name, find, replace = "", failure }) => {
  const canary = { name, file: "packages/core/src/recalls.ts", find, replace };
  using bundle = await bundleSimulation({ canary });
  const simulation = (await import(bundle.url)) as Simulation;
  expect(searchTurns(simulation, DEPTH).failure).toContain(failure);
});
