/**
 * Runs a seed of the suite, with its users, faults and checkers, and keeps everything that happens.
 */
import { type Override, runSeed, type SwarmOptions } from "@session-mesh/sim";
import type { Fact } from "../model/fact.js";

/** Returns the whole run, up to its end or its first violation. */
export function factsOfSeed(seed: number, override: object = {}): Fact[] {
  const facts: Fact[] = [];
  runSeed(seed, {
    record: (fact) => facts.push(fact),
    override: override as Override<SwarmOptions>,
  });
  return facts;
}
