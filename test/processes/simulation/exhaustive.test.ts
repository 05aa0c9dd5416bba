/** The exhaustive search: the scopes of former faults, and defects that it must report. */
import { expect, test } from "vitest";
import { parseCommand } from "../../simulation/arguments.js";
import type { Defect } from "../../simulation/canaries/patch.js";
import { search } from "../../simulation/exhaustive/search.js";
import type { Law } from "../../simulation/exhaustive/violation.js";
import { runExhaustive } from "../../simulation/run-exhaustive.js";

// These run in this process, so that they see the saved mutants.
test.each([
  ["list+keys", 2],
  ["tiny+expiry+keys", 2],
  ["hash+keys+forget", 3],
  ["moves+late", 3],
])("the scope %s keeps every law up to %i operations", (scope, depth) => {
  const { failure, isReached } = search({ scope, depth });
  expect(failure).toBeUndefined();
  expect(isReached).toBe(true);
});

async function run(line: string, defect?: Defect): Promise<{ hasPassed: boolean; output: string }> {
  const command = parseCommand(line.split(" "));
  if (command.kind !== "exhaustive") throw new Error(`"${line}" starts no search.`);
  const lines: string[] = [];
  const hasPassed = await runExhaustive(command.jobs, (text) => lines.push(text), defect);
  return { hasPassed, output: lines.join("\n") };
}

const DOCUMENT = "session/document/document.ts";
const ENTRIES = "session/document/entries.ts";
const SESSION = "session/table/held-session.ts";

const CANARIES: [law: Law, scope: string, file: string, find: string, replace: string][] = [
  [
    "digests",
    "tiny+expiry+keys",
    "local/id-reuse.ts",
    "generation && table.hasJustDropped(id)",
    "false",
  ],
  ["agreement", "flat+late", DOCUMENT, "this.#unpackedEntries.missingFrom(spans)", "new Set()"],
  ["invented", "moves+late", DOCUMENT, 'kindIfDiscarding === "delta" &&', "false &&"],
  [
    "lost",
    "texts",
    "session/document/commit-builder.ts",
    "slotIdOf(this.#stamp.writer, this.#index + this.entries.length)",
    "slotIdOf(1, 100 * this.#existing.size + this.entries.length)",
  ],
  ["removed", "counter", ENTRIES, "a.leaf.plus <= b.leaf.plus &&", "compareEntries(a, b) <= 0 &&"],
  [
    "logout",
    "tiny+destroy",
    "replication/replicated-sessions.ts",
    "table.destroy(session, item)",
    "false",
  ],
  ["own", "flat", ENTRIES, "< 0 ? existing : entry", "< 0 ? entry : existing"],
  ["storage", "flat", SESSION, " || !dominates(theirs, this.stateVector)", ""],
  [
    "parts",
    "moves+late+parts",
    "replication/replicated-sessions.ts",
    "joinParts(items, this.#table)",
    "items",
  ],
  [
    "interrupted",
    "moves+forget+parts",
    "session/document/late-moves.ts",
    "emptied.has(unprefixedKeyOf(move)) ||",
    "true ||",
  ],
];

test.each(CANARIES)(
  "a defect breaks the law %s in the scope %s, and the printed command replays that",
  async (law, scope, file, find, replace) => {
    const defect = { name: law, file: `packages/core/src/${file}`, find, replace };
    const found = await run(`--exhaustive --scope ${scope} --depth 4`, defect);
    expect(found.output).toContain(`Broken law "${law}"`);
    expect(found.output).toContain("A writes the first values");
    expect(found.output).not.toContain("Shown in each scope");
    expect(found.hasPassed).toBe(false);

    const replay = /Replay: npm run sim -- (.+)/.exec(found.output)![1]!;
    expect((await run(replay, defect)).output).toContain(`Broken law "${law}"`);
    expect(await run(replay)).toMatchObject({ hasPassed: true });
  },
);

// Each defect loses a write in a history that is close to the known race.
test.each([
  {
    race: "list --history A.push,B.delete,A.assign,B.push",
    neighbour: "list --history A.delete,A.push,A.assign,B.push",
    file: "session/document/diff.ts",
    find: "view.own?.kind === shown",
    replace: "(view.own?.kind === shown && view.items.length > 1)",
  },
  {
    race: "object --history A.delete,B.setA,A.setA,B.setDeep",
    neighbour: "object --history A.delete,A.setA,B.setDeep",
    file: "session/document/overlaps.ts",
    find: "const adjusted = clearsOfLateChanges(operations, entries, current);",
    replace: `const adjusted = clearsOfLateChanges(operations, entries, current);
      if (["/user", "/user/deep"].every((key) => operations.some((it) => it.key === key)))
        adjusted.push({ kind: "clear", key: "/user/a" });`,
  },
])("the known loss in $race excuses no other", async ({ race, neighbour, ...edit }) => {
  expect(await run(`--exhaustive --scope ${race}`)).toEqual({
    hasPassed: true,
    output: expect.stringMatching(/lose\s+a\s+write\s+in\s+a\s+known\s+race/),
  });

  const line = `--exhaustive --scope ${neighbour}`;
  const defect = { name: "lost", ...edit, file: `packages/core/src/${edit.file}` };
  expect(await run(line)).toMatchObject({ hasPassed: true });
  expect((await run(line, defect)).output).toContain('Broken law "lost"');
});

test("the output names the scope in words, the depth, what --deep adds, and the known races", async () => {
  const { output } = await run("--exhaustive --scope flat+three");
  const text = output.replace(/\s+/g, " ");
  expect(text).toContain("plain attributes, on three nodes (flat+three): up to 2 operations");
  expect(text).toContain("--deep tries up to 3 operations in 1 scope.");
  expect(text).toMatch(/Two known races are allowed.*this search did not reach them/);
  expect(text).not.toContain("a logout is final");
});

test("an edit in an assigned list ends with that list", async () => {
  const line = "--exhaustive --scope list --history A.delete,B.assign,A.push,B.annotate";
  expect(await run(line)).toMatchObject({ hasPassed: true });
});

test.each([
  ["--scope flat --history A.deleteX,A.deleteX", "This history cannot happen"],
  ["--scope hash+keys+forget --depth 1", "Raise --depth"],
])("%s fails, because it checks less than it was asked to", async (line, remedy) => {
  expect(await run(`--exhaustive ${line}`)).toEqual({
    hasPassed: false,
    output: expect.stringContaining(remedy),
  });
});
