/** Unmodified memcached session clients over two sidecars, set up by the code of their recipes. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { AppProcess } from "../../../kit/processes/app-process.js";
import { startGate } from "../../../kit/nodes/gate.js";
import { Browser } from "../../../kit/index.js";
import type { Address } from "../../../kit/sidecars/resp-connection.js";
import { type Sidecar, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { askMemcached, type Stack, stackSuite } from "./app-stack.suite.js";
import { startExpress, startPhp, startPython, startRails } from "./apps.js";
import { missing } from "../../../kit/processes/debian.js";
import type { Target } from "./machines.js";
import { aimedAt, recipeBlocks } from "./recipe.js";

const DAY_SECONDS = 86_400;

let sidecars: Sidecar[] = [];
beforeAll(async () => {
  const [merging = ""] = recipeBlocks("PHP with memcached", "json");
  sidecars = await startPatientSidecars(2, {
    memcached: { listen: "127.0.0.1:0" },
    ...JSON.parse(merging),
  });
}, 60_000);
afterAll(() => Promise.all(sidecars.map(({ stop }) => stop())));

const machineAt = (index: number): Address => ({ port: sidecars[index]?.memcachedPort as number });

const shared: Target = {
  name: "two sidecars",
  isOne: false,
  start: async () => ({
    addresses: [machineAt(0), machineAt(1)],
    log: () => sidecars.map(({ log }) => log()).join(""),
    stop: async () => {},
  }),
};

function recipe(name: string, language: string, machine: Address): string {
  return aimedAt(machine, recipeBlocks(`${name} with memcached`, language)[0] ?? "", "11211");
}

function suite(stack: Omit<Stack, "overlap" | "lateWrite"> & Partial<Stack>): void {
  stackSuite([{ overlap: "later", lateWrite: "back", ...stack }], [shared]);
}

const noPhp = missing("php-fpm", "nginx", "php-memcached");
describe.skipIf(noPhp !== "")(`PHP${noPhp}`, () => {
  const start = (machine: Address, ...settings: string[]): Promise<AppProcess> =>
    startPhp(recipe("PHP", "ini", machine) + settings.join("\n"));
  const [unlocked, strict] = ["memcached.sess_locking = Off", "session.use_strict_mode = 1"];
  const text = "memcached.sess_binary_protocol = Off";

  for (const settings of [[], [unlocked], [strict], [unlocked, strict], [text, strict]]) {
    suite({
      name: settings.join(", ") || "with locks",
      ...(!settings.includes(unlocked) && {
        overlap: "both, one after the other",
        lateWrite: "the log-out waits for its lock",
      }),
      idleSeconds: 1440,
      memcachedKey: (id) => `whole.${id}`,
      // The recipe's merge rule does not match this prefix.
      start: (machine) => start(machine, 'memcached.sess_prefix = "whole."', ...settings),
    });
  }
  for (const persistent of ["Off", "On"]) {
    suite({
      name: `with keys.merge, sess_persistent = ${persistent}`,
      idleSeconds: 1440,
      overlap: "both",
      memcachedKey: (id) => `memc.sess.key.${id}`,
      start: (machine) => start(machine, unlocked, `memcached.sess_persistent = ${persistent}`),
    });
  }

  test("a request holds the session's lock on both machines until it ends", async () => {
    const [php, gate, browser] = [await start(machineAt(0)), await startGate(), new Browser()];
    onTestFinished(() => php.stop().then(() => gate.close()));
    await browser.get(`${php.origin}/login?user=ada`);
    const lock = `memc.sess.key.lock.${browser.cookies.get("PHPSESSID")}`;
    const writing = browser.get(`${php.origin}/set?key=one&value=1&gate=${gate.url}`);
    await gate.arrived(1);
    const reading = browser.json(`${php.origin}/show`);
    expect(await askMemcached(machineAt(0), `add ${lock} 0 0 1\r\n1`)).toBe("NOT_STORED");
    expect(await askMemcached(machineAt(1), `add ${lock} 0 0 1\r\n1`)).toBe("NOT_STORED");
    gate.open();
    await writing;
    expect(await reading).toEqual({ user: "ada", one: "1" });
  }, 60_000);

  test("strict mode replaces an invented id each time it is sent", async () => {
    const [php, browser] = [await start(machineAt(0), strict), new Browser()];
    onTestFinished(() => php.stop());
    for (let attempt = 0; attempt < 2; attempt++) {
      browser.cookies.set("PHPSESSID", "invented");
      expect(await browser.json(`${php.origin}/show`)).toEqual({});
      expect(browser.cookies.get("PHPSESSID")).not.toBe("invented");
    }
  }, 60_000);
});

const noPython = missing(
  "gunicorn",
  "python3-django-redis",
  "python3-flask-session",
  "python3-pymemcache",
  "python3-pylibmc",
);
describe.skipIf(noPython !== "")(`Python${noPython}`, () => {
  for (const backend of ["PyMemcacheCache", "PyLibMCCache"]) {
    suite({
      name: `Django with ${backend}`,
      idleSeconds: 14 * DAY_SECONDS,
      lateWrite: "refused",
      memcachedKey: (id) => `:1:django.contrib.sessions.cache${id}`,
      start: (machine) =>
        startPython(
          "django_app",
          recipe("Django", "python", machine)
            .replace("PyMemcacheCache", backend)
            .replace(/"OPTIONS".*/, backend === "PyLibMCCache" ? "" : "$&"),
        ),
    });
  }
  suite({
    name: "Flask-Session",
    idleSeconds: 31 * DAY_SECONDS,
    memcachedKey: (id) => `session:${id}`,
    start: (machine) => startPython("flask_app", recipe("Flask", "python", machine)),
  });
});

const noRuby = missing("ruby-redis-actionpack", "ruby-railties", "puma", "ruby-dalli");
describe.skipIf(noRuby !== "")(`Rails${noRuby}`, () => {
  suite({
    name: "Dalli",
    // Dalli adds a second to `expire_after`.
    idleSeconds: 90 * 60 + 1,
    memcachedKey: (id) => id,
    start: (machine) => startRails(recipe("Rails", "ruby", machine)),
  });
});

suite({
  name: "connect-memcached",
  idleSeconds: 1800,
  memcachedKey: (signed) => decodeURIComponent(signed).replace(/^s:([^.]*).*/, "sess:$1"),
  start: (machine) => startExpress(recipe("Express", "js", machine)),
});
