/** A room: tabs of a real browser are nodes of one mesh, over WebRTC. */
import type { Page } from "playwright-core";
import { describe, expect, test, vi } from "vitest";
import { hasChromium } from "./chromium.js";
import { noteComplaints, startVisit } from "./visit.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

/** For a machine that is busy with other tests. */
const TIMEOUT_MS = 400_000;

const OPTIONS = { timeout: TIMEOUT_MS, ...retryIfBusy("a starved tab misses its heartbeats") };

describe.skipIf(!hasChromium)("a room of tabs", OPTIONS, () => {
  test("tabs show each other's writes and merge after a partition", async () => {
    const { browser, url } = await startVisit();
    const context = await browser.newContext({ viewport: { width: 1_280, height: 900 } });
    context.setDefaultTimeout(TIMEOUT_MS / 4);
    const complaints: string[] = [];
    const open = async (): Promise<Page> => {
      const tab = await context.newPage();
      noteComplaints(tab, complaints);
      await tab.goto(new URL("?room=tea", url).href);
      return tab;
    };
    const here = await open();
    await here.getByText("Open this page in another tab").waitFor();
    const there = await open();
    await there.getByText("2 nodes").waitFor();
    const first = await add(here);
    await there.getByText(first, { exact: true }).nth(1).waitFor();

    await here.bringToFront();
    await here.getByRole("button", { name: "Mute this tab" }).click();
    await here.getByRole("button", { name: "Unmute this tab" }).waitFor();
    const written = [first, await add(here), await add(there)].toSorted();
    await there.locator(".verdict", { hasText: "diverged" }).waitFor();
    await vi.waitFor(async () => {
      expect((await cartsOn(there)).map((cart) => cart.length)).toEqual([2, 2]);
    });

    await here.bringToFront();
    await here.getByRole("button", { name: "Unmute this tab" }).click();
    for (const tab of [here, there]) {
      await tab.bringToFront();
      await tab.locator(".verdict", { hasText: "same everywhere" }).waitFor();
      // The verdict and the table are drawn in turns.
      await vi.waitFor(async () => expect(await cartsOn(tab)).toEqual([written, written]));
    }

    await here.close();
    await there.getByText("Open this page in another tab").waitFor();
    expect(complaints).toEqual([]);
  });
});

/** Adds to the cart on the tab's own node; what it was. */
async function add(tab: Page): Promise<string> {
  await tab.bringToFront();
  const own = tab.locator(".node", { hasText: "this tab" }).locator(".node-name, .node-host");
  const change = tab.getByRole("group", { name: `Change it on ${await own.innerText()}` });
  const button = change.getByText(/^Add/);
  const item = (await button.innerText()).replace("Add ", "");
  await button.click();
  await tab.getByText(item, { exact: true }).first().waitFor();
  return item;
}

/** What is in the cart on each node that the tab shows. */
async function cartsOn(tab: Page): Promise<string[][]> {
  const row = tab.locator("table.copies tbody tr", {
    has: tab.getByRole("rowheader", { name: /^cart/ }),
  });
  const carts = await row.locator("td").allInnerTexts();
  return carts.map((cart) => cart.split(/\s+/).toSorted());
}
