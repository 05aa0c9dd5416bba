/** Saved defects that make nodes disagree, or agree on a wrong value. Most were once released. */
import type { Mutant } from "./mutant.js";

const CORE = "packages/core/src";
const SEARCH = ["test/processes/simulation/exhaustive.test.ts"];
const HISTORIES = [`${CORE}/session/document/late-moves.property.test.ts`];
const PARTS = [`${CORE}/replication/joined-parts.test.ts`];

export const CONVERGENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "convergence: removal ranges cover the elements of another generation",
    file: `${CORE}/session/document/entries.ts`,
    find: "for (const each of this.#branchesAcrossGenerations(key)) {",
    replace: "for (const each of [list]) {",
    tests: SEARCH,
  },
  {
    name: "convergence: a node creates a dropped key again under its old writer id",
    file: `${CORE}/local/id-reuse.ts`,
    find: "if (generation && table.hasJustDropped(id)) return true;",
    replace: "",
    tests: SEARCH,
  },
  {
    name: "convergence: a node keeps its writer id in a dropped key that a peer has created again",
    file: `${CORE}/local/id-reuse.ts`,
    find: "hasGenerations(session.named) &&",
    replace: "false &&",
    tests: ["test/quick/simulation/convergence.test.ts"],
  },
  {
    name: "convergence: a forgotten deletion reveals the value of another generation",
    file: `${CORE}/session/document/entries.ts`,
    find: "if (existing && compareEntries(existing, deletion) < 0) yield existing;",
    replace: "",
    tests: SEARCH,
  },
  {
    name: "convergence: the deletions of a generation without values hide nothing",
    file: `${CORE}/session/document/document.ts`,
    find: 'shown[1]?.prefix ? "several" : ',
    replace: "",
    tests: ["test/quick/simulation/convergence.test.ts"],
  },
  {
    name: "convergence: a late move in a copy revives a removed element",
    file: `${CORE}/session/document/document.ts`,
    find: "if (removed?.theirs.has(entry)) continue;",
    replace: "",
    tests: SEARCH,
  },
  {
    name: "convergence: a late move in a delta revives a removed element",
    file: `${CORE}/session/document/document.ts`,
    find: 'kindIfDiscarding === "delta" &&',
    replace: "false &&",
    tests: HISTORIES,
  },
  {
    name: "convergence: a slow request's move revives a removed element",
    file: `${CORE}/session/document/document.ts`,
    find: 'kind !== "move" ||',
    replace: "true ||",
    tests: HISTORIES,
  },
  {
    name: "convergence: a part of a copy removes the elements that it lacks",
    file: `${CORE}/session/table/held-session.ts`,
    find: "item.isPart || mayLackParts",
    replace: "mayLackParts",
    tests: PARTS,
  },
  {
    name: "convergence: half of a huge copy removes the elements that it lacks",
    file: `${CORE}/session/table/held-session.ts`,
    find: "item.isPart || mayLackParts",
    replace: "item.isPart",
    tests: PARTS,
  },
  {
    name: "convergence: the parts after an overflow are joined as if they were a whole copy",
    file: `${CORE}/replication/replicated-sessions.ts`,
    find: "kept.isTail ? items :",
    replace: "false ? items :",
    tests: PARTS,
  },
  {
    name: "convergence: the parts of a copy are never joined",
    file: `${CORE}/replication/replicated-sessions.ts`,
    find: "joinParts(items, this.#table)",
    replace: "items",
    tests: PARTS,
  },
  {
    name: "convergence: any move of a missing element is dropped, also after a snapshot",
    file: `${CORE}/session/document/late-moves.ts`,
    find: "emptied.has(unprefixedKeyOf(move)) ||",
    replace: "true ||",
    tests: [`${CORE}/local/new-writer.test.ts`],
  },
];
