/**
 * The live page and `status` through one machine, during a deploy, a cut and a release that fails.
 * If SESSION_MESH_SCREENSHOTS names a folder, it gets pictures of each step.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { whyNoNamespaces } from "../../kit/index.js";
import { hasChromium, startChromium } from "../visualizer/browser/chromium.js";
import { hideVersion } from "../visualizer/browser/hide-version.js";
import { openWatchedSite } from "./watched-site.js";

const SOON = { timeout: 120_000, interval: 250 };
const USERS = 12;

const needed = ["/usr/libexec/tomcat10/tomcat-start.sh", "/usr/bin/curl", "/usr/bin/javac"];
const whyNot =
  (await whyNoNamespaces()) ?? needed.find((path) => !existsSync(path))?.concat(" is missing");
if (whyNot) process.stderr.write(`No deploy is watched: ${whyNot}\n`);

type Watched = Awaited<ReturnType<typeof openWatchedSite>> & { readonly page: Page };

const textOf = (page: Page, selector: string) =>
  expect.poll(async () => (await page.locator(selector).allInnerTexts()).join(" | "), SOON);
const lanes = (page: Page) => textOf(page, ".lane[data-node] strong");
const expectSafe = (page: Page) =>
  textOf(page, ".agreement").toContain(`web-1 and web-2 hold equal copies of ${USERS} sessions`);

async function photograph(page: Page, name: string): Promise<void> {
  const folder = process.env["SESSION_MESH_SCREENSHOTS"];
  if (!folder) return;
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await page.waitForTimeout(1_500);
    await hideVersion(page);
    await page.screenshot({ path: join(folder, `${name}-${colorScheme}.png`) });
  }
}

async function start({ page, one, two }: Watched): Promise<void> {
  await textOf(page, ".sentence").toContain("No Tomcat has reported");
  await Promise.all([one.startTomcat("1.0"), two.startTomcat("1.0")]);
  const status = await one.server.run("session-mesh status --wait 180 --application shop");
  expect(status).toMatch(/^\/shop +web-2 +serving +1\.0 .* ago +\d+\.\d+\.\d+/m);
  await one.shop(USERS, two.server.address);
  await expectSafe(page);
}

async function deploy({ page, one, two }: Watched): Promise<void> {
  await one.server.run("touch hold");
  await Promise.all([
    one.stopTomcat(),
    lanes(page).toBe("draining, release 1.0 | serving, release 1.0"),
  ]);
  await lanes(page).toBe("gone, release 1.0 | serving, release 1.0");
  await one.startTomcat("2.0");
  await lanes(page).toBe("starting, release 2.0 | serving, release 1.0");
  await photograph(page, "alone");
  await one.shop(USERS, two.server.address);
  await one.server.run("rm hold");
  await lanes(page).toBe("serving, release 2.0 | serving, release 1.0");
  await one.shop(USERS);
  await expectSafe(page);
  await photograph(page, "deploy");
}

async function failRelease({ page, one, two }: Watched): Promise<void> {
  await two.stopTomcat();
  await two.startTomcat("3.0");
  await lanes(page).toBe("serving, release 2.0 | failed, release 3.0");
  await textOf(page, ".sentence").toMatch(/^\/shop has failed on web-2, and serves on web-1\./);
  await photograph(page, "failed");
  await one.server.run("session-mesh status --wait 120");
  expect((await one.server.try("session-mesh status --application /shop")).code).toBe(1);
  expect(await one.server.try("session-mesh tomcat deploy 3.0.war --app /shop")).toEqual({
    code: 1,
    output: expect.stringContaining("SM_RELEASE_LAST_MACHINE"),
  });
  await two.server.run("session-mesh tomcat deploy 2.0.war --app /shop");
  await lanes(page).toBe("serving, release 2.0 | serving, release 2.0");
}

async function countAttributes({ page, one, two }: Watched): Promise<void> {
  await one.shop(1, two.server.address, "?odd");
  await one.shop(1);
  await textOf(page, ".attribute-note").toMatch(
    /web-1 cannot read .*"coupon".* web-2 keeps .* local: "<b>printer<\/b>"/,
  );
}

async function cut({ page, one, two, network }: Watched): Promise<void> {
  two.server.write("/tmp/jar1", one.server.read("/tmp/jar1"));
  await network.unplug(1);
  await Promise.all([one.shop(1), two.shop(1)]);
  await textOf(page, ".agreement").toContain("The copies on web-2 are unknown.");
  expect(await page.locator(".world .legend").innerText()).not.toContain("Connected");
  await lanes(page).toBe("serving, release 2.0 | unknown");
  await textOf(page, '[data-figure="degradedWrites"] strong').toMatch(/^[1-9]/);
  await photograph(page, "cut");
  await network.heal();
  await expectSafe(page);
  await page.getByLabel("Details").check();
  await page.setViewportSize({ width: 1_280, height: 1_700 });
  await textOf(page, ".matrix header p").toContain("equal on all nodes");
  await photograph(page, "healed");
}

test.skipIf(whyNot || !hasChromium)(
  "one machine shows a rolling deploy, a release that fails, and the copies across a cut",
  { timeout: 900_000 },
  async () => {
    const site = await openWatchedSite();
    const browser = await startChromium(site.one.server.namespace);
    const page = await browser.newPage({ viewport: { width: 1_280, height: 800 } });
    const faults: Error[] = [];
    page.on("pageerror", (error) => faults.push(error));
    await page.goto("http://127.0.0.1:9464/visualizer/#live");
    for (const step of [start, deploy, failRelease, countAttributes, cut]) {
      await step({ ...site, page });
    }
    expect(faults).toEqual([]);
  },
);
