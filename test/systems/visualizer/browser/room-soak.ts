/**
 * Tabs join and leave a room at random, write, log out and are muted. Measures the memory that
 * remains afterwards.
 */
import { createPrng, type Millis } from "@session-mesh/core";
import type { BrowserContext, Page } from "playwright-core";
import { type Heaps, heapsOf } from "./heap.js";
import { copiesIn, openLatest, openRoomTab, press } from "./room-tab.js";

/** What is done, and for how long. */
export interface Soak {
  readonly url: string;
  readonly seed: number;
  readonly forMs: Millis;
}

/** What was seen at the end. */
export interface Remains {
  readonly done: Readonly<Record<string, number>>;
  /** Errors and warnings of any tab. */
  readonly complaints: readonly string[];
  /** By tab: what it shows each node to hold, after all spoke to each other again. */
  readonly copies: readonly (readonly string[])[];
  /** Of the tab that was there all the time: after one other had come and left, and after all had. */
  readonly heaps: { readonly before: Heaps; readonly after: Heaps };
  /** How many connections this tab still had then. */
  readonly connections: number;
}

export const TABS_MAX = 5;

/** For a machine that is busy with other tests. */
const PATIENCE_MS: Millis = 90_000;

const ACTIONS = ["open", "open", "close", "write", "write", "write", "mute", "log out"] as const;

/** What every session of a room has from its beginning. */
export const AT_FIRST = "user=Ada";

const ALONE = "Open this page in another tab";

/** Rejects where the tabs do not find each other at the end, or do not notice that others left. */
export async function soakRoom(context: BrowserContext, soak: Soak): Promise<Remains> {
  const complaints: string[] = [];
  const url = new URL("?room=soak", soak.url).href;
  const open = async (): Promise<Page> => {
    const tab = await openRoomTab(context, url, complaints);
    tab.setDefaultTimeout(PATIENCE_MS);
    return tab;
  };
  const first = await open();
  // What the first visitor brings stays: functions that are made when they are needed.
  const visitor = await open();
  await seeAll([first, visitor], "2 nodes");
  await visitor.close();
  await settle(first);
  const before = await heapsOf(first);
  const tabs = [first];
  const done = await play(tabs, open, soak);

  while (tabs.length < TABS_MAX) tabs.push(await open());
  await seeAll(tabs, `${TABS_MAX} nodes`);
  await press(first, /^Heal$/);
  await seeAll(tabs, ", equal on ");
  const copies = await compare(tabs);
  for (const tab of tabs.slice(1)) await tab.close();
  await settle(first);
  const connections = await first.evaluate<number>("openConnections()");
  const heaps = { before, after: await heapsOf(first) };
  return { done, complaints, copies, heaps, connections };
}

/** Waits, up to a deadline, until the other visitors are forgotten. */
async function settle(tab: Page): Promise<void> {
  await seeAll([tab], ALONE);
  // A connection attempt to a visitor that has just left takes some seconds to fail.
  await tab.waitForFunction("openConnections() === 0").catch(() => undefined);
}

/** Does whatever comes to mind; the first tab stays. Returns how often what was done. */
async function play(tabs: Page[], open: () => Promise<Page>, { seed, forMs }: Soak) {
  const prng = createPrng(seed);
  const done: Record<string, number> = {};
  const endsAtMs = performance.now() + forMs;
  while (performance.now() < endsAtMs) {
    const action = prng.pick(ACTIONS);
    if (await act(action, prng.pick(tabs), { tabs, open })) done[action] = (done[action] ?? 0) + 1;
    // Some do the next thing at once, some when all have heard of the last.
    await tabs[0]?.waitForTimeout(prng.range(0, 1_500));
  }
  return done;
}

/** False where it cannot be done now. */
async function act(
  action: (typeof ACTIONS)[number],
  tab: Page,
  { tabs, open }: { readonly tabs: Page[]; readonly open: () => Promise<Page> },
): Promise<boolean> {
  switch (action) {
    case "open":
      if (tabs.length === TABS_MAX) return false;
      tabs.push(await open());
      return true;
    case "close":
      if (tab === tabs[0]) return false;
      tabs.splice(tabs.indexOf(tab), 1);
      await tab.close();
      return true;
    case "write":
      await openLatest(tab);
      return press(tab, /^Add /);
    case "mute":
      return press(tab, /^(Unm|M)ute this tab$/);
    case "log out":
      return press(tab, /^Log out$/);
  }
}

/** Waits until every tab says it; rejects with what they say instead. */
async function seeAll(tabs: readonly Page[], text: string): Promise<void> {
  const seen = tabs.map((tab) => tab.getByText(text).first().waitFor());
  await Promise.all(seen).catch(async (cause: unknown) => {
    const said = await Promise.all(tabs.map((tab) => tab.locator("main").innerText()));
    throw new Error(`not "${text}", but:\n${said.join("\n\n---\n")}`, { cause });
  });
}

/** What the tabs show of the latest session, as soon as that is one, or at last. */
async function compare(tabs: readonly Page[]): Promise<string[][]> {
  const endsAtMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const copies = await Promise.all(tabs.map(copiesIn));
    const isComplete = copies.every(({ length }) => length === tabs.length);
    const [copy, ...others] = new Set(copies.flat());
    // One that was logged out last is followed by another.
    const isOne = others.length === 0 && copy?.includes(AT_FIRST);
    if ((isComplete && isOne) || performance.now() > endsAtMs) return copies;
    await tabs[0]?.waitForTimeout(500);
  }
}
