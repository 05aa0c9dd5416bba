/** What several tests share, such as a cluster. A repeated test must not find its first attempt's traces. */
import { scratchDirectory } from "@session-mesh/rig";
import { afterAll, beforeAll, beforeEach } from "vitest";

interface SharedSetup {
  start(): unknown;
  stop(): unknown;
  readonly timeoutMs?: number;
}

/** Starts before the first test, stops after the last, and starts afresh before each retry. */
export function sharedSetup({ start, stop, timeoutMs }: SharedSetup): void {
  beforeAll(async () => void (await start()), timeoutMs);
  beforeEach(async ({ task }) => {
    if (!task.result?.retryCount) return;
    await stop();
    await start();
  }, timeoutMs);
  afterAll(stop, timeoutMs);
}

/** Creates a folder that is removed after the last test of the file or `describe`. */
export function sharedFolder(): string {
  const { path, remove } = scratchDirectory();
  afterAll(remove);
  return path;
}
