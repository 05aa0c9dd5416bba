/** The table in docs/reference/REDIS-AND-MEMCACHED.md is the command table, neither more nor less. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createCommandTable } from "../../../packages/sidecar/src/protocols/resp/commands/table.js";

const DOCUMENT = readFileSync(
  new URL("../../../docs/reference/REDIS-AND-MEMCACHED.md", import.meta.url),
  "utf8",
);

test("every command is in the table of REDIS-AND-MEMCACHED.md, and nothing else is", () => {
  const table = DOCUMENT.slice(DOCUMENT.indexOf("\n## Commands"));
  const rows = table.split("\n").filter((line) => line.startsWith("| `"));
  const documented = rows.flatMap((row) => {
    const [, commands = ""] = row.split("|");
    return [...commands.matchAll(/`([A-Z._]+)`/g)].map((match) =>
      (match[1] as string).toLowerCase(),
    );
  });
  expect(documented.sort()).toEqual([...createCommandTable().names].sort());
});

test("every subcommand is named in its command's row", () => {
  const table = createCommandTable();
  for (const name of table.names) {
    const row = DOCUMENT.split("\n").find((line) => line.includes(`\`${name.toUpperCase()}\``));
    for (const each of table.find(name)?.subcommands?.names ?? []) {
      const sub = (each.split("|")[1] as string).toUpperCase();
      if (sub !== "HELP") expect(row).toContain(sub);
    }
  }
});

test("the help suggested for an unknown subcommand lists the available ones", () => {
  const table = createCommandTable();
  const containers = table.names.filter((name) => table.find(name)?.subcommands);
  expect(containers).toContain("client");
  for (const name of containers) {
    const unknown = table.lookUp([Buffer.from(name), Buffer.from("nonsense")]);
    expect(unknown).toMatchObject({ text: expect.stringContaining(`${name.toUpperCase()} HELP`) });
    const help = table.lookUp([Buffer.from(name), Buffer.from("HELP")]);
    const reply = "run" in help ? help.run([], undefined as never) : help;
    const subcommands = table.find(name)?.subcommands?.names ?? [];
    const named = subcommands.map((each) => (each.split("|")[1] as string).toUpperCase());
    const lines = named.map((text) => ({ kind: "simple", text }));
    expect(reply).toMatchObject({ kind: "array", items: expect.arrayContaining(lines) });
  }
});
