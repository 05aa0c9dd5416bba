/** The canaries that canaries.test.ts leaves out for their time. */
import { guardsAnExcuse, testCanaries } from "../../simulation/canaries.suite.js";
import { CANARIES } from "../../simulation/canaries/list.js";

testCanaries(CANARIES.filter((canary) => !guardsAnExcuse(canary)));
