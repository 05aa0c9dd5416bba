/** The demo as its command line runs it. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { SHORT, SLOW_MACHINE_MS, start } from "./command.js";

describe("the demo", () => {
  test(
    "P1, P3, P5, P7, P8, P9: a rolling deploy, a kill -9, a join and a partition lose nothing, and the report says so",
    async () => {
      const file = join(tempFolder(), "report.json");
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
});
