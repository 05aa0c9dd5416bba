/** The demo's audit can fail: it reports each deliberate defect. */
import { test } from "vitest";
import { run, SHORT, SLOW_MACHINE_MS } from "./command.js";

test.concurrent.for([
  ["P1", "a write is acknowledged before it is made", "early-ack"],
  ["P3", "a logout is not replicated", "no-tombstone"],
  ["P8", "nodes skip the repair after a partition", "no-audit"],
  ["P5", "a request lacks its version token", "no-token"],
] as const)(
  "the demo reports %s as broken when %s",
  { timeout: SLOW_MACHINE_MS },
  async ([promise, , sabotage], { expect }) => {
    const { code, printed } = await run([...SHORT, "--sabotage", sabotage]);
    expect(code).toBe(1);
    expect(printed).toContain(`broken: ${promise}`);
  },
);
