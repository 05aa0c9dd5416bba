/**
 * `pictures.ts [NAME...]`: takes the pictures of docs/guides/images from the real page, after
 * `npm run build`. It needs Chromium and ffmpeg, and for `deploy` what test/systems needs.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort, Program, scratchDirectory } from "@session-mesh/rig";
import type { Page } from "playwright-core";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";
import { ROOT } from "../../kit/sources.js";
import { serveBuiltPage } from "./browser/built-page.js";
import { launchChromium } from "./browser/chromium.js";
import { hideVersion } from "./browser/hide-version.js";

const IMAGES = join(ROOT, "docs/guides/images");
const WAIT_MS = 300_000;
const FRAME_MS = 250;
const ANIMATION_BYTES_MAX = 1_000_000;

interface Frame {
  readonly png: Buffer;
  readonly atS: number;
}

const scratch = scratchDirectory();
const browser = await launchChromium();
const cleanUps: (() => unknown)[] = [];

function start(script: string, ...words: string[]): Program {
  const env = { ...process.env, SESSION_MESH_CONTROL_DIR: join(scratch.path, "control") };
  const program = new Program(process.execPath, [join(ROOT, script), ...words], { env });
  cleanUps.push(() => program.stop("SIGTERM"));
  return program;
}

async function open(address: string, height: number): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1_280, height }, colorScheme: "light" });
  cleanUps.push(() => page.close());
  page.setDefaultTimeout(WAIT_MS);
  await page.goto(address);
  return page;
}

async function openSimulation(query: string, height: number): Promise<Page> {
  const built = await serveBuiltPage();
  cleanUps.push(() => built.close());
  return open(built.url + query, height);
}

async function save(page: Page, name: string): Promise<void> {
  await page.mouse.move(0, 0);
  // Colours fade in.
  await sleep(1_500);
  await hideVersion(page);
  await page.screenshot({ path: join(IMAGES, `${name}.png`) });
}

/** The partition of `npm run demo` at its real speed: equal copies, two sides, equal copies. */
async function partition(): Promise<void> {
  const demo = start("apps/demo/dist/main.js");
  const page = await open(await demo.untilPrinted(/watch them: (\S+)/, WAIT_MS), 624);
  await page.getByText("Next, the network splits").waitFor();
  // The alarm about the server that has just started goes within a second.
  await sleep(1_200);
  const stopFilming = await film(page);
  await page.getByText("Side 2").waitFor();
  await page.getByText("The users stop").waitFor();
  await page.getByText("equal on all nodes").waitFor();
  await sleep(3 * FRAME_MS);
  writeAnimation(stopFilming(), join(IMAGES, "partition.gif"));
}

/** Screenshots would be too slow, and take the processor from the demo. */
async function film(page: Page): Promise<() => Frame[]> {
  const frames: Frame[] = [];
  const devTools = await page.context().newCDPSession(page);
  devTools.on("Page.screencastFrame", ({ data, metadata, sessionId }) => {
    frames.push({ png: Buffer.from(data, "base64"), atS: metadata.timestamp! });
    // The browser waits for this, which fails once the page has closed.
    sleep(FRAME_MS)
      .then(() => devTools.send("Page.screencastFrameAck", { sessionId }))
      .catch(() => {});
  });
  await devTools.send("Page.startScreencast", { format: "png" });
  return () => frames.toSorted((a, b) => a.atS - b.atS);
}

/** Takes the highest frame rate that fits. The last frame stands for three seconds. */
function writeAnimation(frames: readonly Frame[], out: string): void {
  const list = frames.map(({ png, atS }, at) => {
    writeFileSync(join(scratch.path, `${at}.png`), png);
    return `file ${at}.png\nduration ${(frames[at + 1]?.atS ?? atS + 1) - atS}\n`;
  });
  // ffmpeg ignores the duration of the last entry.
  writeFileSync(join(scratch.path, "list"), `${list.join("")}file ${frames.length - 1}.png\n`);
  const palette = "split[a][b];[a]palettegen=max_colors=64[p];[b][p]paletteuse=dither=none";
  const gif = join(scratch.path, "out.gif");
  for (const rate of [4, 3, 2]) {
    const words = `-v error -y -f concat -i list -vf fps=${rate},${palette} -final_delay 200 out.gif`;
    execFileSync("ffmpeg", words.split(" "), { cwd: scratch.path });
    if (statSync(gif).size < ANIMATION_BYTES_MAX) return copyFileSync(gif, out);
  }
  throw new Error("The animation is too long. Record it on an idle machine.");
}

async function twoTruths(): Promise<void> {
  const page = await openSimulation("?idea=cut", 680);
  await page.locator(".cut-here").click();
  for (const side of [0, 1]) await page.locator(".edit:enabled .add").nth(side).click();
  await page.getByText("The copies differ").waitFor();
  await save(page, "two-truths");
}

async function lesson(): Promise<void> {
  const page = await openSimulation("?lesson=conflict", 680);
  await page.locator(".rule").waitFor();
  await save(page, "lesson");
}

/** Three sidecars, of which one is killed. The page reads only the first. */
async function live(): Promise<void> {
  const nodes = [];
  for (const node of ["web-1", "web-2", "web-3"]) {
    const ports = { mesh: await freePort(), redis: await freePort(), admin: await freePort() };
    const config: object = {
      node,
      secret: "the secret of a picture, which protects nothing",
      seeds: nodes.map(({ mesh }) => `127.0.0.1:${mesh}`),
      listen: { host: "127.0.0.1", port: ports.mesh },
      redis: { listen: `127.0.0.1:${ports.redis}` },
      admin: { port: ports.admin },
    };
    const file = join(scratch.path, `${node}.json`);
    writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
    const sidecar = start("apps/cli/dist/main.js", "serve", "--config", file);
    cleanUps.push(() => sidecar.stop());
    await sidecar.untilAnswers(`http://127.0.0.1:${ports.admin}/readyz`, 200);
    nodes.push({ ...ports, sidecar });
  }
  const client = await RespConnection.open({ port: nodes[0]!.redis });
  for (let user = 0; user < 12; user++) await client.call("SETEX", `user:${user}`, "1800", "cart");
  client.close();
  const page = await open(`http://127.0.0.1:${nodes[0]!.admin}/visualizer/#live`, 900);
  await page.getByText("3 nodes hold equal copies of 12 sessions").waitFor();
  await nodes[2]!.sidecar.stop();
  await page.locator(".sentence", { hasText: /not reached web-3 for \d+ s/ }).waitFor();
  await save(page, "live");
}

/** This test deploys to Tomcats on two machines. */
async function deploy(): Promise<void> {
  const env = { ...process.env, SESSION_MESH_SCREENSHOTS: scratch.path };
  const test = "test/systems/site/watch.installed.test.ts";
  execFileSync("npm", ["test", "--", test], { cwd: ROOT, env, stdio: "inherit" });
  copyFileSync(join(scratch.path, "deploy-light.png"), join(IMAGES, "deploy.png"));
}

const PICTURES = new Map(
  Object.entries({ partition, "two-truths": twoTruths, lesson, live, deploy }),
);

try {
  const names = process.argv.length > 2 ? process.argv.slice(2) : [...PICTURES.keys()];
  for (const name of names) {
    const take = PICTURES.get(name);
    if (!take) throw new Error(`The pictures are ${[...PICTURES.keys()].join(", ")}, not ${name}.`);
    await take().finally(async () => {
      for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
    });
    console.info(`Took ${name}`);
  }
} finally {
  await browser.close();
  scratch.remove();
}
