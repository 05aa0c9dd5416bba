/** What the simulated page says when a visitor does what no story has planned. */
import type { Page } from "playwright-core";
import { afterEach, describe, expect, test } from "vitest";
import { hasChromium } from "./chromium.js";
import { shareVisit } from "./visit.js";

const TIMEOUT_MS = 120_000;
const SOON = { timeout: 40_000 };

const write = (node: string, patch: object): string =>
  `write~${node}~ada~${encodeURIComponent(JSON.stringify(patch))}`;
const BEGIN = `2000${write("n1", { user: "Ada", city: "Paris" })};2400users~8`;
const CUT = "4000cut~n1~n2;4000cut~n1~n3;4000cut~n1~n4";

describe.skipIf(!hasChromium)("a visitor who interferes", { timeout: TIMEOUT_MS }, () => {
  const visit = shareVisit(TIMEOUT_MS);
  let page: Page;

  afterEach(() => page.close());

  async function open(path: string, width = 1_280): Promise<void> {
    page = await visit.browser.newPage({ viewport: { width, height: 900 } });
    await page.goto(new URL(path, visit.url).href);
  }

  const textOf = (selector: string) => expect.poll(() => page.locator(selector).innerText(), SOON);

  test("redeploys every server at once, and the deploys wait for each other", async () => {
    await open("?idea=deploy");
    for (let click = 0; click < 4; click++) {
      await page.getByRole("button", { name: "Redeploy the server" }).click();
      await page.waitForTimeout(250);
    }
    await textOf(".sentence").toMatch(/The deploy of .* waits until n\d is ready/);
    await textOf(".sentence").toMatch(/runs the new version, and has every session.* Ada is still/);
    await textOf(".copies").toContain("coffee");
  });

  test.each([
    ["4000log-out~n1~ada", "its user has logged out"],
    ["4000kill~n1;4000kill~n2;4000kill~n3;4000kill~n4;4100start~n1", "it is lost"],
  ])("is told what has become of the session after %s", async (actions, fate) => {
    await open(`?idea=crash#at=30000&actions=${BEGIN};${actions}`);
    await textOf(".sentence").toContain(fate);
    await textOf(".session").toMatch(new RegExp(`^Ada's session[^]*${fate}`));
  });

  test("sees the copy of a paused node behind a cut, and cannot change it", async () => {
    await open(`?idea=cut#at=6000&actions=${BEGIN};3500pause~n1;${CUT}`);
    await textOf(".sentence").toMatch(/^n1 is paused\. No running node reaches n1\./);
    await textOf(".copies").toMatch(/n1 paused[^]*Paris/);
    expect(await page.getByLabel("city on n1").count()).toBe(0);
  });

  test("sees the same item of both sides in the colour of each", async () => {
    await open(
      `?idea=cut#at=3000&actions=${BEGIN};${CUT};5000push~n1~ada~cart~tea;5000push~n2~ada~cart~tea`,
    );
    const tints = (selector: string) =>
      page.evaluate<string[]>(
        `[...document.querySelectorAll("${selector}")].map(({ style }) => style.getPropertyValue("--tint"))`,
      );
    await textOf(".side-writes").toMatch(/n1: cart \+ tea\s+n2: cart \+ tea/);
    const sides = await tints(".side-writes li");
    expect(await tints(".copies .tinted")).toEqual(sides);
    await page.getByRole("button", { name: "Heal" }).click();
    await expect.poll(() => tints(".copies .tinted"), SOON).toEqual([...sides, ...sides]);
  });

  test("goes back in a long shared run, and gets the values after a sign of progress", async () => {
    // The page remembers the values that it passes while it opens, but Oslo lasts for only 8 ms.
    const cities = `199991${write("n1", { city: "Oslo" })};199999${write("n1", { city: "Rome" })}`;
    const actions = `${BEGIN};2500users~200;${cities}`;
    await open(`?idea=cut&details#at=205000&actions=${actions}`);
    await page.getByLabel("Replaying the run up to its moment").waitFor();
    const city = () => page.getByLabel("city on n1").inputValue(SOON);
    await expect.poll(city, SOON).toBe("Rome");
    await page.evaluate(`{
      const slider = document.querySelector(".scrubber input");
      slider.step = 1;
      slider.value = 199995;
      slider.dispatchEvent(new Event("input"));
    }`);
    await page.getByLabel("Replaying the run to read these values").waitFor();
    await expect.poll(city, SOON).toBe("Oslo");
    expect(await page.locator("progress").count()).toBe(0);
  });

  test("acts during the replay of a story, and is told that the run is their own", async () => {
    await open("?story=kinds");
    await textOf(".sentence").toContain("Just then the network splits");
    await page.getByRole("slider", { name: "Moment" }).press("Home");
    await page.getByRole("button", { name: "n1, " }).click();
    await page.getByRole("button", { name: "Kill", exact: true }).click();
    await textOf(".sentence").toMatch(/^This run is now your own\./);
  });

  test("seeks to just after a cut, and sees the writes of that moment", async () => {
    const writes = "5000push~n1~ada~cart~tea;6000push~n2~ada~cart~bread;7000heal";
    await open(`?idea=cut&details#at=9000&actions=${BEGIN};${CUT};${writes}`);
    await page.getByRole("slider", { name: "Moment" }).fill("8900");
    await textOf(".side-writes").toMatch(/^n1: cart \+ tea\s+n2: cart \+ bread$/);
    await page.getByRole("slider", { name: "Moment" }).fill("4100");
    await textOf(".sentence").toContain("n1 and n2 are cut off");
    expect(await page.locator(".side-writes").innerText()).toBe("");
    await page.getByRole("slider", { name: "Moment" }).fill("5500");
    await textOf(".side-writes").toBe("n1: cart + tea");
  });

  test("acts in a run that was shared from an earlier moment, and gets no later actions", async () => {
    await open(`?idea=crash&details#at=3000&actions=${BEGIN};600000kill~n4`);
    await page.getByRole("button", { name: "Next request" }).click();
    await textOf(".sentence").toMatch(/^This run is now your own\./);
    await page.getByRole("button", { name: "Share" }).click();
    await expect.poll(() => page.url(), SOON).toContain("page");
    expect(page.url()).not.toContain("kill");
  });

  test("sees all of a node's menu on a phone", async () => {
    await open("?idea=cut", 390);
    await page.getByRole("button", { name: "n1, " }).click();
    const hidden = await page.evaluate(`[...document.querySelectorAll(".menu button")]
      .filter((button) => {
        const { x, y, width, height } = button.getBoundingClientRect();
        return document.elementFromPoint(x + width / 2, y + height - 2) !== button;
      })
      .map(({ textContent }) => textContent)`);
    expect(hidden).toEqual([]);
  });

  test.each([
    "#at=99999999999999",
    "#at=5000&actions=3000users~1000000000",
    "#at=5000&actions=3000part~5",
    "?story=none",
    `?suite=1&override=${encodeURIComponent('{"nodes":"many","network":null}')}`,
    "?room=tea#via=a:b",
  ])("opens %s, and gets a message and the first story", async (address) => {
    await open(address);
    await textOf(".notice").toMatch(/^This address cannot be opened: .+ first story/);
    await textOf(".sentence").toContain("What happens if it crashes?");
  });

  test.each(["?idea=cut&details", "?story=deploy", "?lesson=break"])(
    "can hit each control of %s with a finger",
    async (address) => {
      await open(address, 390);
      await page.locator(".copies .field, .copies td span, .letter").first().waitFor();
      const low = await page.evaluate(`[...document.querySelectorAll("button, select")]
      .filter(({ offsetHeight }) => offsetHeight > 0 && offsetHeight < 44)
      .map(({ outerHTML }) => outerHTML)`);
      expect(low).toEqual([]);
    },
  );
});
