/** A test is repeated only if it asks. `no-retry.ts` says which tests may not. */
import type { TestOptions } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    retryReason?: string;
  }
}

/**
 * Options for a test or a suite that a busy machine can fail. It gets a second attempt if
 * SESSION_MESH_TEST_RETRIES is 1, and the run's summary then names it.
 * @param reason What in the test depends on the clock.
 */
export function retryIfBusy(reason: string): Pick<TestOptions, "retry" | "meta"> {
  const retry = process.env["SESSION_MESH_TEST_RETRIES"] === "1" ? 1 : 0;
  return { retry, meta: { retryReason: reason } };
}
