/** Saved defects for the promises that no canary of the simulator names. */
import type { Mutant } from "./mutant.js";

export const PROMISE_MUTANTS: readonly Mutant[] = [
  {
    name: "P6: a write fails by default when no peer confirms it",
    file: "packages/session-mesh/src/adapters/session-adapter.ts",
    find: 'onDegraded = "serve"',
    replace: 'onDegraded = "fail"',
    tests: ["test/quick/session-mesh/express/acknowledgement.test.ts"],
  },
  {
    name: "P12: a node with another secret is let in",
    file: "packages/session-mesh/src/transports/handshake.ts",
    find: "if (isEqual) proved ??= key;",
    replace: "proved ??= key;",
    tests: ["packages/session-mesh/src/transports/handshake.test.ts"],
  },
  {
    name: "P14: a full node takes more sessions",
    file: "packages/core/src/budgets/capacity.ts",
    find: 'isReached ? "sessionsMax" : undefined',
    replace: "undefined",
    tests: ["test/quick/session-mesh/express-session/full-node.test.ts"],
  },
];
