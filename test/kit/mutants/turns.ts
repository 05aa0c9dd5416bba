/** Saved defects in the Tomcats' turns, which the search of the turns must find. */
import type { Mutant } from "./mutant.js";

const MAIN = "packages/tomcat/src/main/java/sessionmesh/tomcat/internal";
const TEST = MAIN.replace("main", "test");

export const TURNS_MUTANTS: readonly Mutant[] = [
  {
    name: "turns: a Tomcat yields beside its running request",
    file: `${MAIN}/handover/TurnState.java`,
    find: "if (!holders.isEmpty()) return false;",
    replace: "",
    tests: [`${TEST}/handover/TurnSearchTest.java`],
  },
  {
    name: "turns: an overtaken question grants the turn",
    file: `${MAIN}/handover/TurnState.java`,
    find: "answered.isOvertaken ? NO_TURN : epoch",
    replace: "epoch",
    tests: [`${TEST}/handover/TurnSearchTest.java`],
  },
  {
    name: "turns: a request never gives up on its sidecar",
    file: `${MAIN}/handover/TurnState.java`,
    find: "isDue ? Step.GIVE_UP : Step.AWAIT_ANSWER",
    replace: "Step.AWAIT_ANSWER",
    tests: [`${TEST}/handover/TurnSearchTest.java`],
  },
  {
    name: "turns: a request stands back without a deadline",
    file: `${MAIN}/handover/TurnState.java`,
    find: "isBlocked(wait) && !isDue",
    replace: "isBlocked(wait)",
    tests: [`${TEST}/handover/TurnSearchTest.java`],
  },
  {
    name: "turns: a new session has no turn",
    file: `${MAIN}/handover/TurnState.java`,
    find: "turnEpoch = epoch;",
    replace: "",
    tests: [`${TEST}/handover/TurnSearchTest.java`],
  },
];
