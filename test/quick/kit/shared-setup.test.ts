import { expect, test } from "vitest";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { retryIfBusy } from "../../kit/runner/retry.js";

const calls: string[] = [];

sharedSetup({ start: () => calls.push("start"), stop: () => calls.push("stop") });

test.each([1, 2])("test %i gets the set-up that is running", () => {
  expect(calls).toEqual(["start"]);
});

test.fails("a retry gets a new set-up", { ...retryIfBusy("it fails on purpose"), retry: 1 }, () => {
  calls.push("attempt");
  throw new Error("fails on purpose");
});

test("the old set-up was stopped between the attempts", () => {
  expect(calls).toEqual(["start", "attempt", "stop", "start", "attempt"]);
});
