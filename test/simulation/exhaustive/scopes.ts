/** A scope is a kind of data with some features, such as `list+keys+late`. */
import type { MergeRules } from "@session-mesh/core";
import { DATA, type Data } from "./data.js";
import type { Law } from "./violation.js";

/**
 * Each scope of CI, with its number of operations in the gate and with `--deep`. One more operation
 * takes 10 to 40 times as long. The longest scopes come first, so that the threads end together.
 */
export const SCOPES: Readonly<Record<string, readonly [gate: number, deep: number]>> = {
  list: [2, 4],
  "object+overlap": [2, 4],
  kinds: [2, 4],
  "list+keys": [2, 3],
  "tiny+expiry": [2, 3],
  object: [2, 4],
  "mixed+group": [2, 4],
  "mixed+all": [2, 4],
  texts: [2, 4],
  "element+late": [3, 4],
  "moves+keys+late": [3, 4],
  "hash+keys": [3, 4],
  "hash+keys+forget": [3, 4],
  counter: [2, 4],
  "tiny+expiry+keys": [2, 3],
  "tiny+expiry+keys+del": [2, 3],
  hash: [2, 4],
  "tiny+expiry+keys+three": [1, 2],
  "moves+overlap": [2, 4],
  "flat+late": [3, 4],
  element: [2, 4],
  "moves+parts": [2, 3],
  "moves+forget+parts": [2, 3],
  "moves+late+parts": [2, 3],
  "moves+late+three": [2, 3],
  "flat+provisional": [2, 4],
  "flat+ties": [2, 4],
  "flat+three": [2, 3],
  "flat+old": [2, 4],
  "tiny+keys+del": [3, 4],
  "tiny+destroy+three": [3, 4],
};

/** For a scope that CI does not run, without and with `--deep`. */
const OTHER_DEPTHS = [3, 4] as const;

export function depthOf(scope: string, isDeep: boolean): number {
  return (SCOPES[scope] ?? OTHER_DEPTHS)[isDeep ? 1 : 0];
}

/** The operations that are no edits of data. */
export const ACTIONS: Readonly<Record<string, string>> = {
  create: "writes the first values",
  destroy: "destroys the session",
  forget: "forgets its deletions, 14 minutes later",
  del: "deletes the key",
  touch: "touches the session",
};

interface Settings {
  /** What the output calls the scope or feature. */
  readonly words: string;
  readonly nodeCount: number;
  /** The time between two operations. */
  readonly stepMs: number;
  /** How often most of the idle time may pass. That does not count as an operation. */
  readonly waitsMax: number;
  readonly groups: MergeRules["groups"];
  /** The operations beside the edits of the data. */
  readonly actions: readonly string[];
  /** Operations or modes. Histories without them are left to the scope without that feature. */
  readonly requires: readonly string[];
  /** The laws that the manual does not promise in this scope. */
  readonly waives: readonly Law[];
  /** The session is a key of the sidecar, with generations and without assignments. */
  readonly isKey?: true;
  /** A node may write before the session has reached it. */
  readonly startsUnshared?: true;
  /** A request may have read before the last commit on its node. */
  readonly hasOverlaps?: true;
  /** Any earlier copy can still arrive, as from a backup. */
  readonly hasOldCopies?: true;
  readonly hasParts?: true;
  /** A node may forget deletions while writes are under way, which is beyond the fault model. */
  readonly forgetsEarly?: true;
}

export interface Scope extends Settings {
  readonly data: Data;
  readonly operations: readonly string[];
}

const FEATURES: Readonly<Record<string, Partial<Settings> & Pick<Settings, "words">>> = {
  three: { words: "on three nodes", nodeCount: 3 },
  ties: { words: "with writes in the same millisecond", stepMs: 0 },
  overlap: {
    words: "with overlapping requests on one node",
    hasOverlaps: true,
    requires: ["overlap"],
  },
  old: { words: "with old copies that still arrive", hasOldCopies: true },
  parts: { words: "with copies that arrive in parts", hasParts: true },
  group: { words: "as a group that belongs together", groups: [["cart", "x", "user"]] },
  all: { words: "with the whole session as one value", groups: "all" },
  destroy: { words: "with logouts", actions: ["destroy"], requires: ["destroy"] },
  forget: { words: "with deletions that are forgotten", actions: ["forget"], requires: ["forget"] },
  // Whether a late write survives depends on whether it meets the deletion (M3).
  late: {
    words: "with writes that arrive after a deletion is forgotten",
    actions: ["forget"],
    requires: ["forget"],
    forgetsEarly: true,
    waives: ["order", "interrupted"],
  },
  keys: {
    words: "in a key that several nodes create",
    isKey: true,
    startsUnshared: true,
    requires: ["new"],
  },
  del: { words: "with DEL", actions: ["del"], requires: ["del"] },
  provisional: {
    words: "with a provisional session",
    startsUnshared: true,
    requires: ["provisional"],
  },
  // An expired copy is replaced or merged, depending on what its node has heard by then.
  expiry: { words: "with expiry", waitsMax: 3, actions: ["touch"], waives: ["order"] },
};

/** The scope of a name, or what is wrong with the name. */
export function parseScope(name: string): Scope | string {
  const [kind = "", ...names] = name.split("+");
  if (!Object.hasOwn(DATA, kind))
    return `A scope begins with one of ${Object.keys(DATA).join(", ")}, not "${kind}".`;
  const unknown = names.find((each) => !Object.hasOwn(FEATURES, each));
  if (unknown !== undefined)
    return `A scope's features are ${Object.keys(FEATURES).join(", ")}, not "${unknown}".`;
  if (names.includes("del") && !names.includes("keys"))
    return "The feature del needs the feature keys.";
  const data = DATA[kind]!;
  const features = names.map((each) => FEATURES[each]!);
  const actions = [...new Set(features.flatMap((each) => each.actions ?? []))];
  return {
    nodeCount: 2,
    stepMs: 1_000,
    waitsMax: 0,
    groups: [],
    ...features.reduce((all, each) => ({ ...all, ...each }), {}),
    words: [data, ...features].map(({ words }) => words).join(", "),
    data,
    actions,
    operations: [...Object.keys(data.edits), ...actions],
    requires: [...new Set(features.flatMap((each) => each.requires ?? []))],
    waives: features.flatMap((each) => each.waives ?? []),
  };
}

export const nodeName = (node: number): string => "ABC".charAt(node);
export const WAIT = "wait";

/** A step as `--history` names it. */
export const stepName = (node: number, operation: string): string =>
  `${nodeName(node)}.${operation}`;
