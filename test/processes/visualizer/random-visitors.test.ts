/** More seeds than the gate has time for. `SESSION_MESH_FUZZ_SEED` sets the first. */
import { expect, test } from "vitest";
import { visitAtRandom } from "../../../apps/visualizer/src/views/run-page/random-visitor.suite.js";

const FIRST = Number(process.env["SESSION_MESH_FUZZ_SEED"] ?? 4);
const SEEDS = Array.from({ length: 80 }, (_, index) => FIRST + index);

test.each(SEEDS)("no sentence is false for a visitor who acts at random (%i)", (seed) => {
  expect(visitAtRandom(seed).size).toBeGreaterThan(3);
});
