/** memccapable and memcached's own tests, unchanged, against a sidecar that has a peer. */
import { execFile } from "node:child_process";
import { existsSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "@session-mesh/rig";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Sidecar, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { missing } from "../../../kit/processes/debian.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

const SUITE = process.env.MEMCACHED_SUITE ?? join(homedir(), ".cache/session-mesh/memcached-suite");
const FILES = [
  "metaget",
  "getset",
  "cas",
  "flags",
  "incrdecr",
  "noreply",
  "bogus-commands",
  "binary-get",
  "multiversioning",
  "quit",
];
const DEADLINE_MS = 180_000;

const noTools = missing("libmemcached-tools");
const noSuite = existsSync(join(SUITE, "t/metaget.t")) ? "" : ", skipped: needs memcached/fetch.sh";
const run = promisify(execFile);
const scratch = scratchDirectory();
let sidecars: Sidecar[] = [];
let port = 0;

beforeAll(async () => {
  sidecars = await startPatientSidecars(2, { memcached: { listen: "127.0.0.1:0" } });
  port = sidecars[0]?.memcachedPort ?? 0;
  // The suite reads this program's help to find optional features, such as extstore.
  symlinkSync("/bin/true", join(scratch.path, "memcached-debug"));
}, DEADLINE_MS);

afterAll(async () => {
  for (const sidecar of sidecars) await sidecar.stop();
  scratch.remove();
});

test.skipIf(noTools)(
  `memccapable passes 54 of 54${noTools}`,
  { timeout: DEADLINE_MS },
  async () => {
    const { stdout } = await run("memccapable", ["-h", "127.0.0.1", "-p", `${port}`, "-t", "20"]);
    expect(stdout.match(/\[pass\]/g)).toHaveLength(54);
  },
);

test.skipIf(noTools || noSuite).each(FILES)(
  `memcached's t/%s.t passes${noTools || noSuite}`,
  { timeout: DEADLINE_MS, ...retryIfBusy("its items expire within seconds") },
  async (file) => {
    await run("memcflush", [`--servers=127.0.0.1:${port}`]);
    const env = { ...process.env, T_MEMD_USE_DAEMON: `127.0.0.1:${port}` };
    const { stdout } = await run("perl", [join(SUITE, `t/${file}.t`)], {
      cwd: scratch.path,
      env,
      maxBuffer: 2 ** 24,
    });
    const planned = Number(/^1\.\.(\d+)/m.exec(stdout)?.[1]);
    expect(stdout.match(/^ok /gm)).toHaveLength(planned);
  },
);
