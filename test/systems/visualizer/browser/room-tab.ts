/** One tab of a room. It is driven by script, which costs less than a pointer. */
import type { BrowserContext, Page } from "playwright-core";
import { noteComplaints } from "./visit.js";

/** Opens it; its errors and warnings go into `complaints`. */
export async function openRoomTab(
  context: BrowserContext,
  url: string,
  complaints: string[],
): Promise<Page> {
  const tab = await context.newPage();
  noteComplaints(tab, complaints);
  await tab.addInitScript({ content: DRAWN_SELDOM + COUNTED_CONNECTIONS });
  await tab.goto(url);
  await tab.getByLabel("table").check();
  return tab;
}

/** Presses a button; false where there is none that can be pressed now. */
export function press(tab: Page, name: RegExp): Promise<boolean> {
  return tab.evaluate<boolean>(`(() => {
    const button = [...document.querySelectorAll("button:enabled")]
      .find(({ innerText }) => ${String(name)}.test(innerText));
    button?.click();
    return button !== undefined;
  })()`);
}

/** Shows the session that began when all before it had been logged out. */
export function openLatest(tab: Page): Promise<void> {
  return tab.evaluate<void>(`(() => {
    const numberOf = ({ innerText }) => Number(innerText.split(" ")[1] ?? 1);
    const sessions = [...document.querySelectorAll("table.list th button")];
    sessions.toSorted((a, b) => numberOf(b) - numberOf(a))[0]?.click();
  })()`);
}

/** What the tab shows of the latest session: for each node a text of all that it holds. */
export async function copiesIn(tab: Page): Promise<string[]> {
  await openLatest(tab);
  const hidden = tab.locator('.session .chip[aria-pressed="false"]');
  while ((await hidden.count()) > 0) await hidden.first().click();
  return tab.evaluate<string[]>(`(() => {
    const textOf = (cell) => [...cell.querySelectorAll("input")]
      .map(({ value }) => value).join() + cell.innerText.trim().replaceAll("\\n", "+");
    const title = document.querySelector("#session-title").innerText;
    const rows = [...document.querySelectorAll("table.copies tbody:not(.keeping) tr")]
      .map(({ children }) => [...children].map(textOf));
    return [...document.querySelectorAll("table.copies thead th")].map((_, column) =>
      [title, ...rows.map((row) => row[0] + "=" + row[column + 1])].join("; "));
  })()`);
}

/** Runs in the page first: several drawn sixty times a second are more than a busy machine can do. */
export const DRAWN_SELDOM = `
  globalThis.requestAnimationFrame = (draw) => setTimeout(() => draw(performance.now()), 250);
  globalThis.cancelAnimationFrame = clearTimeout;
`;

/** Runs in the page first: then it can be asked how many connections are open. */
const COUNTED_CONNECTIONS = `
  const made = [];
  const Original = RTCPeerConnection;
  globalThis.RTCPeerConnection = class extends Original {
    constructor(configuration) {
      super(configuration);
      // Held weakly, or none would ever be collected; one that is open is not.
      made.push(new WeakRef(this));
    }
  };
  globalThis.openConnections = () => made.filter((each) => {
    const connection = each.deref();
    return connection !== undefined && connection.signalingState !== "closed";
  }).length;
`;
