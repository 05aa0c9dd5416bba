/** Plays every scripted scenario. */
import { scenario } from "@session-mesh/sim";
import { describe, test } from "vitest";
import { SCENARIOS } from "../../simulation/scenarios/list.js";

for (const [chapter, scripts] of Object.entries(SCENARIOS)) {
  describe(chapter, () => {
    for (const { name, play } of scripts) {
      test(name, () => play(scenario));
    }
  });
}
