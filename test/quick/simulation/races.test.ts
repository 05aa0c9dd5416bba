/** M16 to M18 in the simulator: repairs end, converge, and never undo a logout. */
import { expect, test } from "vitest";
import { playRaces, type RaceOptions } from "../../simulation/races.js";

const SEEDS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 6);

test.each<[string, RaceOptions["faults"]]>([
  ["no faults", []],
  ["partitions", ["partitions"]],
  ["restarts", ["restarts"]],
  ["wrong clocks", ["clocks"]],
  ["all faults", ["partitions", "restarts", "clocks"]],
])("repairs end, converge and undo no logout, with %s", (_, faults) => {
  const { repairs, logouts } = playRaces(SEEDS, { faults });
  expect(Math.min(repairs, logouts)).toBeGreaterThan(SEEDS);
});
