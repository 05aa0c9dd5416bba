/** However the demo ends, it leaves no process behind. */
import type { ChildProcess } from "node:child_process";
import { describe, expect, test } from "vitest";
import { stopChild, until } from "../../kit/index.js";
import { SLOW_MACHINE_MS, start } from "./command.js";

function hasProcesses(demo: ChildProcess): boolean {
  try {
    process.kill(-(demo.pid ?? 0), 0);
    return true;
  } catch {
    return false;
  }
}

describe("the demo", () => {
  // At the same time, so that each finds the ports of another taken.
  test.concurrent.each(["SIGINT", "SIGTERM", "SIGKILL"] as const)(
    "%s leaves no process behind",
    async (signal) => {
      const demo = start(["--headless", "--users", "5"]);
      await demo.untilPrinted(/warm-up/, 120_000);
      const code = await stopChild(demo.child, signal);
      await until("the demo has no process left", () => !hasProcesses(demo.child), 120_000);
      expect(code).toBe(signal === "SIGKILL" ? null : 130);
    },
    SLOW_MACHINE_MS,
  );

  test.each([
    [["--nodes", "1"], "--nodes must be a whole number from 2 to 9, not 1"],
    [
      ["--sabotage", "sleep"],
      "--sabotage must be one of no-tombstone, early-ack, no-audit, no-token, not sleep",
    ],
    [["--nodse", "3"], "--nodse"],
  ])("the invalid command line %j exits 2 with the correct usage", async (args, said) => {
    const demo = start(args);
    const code = await demo.exited;
    expect(code, demo.output).toBe(2);
    expect(demo.output).toContain(said);
    expect(demo.output).toContain("--report FILE");
  });
});
