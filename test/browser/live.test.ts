/** The page on a real cluster: the demo's, each app server a process of its own. */
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { whenOver } from "../express/cluster.js";
import { hasChromium, launchChromium } from "./chromium.js";

const DEMO = fileURLToPath(new URL("../../apps/demo/dist/main.js", import.meta.url));

/** Starts the demo with users, and nothing that happens by itself; resolves to the page's address. */
async function startDemo(): Promise<string> {
  const demo = spawn(process.execPath, [DEMO, "--play", "--headless", "--users", "5"]);
  whenOver(() => demo.kill("SIGTERM"));
  let printed = "";
  demo.stdout.setEncoding("utf8").on("data", (text: string) => (printed += text));
  const start = new Promise<void>((resolve) => {
    demo.stdout.on("data", () => printed.includes("you are in control") && resolve());
  });
  await start;
  return /watch them: (\S+)/.exec(printed)?.[1] ?? "";
}

describe.skipIf(!hasChromium)("the live page", { timeout: 120_000 }, () => {
  test("kills a node by its supervisor, and shows it down within 2 s", async () => {
    const address = await startDemo();
    const browser = await launchChromium();
    whenOver(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    const faults: string[] = [];
    page.on("pageerror", (error) => faults.push(String(error)));
    await page.goto(address);
    await page.getByText("All 3 nodes run").waitFor();
    await page
      .getByRole("button", { name: /^app-1/ })
      .first()
      .click();
    await page.getByRole("button", { name: "Kill" }).click();
    const killedAtMs = performance.now();
    await page.getByText("Down: app-1").waitFor();
    expect(performance.now() - killedAtMs).toBeLessThan(2_000);
    expect(faults).toEqual([]);
  });
});
