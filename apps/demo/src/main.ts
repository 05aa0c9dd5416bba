/**
 * The demo's command line: runs it, and exits 0 only when every promise was kept.
 *
 *   0  kept    1  broken, or the run itself failed    2  wrong command line or system    130  Ctrl-C
 *
 * However it ends, no process is left behind.
 */
import { killAll } from "./app-process.js";
import { fromCommandLine } from "./command-line.js";
import { readOptions, USAGE } from "./options.js";
import { run } from "./run.js";

const INTERRUPTED_CODE = 130;

// There, every signal ends a process at once, so a deploy would be a crash.
if (process.platform === "win32") {
  process.stderr.write("The demo needs signals that Windows lacks. Run it in WSL.\n");
  process.exit(2);
}

process.on("exit", killAll);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(signal, () => process.exit(INTERRUPTED_CODE));
}

const options = fromCommandLine(readOptions, USAGE);
if (options) {
  const { verdicts } = await run(options);
  const broken = verdicts.filter(({ isKept }) => !isKept);
  for (const { promise } of broken) process.stderr.write(`broken: ${promise}\n`);
  if (!options.isKept) process.exit(broken.length === 0 ? 0 : 1);
}
