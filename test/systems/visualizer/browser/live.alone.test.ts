/** The page on a real cluster: the demo's, each app server a process of its own. */
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { Program, whenOver } from "../../../kit/index.js";
import { hasChromium, startChromium } from "./chromium.js";

const DEMO = fileURLToPath(new URL("../../../../apps/demo/dist/main.js", import.meta.url));

const SOON = { timeout: 40_000 };
/** An alarm about stale reads stands for a minute after the last one. */
const AFTER_ALARMS = { timeout: 60_000 + SOON.timeout };
const START_MS = 120_000;

/** Starts the demo under the test's control, and a browser. */
async function startDemo() {
  const demo = new Program(process.execPath, [DEMO, "--play", "--headless", "--users", "10"]);
  whenOver(() => demo.child.kill("SIGTERM"));
  const browser = await startChromium();
  await demo.untilPrinted(/you are in control/, START_MS);
  const address = await demo.untilPrinted(/watch them: (\S+)/);
  const key = new URLSearchParams(new URL(address).hash).get("key");
  const page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
  const faults: string[] = [];
  page.on("pageerror", (error) => faults.push(String(error)));
  const act = async (action: object): Promise<void> => {
    const request = {
      method: "POST",
      headers: { authorization: `Bearer ${key}` },
      body: JSON.stringify(action),
    };
    expect((await fetch(new URL("/actions", address), request)).status).toBe(204);
  };
  return { address, page, faults, act, printed: () => demo.stdout };
}

const headline = (page: Page, within = SOON) =>
  expect.poll(() => page.locator(".sentence").innerText(), within);

/**
 * A cut, a kill or a busy machine can make nodes miss deadlines, and the page rightly says so.
 * symptoms.test.ts shows that writes in time raise no such alarm.
 */
const LATENESS =
  /has recently|too little processor|alarm (acks-degraded|stale-reads|peer-behind) is/;

/** Reads the timeline without the alarms about lateness, and prints their number after the test. */
function timelineOf(page: Page): () => Promise<string[]> {
  let alarmCount = 0;
  whenOver(() => process.stderr.write(`Lines about lateness on the live page: ${alarmCount}\n`));
  return async () => {
    const all = await page.locator(".marks .when + span").allInnerTexts();
    const others = all.filter((line) => !LATENESS.test(line));
    alarmCount = all.length - others.length;
    return others;
  };
}

