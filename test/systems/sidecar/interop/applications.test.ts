/** The libraries that REDIS-AND-MEMCACHED.md says work, unmodified, on two sidecars and on Redis. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { ROOT } from "../../../kit/sources.js";
import { missing } from "../../../kit/processes/debian.js";
import { type Machines, sidecarsWith, TARGETS } from "./machines.js";

const PROGRAMS = [
  {
    command: ["php", "laravel.php"],
    lacking: missing("php-redis", "php-laravel-framework"),
    says: {
      user: "ada",
      logins: 5,
      requests: 3,
      locks: [true, false, true, true],
      tagged: ["old", null],
    },
  },
  {
    command: ["php", "symfony.php"],
    lacking: missing("php-redis", "php-symfony-cache", "php-laravel-framework"),
    says: { user: "ada", tagged: ["old", "old", "new"] },
  },
  {
    command: ["/usr/bin/python3", "counters.py"],
    lacking: missing("python3-django-redis", "python3-flask-limiter"),
    says: { hits: 200, total: 8, logins: 5 },
  },
  {
    command: [process.execPath, "limiters.js"],
    lacking: "",
    says: { expressRateLimit: 5, flexible: 5, redlock: 1 },
  },
  {
    command: ["/usr/bin/ruby", "rack_attack.rb"],
    lacking: missing("ruby-rack-attack"),
    says: { admitted: [5] },
  },
] as const;

const CONFIG = { keys: { exclusive: ["rack::attack:*"] } };
const SERVERS = [...TARGETS.filter(({ isOne }) => isOne), ...sidecarsWith("two sidecars", CONFIG)];

describe.each(SERVERS)("$name", (target) => {
  let machines: Machines;
  sharedSetup({
    start: async () => {
      machines = await target.start();
    },
    stop: () => machines.stop(),
  });

  for (const { command, lacking, says } of PROGRAMS) {
    const [program, file] = command;
    test.skipIf(lacking !== "")(`${file} counts, locks and invalidates${lacking}`, async () => {
      const ports = machines.addresses.map(({ port }) => String(port));
      const path = join(ROOT, "test/systems/sidecar/interop/apps", file);
      const { stdout } = await promisify(execFile)(program, [path, ...ports]);
      expect(JSON.parse(stdout)).toEqual(says);
    });
  }
});
