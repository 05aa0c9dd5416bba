/** A jar of the previous version on today's sidecar, beside today's jar on a previous sidecar. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { scratchDirectory } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { buildPrevious, PREVIOUS } from "../compat/versions/build-previous.js";
import { openRedisPort, openTwoVersions } from "../compat/versions/two-versions.js";
import { Browser } from "./browser.js";
import { missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

const START_DEADLINE_MS = 600_000;
const SOURCES = "packages/tomcat/src/main/java";

const previous = await buildPrevious();
const missing = previous ? missingFor("10") : "the repository has no history";
if (missing !== undefined) process.stderr.write(`The previous jar is left out: ${missing}\n`);

describe.skipIf(missing !== undefined)("the previous version", { timeout: 60_000 }, () => {
  const cleanUps: (() => unknown)[] = [];
  let [oldJar, newJar] = [] as unknown as [Tomcat, Tomcat];
  let refusedByOld: ReadonlyMap<string, number>;

  beforeAll(async () => {
    const { path, remove } = scratchDirectory();
    cleanUps.push(remove);
    execFileSync("git", ["archive", "-o", join(path, "jar.tar"), PREVIOUS, SOURCES], { cwd: ROOT });
    execFileSync("tar", ["-xf", "jar.tar"], { cwd: path });
    const [before, today] = [new TomcatFactory("10", join(path, SOURCES)), new TomcatFactory("10")];
    const cluster = await openTwoVersions(previous!);
    const listener = await openListenerOn(cluster.first);
    const { server: oldListener, port: oldPort } = await openRedisPort(previous!, cluster.old);
    refusedByOld = oldListener.refused.counts;
    cleanUps.push(
      cluster.close,
      () => listener.server.close(0),
      () => oldListener.close(0),
    );
    cleanUps.push(() => Promise.all([before.close(), today.close()]));
    const keyFile = join(path, "key.txt");
    writeFileSync(keyFile, "a key that only the Tomcats know");
    const manager = { timeoutMs: 10_000, allow: "*", keyFile };
    [oldJar, newJar] = await Promise.all([
      before.start(listener.port, { manager }),
      today.start(oldPort, { manager: { ...manager, together: "org,role" } }),
    ]);
  }, START_DEADLINE_MS);
  afterAll(async () => {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  });

  test("each jar reads and changes the other's objects", async () => {
    for (const [one, other] of [
      [oldJar, newJar],
      [newJar, oldJar],
    ] as const) {
      const user = new Browser();
      await user.get(one, "object?name=cart&value=shop.Cart");
      await user.get(one, "add?name=l&value=a");
      await user.get(other, "regenerate");
      expect((await user.get(other, "get?name=cart")).text).toBe("cart of version 1");
      await user.get(other, "add?name=l&value=b");
      expect((await user.get(one, "get?name=l")).text).toBe("[a, b]");
    }
  });

  test("the old jar reads, changes and renames a session in which the new one wrote a group", async () => {
    const user = new Browser();
    await user.get(newJar, "set?name=org&value=1");
    await user.get(oldJar, "set?name=role&value=admin");
    await user.get(oldJar, "regenerate");
    await user.get(newJar, "set?name=org&value=2");
    for (const tomcat of [oldJar, newJar]) {
      expect((await user.get(tomcat, "info")).text).toContain(" {org=2, role=admin}");
    }
  });

  test("a login that the new jar has signed survives a new id and a new login on the old one", async () => {
    const user = new Browser();
    const logIn = async (tomcat: Tomcat): Promise<void> => {
      await user.get(tomcat, "/secure");
      await user.get(tomcat, "/j_security_check", { j_username: "ada", j_password: "lovelace" });
      await user.get(tomcat, "/secure");
    };
    await logIn(newJar);
    await user.get(oldJar, "regenerate");
    expect((await user.get(newJar, "/secure")).text).toBe("hello ada true");
    await user.get(newJar, "logout");
    await logIn(oldJar);
    await user.get(newJar, "regenerate");
    for (const tomcat of [oldJar, newJar]) {
      expect((await user.get(tomcat, "/secure")).text).toBe("hello ada true");
    }
  });

  test("a user who has missed a new id from either jar begins a session that both jars serve", async () => {
    for (const first of [oldJar, newJar]) {
      const user = new Browser();
      await user.get(first, "set?name=x&value=1");
      await user.copy().get(first, "regenerate");
      expect((await user.get(newJar, "get?name=x")).text).toBe("no session");
      await user.get(newJar, "/secure");
      await user.get(oldJar, "/j_security_check", { j_username: "ada", j_password: "lovelace" });
      for (const tomcat of [oldJar, newJar]) {
        expect((await user.get(tomcat, "/secure")).text).toBe("hello ada true");
      }
    }
  });

  test("each jar waits for a request on the other, and the new one's commands raise no alarm", async () => {
    for (const [busy, waiting] of [
      [oldJar, newJar],
      [newJar, oldJar],
    ] as const) {
      const user = new Browser();
      await user.get(busy, "add?name=l&value=a");
      const slow = user.get(busy, "add?name=l&value=b&ms=1500");
      await sleep(500);
      await Promise.all([slow, user.get(waiting, "add?name=l&value=c")]);
      // On a busy machine, either request may have come first.
      expect((await user.get(waiting, "get?name=l")).text).toMatch(/^\[a, (b, c|c, b)]$/);
    }
    // A refused command is a problem in `status`, and would stop a rollback.
    expect([...refusedByOld.keys()]).toEqual([]);
  });

  test("a login crosses the versions, and the old jar's logout reaches the new one's listeners", async () => {
    const user = new Browser();
    await user.get(oldJar, "/secure");
    await user.get(newJar, "/j_security_check", { j_username: "ada", j_password: "lovelace" });
    for (const tomcat of [oldJar, newJar]) {
      expect((await user.get(tomcat, "/secure")).text).toBe("hello ada true");
    }
    await user.get(oldJar, "logout");
    const heard = async () => (await new Browser().get(newJar, `heard?value=${user.id}`)).text;
    await expect.poll(heard, { timeout: 20_000 }).toBe("created renamed destroyed");
  });
});
