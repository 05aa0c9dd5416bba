/** `examples/draft` in Chromium: two tabs edit through two servers, through a deploy and a partition. */
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import {
  freePort,
  openLink,
  type Program,
  runNode,
  tempFolder,
  until,
} from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { hasChromium, startChromium } from "../../visualizer/browser/chromium.js";

async function copyExample(): Promise<string> {
  const folder = tempFolder();
  for (const file of ["package.json", "server.js", "index.html", "page.js"]) {
    cpSync(join(ROOT, "examples/draft", file), join(folder, file));
  }
  symlinkSync(join(ROOT, "test/node_modules"), join(folder, "node_modules"));
  const options = { bundle: true, format: "esm", outfile: "dist/page.js" } as const;
  await build({ absWorkingDir: folder, entryPoints: ["page.js"], ...options });
  return folder;
}

/** Each server has a link before its mesh port, and one that is its tab's load balancer. */
async function startSite() {
  const cwd = await copyExample();
  const place = async () => {
    const [web, mesh] = [await freePort(), await freePort()];
    return { web, mesh, door: await openLink(web), link: await openLink(mesh) };
  };
  const places = [await place(), await place()] as const;
  const servers: Program[] = [];
  const start = async (at: 0 | 1): Promise<void> => {
    const env = {
      ...process.env,
      PORT: String(places[at].web),
      SESSION_MESH_LISTEN_PORT: String(places[at].mesh),
      SESSION_MESH_ADVERTISE: places[at].link.address,
      SESSION_MESH_SEEDS: places.map(({ link }) => link.address).join(","),
      SESSION_MESH_STORAGE_DATA_DIR: "off",
      SESSION_SECRET: "a cookie secret for the example",
    };
    servers[at] = runNode(["server.js"], { cwd, env });
    await servers[at].untilAnswers(`http://127.0.0.1:${places[at].web}/readyz`, 200);
  };
  await Promise.all([start(0), start(1)]);
  const restart = async (at: 0 | 1): Promise<void> => {
    const { door, web } = places[at];
    door.portBehind = places[1 - at]!.web;
    expect(await servers[at]!.stop("SIGTERM")).toBe(0);
    await start(at);
    door.portBehind = web;
  };
  return { places, restart };
}

const textIn = (tab: Page): Promise<string> => tab.locator("textarea").inputValue();

const untilConnected = (tab: Page) => tab.getByRole("status").getByText("Connected").waitFor();

async function type(tab: Page, edge: "Home" | "End", text: string): Promise<void> {
  await tab.locator("textarea").press(`Control+${edge}`);
  await tab.keyboard.type(text);
}

test.runIf(hasChromium)(
  "no keystroke is lost in a deploy or a partition, and the logout closes the other tab",
  async () => {
    const { places, restart } = await startSite();
    const browser = await startChromium();
    const context = await browser.newContext();
    const [one, two] = [await context.newPage(), await context.newPage()];
    const untilBothShow = (text: string) =>
      expect
        .poll(() => Promise.all([one, two].map(textIn)), { timeout: 60_000 })
        .toEqual([text, text]);
    await one.goto(`http://127.0.0.1:${places[0].door.port}`);
    await one.getByLabel("Name").fill("Ada");
    await one.getByRole("button", { name: "Log in" }).click();
    await untilConnected(one);
    await two.goto(`http://127.0.0.1:${places[1].door.port}`);
    await untilConnected(two);
    await type(one, "Home", "|");
    await untilBothShow("|");

    let [isDeployed, count] = [false, 0];
    const deploy = restart(0).then(() => restart(1));
    void deploy.catch(() => {}).then(() => (isDeployed = true));
    await until(
      "the deploy has ended",
      async () => {
        await Promise.all([type(one, "Home", "a"), type(two, "End", "b"), sleep(50)]);
        count += 1;
        return isDeployed;
      },
      120_000,
    );
    await deploy;
    const text = `${"a".repeat(count)}|${"b".repeat(count)}`;
    await untilBothShow(text);

    // After the deploy, both tabs use one server.
    for (const { door } of places) door.reset();
    for (const tab of [one, two]) await tab.reload().then(() => untilConnected(tab));
    await untilBothShow(text);
    for (const { link } of places) link.cut();
    await Promise.all([type(one, "Home", "left "), type(two, "End", " right")]);
    await sleep(3_000);
    expect([await textIn(one), await textIn(two)]).toEqual([`left ${text}`, `${text} right`]);
    for (const { link } of places) link.heal();
    await untilBothShow(`left ${text} right`);

    await one.getByRole("button", { name: "Let the server sign" }).click({ noWaitAfter: true });
    await untilBothShow(`left ${text} right\nRegards, Ada`);
    await one.getByRole("button", { name: "Log out" }).click();
    await two.getByText("Closed (gone)").waitFor();
    expect(await textIn(two)).toBe("");
  },
  300_000,
);
