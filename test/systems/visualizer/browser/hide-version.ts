import type { Page } from "playwright-core";

/** Shows x.y.z in place of each version, so that a picture in the manual does not go stale. */
export async function hideVersion(page: Page): Promise<void> {
  await page.evaluate(String.raw`{
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let text = texts.nextNode(); text; text = texts.nextNode())
      if (/^\d+\.\d+\.\d+$/.test(text.nodeValue ?? "")) text.nodeValue = "x.y.z";
  }`);
}
