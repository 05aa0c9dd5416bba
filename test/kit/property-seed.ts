/** Gives the property tests the same seed on every run. */
import { configureGlobal } from "fast-check";
import { FUZZ_SEED } from "../quick/security/fuzz/seeds.js";

configureGlobal({ seed: FUZZ_SEED });
