import { expect, test } from "vitest";
import { openFilesWarning } from "./open-files.js";

const limits = (files: string): string =>
  `Limit                     Soft Limit           Hard Limit\nMax open files            ${files}            1048576              files\n`;

test("a file limit too low for the connections causes a warning with the remedy", () => {
  expect(openFilesWarning(10_000, limits("4096"))).toMatch(
    /can open only 4096 files\. Raise LimitNOFILE/,
  );
  expect(openFilesWarning(10_000, limits("10512"))).toBeUndefined();
});

test("an unlimited or unknown file limit causes no warning", () => {
  expect(openFilesWarning(10_000, limits("unlimited"))).toBeUndefined();
  expect(openFilesWarning(10_000, undefined)).toBeUndefined();
});
