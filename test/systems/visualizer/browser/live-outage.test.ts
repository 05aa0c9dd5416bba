/** The live page through one node, when nodes die or the page loses its source. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { freePort, runNode, tempFolder, whenOver } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { BUILT, SidecarProcess } from "../../../kit/sidecars/sidecars.js";
import { hasChromium, startChromium } from "./chromium.js";

const SOON = { timeout: 40_000 };
const TOKEN = "the-token-of-every-admin-in-this-test";
const UNKNOWN = "unknown: no node answers this page";
const NAMES = ["a", "b", "c"];

type Memory = "nothing" | "seeds" | "a stored list";

/** Three sidecars, which know of each other after a restart by `memory`, and a page that reads a. */
async function startSite(memory: Memory) {
  const ports = await Promise.all(NAMES.map(() => freePort()));
  const [admin, redis] = [await freePort(), await freePort()];
  const seeds = ports.slice(0, memory === "seeds" ? 3 : 1).map((port) => `127.0.0.1:${port}`);
  const folders = NAMES.map(() => tempFolder());
  const environmentOf = (at: number) => ({
    SESSION_MESH_CONTROL_DIR: join(folders[at]!, "control"),
  });
  const start = async (at: number): Promise<SidecarProcess> => {
    const directory = folders[at]!;
    const config = {
      node: NAMES[at],
      secret: "5f1c".repeat(16),
      listen: { host: "127.0.0.1", port: ports[at] },
      seeds,
      redis: { listen: `127.0.0.1:${at === 0 ? redis : 0}` },
      ...(at === 0 && { admin: { port: admin, token: TOKEN } }),
      ...(memory === "a stored list" && { peersFile: join(directory, "peers.json") }),
    };
    const sidecar = new SidecarProcess({
      config,
      directory,
      environment: environmentOf(at),
      program: BUILT,
    });
    whenOver(() => sidecar.stop());
    await sidecar.places();
    return sidecar;
  };
  const status = async (): Promise<string> => {
    const command = runNode([...BUILT, "status"], { env: environmentOf(0) });
    await command.exited;
    return command.stdout;
  };
  const sidecars = await Promise.all([0, 1, 2].map(start));
  const browser = await startChromium();
  const page = await browser.newPage();
  const url = `http://127.0.0.1:${admin}/visualizer/?details#token=${TOKEN}`;
  await page.goto(url);
  await textOf(page, ".sentence").toMatch(/^No problem found: 3 /);
  return { page, url, sidecars, start, status, redis, seeds };
}

const textOf = (page: Page, selector: string) =>
  expect.poll(() => page.locator(selector).innerText(), SOON);

async function expectAllUnknown(page: Page): Promise<void> {
  for (const panel of [".members", ".session", ".world", ".matrix", ".timeline"]) {
    await textOf(page, `${panel} > header`).toContain(UNKNOWN);
  }
  expect(await page.locator("#app").innerText()).not.toMatch(
    /Side \d|no node runs|out of reach|Nothing since|equal on|Connected/,
  );
}

describe.skipIf(!hasChromium)("the live page", { timeout: 180_000 }, () => {
  test.each<Memory>(["nothing", "seeds", "a stored list"])(
    "names the machine that has not returned after all were killed, if the nodes have %s",
    async (memory) => {
      const { page, sidecars, start, status, seeds } = await startSite(memory);
      await Promise.all(sidecars.map((sidecar) => sidecar.stop()));
      await expectAllUnknown(page);
      await Promise.all([0, 1].map(start));
      await textOf(page, ".member-table").toMatch(/a\tup[^]*b\tup[^]*c\t(out of reach|missing)/);
      await textOf(page, ".sentence").toMatch(/\bc\b/);
      await textOf(page, ".alarms").toMatch(/\bc\b/);
      expect(await page.locator(".headline").getAttribute("data-mood")).toBe("unwell");
      if (memory === "seeds") {
        await expect.poll(status, SOON).toContain(`No node answers at the seed ws://${seeds[2]}`);
      }
      if (memory !== "nothing") expect(await status()).not.toContain("No problem found");
      await start(2);
      await textOf(page, ".sentence").toMatch(/^No problem found: 3 /);
      await textOf(page, ".world > header").toContain("3 nodes");
    },
  );

  test("counts no deleted key as a session, like the table of nodes", async () => {
    const { page, redis } = await startSite("nothing");
    const connection = await connectTo({ port: redis });
    await connection.call("MSET", "ada", "coffee", "bob", "tea", "eve", "figs");
    await textOf(page, ".matrix > header p").toBe("3 sessions, equal on all nodes");
    await connection.call("DEL", "eve");
    await textOf(page, '.members tr:first-child [data-title="SESSIONS"]').toBe("2");
    await textOf(page, ".matrix > header p").toBe("2 sessions, equal on all nodes");
    await textOf(page, ".agreement").toContain("equal copies of 2 sessions");
  });

  test("shows a session again when a search without a result is emptied", async () => {
    const { page, redis } = await startSite("nothing");
    const connection = await connectTo({ port: redis });
    await connection.call("SET", "ada", "coffee");
    await page.getByRole("searchbox").fill("an-invented-cookie-0123456789");
    await page.getByRole("button", { name: "Find session" }).click();
    await textOf(page, ".session").toContain("No session was found");
    await page.getByRole("searchbox").clear();
    await textOf(page, ".session > header").toContain("same everywhere");
  });

  test("has one word for a node that has shut down, in the mesh and in a session", async () => {
    const { page, sidecars } = await startSite("nothing");
    await sidecars[2]!.stop("SIGTERM");
    await page.getByRole("button", { name: "c, shut down" }).waitFor(SOON);
    await textOf(page, ".copies").toContain("shut down");
  });

  test("shows a session on all nodes, returns from a pause, and knows nothing without its token", async () => {
    const { page, url, redis } = await startSite("nothing");
    const connection = await connectTo({ port: redis });
    await connection.call("SET", "ada", "coffee");
    await textOf(page, ".matrix > header").toContain("1 session");
    expect(await page.locator(".copies thead th").allInnerTexts()).toEqual(NAMES);

    const back = page.getByRole("button", { name: "Back to the present" });
    expect(await back.count()).toBe(0);
    await page.getByLabel("Details").uncheck();
    await page.locator(".sentence").press("Space");
    await back.waitFor();
    await connection.call("SET", "bob", "tea");
    await page.getByRole("button", { name: "Play" }).click();
    await back.click();
    await textOf(page, ".matrix > header").toContain("2 sessions");
    await page.locator(".transport").waitFor({ state: "detached" });

    await page.goto("about:blank");
    await page.goto(url.replace("token=", "token=wrong"));
    await textOf(page, ".sentence").toContain("The token is wrong");
    await expectAllUnknown(page);
  });
});
