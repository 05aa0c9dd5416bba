/** Saved defects for the promises that no canary of the simulator names. */
import type { Mutant } from "./mutant.js";

export const PROMISE_MUTANTS: readonly Mutant[] = [
  {
    name: "P3: Tomcat's logout waits for one peer",
    file: "packages/sidecar/src/keyspace/sessions.ts",
    find: 'this.#keys.seq, acks: "all"',
    replace: "this.#keys.seq, acks: 1",
    tests: ["packages/sidecar/src/keyspace/keyspace.refusals.test.ts"],
  },
  {
    name: "P3: regenerate forgets the writes that are under way",
    file: "packages/session-mesh/src/request/running-request.ts",
    find: "return ended;",
    replace: "if (regenerated) this.#pending = undefined; return ended;",
    tests: ["packages/session-mesh/src/request/request-session.test.ts"],
  },
  {
    name: "P4: a heartbeat that waited during a stall sets the clock",
    file: "packages/core/src/members/gossip.ts",
    find: "if (this.#stalls.frameAgeMs === 0) this.#roster.recordClock(member, wallMs);",
    replace: "this.#roster.recordClock(member, wallMs);",
    tests: ["packages/core/src/members/membership.test.ts"],
  },
  {
    name: "P10: a fetched gap is confirmed before it is stored",
    file: "packages/core/src/replica.ts",
    find: "this.#diskQueue.requireBeforeAck(filledGap);",
    replace: "",
    tests: ["packages/core/src/replication/pusher.test.ts"],
  },
  {
    name: "P6: a write fails by default when no peer confirms it",
    file: "packages/session-mesh/src/request/session-adapter.ts",
    find: 'onDegraded = "serve"',
    replace: 'onDegraded = "fail"',
    tests: ["packages/session-mesh/src/request/request-session.acknowledgement.test.ts"],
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
