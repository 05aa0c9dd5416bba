/** Warns once of an attribute that is written as so many values that `atomic` would be much cheaper. */
import { attributeOf, type Content, type Operation } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";

/** Each value is an entry of its own, and so many keep every node busy for ten milliseconds or more. */
const MANY_VALUES = 1_000;

/** Returns the function to call with the operations of each commit. */
export function watchValues(
  warn: (line: string) => void,
): (operations: readonly Operation[]) => void {
  let hasWarned = false;
  return (operations) => {
    if (hasWarned || sumOf(operations, valuesWrittenBy) < MANY_VALUES) return;
    const counts = new Map<string, number>();
    for (const operation of operations.filter((each) => "content" in each)) {
      const name = attributeOf(operation);
      counts.set(name, (counts.get(name) ?? 0) + valuesWrittenBy(operation));
    }
    const found = [...counts].find(([, count]) => count >= MANY_VALUES);
    if (!found) return;
    hasWarned = true;
    warn(logLine("SM_MANY_VALUES", { name: found[0], count: found[1] }));
  };
}

function valuesWrittenBy(operation: Operation): number {
  return "content" in operation ? valuesIn(operation.content) : 0;
}

function valuesIn(content: Content | { readonly kind: string }): number {
  if ("items" in content) return 1 + sumOf(content.items, valuesIn);
  return "fields" in content ? 1 + sumOf(content.fields.values(), valuesIn) : 1;
}

function sumOf<T>(items: Iterable<T>, countOf: (item: T) => number): number {
  let sum = 0;
  for (const item of items) sum += countOf(item);
  return sum;
}
