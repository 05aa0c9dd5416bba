/** The table of responses that node-versions.sh runs on every version of Node. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { Program, whenOver } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";

test("a failed save is answered by neither silence nor success, and a slow one stalls no stream", async () => {
  const job = new Program(process.execPath, [join(ROOT, "test/kit/packed/responses-job.mjs")]);
  whenOver(() => job.stop());
  await job.exited;
  expect(job.output).toBe("69 right\n");
});
