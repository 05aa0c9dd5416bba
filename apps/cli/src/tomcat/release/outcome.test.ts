import type { ApplicationRow } from "session-mesh/internal";
import { expect, test } from "vitest";
import { behindOf, lineOf, readOutcome } from "./outcome.js";

const OUTCOME = { from: "1 -> x", to: "2", isChanged: true };
const LINE = lineOf(OUTCOME);

test.each([
  ["alone", `${LINE}\n`],
  ["after a login script without a newline", `Welcome {${LINE}\n`],
  ["on a terminal, before an error", `${LINE}\r\nsession-mesh: No. (SM_RELEASE_DOWN)\r\n`],
  ["beside sentences that say otherwise", `Release: 7 -> 8\n${LINE}\nRelease: 8 -> 9\n`],
  ["after a forged one in Tomcat's log", `  ${lineOf({ to: "forged" })}\n${LINE}\n`],
])("the outcome is read %s", (_, stdout) => {
  expect(readOutcome({ stdout, stderr: "" })).toEqual({ outcomeOf: "tomcat deploy", ...OUTCOME });
});

test("half a line tells nothing", () => {
  expect(readOutcome({ stdout: `Release: 1 -> 2\n${LINE.slice(0, -3)}`, stderr: "" })).toEqual({});
});

test("without the line, the outcome has only the code of an error", () => {
  const output = { stdout: "Release: 1 -> 2\n", stderr: "session-mesh: No. (SM_CLI_USAGE)\n" };
  expect(readOutcome(output)).toEqual({ error: "SM_CLI_USAGE" });
});

test("a Tomcat is behind if it has another WAR, even under the same name", () => {
  const rows = [
    { node: "current", release: "2", checksum: "b" },
    { node: "namesake", release: "2", checksum: "a" },
    { node: "folder, current", release: "2" },
    { node: "folder", release: "1" },
    { node: "undeployed", release: "1", isRemoved: true },
    { node: "without it" },
  ].map((row) => ({ name: "/shop", state: "serving", ...row }) as ApplicationRow);
  expect(behindOf(rows, { name: "2", checksum: "b" }).map(({ place }) => place)).toEqual([
    "namesake",
    "folder",
  ]);
});
