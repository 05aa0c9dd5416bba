/**
 * The black-box test from the command line:
 *
 *   node --import tsx test/kit/blackbox/run.ts --seed 7 --nodes 3 --seconds 60 --storage --store
 *
 * `--runs 10` goes on with the next seeds; `--project` names another checkout, to test its build.
 */
import { parseArgs } from "node:util";
import { runRandom } from "./course.js";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    runs: { type: "string", default: "1" },
    nodes: { type: "string", default: "3" },
    seconds: { type: "string", default: "60" },
    users: { type: "string", default: "15" },
    idle: { type: "string", default: "5000" },
    storage: { type: "boolean", default: false },
    store: { type: "boolean", default: false },
    quiet: { type: "boolean", default: false },
    project: { type: "string" },
  },
});

let brokenCount = 0;
for (let run = 0; run < Number(values.runs); run += 1) {
  const seed = Number(values.seed) + run;
  const lines: string[] = [];
  const log = (line: string): void => {
    if (values.quiet) lines.push(line);
    else console.log(line);
  };
  const { violations, summary } = await runRandom({
    seed,
    seconds: Number(values.seconds),
    users: Number(values.users),
    nodes: Number(values.nodes),
    idleMs: Number(values.idle),
    hasStorage: values.storage,
    isStore: values.store,
    project: values.project,
    log,
  }).catch((error: unknown) => {
    console.log(lines.join("\n"));
    throw error;
  });
  if (violations.length > 0) {
    brokenCount += 1;
    console.log(lines.join("\n"));
  }
  console.log(`seed ${seed}: ${violations[0] ?? "all promises kept"} (${summary})`);
}
process.exitCode = brokenCount > 0 ? 1 : 0;
