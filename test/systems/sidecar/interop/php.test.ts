/**
 * PHP with phpredis' session handler, as the recipe says (docs/guides/RECIPES.md), with and
 * without locks:
 * against two sidecars and against a redis-server.
 */
import { describe, expect, test } from "vitest";
import { startGate } from "../../../kit/nodes/gate.js";
import { Browser, stoppedLater, whenOver } from "../../../kit/index.js";
import { LinkedSidecars } from "../../../kit/sidecars/linked-sidecars.js";
import { type Address, callOnce } from "../../../kit/sidecars/resp-connection.js";
import { type Stack, stackSuite } from "./app-stack.suite.js";
import { startPhp } from "./apps.js";
import { missing } from "../../../kit/processes/debian.js";
import { sidecarsWith, TARGETS } from "./machines.js";
import { aimedAt, recipeBlocks } from "./recipe.js";

const lacking = missing("php-fpm", "nginx", "php-redis");

const [plain = ""] = recipeBlocks("PHP", "ini");
const [merging = ""] = recipeBlocks("PHP", "json");
const [locking = ""] = recipeBlocks("PHP", "ini locking");
const persistent = plain.replace("6379", "6379?persistent=1");
const serializing = "session.serialize_handler = php_serialize\n";

const phpStack = (name: string, ini: string): Stack => ({
  name,
  idleSeconds: 1440,
  overlap: "later",
  lateWrite: "back",
  start: (machine) => startPhp(aimedAt(machine, ini)),
});

describe.skipIf(lacking !== "")(`php${lacking}`, () => {
  stackSuite([
    phpStack("phpredis", plain),
    phpStack("phpredis in strict mode", `${plain}session.use_strict_mode = 1\n`),
    phpStack("phpredis that serialises the whole array", plain + serializing),
    {
      ...phpStack("phpredis with locks", plain + locking),
      overlap: "both, one after the other",
      lateWrite: "the log-out waits for its lock",
    },
  ]);

  stackSuite(
    [
      { ...phpStack("phpredis", plain), overlap: "both" },
      { ...phpStack("phpredis with persistent connections", persistent), overlap: "both" },
    ],
    sidecarsWith("two sidecars that keep variables apart", JSON.parse(merging)),
  );

  stackSuite(
    [{ ...phpStack("phpredis", plain + serializing), overlap: "both" }],
    sidecarsWith(
      "two sidecars that keep elements apart",
      JSON.parse(merging.replace('"php"', '"php_serialize"')),
    ),
  );

  for (const target of sidecarsWith("two sidecars", JSON.parse(merging))) {
    test(`${target.name}: a slow request undoes no logout, with persistent connections and read_and_close`, async () => {
      const machines = stoppedLater(await target.start());
      const [php, gate] = [
        await startPhp(aimedAt(machines.addresses[0], persistent)),
        await startGate(),
      ];
      whenOver(() => php.stop().then(gate.close));
      const browser = new Browser();
      const get = (path: string) => browser.get(php.origin + path);
      const peekOnEveryWorker = async () => {
        for (let count = 0; count < 12; count++) await get("/show?peek");
      };
      await get("/login?user=ada");
      await get("/set?key=theme&value=dark");
      await peekOnEveryWorker();
      const slow = get(`/set?key=late&value=1&gate=${gate.url}`);
      await gate.arrived(1);
      await get("/unset?key=user");
      await peekOnEveryWorker();
      gate.open();
      await slow;
      expect(await browser.json(`${php.origin}/show`)).toEqual({ theme: "dark", late: "1" });
      expect(machines.log()).not.toContain("SM_MERGE_POOLED");
    }, 60_000);
  }

  test.each([
    { name: "replaces it with an empty one", config: {}, healed: {} },
    { name: "keeps it, with keys.merge", config: JSON.parse(merging), healed: { user: "ada" } },
  ])(
    "a page that cannot reach a session from during a partition $name",
    { timeout: 90_000 },
    async ({ config, healed }) => {
      const sidecars = stoppedLater(new LinkedSidecars());
      const pages: string[] = [];
      while (pages.length < 2) {
        const php = await startPhp(aimedAt((await sidecars.start(config)).address, plain));
        whenOver(() => php.stop());
        pages.push(php.origin);
      }
      const browser = new Browser();
      await sidecars.cut();
      await browser.get(`${pages[0]}/login?user=ada`);
      expect(await browser.json(`${pages[1]}/show`)).toEqual({});
      sidecars.heal();
      const shown = () => Promise.all(pages.map((origin) => browser.json(`${origin}/show?peek`)));
      await expect.poll(shown, { timeout: 30_000 }).toEqual([healed, healed]);
    },
  );

  for (const target of TARGETS) {
    test(`${target.name}: phpredis with locks: two requests on two machines wait for one another, and both stay`, async () => {
      const machines = await target.start();
      const php = await startPhp(aimedAt(machines.addresses[0], plain + locking));
      const other = await startPhp(aimedAt(machines.addresses[1], plain + locking));
      try {
        const browser = new Browser();
        await browser.get(`${php.origin}/login?user=ada`);
        const gate = await startGate();
        const one = browser.get(`${php.origin}/set?key=one&value=1&gate=${gate.url}`);
        await gate.arrived(1);
        let isDone = false;
        const two = browser
          .get(`${other.origin}/set?key=two&value=2`)
          .finally(() => (isDone = true));
        await expect.poll(() => isLocked(machines.addresses[0])).toBe(true);
        expect(isDone).toBe(false);
        gate.open();
        await Promise.all([one, two]);
        const shown = await browser.json(`${php.origin}/show`);
        expect(shown).toEqual({ user: "ada", one: "1", two: "2" });
        await gate.close();
      } finally {
        await Promise.all([php.stop(), other.stop()]);
        await machines.stop();
      }
    });
  }
});

/** Whether a session on that machine has a lock. */
async function isLocked(machine: Address): Promise<boolean> {
  const scan = ["SCAN", "0", "MATCH", "*_LOCK", "COUNT", "1000"];
  const [, keys] = (await callOnce(machine, scan)) as [string, string[]];
  return keys.length > 0;
}
