/** The probe's scenarios on one Tomcat 9 and one Tomcat 11, which share their sessions. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Sidecar } from "../../kit/sidecars/sidecars.js";
import { Browser } from "./browser.js";
import { meshManager, SIDECAR_PASSWORD, startTwoSidecars } from "./differential/mesh-site.js";
import { PROBE_SCENARIOS } from "./differential/probe.suite.js";
import { text } from "./differential/scenario.js";
import { otherHost, PASSWORD, type Site, startTomcat } from "./differential/site.js";
import { missingFor, TomcatFactory } from "../../kit/sites/tomcats.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

const START_DEADLINE_MS = 600_000;

const missing = missingFor("9") ?? missingFor("11");
if (missing !== undefined) process.stderr.write(`Tomcat 9 beside 11 is left out: ${missing}\n`);

describe.skipIf(missing !== undefined)("Tomcat 9 beside Tomcat 11", { timeout: 120_000 }, () => {
  const factories: TomcatFactory[] = [];
  let sidecars: Sidecar[] = [];
  let site: Site;

  beforeAll(async () => {
    factories.push(new TomcatFactory("9"), new TomcatFactory("11"));
    sidecars = await startTwoSidecars({ limits: { sessionsBytesMax: 4 << 20 } });
    const start = (at: number) =>
      startTomcat(factories[at] as TomcatFactory, meshManager(sidecars[at] as Sidecar));
    site = await Promise.all([start(0), start(1)]);
  }, START_DEADLINE_MS);
  afterAll(async () => {
    await Promise.all(factories.map((each) => each.close()));
    await Promise.all(sidecars.map((each) => each.stop()));
  });

  test.each(PROBE_SCENARIOS.map((each) => [each.name, each] as const))("%s", async (_, each) => {
    expect(await each.run(site, new Browser())).toEqual(each.seen);
  });

  test("the password in a principal of Tomcat 9 is not stored", async () => {
    const user = new Browser();
    await user.get(site[0], "/unsealed/login?name=ada");
    const redis = await connectTo((sidecars[0] as Sidecar).address, SIDECAR_PASSWORD);
    const stored = String(await redis.call("HGETALL", `tomcat:/unsealed:${user.id}`));
    expect(stored).toContain("realm.Staff");
    expect(stored).not.toContain(PASSWORD);
  });

  test("P14: on a full sidecar a user logs in, with single sign-on, and a visitor is refused", async () => {
    const [first, second] = site.map(otherHost) as unknown as Site;
    const user = new Browser();
    await user.get(first, "/set?name=x&value=url");
    const redis = await connectTo((sidecars[0] as Sidecar).address, SIDECAR_PASSWORD);
    const fill = (n: number) => redis.call("SET", `ballast:${n}`, "x".repeat(100_000));
    for (let n = 0; await fill(n).catch(() => false);) n++;
    await redis.call("APPEND", "ballast:0", "x".repeat(100_000));
    const visitor = await new Browser().get(first, "/set?name=x&value=url");
    const login = await user.get(first, "/login?name=grace");
    const seen = [
      await text(user, second, "/get?name=x"),
      await text(user, second, "/secret/user"),
    ];
    await redis.call("FLUSHALL");
    expect([visitor.status, login.status]).toEqual([503, 200]);
    expect(seen).toEqual(["file:/shop", "grace of sales true"]);
  });
});
