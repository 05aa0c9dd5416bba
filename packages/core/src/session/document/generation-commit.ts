/**
 * Rewrites local commits for keys that can be deleted and created again, such as Redis keys. Each
 * creation begins a *generation*; `life/generations.ts` explains them.
 */
import { type Hlc, HLC_ZERO, type Millis } from "../../ids.js";
import type { Envelope, ShellFields, NamedField } from "../../messages.js";
import type { Operation } from "./diff.js";
import { EXACT_END } from "../life/field-names.js";
import {
  ENDED_UP_TO_FIELD,
  GENERATION_FIELD_PREFIX,
  type Generation,
  type Generations,
  generationsIn,
  KEPT_UNTIL_FIELD,
  generationPrefixIn,
  prefixOf,
} from "../life/generations.js";

/**
 * The most creations (generations) of one key that are kept; beyond it, the oldest are ended. They
 * accumulate while a member is unreachable, because it may have renewed one that has expired here.
 */
const GENERATIONS_MAX = 16;

/**
 * Whether a commit creates or deletes a reusable key. Without this, it writes to the newest
 * creation (generation) of the key.
 */
export type GenerationChange =
  /**
   * Creates the key. `endsEarlier` also ends the earlier generations: set it only if no member can
   * have renewed them.
   */
  | { readonly kind: "begin"; readonly endsEarlier: boolean }
  | { readonly kind: "delete"; readonly keptUntilMs: Millis }
  /** Lets the record of a deletion expire now, instead of at its `keptUntilMs`. */
  | { readonly kind: "expire" };

/** The parts of a commit that `rewriteForGeneration` rewrites. */
export interface Writes {
  readonly operations: readonly Operation[];
  readonly idleMs?: Millis | undefined;
  readonly fields?: ShellFields | undefined;
  readonly generation?: GenerationChange | undefined;
}

/** The clock and time of a commit. `seen` is the highest clock in the session before the commit. */
interface CommitMoment {
  readonly hlc: Hlc;
  readonly seen: Hlc;
  readonly nowMs: Millis;
}

/**
 * Directs a commit at the key's newest creation (generation): prefixes the keys of its operations,
 * and moves its expiry (`idleMs` and `EXACT_END`) into that generation's metadata field. The
 * result's `createdHlc` is the generation's clock, and is absent for the plain generation, which
 * has no prefix.
 */
export function rewriteForGeneration(
  writes: Writes,
  fields: Envelope["named"],
  moment: CommitMoment,
): Writes & { readonly createdHlc?: Hlc } {
  const { generation: change, idleMs } = writes;
  const known = generationsIn(fields);
  if (!change && !known) return writes;
  const written = new Map(writes.fields);
  if (change && change.kind !== "begin") {
    const wantedMs =
      change.kind === "delete" ? Math.max(change.keptUntilMs, known?.keptUntilMs ?? 0) : 0;
    if (change.kind === "delete")
      written.set(ENDED_UP_TO_FIELD, { join: "max", value: moment.hlc });
    written.set(KEPT_UNTIL_FIELD, {
      join: "last",
      value: Math.max(wantedMs, Math.floor(moment.nowMs)),
    });
    return { operations: [], fields: written };
  }
  const shown = change ? [begin(change.endsEarlier, known, moment, written)] : (known?.shown ?? []);
  const [newest] = shown;
  if (!newest) return { operations: [], fields: writes.fields };
  const operations: Operation[] = [];
  for (const operation of writes.operations) {
    const key = operation.key.slice(generationPrefixIn(operation.key).length);
    for (const { prefix } of shown) {
      operations.push({ ...operation, key: prefix + key });
      // Writes go only to the key's newest creation. Deletions go to every visible one, because
      // each discards its old deletions independently.
      if (operation.kind !== "clear") break;
    }
  }
  if (newest.prefix === "") return { operations, idleMs, fields: writes.fields };
  const endMs = written.get(EXACT_END)?.value;
  written.delete(EXACT_END);
  if (change || endMs !== undefined) {
    const value = [newest.startMs, endMs ?? 0, endMs === undefined ? 0 : (idleMs ?? 0)];
    written.set(GENERATION_FIELD_PREFIX + newest.createdHlc, { join: "last", value });
  }
  return {
    operations,
    fields: written.size > 0 ? written : undefined,
    createdHlc: newest.createdHlc,
  };
}

/** Starts a new creation of a key. Adds to `written` the metadata that ends earlier creations. */
function begin(
  endsEarlier: boolean,
  known: Generations | undefined,
  { hlc, seen, nowMs }: CommitMoment,
  written: Map<string, Pick<NamedField, "join" | "value">>,
): Pick<Generation, "createdHlc" | "prefix" | "startMs"> {
  const hasEarlier = seen > HLC_ZERO && known?.all.length !== 0;
  const ended = endsEarlier && hasEarlier ? seen : known?.all[GENERATIONS_MAX - 1]?.createdHlc;
  if (ended !== undefined) written.set(ENDED_UP_TO_FIELD, { join: "max", value: ended });
  // Here `KEPT_UNTIL_FIELD` only marks the session as a reusable key. A deletion writes its real
  // value with the merge rule `last`, which wins over `max`.
  if (!known) written.set(KEPT_UNTIL_FIELD, { join: "max", value: 0 });
  return { createdHlc: hlc, prefix: prefixOf(hlc), startMs: Math.floor(nowMs) };
}
