/** How a local commit begins, continues or deletes a generation. */
import { type Hlc, HLC_ZERO, type Millis } from "../../ids.js";
import type { Envelope, ShellFields, NamedField } from "../../messages.js";
import type { Operation } from "./diff.js";
import { EXACT_END } from "../life/field-names.js";
import {
  ENDED,
  GENERATION,
  type Generation,
  type Generations,
  generationsIn,
  KEPT,
  prefixIn,
  prefixOf,
} from "../life/generations.js";

/**
 * While a member is missing, expired generations stay, because it may have renewed them. Beyond this
 * number the oldest are ended.
 */
const GENERATIONS_MAX = 16;

/** What a commit does to the generations. Without it, the commit continues the newest. */
export type GenerationChange =
  /** `endsEarlier`: no member can have renewed the generations that this node holds. */
  | { readonly kind: "begin"; readonly endsEarlier: boolean }
  | { readonly kind: "delete"; readonly keptUntilMs: Millis }
  /** Lets the proof of a deletion expire now. */
  | { readonly kind: "release" };

/** The part of a commit that generations change. */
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
 * Rewrites a commit for its generation: its operations, and the expiry in `idleMs` and `EXACT_END`.
 * `born` identifies the generation, unless it is the plain one.
 */
export function intoGeneration(
  writes: Writes,
  fields: Envelope["named"],
  moment: CommitMoment,
): Writes & { readonly born?: Hlc } {
  const { generation: change, idleMs } = writes;
  const known = generationsIn(fields);
  if (!change && !known) return writes;
  const written = new Map(writes.fields);
  if (change && change.kind !== "begin") {
    const wantedMs =
      change.kind === "delete" ? Math.max(change.keptUntilMs, known?.keptUntilMs ?? 0) : 0;
    if (change.kind === "delete") written.set(ENDED, { join: "max", value: moment.hlc });
    written.set(KEPT, { join: "last", value: Math.max(wantedMs, Math.floor(moment.nowMs)) });
    return { operations: [], fields: written };
  }
  const shown = change ? [begin(change.endsEarlier, known, moment, written)] : (known?.shown ?? []);
  const [newest] = shown;
  if (!newest) return { operations: [], fields: writes.fields };
  const operations: Operation[] = [];
  for (const operation of writes.operations) {
    const key = operation.key.slice(prefixIn(operation.key).length);
    for (const { prefix } of shown) {
      operations.push({ ...operation, key: prefix + key });
      // Each generation forgets its deleted names by itself, so each needs a deletion.
      if (operation.kind !== "clear") break;
    }
  }
  if (newest.prefix === "") return { operations, idleMs, fields: writes.fields };
  const endMs = written.get(EXACT_END)?.value;
  written.delete(EXACT_END);
  if (change || endMs !== undefined) {
    const value = [newest.startMs, endMs ?? 0, endMs === undefined ? 0 : (idleMs ?? 0)];
    written.set(GENERATION + newest.born, { join: "last", value });
  }
  return { operations, fields: written.size > 0 ? written : undefined, born: newest.born };
}

/** Adds the fields that end earlier generations to `written`, and returns the new one. */
function begin(
  endsEarlier: boolean,
  known: Generations | undefined,
  { hlc, seen, nowMs }: CommitMoment,
  written: Map<string, Pick<NamedField, "join" | "value">>,
): Pick<Generation, "born" | "prefix" | "startMs"> {
  const hasEarlier = seen > HLC_ZERO && known?.all.length !== 0;
  const ended = endsEarlier && hasEarlier ? seen : known?.all[GENERATIONS_MAX - 1]?.born;
  if (ended !== undefined) written.set(ENDED, { join: "max", value: ended });
  // This field only marks the session as having generations. A deletion writes it with the join
  // `last`, which prevails over `max`.
  if (!known) written.set(KEPT, { join: "max", value: 0 });
  return { born: hlc, prefix: prefixOf(hlc), startMs: Math.floor(nowMs) };
}
