/**
 * Redis' own tests against a sidecar that has a neighbour: strings, hashes, sets, numbers, ends,
 * keys, scans, transactions, scripts and the protocol.
 *
 * They are not in this repository: redis-suite/fetch.sh gets them from Debian's source package.
 */
import { execFile } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Sidecar, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { missing } from "../../../kit/processes/debian.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import { LEFT_OUT } from "./redis-suite/left-out.js";

const SUITE = process.env.REDIS_SUITE ?? join(homedir(), ".cache/session-mesh/redis-suite");

const UNITS = [
  ..."type/string type/hash type/incr expire keyspace scan protocol quit other multi".split(" "),
  "type/set",
  "scripting",
];

/** Tests that need what a sidecar does not claim to have are marked so by the suite itself. */
const TAGS = "-needs:debug -needs:repl -needs:save -needs:config-maxmemory -slow";

/** How many tests pass at least: the suite of 7.0.15 has this many of what is supported. */
const PASSED_MIN = 380;

const DEADLINE_MS = 400_000;

const fetched = existsSync(join(SUITE, "tests/test_helper.tcl"));
const lacking = missing("tcl") || (fetched ? "" : ", skipped: needs redis-suite/fetch.sh");

const OPTIONS = retryIfBusy("they expire keys within milliseconds");

describe.skipIf(lacking !== "")(`Redis' own tests${lacking}`, OPTIONS, () => {
  const scratch = scratchDirectory();
  let sidecars: readonly Sidecar[] = [];
  beforeAll(async () => {
    sidecars = await startPatientSidecars(2);
  }, 60_000);
  afterAll(async () => {
    for (const sidecar of sidecars) await sidecar.stop();
    scratch.remove();
  });

  test(
    "pass, except for unsupported commands",
    async () => {
      const skipFile = join(scratch.path, "left-out.txt");
      writeFileSync(skipFile, LEFT_OUT.flatMap(({ tests }) => tests).join("\n"));
      const suite = withoutFunctions(join(scratch.path, "suite"));
      const output = await runSuite(suite, sidecars[0]?.address.port, skipFile);
      const { passed, failed } = verdictsOf(output);
      // Lists and streams are also met in the midst of tests of something else.
      const real = failed.filter((failure) => !/ERR unknown command/i.test(failure));
      expect(real).toEqual([]);
      expect(passed).toBeGreaterThanOrEqual(PASSED_MIN);
    },
    DEADLINE_MS,
  );
});

/** Copies the suite. It would run each test of scripts as a FUNCTION too, under the same name. */
function withoutFunctions(copy: string): string {
  cpSync(SUITE, copy, { recursive: true });
  const unit = join(copy, "tests/unit/scripting.tcl");
  writeFileSync(unit, readFileSync(unit, "utf8").replace("is_eval {0 1}", "is_eval {1}"));
  return copy;
}

/** What the suite says; it fails as a whole, since commands are missing. */
async function runSuite(cwd: string, port: number | undefined, skipFile: string): Promise<string> {
  const where = ["--host", "127.0.0.1", "--port", String(port), "--durable", "--verbose"];
  const what = ["--tags", TAGS, "--skipfile", skipFile, "--ignore-encoding", "--ignore-digest"];
  const units = UNITS.flatMap((unit) => ["--single", `unit/${unit}`]);
  const args = ["tests/test_helper.tcl", ...where, ...what, ...units];
  const options = {
    cwd,
    env: { ...process.env, TERM: "dumb" },
    maxBuffer: 2 ** 26,
    timeout: DEADLINE_MS,
  };
  const run = promisify(execFile)("tclsh", args, options);
  const { stdout } = await run.catch((error: { stdout: string }) => error);
  return stdout;
}

interface Verdicts {
  readonly passed: number;
  /** The name of each test that failed, and why. */
  readonly failed: readonly string[];
}

function verdictsOf(output: string): Verdicts {
  const parts = output.split(/^(?=\*\*\* |\[\w+\]: |Testing |Cleanup)/m);
  return {
    passed: parts.filter((part) => part.startsWith("[ok]")).length,
    failed: parts.filter((part) => /^\*\*\* |^\[exception\]/.test(part)),
  };
}
