/** Locks of redis-py, unmodified: released and kept by scripts. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { ROOT } from "../../../kit/sources.js";
import { missing } from "../../../kit/processes/debian.js";
import { TARGETS } from "./machines.js";

const lacking = missing("python3-flask-session", "redis-server");

test.skipIf(lacking !== "")(
  `redis-py's locks behave the same on a sidecar as on Redis${lacking}`,
  async () => {
    const said: string[] = [];
    for (const target of TARGETS) {
      const machines = await target.start();
      const [{ port }] = machines.addresses;
      const script = join(ROOT, "test/systems/sidecar/interop/apps/lock.py");
      const run = promisify(execFile)("/usr/bin/python3", [script, String(port)]);
      said.push(await run.then(({ stdout }) => stdout).finally(() => machines.stop()));
    }
    expect(said[0]).toContain("let go None ttl 0");
    expect(said).toEqual(said.map(() => said[0]));
  },
  60_000,
);
