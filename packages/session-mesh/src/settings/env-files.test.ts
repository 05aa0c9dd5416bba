/** Env files as the running Node reads them. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { mendVariables } from "./env-files.js";

const NAME = "SESSION_MESH_SECRET";

/** Starts Node with these env files, and mends the variables that it has read. */
function started(contents: readonly (string | Buffer)[], own: NodeJS.ProcessEnv = {}) {
  const folder = mkdtempSync(join(tmpdir(), "env-file-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const flags = contents.map((content, at) => {
    const file = join(folder, `${at}.env`);
    writeFileSync(file, content);
    return `--env-file=${file}`;
  });
  const execArgv = [...flags, "-p", "JSON.stringify(process.env)"];
  const printed = execFileSync(process.execPath, execArgv, { env: own, encoding: "utf8" });
  const env = JSON.parse(printed) as NodeJS.ProcessEnv;
  return { env, lines: mendVariables({ env, execArgv }) };
}

test.each([
  [`A=1\n   \n${NAME}=abc\n`, "abc", /^$/],
  [`A=1\r\n\t\r\n# The secret\r\nexport ${NAME}=abc\r\n`, "abc", /^$/],
  [`\uFEFF${NAME}=abc\n`, "abc", /^$/],
  [`A=1\n  \n# ${NAME}=abc\n`, undefined, /^$/],
  [`${NAME}="abc#def"\n`, "abc#def", /^$/],
  [`${NAME}=abc # a comment\n`, "abc", /^$/],
  [`${NAME}=abc#def\n`, "abc", /cut SESSION_MESH_SECRET short/],
  [`A="1\n${NAME}=abc\nB="2"\n`, undefined, /sets SESSION_MESH_SECRET, but/],
])("the file %j gives %s and the log %s", (text, value, log) => {
  const { env, lines } = started([text]);
  expect(lines.join()).toMatch(log);
  expect(env[NAME]).toBe(value);
});

const WINDOWS = `# Ü\r\n  \r\n${NAME}="abc#é"\r\nOTHER=1\r\n`;
const wide = (text: string): Buffer => Buffer.from(text, "utf16le");

test.each([
  ["UTF-16", wide(`\uFEFF${WINDOWS}`)],
  ["big-endian UTF-16", wide(`\uFEFF${WINDOWS}`).swap16()],
  ["UTF-16 without a byte order mark", wide(WINDOWS)],
  ["big-endian UTF-16 without a byte order mark", wide(WINDOWS).swap16()],
  ["UTF-8 with lines in UTF-16 appended", Buffer.concat([Buffer.from("A=é\n"), wide(WINDOWS)])],
])("reads our variables from a file in %s, and warns of the others", (_, bytes) => {
  const { env, lines } = started([bytes]);
  expect(lines).toEqual([expect.stringMatching(/SM_ENV_FILE_UTF16/)]);
  expect([env[NAME], env["OTHER"]]).toEqual(["abc#é", undefined]);
});

test("a later file in UTF-16 overrides an earlier one, and the environment overrides both", () => {
  const files = ["first", "second"].map((value) => wide(`\uFEFF${NAME}=${value}\r\n`));
  expect(started(files).env[NAME]).toBe("second");
  expect(started(files, { [NAME]: "own" }).env[NAME]).toBe("own");
});

test("a file in UTF-16 never overrides one in UTF-8, with whose values nodes may be running", () => {
  const files = [Buffer.from(`\uFEFF${NAME}=used\r\n`), wide(`\uFEFF${NAME}=ignored\r\n`)];
  expect(started(files).env[NAME]).toBe("used");
});

test("reports a damaged line that was to override an earlier one", () => {
  const folder = mkdtempSync(join(tmpdir(), "env-file-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "mesh.env");
  writeFileSync(file, `${NAME}=old\n  \n${NAME}=new\n`);
  const env = { [NAME]: "old", [`\n${NAME}`]: "new" };
  const lines = mendVariables({ env, execArgv: [`--env-file=${file}`] });
  expect(lines).toEqual([expect.stringMatching(/sets SESSION_MESH_SECRET, but/)]);
});

test("reports the tab before a comment, which Node 20 keeps in the value", () => {
  const folder = mkdtempSync(join(tmpdir(), "env-file-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "mesh.env");
  writeFileSync(file, `${NAME}=abc\t# a comment\n`);
  const linesFor = (value: string) =>
    mendVariables({ env: { [NAME]: value }, execArgv: [`--env-file=${file}`] });
  expect(linesFor("abc\t")).toEqual([expect.stringContaining("SM_VARIABLE_PADDED")]);
  expect(linesFor("abc")).toEqual([]);
});

test("mends a damaged name, unless the variable is set", () => {
  const env = { [`  \n${NAME}`]: "file", "\nSESSION_MESH_NODE": "file", SESSION_MESH_NODE: "own" };
  mendVariables({ env, execArgv: [] });
  expect(env).toMatchObject({ [NAME]: "file", SESSION_MESH_NODE: "own" });
});
