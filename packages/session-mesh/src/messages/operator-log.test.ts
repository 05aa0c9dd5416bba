import type { EventBody, SessionId } from "@session-mesh/core";
import { expect, test } from "vitest";
import { OperatorLog } from "./operator-log.js";

test("logs the sessions whose end was inferred once, when their audit is over", () => {
  const lines: string[] = [];
  const log = new OperatorLog("a", (line) => lines.push(line));
  for (const outcome of ["ended", "unproven", "ended"] as const) {
    log.hear({ type: "end-inferred", session: "s" as SessionId, outcome });
  }
  for (let i = 0; i < 2; i++) log.hear({ type: "audit-finished" } as EventBody);
  expect(lines).toEqual([expect.stringContaining("2 were ended again, and 1 live on")]);
});