describe.skipIf(!hasChromium)("the live page", { timeout: 300_000 }, () => {
  test("tells the demo's steps, and keeps its verdict after the command has ended", async () => {
    const browser = await startChromium();
    const page = await browser.newPage();
    const demo = new Program(process.execPath, [DEMO, "--users", "4", "--seconds", "1"]);
    whenOver(() => demo.child.kill("SIGTERM"));
    await page.goto(await demo.untilPrinted(/watch them: (\S+)/, START_MS));
    await page.locator(".demo [aria-current]").waitFor(SOON);
    await page.getByRole("button", { name: "app-2, stopping" }).waitFor(AFTER_ALARMS);
    expect(await page.locator(".legend li").allInnerTexts()).toContain("Stopping: app-2");
    const alarm = page.locator(".alarms li", { hasText: "A network partition" });
    expect(await alarm.innerText({ timeout: START_MS })).toMatch(/The demo has caused this/);
    const isKept = (await demo.exited) === 0;
    expect(demo.stdout).not.toContain("session-mesh forget");
    await page.getByText("npm run demo -- --keep").waitFor(SOON);
    const text = await page.locator("#app").innerText();
    expect(text.match(/^(PASS|FAIL)/gm)).toEqual(demo.stdout.match(/^(PASS|FAIL)/gm));
    expect(text.includes("every promise was kept")).toBe(isKept);
    expect(text).not.toContain("No node answers");
  });

  test("reports a cut that began before it opened, and the audit finds no loss", async () => {
    const { address, page, faults, act, printed } = await startDemo();
    await act({ do: "part", groups: [["app-1"], ["app-2", "app-3"]] });
    await page.goto(address.replace("token=", "token=wrong"));
    await headline(page).toContain("The token is wrong");
    await page.goto("about:blank");
    // Without the supervisor, as in production.
    await page.goto(address.replace(/&demo=.*/, ""));
    await headline(page).toMatch(/^Parted since .*: app-1 \| app-2, app-3\..* \d+ sessions differ/);
    await expect.poll(timelineOf(page), SOON).toEqual(["parted: app-1 | app-2, app-3"]);
    await page.getByLabel("Details").check();
    const selected = await page.locator("#session-title").innerText();
    await act({ do: "heal" });
    await headline(page).not.toContain("Parted");
    await headline(page, AFTER_ALARMS).toContain("No problem found: 3");
    await expect
      .poll(printed, SOON)
      .toMatch(/audit of [1-9].*: 0 sessions and 0 writes lost so far, 0 res/);
    expect(printed()).not.toMatch(/[1-9]\d* writes lost/);
    expect(await page.locator("#session-title").innerText()).toBe(selected);
    expect(faults).toEqual([]);
  });

  test("reports a deploy and a kill once each, and the audit finds a real loss", async () => {
    const { address, page, faults, act, printed } = await startDemo();
    await page.goto(address);
    await headline(page, AFTER_ALARMS).toContain("No problem found: 3");
    const lines = timelineOf(page);
    await act({ do: "deploy", node: "app-2" });
    const deploy = [
      expect.stringMatching(/^app-2 is up.*after a restart/),
      "app-2 has shut down",
      "app-2 drains",
    ];
    await expect.poll(lines, SOON).toEqual(deploy);
    await page
      .getByRole("button", { name: /^app-1/ })
      .first()
      .click();
    await page.getByRole("button", { name: "Kill" }).click();
    await page.getByRole("button", { name: "app-1, out of reach" }).waitFor();
    await page.locator('[data-mood="unwell"]', { hasText: "app-1" }).waitFor();
    await expect.poll(lines, SOON).toEqual(["app-1 is out of reach", ...deploy]);
    await Promise.all(["app-2", "app-3"].map((node) => act({ do: "kill", node })));
    await headline(page).toContain("No node answers this page");
    await act({ do: "start", node: "app-2" });
    await expect.poll(printed, SOON).toMatch(/audit of .*: [1-9]\d* sessions and [1-9]/);
    expect((await lines()).filter((line) => line.includes("app-1"))).toEqual([
      "app-1 is out of reach",
    ]);
    expect(faults).toEqual([]);
  });

  test("stands still on a phone, shows its events, and names its address under another host", async () => {
    const { address, page } = await startDemo();
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto(address);
    await headline(page, AFTER_ALARMS).toContain("No problem found: 3");
    await page.getByLabel("Details").check();
    await page.locator(".session .history").waitFor();
    const layouts = await page.evaluate<string[]>(`(async () => {
      const seen = new Set();
      for (let look = 0; look < 100; look++) {
        await new Promise((resolve) => setTimeout(resolve, 100));
        // An alarm is news, and may take space.
        if (document.querySelector(".alarms li")) continue;
        seen.add([...document.querySelectorAll("main > .panel")].map(({ offsetTop }) => offsetTop).join());
      }
      return [...seen];
    })()`);
    expect(layouts).toHaveLength(1);
    const bottomOf = async (selector: string) => {
      const { y, height } = (await page.locator(selector).boundingBox())!;
      return y + height;
    };
    expect(await bottomOf(".marks li:first-child")).toBeLessThan(await bottomOf(".timeline"));
    expect(await bottomOf(".plots")).toBeLessThan(await bottomOf(".timeline"));

    const { origin, hash } = new URL(address);
    await page.goto(address.replace("127.0.0.1", "localhost"));
    const text = await page.locator("body").innerText();
    expect(text).toContain(`The demo answers only at ${origin}/visualizer/`);
    expect(text).not.toContain(new URLSearchParams(hash).get("key"));
  });
});
