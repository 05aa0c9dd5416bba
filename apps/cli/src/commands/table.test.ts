import { expect, test } from "vitest";
import { allCommands } from "../../../../packages/session-mesh/src/command/line/command.js";
import { helpOf, overview } from "../../../../packages/session-mesh/src/command/line/help.js";
import {
  findCommand,
  hasFlag,
  parse,
  unknownCommand,
} from "../../../../packages/session-mesh/src/command/line/parse.js";
import { TABLE } from "./table.js";

const COMMANDS = allCommands({
  ...TABLE,
  settings: [{ name: "zone", variable: "Z", description: "", isSecret: false }],
});

function read(line: string): object {
  const lookup = findCommand(COMMANDS, line.split(" "));
  if (!lookup.command) throw unknownCommand(lookup);
  return parse(lookup.command, lookup.rest);
}

test.each<[string, object]>([
  ["status --wait", { wait: 600 }],
  ["status --wait 1m30s", { wait: 90, address: undefined }],
  ["status --wait 10.0.0.5:9464", { wait: 600, address: "10.0.0.5:9464" }],
  ["status --wait --application=/a=b", { wait: 600, app: "/a=b" }],
  ["status --wait=90 10.0.0.5:9464", { wait: 90, address: "10.0.0.5:9464" }],
  ["status --application /a --node -x", { app: "/a", node: "-x" }],
  ["logout --user=--json", { user: "--json" }],
  ["doctor -c a.json", { config: "a.json" }],
  [
    "deploy --application=/a a.war --path -- --no-rollback",
    { passedOn: ["--application=/a", "--path", "--", "--no-rollback"] },
  ],
  ["drain", { wait: 25 }],
  ["drain --wait 9 --wait .5", { wait: 0.5 }],
  ["drain --wait 1e1", { wait: 10 }],
  ["doctor -ca.json", { config: "a.json" }],
  ["backup -", { file: "-" }],
  ["backup -- --json", { file: "--json" }],
  ["init", { start: true }],
  ["init --no-start --redis-port 7000", { start: false, redisPort: "7000" }],
  ["tomcat check --memory 2GB a.war", { war: "a.war", memory: 2_048, timeout: 60 }],
  ["apache a --app /x b --application /y", { tomcats: ["a", "b"], app: ["/x", "/y"] }],
  ["serve --zone -a", { settings: [["zone", "-a"]] }],
  ["serve --zone=", { settings: [["zone", ""]] }],
  ["tomcat deploy a.war --path --force", { path: "--force" }],
  [
    "roll --wait 5m --force a --sudo -- b",
    { wait: 300, force: true, command: ["a", "--sudo", "--", "b"] },
  ],
  ["roll --hosts=a --hosts c -- b -h", { hosts: ["a", "c"], command: ["b", "-h"] }],
  ["deploy --wait 5m a.war --sudo --all", { sudo: true, passedOn: ["--wait", "5m", "--all"] }],
  ["grant help", { user: "help" }],
])("reads %s", (line, given) => {
  expect(read(line)).toMatchObject(given);
});

test.each([
  ["stauts", "did you mean 'status'"],
  ["check a.war", "did you mean 'tomcat check'"],
  ["roll --force", "COMMAND is missing"],
  ["roll --forse true", "did you mean '--force'"],
  ["deploy a.war --reboots", "unknown option"],
  ["tomcat chek", "did you mean 'check'"],
  ["status --jsno", "did you mean '--json'"],
  ["join --adress a", "did you mean '--address'"],
  ["status --wait 0", "SM_CLI_WAIT"],
  ["status --wait -1.5s", "SM_CLI_WAIT"],
  ["doctor --wait -ca.json", "--wait needs a value"],
  ["doctor --c a.json", "unknown option '--c'"],
  ["roll - true", "put -- before the command"],
  ["join --wait 2h", "SM_CLI_WAIT"],
  ["apache --notice soon", "--notice needs a duration"],
  ["logout --user --json", "--user needs a value"],
  ["tomcat deploy a.war --force=false", "--force takes no value"],
  ["deploy", "WAR is missing"],
  ["tomcat check --memory 9 a.war", "SM_RELEASE_MEMORY"],
  ["verify http://a --expect Log out -- true", "quotes around a text"],
  ["confirm yes", "moved or copy"],
])("refuses %s", (line, message) => {
  expect(() => read(line)).toThrow(message);
});

test.each([
  "s3same",
  "join s3same",
  "join --s3same",
  "logout s3same",
  "serve --pasword=s3same",
  "import a -ps3same",
])("does not repeat the secret in %s", (line) => {
  expect(() => read(line)).toThrow(/^(?!.*s3same).*SM_/);
});

test("a flag after -- belongs to no command of ours", () => {
  expect(hasFlag(["a", "--", "--help"], "--help")).toBe(false);
  expect(hasFlag(["--help", "--", "a"], "--help")).toBe(true);
});

test.each(COMMANDS)(
  "$name is in the overview, and its help has an example that parses",
  (command) => {
    expect(overview(COMMANDS, true).join("\n")).toContain(`\n  ${command.name}  `);
    const [, line = ""] =
      /^Example: session-mesh ([^<>&\n]*)/m.exec(helpOf(command).join("\n")) ?? [];
    expect(line.startsWith(command.name)).toBe(true);
    expect(() => read(line.trim())).not.toThrow();
  },
);

test("every flag of a row has a syntax", () => {
  const keys = COMMANDS.flatMap(({ flags }) =>
    flags.filter(({ isSetting }) => !isSetting).map(({ key }) => key),
  );
  expect(keys.filter((key) => !(key in TABLE.flags))).toEqual([]);
});
