import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { bashCompletion } from "../../../../scripts/manual.js";

/** `compopt` works only at a prompt, so here it prints what bash would complete by itself. */
const PRESS_TAB = `${bashCompletion()}
compopt() { printf '(%s)' "$2"; }
COMP_WORDS=(session-mesh "$@") COMP_CWORD=$#
_session_mesh
printf %s "\${COMPREPLY[*]}"`;

test.each([
  ["sta", "status"],
  ["help tomcat de", "deploy"],
  ["tomcat ", "install uninstall check deploy"],
  ["tomcat deploy a.war --no-r", "--no-rollback"],
  ["tomcat deploy ", "(default)"],
  ["tomcat deploy --wait ", ""],
  ["tomcat check --tomcat = /o", "(dirnames)"],
  ["doctor -c ", "(default)"],
  ["confirm ", "moved copy"],
  ["serve --redis.pass", "--redis.passwordFile"],
])("bash completes %j with %j", (line, expected) => {
  const args = ["-c", PRESS_TAB, "bash", ...line.split(" ")];
  expect(execFileSync("bash", args, { encoding: "utf8" })).toBe(expected);
});
