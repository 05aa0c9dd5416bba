import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../../test/kit/cleanup.js";
import { keysIn } from "../../machine/tomcat-keys.js";
import { digestOfLines, mayOverwrite } from "./key-copy.js";

/** Each letter is a key. The steps of a replacement are a, ab, ba and b. */
const keysOf = (letters: string): string[] => letters.split("");

test.each<{ source: string; copy: string; agreed?: string; former?: string; is: string }>([
  { source: "a", copy: "", is: "written" },
  { source: "b", copy: "b", agreed: "a", is: "written" },
  { source: "b", copy: "ba", agreed: "ba", is: "written" },
  { source: "a", copy: "ab", agreed: "ab", former: "a", is: "written" },
  { source: "a", copy: "b", agreed: "a", is: "kept" },
  { source: "ab", copy: "ba", agreed: "ab", is: "kept" },
  { source: "ba", copy: "b", agreed: "ba", is: "kept" },
  { source: "ac", copy: "b", agreed: "a", is: "kept" },
  // Copies that 0.11 has written.
  { source: "a", copy: "b", is: "kept" },
  { source: "a", copy: "ab", former: "a", is: "kept" },
  { source: "ab", copy: "ba", former: "a", is: "kept" },
  { source: "ba", copy: "b", former: "a", is: "kept" },
  { source: "c", copy: "ba", former: "a", is: "kept" },
  { source: "ab", copy: "a", former: "a", is: "written" },
  { source: "ba", copy: "ab", former: "a", is: "written" },
  { source: "b", copy: "ba", former: "a", is: "written" },
  { source: "b", copy: "a", former: "a", is: "written" },
])("a copy of the key file: %j", ({ source, copy, agreed, former, is }) => {
  const files = { source: keysOf(source), copy: keysOf(copy) };
  const evidence = { ...files, agreed: agreed && digestOfLines(keysOf(agreed)), former };
  expect(mayOverwrite(evidence) ? "written" : "kept").toBe(is);
});

test("keys are read as the Manager reads them", () => {
  const folder = tempFolder();
  const [file, key] = [join(folder, "key"), "k".repeat(16)];
  for (const encoding of ["utf8", "utf16le"] as const) {
    writeFileSync(file, `\ufeff# new\r\n\r\n ${key} \r\n`, encoding);
    expect(keysIn(file)).toEqual([key]);
  }
  writeFileSync(file, `${key}\nshort\n`);
  expect(keysIn(file)).toEqual([]);
});
