import { expect, test } from "vitest";
import { outcomeOf } from "./adoption.js";

test.each([
  ["ended 1200 1200 0 0 ", true, "adopted 1,200 of 1,200 sessions."],
  ["ended 6 3 2 1 ", true, "adopted 3 of 6 sessions. 2 had expired. The cluster knew 1 already."],
  ["ended 6 3 1 0 why", false, "adopted 3 of 6 sessions. 1 had expired. Could not adopt 2 (why)."],
  ["ended 0 0 0 0 why", false, "adopted 0 of 0 sessions. The adoption failed (why)."],
  ["running 6 3 0 0 ", false, "adopted 3 of 6 sessions. The adoption has not ended."],
])("the adoption report %j counts as complete: %s", (line, isWhole, text) => {
  expect(outcomeOf("/shop", line.replaceAll(" ", "\t"), "no such file")).toEqual({
    isWhole,
    text: `/shop: ${text}`,
  });
});

test("without a report, the outcome says whether the session file still exists", () => {
  expect(outcomeOf("/shop", "", process.execPath).text).toMatch(/has not started\..* stays/);
  expect(outcomeOf("/shop", "", "no such file").text).toMatch(/is gone\..*clear its work folder/);
});

test("names the values that were left out, the most frequent first", () => {
  const line = 'ended 9 9 0 0  packed 2 "cache" 9 "user" 1 '.replaceAll(" ", "\t");
  const { isWhole, text } = outcomeOf("/shop", line, "no such file");
  expect(isWhole).toBe(true);
  expect(text).toMatch(/9 of 9.*"user" in 9 sessions.*"cache" in 2.*1 more.*log in again/s);
});
