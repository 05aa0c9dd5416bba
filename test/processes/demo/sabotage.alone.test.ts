/** The demo's audit can fail: it reports each deliberate defect. */
import { test } from "vitest";
import { SHORT, SLOW_MACHINE_MS, start } from "./command.js";

test.concurrent.for([
  ["P1", "a write is acknowledged before it is made", "early-ack"],
  ["P3", "a logout is not replicated", "no-tombstone"],
  ["P8", "nodes skip the repair after a partition", "no-audit"],
  ["P5", "a request lacks its version token", "no-token"],
] as const)(
  "the demo reports %s as broken when %s",
  { timeout: SLOW_MACHINE_MS },
  async ([promise, , sabotage], { expect }) => {
    const demo = start([...SHORT, "--sabotage", sabotage]);
    const code = await demo.exited;
    expect(code, demo.output).toBe(1);
    expect(demo.output).toContain(`broken: ${promise}`);
  },
);
