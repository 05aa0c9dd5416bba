/** A test of a deploy, a logout, a loss, a race or a promise that fails once has found a fault. */
import { beforeEach } from "vitest";

/** Looked for in the file's name, and in the names of the test and its suites. */
const NEVER_RETRIED = [
  /\b((re|un)?deploy|roll(s|ing|back|out)?\b|drain|upgrade)/i,
  /\b(log(s|ged)? ?out|revo[kc]|destroy)/i,
  /\blos(s|t\b|es?\b)/i,
  /\b(races?|racing|stress|concurren(t|cy)|overlapping|differential|one winner)\b/,
  /\b[PM]\d+\b/,
];

beforeEach(({ task }) => {
  if (!task.result?.retryCount) return;
  if (!task.meta.retryReason) {
    throw new Error("A test is retried only if it gives a reason. Use retryIfBusy.");
  }
  if (NEVER_RETRIED.some((words) => words.test(task.fullName))) {
    throw new Error("A test of a deploy, a logout, a loss, a race or a promise is never retried.");
  }
});
