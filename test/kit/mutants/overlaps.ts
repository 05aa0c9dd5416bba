/** Saved defects in the rule for overlapping requests, and in its repairs. */
import type { Mutant } from "./mutant.js";

const RULE = "packages/core/src/overlaps/rule.ts";
const CROSSINGS = "packages/core/src/overlaps/crossings.ts";
const RACES = "test/quick/session-mesh/merging/races.test.ts";

export const OVERLAPS_MUTANTS: readonly Mutant[] = [
  {
    name: "M16: an unchanged assignment is not written",
    file: RULE,
    find: "if (wholeNames.length > 0) {",
    replace: "if (false) {",
    tests: [RACES],
  },
  {
    name: "M17: an outdated request does not give way",
    file: RULE,
    find: "if (outdating.length === 0) return outdating;",
    replace: "return [];",
    tests: [RACES],
  },
  {
    name: "M17: a read that follows a write outdates it",
    file: RULE,
    find: "later.some((names) => !names.includes(name))",
    replace: "later.length > 0",
    tests: [RACES],
  },
  {
    name: "M18: a repair is dated when it is made, and undoes a logout",
    file: CROSSINGS,
    find: "{ operations, fields, datedAt, isVital: true }",
    replace: "{ operations, fields, isVital: true }",
    tests: ["test/quick/simulation/races.test.ts"],
  },
  {
    name: "M18: a count brings a deleted object back",
    file: RULE,
    find: "!isInAny(deleted, change)",
    replace: "true",
    tests: ["test/quick/session-mesh/merging/outdated.test.ts"],
  },
  {
    name: "M18: a count undoes a logout that its node no longer remembers",
    file: CROSSINGS,
    find: "...countsOf(mine.writes, theirs), ",
    replace: "",
    tests: ["test/quick/session-mesh/merging/outdated.test.ts"],
  },
  {
    name: "M17: a repair restores the user, but not the login that `ofUser` lists",
    file: CROSSINGS,
    find: "hasUser ? new Map([[USER, login]]) : undefined",
    replace: "undefined",
    tests: ["test/quick/session-mesh/merging/outdated.test.ts"],
  },
];
