/**
 * The demo as its command line runs it: promises kept end in 0, broken ones do not, and however it
 * ends, no process is left.
 */
import type { ChildProcess } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stopChild, until } from "../../kit/index.js";
import { SHORT, SLOW_MACHINE_MS, start } from "./command.js";

let folder = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "session-mesh-demo-"));
});
afterAll(() => rm(folder, { recursive: true }));

function hasProcesses(demo: ChildProcess): boolean {
  try {
    process.kill(-(demo.pid ?? 0), 0);
    return true;
  } catch {
    return false;
  }
}

describe("the demo", () => {
  test(
    "P1, P3, P5, P7, P8, P9: a rolling deploy, a kill -9, a join and a partition lose nothing, and the report says so",
    async () => {
      const file = join(folder, "report.json");
      const demo = start([...SHORT, "--report", file]);
      const code = await demo.exited;
      expect(demo.output).not.toContain("FAIL");
      expect(code, demo.output).toBe(0);
      const report = JSON.parse(await readFile(file, "utf8"));
      expect(report).toMatchObject({
        failedRequests: 0,
        sessionsLost: 0,
        writesLost: 0,
        resurrected: 0,
        staleReads: 0,
        deploys: 3,
        kills: 1,
        partitions: 1,
        joins: 1,
      });
      expect(report.acknowledgedWrites).toBeGreaterThan(200);
      expect(report.logouts).toBeGreaterThan(5);
      expect(report.convergenceMs.max).toBeGreaterThan(0);
      expect(report.requestMs.p99).toBeGreaterThan(0);
    },
    SLOW_MACHINE_MS,
  );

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
