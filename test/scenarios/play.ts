/** Turns the table into tests for a driver that works in real time. */
import { describe, test } from "vitest";
import { type Driver, failureText, mismatchOf, type Row, settle, start } from "./steps.js";
import { TABLE } from "./table.js";

/** Less than the two minutes by which rows stay away from an expiry. */
const ROW_MS_MAX = 110_000;

export function playTable(
  name: keyof NonNullable<Row["except"]>,
  open: (row: Row) => Promise<Driver>,
): void {
  describe(name, { timeout: ROW_MS_MAX }, () => {
    for (const row of TABLE) {
      test(row.name, async ({ skip }) => {
        const reason = row.except?.[name];
        skip(reason !== undefined, reason);
        await play(row, await open(row));
      });
    }
  });
}

async function play(row: Row, driver: Driver): Promise<void> {
  const steps = [start(...row.nodes), settle, ...row.steps].flat();
  for (const [index, step] of steps.entries()) {
    let result: unknown;
    try {
      result = await step.run(driver);
    } catch (cause) {
      throw new Error(failureText(steps, index, String(cause)), { cause });
    }
    const mismatch = mismatchOf(step, result);
    if (mismatch) throw new Error(failureText(steps, index, mismatch));
  }
}
