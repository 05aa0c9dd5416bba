/** A room: tabs of a real browser are nodes of one mesh, over WebRTC. */
import type { Page } from "playwright-core";
import { describe, expect, test, vi } from "vitest";
import { hasChromium } from "./chromium.js";
import { DRAWN_SELDOM } from "./room-tab.js";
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

  test("a late and slow joiner overwrites no edit, and a value that is too long is refused", async () => {
    const { browser, url } = await startVisit();
    const context = await browser.newContext({ viewport: { width: 1_280, height: 900 } });
    await context.addInitScript({ content: DRAWN_SELDOM });
    const complaints: string[] = [];
    const [early, late] = [await context.newPage(), await context.newPage()];
    for (const tab of [early, late]) noteComplaints(tab, complaints);
    const set = async (tab: Page, field: string, column: number, value: string): Promise<void> => {
      await tab.bringToFront();
      await tab
        .getByLabel(new RegExp(`^${field} on`))
        .nth(column)
        .fill(value);
      await tab.keyboard.press("Enter");
    };
    const expectFields = async (tab: Page, values: string[]): Promise<void> => {
      await tab.bringToFront();
      const fields = () =>
        tab.evaluate(
          `[...document.querySelectorAll(".copies td .field")].map(({ value }) => value)`,
        );
      await expect.poll(fields, { timeout: TIMEOUT_MS / 8 }).toEqual(values);
    };
    await early.goto(new URL("?room=slow", url).href);
    await set(early, "city", 0, "Rome");
    await set(early, "user", 0, "");
    await expectFields(early, ["Rome"]);

    await late.addInitScript({ content: HELD_SIGNALS });
    await late.goto(early.url());
    await expectFields(late, ["Paris", "Ada"]);
    const item = await add(late);
    await late.evaluate("releaseSignals()");
    for (const tab of [late, early]) await expectFields(tab, ["Rome", "Rome"]);
    await expect.poll(() => cartsOn(early)).toEqual([[item], [item]]);

    // On this tab's node, on the other's, and larger than any message between them.
    for (const [column, length] of [
      [0, 17_000],
      [1, 17_000],
      [1, 1_100_000],
    ] as const) {
      await set(early, "city", column, "x".repeat(length));
      await early.getByRole("alert").getByText("holds at most 16,384 bytes").waitFor();
      await set(early, "city", column, `${column} ${length}`);
      await expectFields(early, Array(2).fill(`${column} ${length}`));
      expect(await early.getByRole("alert").count()).toBe(0);
    }

    await early.getByRole("button", { name: "Log out" }).first().click();
    await early.locator(".session").getByText("its user has logged out").waitFor();
    await early.getByText("This is her next session").waitFor();
    expect(complaints).toEqual([]);
  });
});

/** Runs in the page first: the tab finds no other until it is released. */
const HELD_SIGNALS = `
  const { postMessage } = BroadcastChannel.prototype;
  const released = new Promise((resolve) => (globalThis.releaseSignals = resolve));
  BroadcastChannel.prototype.postMessage = function (message) {
    released.then(() => postMessage.call(this, message));
  };
`;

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
