/** The lesson "Why the copies agree" in the built page. */
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import type { BrowserContextOptions, Page } from "playwright-core";
import { afterEach, describe, expect, test } from "vitest";
import { STEPS } from "../../../../apps/visualizer/src/lesson/steps.js";
import { hasChromium } from "./chromium.js";
import { noteComplaints, shareVisit } from "./visit.js";

const TIMEOUT_MS = 120_000;
const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

describe.skipIf(!hasChromium)("the lesson", { timeout: TIMEOUT_MS }, () => {
  const visit = shareVisit(TIMEOUT_MS);
  const complaints: string[] = [];

  afterEach(async () => {
    for (const context of visit.browser.contexts()) await context.close();
    expect(complaints.splice(0)).toEqual([]);
  });

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await (await visit.browser.newContext(options)).newPage();
    noteComplaints(page, complaints);
    await page.goto(new URL(path, visit.url).href);
    return page;
  }

  test.each([
    ["at a desk", 1_280, "light"],
    ["on a tablet", 1_024, "light"],
    ["in a narrow window", 870, "light"],
    ["on a dark phone", 360, "dark"],
  ] as const)("each step fits and is accessible %s", async (_where, width, colorScheme) => {
    const viewport = { width, height: 800 };
    const page = await open("", { viewport, colorScheme, reducedMotion: "reduce" });
    await page.getByRole("button", { name: "Why the copies agree" }).press("Enter");
    await page.addScriptTag({ path: AXE });
    for (const [at, { id, slide }] of STEPS.entries()) {
      await page.locator(`[data-step="${id}"]`).waitFor();
      if (at > 0) expect(page.url()).toMatch(new RegExp(`\\?lesson=${id}$`));
      expect(await page.locator(".says").innerText()).toBe(slide("").says.replaceAll("*", ""));
      expect(await flawsOf(page), id).toEqual([]);
      await page.keyboard.press("ArrowRight");
    }
    await page.getByRole("button", { name: "Cut a network yourself" }).click();
    await page.getByText("What happens if the network fails?").waitFor();
  });

  test("the buttons and the browser's history step back and forth, and keep the focus", async () => {
    const page = await open("?lesson=fields");
    await page.getByRole("button", { name: "Next" }).press("Enter");
    await page.locator('[data-step="conflict"]').waitFor();
    expect(await page.locator(":focus").innerText()).toBe("Next");
    await page.getByRole("button", { name: "Back" }).click();
    await page.locator('[data-step="fields"]').waitFor();
    await page.goBack();
    await page.locator('[data-step="conflict"]').waitFor();
  });

  test("a link in the picture hands the focus to Next", async () => {
    const page = await open("?lesson=summary");
    await page.getByRole("link", { name: "See it again" }).first().press("Enter");
    await page.locator('[data-step="order"]').waitFor();
    expect(await page.evaluate("document.activeElement.textContent")).toBe("Next");
  });

  test.each(["tomcat", "code", "break", "summary"])(
    "an arrow key keeps the focus after any Tab in the step %s",
    async (step) => {
      const page = await open(`?lesson=${step}`);
      const stops = page.locator("main :is(a, button)");
      await page.locator(`[data-step="${step}"]`).waitFor();
      for (let at = 0; at < (await stops.count()); at++) {
        await stops.nth(at).press("ArrowLeft");
        await page.locator(`[data-step="${step}"]`).waitFor({ state: "detached" });
        expect(await page.evaluate("document.activeElement.tagName")).not.toBe("BODY");
        await page.keyboard.press("ArrowRight");
        await page.locator(`[data-step="${step}"]`).waitFor();
      }
    },
  );

  test("a visitor repeats and drops messages by keyboard, and shares the result", async () => {
    const page = await open("?lesson=break", {
      permissions: ["clipboard-read", "clipboard-write"],
    });
    const press = (path: string, name: string) =>
      page
        .getByRole("group", { name: `From ${path}` })
        .getByRole("button", { name })
        .press("Enter");
    await press("n1 to n2", "Deliver");
    await page.getByText("n2 ignores Rome and keeps Oslo").waitFor();
    await page.keyboard.press("Enter");
    await page.getByText("idempotent").waitFor();
    await press("n2 to n1", "Drop");
    for (const path of ["n3 to n1", "n3 to n2", "n2 to n3", "n1 to n3"])
      await press(path, "Deliver");
    await page.getByText("≠ The copies differ").waitFor();
    await page.getByRole("button", { name: "Let the nodes run" }).press("Enter");
    await page.getByText("✓ The copies are equal").waitFor();
    expect(await page.locator(":focus").innerText()).toBe("Start again");
    const findings = await page.locator(".findings").innerText();
    expect(findings).toMatch(/commutative.*idempotent.*anti-entropy/s);
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByText("Link copied").waitFor();
    await page.goto(await page.evaluate<string>("navigator.clipboard.readText()"));
    expect(await page.locator(".findings").innerText()).toBe(findings);
  });

  test("the exercise keeps its moves when the visitor steps away and back", async () => {
    const page = await open("?lesson=break&moves=d12");
    await page.getByRole("button", { name: "Next" }).click();
    expect(page.url()).toMatch(/\?lesson=order$/);
    await page.getByRole("button", { name: "Back" }).click();
    expect(page.url()).toMatch(/\?lesson=break&moves=d12$/);
    await page.getByText("n2 ignores Rome and keeps Oslo").waitFor();
  });

  test("the browser's Back keeps the focus and the exercise's moves", async () => {
    const page = await open(
      `?lesson=${STEPS[STEPS.findIndex(({ id }) => id === "break") - 1]?.id}`,
    );
    await page.getByRole("button", { name: "Next" }).click();
    const letter = page.getByRole("group", { name: "From n1 to n2" });
    await letter.getByRole("button", { name: "Deliver" }).press("Enter");
    await page.goBack();
    await letter.waitFor({ state: "detached" });
    expect(await page.evaluate("document.activeElement.textContent")).toBe("Next");
    await page.keyboard.press("Enter");
    await page.getByText("n2 ignores Rome and keeps Oslo").waitFor();
  });

  test.each([
    ["tomcat", ":target", "A collection that merges"],
    ["code", ":target", "P6. Any node can read and write alone"],
    ["summary", "h1", "Why replicas converge"],
  ])("the step %s links to the manual", async (step, selector, heading) => {
    const page = await open(`?lesson=${step}`);
    const opened = page.waitForEvent("popup");
    await page.locator(".caption a").click();
    expect(await (await opened).locator(selector).innerText()).toBe(heading);
  });

  test.each([
    ["?lesson=list", "list"],
    ["?lesson=unknown", "copies"],
  ])("the address %s opens the step %s", async (address, step) => {
    const page = await open(address);
    expect(await page.locator(".lesson").getAttribute("data-step")).toBe(step);
  });
});

/** Serious violations of accessibility, content that overflows, and animations that run. */
async function flawsOf(page: Page): Promise<string[]> {
  const { violations } = await page.evaluate<AxeResults>("axe.run()");
  const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
  const others = await page.evaluate<string[]>(`[
    ...[...document.querySelectorAll("html, .stage, .replica, .letter, .anatomy, .paging, .sides > div, .clocks > li, .progress button")]
      .filter((box) => box.scrollWidth > box.clientWidth)
      .map((box) => "overflow: " + box.className),
    ...document.getAnimations().map(({ animationName }) => "animation: " + animationName),
  ]`);
  return [...serious.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`), ...others];
}
