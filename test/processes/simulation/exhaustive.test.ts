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
const SESSION = "session/table/session.ts";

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
    const defect = { name: law, edits: [{ file: `packages/core/src/${file}`, find, replace }] };
    const found = await run(`--exhaustive --scope ${scope} --depth 4`, defect);
    expect(found.output).toContain(`Broken law "${law}"`);
    expect(found.output).toContain("A writes the first values");
    expect(found.hasPassed).toBe(false);

    const replay = /Replay: npm run sim -- (.+)/.exec(found.output)![1]!;
    expect((await run(replay, defect)).output).toContain(`Broken law "${law}"`);
    expect(await run(replay)).toMatchObject({ hasPassed: true });
  },
);

test("only a change to the remains of a deleted list may replace an assigned one", async () => {
  const excused = await run("--exhaustive --scope list --history A.push,B.delete,A.assign,B.push");
  expect(excused.output).toContain("start a deleted collection again");
  expect(excused.hasPassed).toBe(true);

  // With this defect, a push also starts a short list again that was created after the deletion.
  const file = "packages/core/src/session/document/diff.ts";
  const find = "view.own?.kind === shown";
  const edits = [{ file, find, replace: `(${find} && view.items.length > 1)` }];
  const line = "--exhaustive --scope list --history A.delete,A.push,A.assign,B.push";
  expect(await run(line)).toMatchObject({ hasPassed: true });
  expect((await run(line, { name: "restart", edits })).output).toContain('Broken law "lost"');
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
