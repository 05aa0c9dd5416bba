/** `tomcat check`, and what Tomcat then makes of the same sessions. */
import { readFileSync, statSync } from "node:fs";
import { Redis } from "ioredis-5";
import { beforeEach, describe, expect, test } from "vitest";
import type { CheckResult } from "../../../../apps/cli/src/tomcat/release/check-process.js";
import { Browser, whenOver } from "../../../kit/index.js";
import { portOf } from "../cluster.js";
import { answerOf, type Machine, managerWith, PATIENCE_MS } from "./machine.js";
import { answersDuring, missing, VERSIONS, shareSite, WHOLE } from "./site.js";
import { CHANGES, classesWith } from "./wars.js";

const KINDS = Object.keys(CHANGES);
const HARMLESS = KINDS.filter((kind) => CHANGES[kind]!.reason === undefined);
const HIDDEN = "200 [false, false, false]";

/** Logs in a user for each kind of class. Returns a function that asks what the sessions hold. */
async function logIn(machine: Machine, kinds: readonly string[]) {
  const users = kinds.map((kind) => ({ kind, browser: new Browser() }));
  const ask = (page: string): Promise<string[]> =>
    Promise.all(
      users.map(({ kind, browser }) =>
        answerOf(browser.fetch(`${machine.url}/shop/${page}?${kind}`)),
      ),
    );
  expect(await ask("put")).toEqual(kinds.map(() => "200 done"));
  return () => ask("has");
}

const readingWith = (code: string): string =>
  classesWith([], {
    Method: `class @ implements Serializable { String text;
      private void readObject(ObjectInputStream in) throws Exception { ${code} } }`,
  });

