/** A browser beside the built page, for as long as the test runs that asks; and what pages complain of. */
import type { Browser, Page } from "playwright-core";
import { whenOver } from "../../../kit/cleanup.js";
import { serveBuiltPage } from "./built-page.js";
import { launchChromium } from "./chromium.js";

/** Both are closed when the test is over. */
export async function startVisit(): Promise<{ readonly browser: Browser; readonly url: string }> {
  const built = await serveBuiltPage();
  whenOver(() => built.close());
  const browser = await launchChromium();
  whenOver(() => browser.close());
  return { browser, url: built.url };
}

/** Puts all errors and warnings of a page into `complaints`. */
export function noteComplaints(page: Page, complaints: string[]): void {
  page.on("pageerror", (error) => complaints.push(String(error)));
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) complaints.push(message.text());
  });
}
