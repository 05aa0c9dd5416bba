/** Turns an operation into the commit that the library or the sidecar would ask core for. */
import {
  declareCounter,
  diff,
  EXACT_END,
  type LocalCommit,
  type Operation,
  resetCounter,
  type Snapshot,
} from "@session-mesh/core";
import {
  addOperations,
  deleteFieldOperations,
  setFieldOperations,
} from "../../../packages/sidecar/src/keyspace/layout.js";
import { factsIn, textOf, type Tools, type Value } from "./data.js";
import { ABSENT, type Copy, END_MS, IDLE_MS } from "./engine.js";
import type { Scope } from "./scopes.js";

/** What a request has read, in the words of a report. */
export const MODES = {
  current: "",
  overlap: ", having read before the previous operation",
  new: " in a new session",
  provisional: " in a provisional session",
} as const;

export type Mode = keyof typeof MODES;

export interface Request {
  /** Its place in the history. The creation is 0. */
  readonly number: number;
  readonly node: number;
  readonly name: string;
  readonly mode: Mode;
  readonly read: Copy;
  readonly nowMs: number;
}

/** What a request means to do. */
export interface Intent {
  /** The value that it leaves. */
  readonly text: string;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/** Stands for the many deleted names that a session needs before it forgets any. */
const OTHER_DELETION: Operation = { kind: "clear", key: "/other" };

/** Runs a request on a node that holds `copy`. Undefined if it is an edit that changes nothing. */
export function prepare(
  scope: Scope,
  request: Request,
  snapshot: Snapshot,
  copy: Copy,
): { commit: LocalCommit | "destroy"; intent: Intent } | undefined {
  const { name, number, read } = request;
  const { base, value } = snapshot;
  const change = name === "create" ? scope.data.create : scope.data.edits[name]?.change;
  const commands: Operation[] = [];
  change?.(value as Value, toolsFor(snapshot, number, commands));
  const rules = scope.isKey ? undefined : { groups: scope.groups, isExempt: () => false };
  const operations =
    commands.length > 0 ? commands : [...diff(base, value, { bytesMax: 1e6, rules })];
  if (change && operations.length === 0) return undefined;
  if (name === "forget" || (read === ABSENT && scope.actions.includes("forget")))
    operations.push(OTHER_DELETION);

  const left = name === "del" ? {} : value;
  const facts = factsIn(left);
  const intent = {
    text: name === "destroy" ? "destroyed" : textOf(left),
    added: facts.filter((fact) => !read.facts.includes(fact)),
    removed: read.facts.filter((fact) => !facts.includes(fact)),
  };
  if (name === "destroy") return { commit: name, intent };
  return { commit: { base, operations, ...lifetimeOf(scope, request, copy) }, intent };
}

function lifetimeOf(
  scope: Scope,
  { name, mode, read, nowMs }: Request,
  copy: Copy,
): Partial<LocalCommit> {
  if (name === "del")
    return {
      generation: { kind: "delete", keptUntilMs: copy.hasFirstExpiry ? copy.endMs : END_MS },
    };
  const isProvisional = mode === "provisional";
  const birth =
    read === ABSENT
      ? { absoluteExpiresAtMs: END_MS, isProvisional, hasEnded: copy !== ABSENT }
      : undefined;
  if (!scope.isKey) return { birth };
  const generation = birth && ({ kind: "begin", endsEarlier: !isProvisional } as const);
  if (scope.waitsMax === 0) return { birth, generation };
  const fields = new Map([[EXACT_END, { join: "last", value: nowMs + IDLE_MS } as const]]);
  return { birth, generation, idleMs: IDLE_MS, fields };
}

/** The sidecar's layout of a hash: values under `h`, and sums under `i`. Each has one field here. */
interface Hash {
  h?: Record<string, Uint8Array>;
  i?: Record<string, { "": number }>;
}

function toolsFor(snapshot: Snapshot, number: number, commands: Operation[]): Tools {
  const [text, amount] = [`t${number}`, 2 ** number];
  const { base } = snapshot;
  const hash = snapshot.value as Hash;
  return {
    text,
    increment(object, ...path) {
      declareCounter(snapshot, [...path, "count"]);
      object.count = (typeof object.count === "number" ? object.count : 0) + amount;
    },
    reset() {
      resetCounter(snapshot, ["count"]);
      (snapshot.value as Value).count = 0;
    },
    hset(field) {
      const bytes = new TextEncoder().encode(text);
      commands.push(...setFieldOperations(base.root, field, bytes));
      hash.h = { [field]: bytes };
    },
    hincrby(field) {
      commands.push(...addOperations(base.root, BigInt(amount), field)!);
      hash.i = { [field]: { "": (hash.i?.[field]?.[""] ?? 0) + amount } };
    },
    hdel(field) {
      if (base.root) commands.push(...deleteFieldOperations(base.root, field));
      for (const part of ["h", "i"] as const) if (hash[part]?.[field]) delete hash[part];
    },
  };
}
