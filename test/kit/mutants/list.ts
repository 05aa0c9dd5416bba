/** All saved defects. */
import { ADAPTERS_MUTANTS } from "./adapters.js";
import { CONVERGENCE_MUTANTS } from "./convergence.js";
import { CORE_MUTANTS } from "./core.js";
import { DEPLOY_MUTANTS } from "./deploy.js";
import { JAVA_MUTANTS } from "./java.js";
import type { Mutant } from "./mutant.js";
import { OVERLAPS_MUTANTS } from "./overlaps.js";
import { PROMISE_MUTANTS } from "./promises.js";
import { SIDECAR_MUTANTS } from "./sidecar.js";
import { TURNS_MUTANTS } from "./turns.js";

export const MUTANTS: readonly Mutant[] = [
  ...PROMISE_MUTANTS,
  ...CORE_MUTANTS,
  ...CONVERGENCE_MUTANTS,
  ...ADAPTERS_MUTANTS,
  ...OVERLAPS_MUTANTS,
  ...SIDECAR_MUTANTS,
  ...DEPLOY_MUTANTS,
  ...JAVA_MUTANTS,
  ...TURNS_MUTANTS,
];
