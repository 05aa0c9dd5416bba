/** `npm run mutants [-- WORDS...]`: replays the saved defects whose name or file has one of the words. */
import { JavaRunner } from "./java-runner.js";
import { MUTANTS } from "./list.js";
import { whyOutdated } from "./mutant.js";
import { MutantRunner } from "./runner.js";

const words = process.argv.slice(2);
const mutants = MUTANTS.filter(
  ({ name, file }) => words.length === 0 || words.some((word) => `${name} ${file}`.includes(word)),
);
if (mutants.length === 0) {
  console.error(`No mutant matches "${words.join(" ")}". Give part of a name or of a source path.`);
  process.exit(2);
}

const [vitest, java] = [new MutantRunner(), new JavaRunner()];
let killed = 0;
// Outdated mutants come first, because they are known without running a test.
for (const mutant of new Set([...mutants.filter(whyOutdated), ...mutants])) {
  const problem = whyOutdated(mutant);
  const runner = mutant.file.endsWith(".java") ? java : vitest;
  const { status, detail } = problem
    ? { status: "OUTDATED", detail: problem }
    : await runner.judge(mutant);
  if (status === "killed") killed += 1;
  console.info(`${status.padEnd(8)}  ${mutant.name}\n          ${detail}`);
}
await vitest.close();
java.close();
console.info(`${killed} of ${mutants.length} mutants killed`);
process.exitCode = killed === mutants.length ? 0 : 1;
