/** Turns the table into tests for a driver that works in real time. */
import { describe, test, type TestContext } from "vitest";
import { type Driver, failureText, mismatchOf, type Row, settle, start } from "./steps.js";
import { TABLE } from "./table.js";

/** Less than the two minutes by which rows stay away from an expiry. */
const ROW_MS_MAX = 110_000;

export function playTable(
  name: keyof NonNullable<Row["except"]>,
  open: (row: Row, context: TestContext) => Promise<Driver>,
  { concurrent = false } = {},
): void {
  describe(name, { concurrent, timeout: ROW_MS_MAX }, () => {
    for (const row of TABLE) {
      test(row.name, async (context) => {
        const reason = row.except?.[name];
        context.skip(reason !== undefined, reason);
        await play(row, await open(row, context));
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
