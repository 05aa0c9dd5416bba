/** A browser beside the built page, for as long as the test runs that asks; and what pages complain of. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { closedLater } from "../../../kit/cleanup.js";
import { type BuiltPage, serveBuiltPage } from "./built-page.js";
import { launchChromium, startChromium } from "./chromium.js";

/** Starts Chromium and the built page for all tests of a `describe`. Read its fields within a test. */
export function shareVisit(timeoutMs: number): { browser: Browser; url: string } {
  const visit = {} as { browser: Browser; url: string };
  let built: BuiltPage | undefined;
  beforeAll(async () => {
    built = await serveBuiltPage();
    Object.assign(visit, { url: built.url, browser: await launchChromium() });
  }, timeoutMs);
  afterAll(async () => {
    await visit.browser?.close();
    await built?.close();
  });
  return visit;
}

/** Both are closed when the test is over. */
export async function startVisit(): Promise<{ readonly browser: Browser; readonly url: string }> {
  const built = closedLater(await serveBuiltPage());
  return { browser: await startChromium(), url: built.url };
}

/** Puts all errors and warnings of a page into `complaints`. */
export function noteComplaints(page: Page, complaints: string[]): void {
  page.on("pageerror", (error) => complaints.push(String(error)));
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) complaints.push(message.text());
  });
}