describe.skipIf(missing).each(VERSIONS)(
  "tomcat check on Tomcat %s",
  { timeout: 2 * PATIENCE_MS },
  (version) => {
    const site = shareSite(version);

    beforeEach(async () => {
      const redis = new Redis(portOf(site().sidecar), "127.0.0.1");
      whenOver(() => redis.disconnect());
      await Promise.all((await redis.keys("tomcat:*")).map((key) => redis.del(key)));
    }, PATIENCE_MS);

    test("agrees with Tomcat on each change of a class: alone, in a list and in a principal", async () => {
      const { machine, wars, war, sidecar } = site();
      const changed = await wars.build("changed", classesWith(KINDS));
      expect(await machine.run("check", changed)).toBe("exit 0\n/shop has no sessions to try.\n");
      const askUsers = await logIn(machine, KINDS);
      const redis = new Redis(portOf(sidecar), "127.0.0.1");
      whenOver(() => redis.disconnect());
      const keys = await redis.keys("tomcat:*");
      const stored = () =>
        Promise.all(keys.flatMap((key) => [redis.hgetallBuffer(key), redis.pexpiretime(key)]));
      const before = await stored();

      const [exit, json = ""] = (await machine.run("check", changed, "--json")).split("\n");
      const trial = JSON.parse(json) as CheckResult;
      expect(exit, json).toBe("exit 1");
      expect(trial).toMatchObject({
        tried: KINDS.length,
        affected: KINDS.length - HARMLESS.length,
      });
      const expected = Object.entries(CHANGES).flatMap(([kind, { reason }]) =>
        (reason ? [kind, `${kind}-list`, "(principal)"] : []).map((attribute) =>
          expect.objectContaining({
            attribute,
            sessions: 1,
            reason: expect.stringContaining(reason!),
          }),
        ),
      );
      for (const each of expected) expect(trial.unreadable).toContainEqual(each);
      expect(trial.unreadable).toHaveLength(expected.length);

      const refusal = await machine.run("deploy", changed);
      expect(refusal).toMatch(/^exit 1.*SM_RELEASE_REFUSED/s);
      expect(refusal).toContain(
        `Field: 1 of ${KINDS.length} sessions cannot be read: shop.Field has a new field "discount"`,
      );
      expect(refusal).toMatch(/If vendor.jar is a library.* in shop.Declared/);
      for (const secret of ["private-value", ...keys.map((key) => key.slice(-16))])
        expect(refusal).not.toContain(secret);
      expect(await stored()).toEqual(before);
      expect(readFileSync(machine.war)).toEqual(readFileSync(war));

      const answers = await answersDuring(machine.url, async () => {
        expect(await machine.run("deploy", changed, "--force")).toMatch(/^exit 0/);
      });
      expect(answers).toEqual([WHOLE]);
      expect(await askUsers()).toEqual(
        KINDS.map((kind) => (HARMLESS.includes(kind) ? WHOLE : HIDDEN)),
      );
      expect(Number((await machine.get("/shop/hidden")).slice(4))).toBeGreaterThanOrEqual(
        expected.length,
      );
      expect(
        machine.read("logs/catalina.out").match(/shop.Field has a new field.*serialVersionUID/g),
      ).toHaveLength(1);
      expect(await machine.run("check", changed)).toMatch(/^exit 0.*Not judged: .*Field/s);

      // The third release takes the advice for one class, and rolls the others back.
      const askNewUsers = await logIn(machine, HARMLESS);
      const [, line] = /`(.*)` in shop.Field; then "discount" is 0/.exec(refusal) ?? [];
      const advised = classesWith([], { Field: CHANGES["Field"]!.after.replace("{", `{ ${line}`) });
      expect(await machine.run("deploy", await wars.build("third", advised))).toMatch(/^exit 0/);
      expect(new Set([...(await askUsers()), ...(await askNewUsers())])).toEqual(new Set([WHOLE]));
    });

    test("takes a sample of many sessions, unless told to try all", async () => {
      const { machine, wars } = site();
      for (let count = 0; count < 5_020; count += 20) {
        await Promise.all(Array.from({ length: 20 }, () => machine.get("/shop/put?Lock")));
      }
      const changed = await wars.build("changed", classesWith(["Lock"]));
      expect(await machine.run("check", changed)).toMatch(
        /^exit 1.*sample of 5,000 of the 5,020 .*5,000 of 5,000 sessions would lose/s,
      );
      expect(await machine.run("check", changed, "--all")).toMatch(
        /^exit 1.*5,020 of 5,020 sessions would lose.*Tried 1,000 of 5,020/s,
      );
    });

    test("names an attribute that stays local, and passes all the same", async () => {
      const { machine, war } = site();
      await machine.get("/shop/local?account");
      await expect
        .poll(() => machine.run("check", war), { timeout: 60_000 })
        .toMatch(/^exit 0.*users lose account/s);
    });

    test("applies the options of the release's own Manager", async () => {
      const { machine, wars } = site();
      const askUsers = await logIn(machine, ["Method"]);
      const withManager = (manager: string) =>
        wars.build("second", classesWith(HARMLESS), `<Context>${manager}</Context>`);
      const check = async (manager: string) => machine.run("check", await withManager(manager));
      expect(await check(managerWith('allow="other"'))).toMatch(/^exit 1.*`allow`/s);
      expect(await check(managerWith('allow="*" application="other"'))).toMatch(
        /^exit 1.*`application`/s,
      );
      expect(await check("<Manager/>")).toMatch(/^exit 2.*SM_RELEASE_NO_MANAGER/s);
      const strict = await withManager(managerWith('allow="*" tolerantReading="false"'));
      expect(await machine.run("deploy", strict, "--force")).toMatch(
        /^exit 0.*`tolerantReading` is off/s,
      );
      expect(await askUsers()).toEqual([HIDDEN]);
    });

    test("runs the release as Tomcat's user, and exits 2 at each limit", async () => {
      const { machine, wars, war, sidecar } = site();
      await logIn(machine, ["Method"]);
      const check = async (code: string, ...flags: string[]) =>
        machine.run("check", await wars.build("throws", readingWith(code)), ...flags);
      expect(
        await check(`in.defaultReadObject(); new File("${machine.base}/trace").createNewFile();`),
      ).toMatch(/^exit 0/);
      expect(statSync(`${machine.base}/trace`).uid).toBe(statSync(machine.base).uid);
      expect(await check("Thread.sleep(999999);", "--timeout", "5")).toMatch(/^exit 2.*--timeout/s);
      expect(await check("text = new String(new byte[1 << 30]);")).toMatch(/^exit 2.*--memory/s);
      expect(await check("System.exit(0);")).toMatch(/^exit 2.*exit code 0/s);
      const exiting = await wars.build("second", readingWith("System.exit(0);"));
      expect(await machine.run("deploy", exiting)).toMatch(/^exit 1.*could not be checked/s);
      await sidecar.stop();
      expect(await machine.run("check", war, "--json")).toMatch(
        /^exit 2\n\{"verdict":"unchecked".*sidecar/,
      );
    });
  },
);
