/** Checks that a session's value has every acknowledged write, and none twice. */
import type { JsonValue } from "@session-mesh/core";
import type { Comparison } from "../trace/trace-event.js";
import type { Trace } from "./ledger.js";

/** The attributes of a session in which writes leave their traces. */
export interface WorkloadValue {
  readonly marks?: Readonly<Record<string, JsonValue>>;
  readonly log?: readonly JsonValue[];
  readonly things?: readonly { readonly id: string }[];
  readonly count?: number;
}

/** The writes that a value is compared with. */
export interface Account<Write extends { readonly trace: Trace }> {
  readonly writes: readonly Write[];
  readonly isOwed: (write: Write) => boolean;
  /** All increments that were ever tried: no counter may exceed them. */
  readonly incrementsTried: number;
}

/** A promise or law that a value breaks. */
export interface Breach {
  readonly checker: string;
  readonly detail: string;
  readonly values: Comparison;
}

/** The first thing that is wrong with `value`. */
export function breachOf<Write extends { readonly trace: Trace }>(
  value: WorkloadValue,
  { writes, isOwed, incrementsTried }: Account<Write>,
): Breach | undefined {
  const log = new Set(value.log ?? []);
  let countMin = 0;
  for (const write of writes) {
    if (!isOwed(write)) continue;
    const { trace } = write;
    if (trace.kind === "increment") countMin += trace.by;
    if (isThere(trace, value, log)) continue;
    const seen = trace.kind === "mark" ? Object.keys(value.marks ?? {}) : [...log];
    const lost = trace.kind === "mark" ? trace.name : "value" in trace && trace.value;
    return {
      checker: "P1",
      detail: `lacks ${JSON.stringify(trace)}`,
      values: compared([...seen, lost], seen),
    };
  }
  const count = value.count ?? 0;
  if (count < countMin) {
    return {
      checker: "M8",
      detail: `counts ${count}, owed ${countMin}`,
      values: { expected: `at least ${countMin}`, seen: `${count}` },
    };
  }
  if (count > incrementsTried) {
    return {
      checker: "M11",
      detail: `counts ${count}, only ${incrementsTried} were made`,
      values: { expected: `at most ${incrementsTried}`, seen: `${count}` },
    };
  }
  return doubled(value, log);
}

function isThere(trace: Trace, { marks }: WorkloadValue, log: ReadonlySet<JsonValue>): boolean {
  if (trace.kind === "mark") return marks !== undefined && Object.hasOwn(marks, trace.name);
  return trace.kind !== "push" || log.has(trace.value);
}

function doubled(value: WorkloadValue, log: ReadonlySet<JsonValue>): Breach | undefined {
  if (log.size !== (value.log?.length ?? 0)) {
    return { checker: "M5", detail: "doubles an element", values: compared([...log], value.log) };
  }
  const ids = (value.things ?? []).map(({ id }) => id);
  if (new Set(ids).size === ids.length) return undefined;
  return {
    checker: "M7",
    detail: `doubles a thing: ${ids.join()}`,
    values: compared([...new Set(ids)], ids),
  };
}

function compared(expected: unknown, seen: unknown): Comparison {
  return { expected: JSON.stringify(expected), seen: JSON.stringify(seen) };
}
