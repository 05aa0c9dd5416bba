/** Defects in how the sidecar deletes, reuses and expires keys. */
import type { Override } from "@session-mesh/sim";
import type { AppsOptions } from "../apps/draw.js";
import type { Canary, Edit } from "./patch.js";

const SESSION = "packages/core/src/session";
const KEYSPACE = "packages/sidecar/src/keyspace";

const LOST = "a write to a key is lost";
const DELETED = "a deleted key is read";
const EXPIRED = "an expired key is read";

const KEYS_ONLY: Override<AppsOptions> = { keys: "only", returns: "none" };

function canary(name: string, says: string, checkers: string[], edit: Edit): Canary {
  return { name, says, checkers, seedsMax: 150, isInApps: true, override: KEYS_ONLY, ...edit };
}

export const KEY_CANARIES: readonly Canary[] = [
  canary("destroying-del", "DEL destroys the session of a key", [LOST, "a key has one record"], {
    file: `${KEYSPACE}/key-session.ts`,
    find: "this.#endGenerations(window, this.#copyIn(window), isUnsure);",
    replace: "if (this.#copyIn(window) || isUnsure) this.#destroy(window, false);",
  }),
  canary("hasty-creation", "a creation ends generations that live behind a cut", [LOST], {
    file: `${SESSION}/document/generation-commit.ts`,
    find: "endsEarlier && hasEarlier ? seen :",
    replace: "true ? ((hlc - 1) as Hlc) :",
  }),
  canary("short-del", "DEL ends only the generations that its node has seen", [DELETED], {
    file: `${SESSION}/document/generation-commit.ts`,
    find: "value: moment.hlc });",
    replace: "value: known?.all[0]?.born ?? 0 });",
  }),
  canary("revived-generation", "an expired value shows in the next one", [EXPIRED, LOST], {
    file: `${SESSION}/life/generations.ts`,
    find: "if (each.endMs <= startMs) continue;",
    replace: "",
  }),
  canary("shared-counter", "a node counts in two generations under one name", ["M8 in a key"], {
    file: "packages/core/src/local/id-reuse.ts",
    find: "writes.createdHlc ?? ",
    replace: "",
  }),
];
