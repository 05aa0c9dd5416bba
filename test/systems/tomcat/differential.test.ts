/** The same scenarios against DeltaManager and against session-mesh, on two Tomcats each. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Sidecar } from "../../kit/sidecars/sidecars.js";
import { ROOT } from "../../kit/sources.js";
import { Browser } from "./browser.js";
import { DEBIAN_SCENARIOS } from "./differential/debian.suite.js";
import { meshOnly, ownManagers } from "./differential/mesh-only.suite.js";
import { meshManager, startTwoSidecars } from "./differential/mesh-site.js";
import { PROBE_SCENARIOS } from "./differential/probe.suite.js";
import { SlowBrowser } from "./differential/scenario.js";
import { missingDebianApps, type Site, startDeltaSite, startTomcat } from "./differential/site.js";
import { missingFor, TomcatFactory } from "../../kit/sites/tomcats.js";

const START_DEADLINE_MS = 600_000;
const SCENARIOS = [...PROBE_SCENARIOS, ...DEBIAN_SCENARIOS];

const missing = missingFor("10") ?? missingDebianApps();
if (missing !== undefined) process.stderr.write(`DeltaManager is not compared: ${missing}\n`);

test("the guide's table has each difference", () => {
  const guide = readFileSync(join(ROOT, "docs/reference/TOMCAT-MANAGER.md"), "utf8");
  const [table] = /^## Differences from DeltaManager$[^#]*/m.exec(guide) ?? [];
  for (const { difference } of SCENARIOS) {
    if (difference) expect(table).toContain(`\n| ${difference.row}`);
  }
});

describe.skipIf(missing !== undefined)("Tomcat 10.1", { timeout: 120_000 }, () => {
  let factory: TomcatFactory;
  let sidecars: Sidecar[] = [];
  let mesh: Site;
  let delta: Site;

  beforeAll(async () => {
    factory = new TomcatFactory("10");
    sidecars = await startTwoSidecars();
    const [near, far] = sidecars as [Sidecar, Sidecar];
    const withApps = { hasDebianApps: true };
    [delta, ...mesh] = await Promise.all([
      startDeltaSite(factory, withApps),
      startTomcat(factory, meshManager(near, await ownManagers(near)), withApps),
      startTomcat(factory, meshManager(far), withApps),
    ]);
  }, START_DEADLINE_MS);
  afterAll(async () => {
    await factory.close();
    await Promise.all(sidecars.map((each) => each.stop()));
  });

  test.each(SCENARIOS.map((each) => [each.name, each] as const))("%s", async (_, scenario) => {
    const { run, seen, difference, isFlushed } = scenario;
    const [ours, theirs] = await Promise.all([
      run(mesh, new Browser()).catch(String),
      run(delta, isFlushed ? new SlowBrowser() : new Browser()).catch(String),
    ]);
    expect({ ours, theirs }).toEqual({ ours: seen, theirs: difference ? difference.seen : seen });
  });

  describe("only with session-mesh", () => meshOnly(() => ({ factory, site: mesh, sidecars })));
});
