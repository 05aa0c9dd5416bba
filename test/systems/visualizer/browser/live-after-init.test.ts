/** The live page on the configuration that `init` and `join` write, through one machine. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { configText } from "../../../../apps/cli/src/machine/config-text.js";
import { freePort, runNode, tempFolder, whenOver } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { BUILT, SidecarProcess } from "../../../kit/sidecars/sidecars.js";
import { hasChromium, startChromium } from "./chromium.js";

const SOON = { timeout: 60_000 };
const KEYS = {
  secret: "5f1c".repeat(16),
  "id-key": "9ab3".repeat(16),
  "redis-password": "c07e".repeat(16),
};

async function startMachine(node: string, seeds: readonly string[]) {
  const directory = tempFolder();
  const environment = { SESSION_MESH_CONTROL_DIR: join(directory, "control") };
  mkdirSync(join(directory, "state"));
  for (const [name, key] of Object.entries(KEYS)) writeFileSync(join(directory, name), key);
  const ports = {
    port: await freePort(),
    redisPort: await freePort(),
    adminPort: await freePort(),
  };
  const config = configText({ node, cluster: "default", host: "127.0.0.1", seeds, ...ports })
    .replaceAll("/etc/session-mesh/", `${directory}/`)
    .replaceAll("/var/lib/session-mesh/", `${directory}/state/`)
    .replace(/"runAs": .*/, '"warmUpMs": 0');
  const sidecar = new SidecarProcess({ config, directory, environment, program: BUILT });
  whenOver(() => sidecar.stop());
  const status = async (): Promise<string> => {
    const command = runNode([...BUILT, "status"], { env: environment });
    await command.exited;
    return command.stdout;
  };
  return { ...(await sidecar.places()), ...ports, sidecar, status };
}

test.skipIf(!hasChromium)(
  "the page shows what `status` shows, and calls nothing unknown diverged",
  { timeout: 240_000 },
  async () => {
    const a = await startMachine("a-machine-with-a-long-name.shop.example.com-3f2a", []);
    const [, c] = await Promise.all(["b", "c"].map((node) => startMachine(node, [a.mesh])));
    const redis = await connectTo({ port: a.redisPort }, KEYS["redis-password"]);
    await redis.call("SET", "ada", "coffee");
    const browser = await startChromium();
    const page = await browser.newPage({ viewport: { width: 1_024, height: 600 } });
    const textOf = (selector: string) =>
      expect.poll(() => page.locator(selector).innerText(), SOON);
    const mood = () => expect.poll(() => page.locator(".headline").getAttribute("data-mood"), SOON);
    await page.goto(`${a.admin}/visualizer/`);
    await page.getByRole("link", { name: "Show my cluster" }).click();
    await textOf(".sentence").toMatch(/^No problem found: 3 /);
    await mood().toBe("well");
    expect(await a.status()).toContain(await page.locator(".sentence").innerText());
    await textOf(".member-table").toMatch(/(\tup\t.*\t1\t\d+ MiB[^]*){3}/);
    const table = (await page.locator(".member-table table").boundingBox())!;
    expect([table.x + table.width < 1_024, table.y + table.height < 600]).toEqual([true, true]);

    await page.getByRole("searchbox").fill("ada");
    await page.getByRole("button", { name: "Find session" }).click();
    await textOf(".session-search ul").toMatch(/a: live, b: live, c: live/);
    await page.getByLabel("Details").check();
    await textOf(".matrix header p").toBe("1 session, equal on all nodes");
    await textOf(".session").toMatch(/same everywhere[^]*values are hidden\tvalues are hidden/);
    await page.getByLabel("Details").uncheck();

    await c!.sidecar.stop();
    await mood().toBe("unwell");
    await textOf(".agreement").toMatch(/on c are unknown\. The others agree: .* of 1 session\./);
    const stateIn = (text: string) => /^c\s+([a-z]+( [a-z]+)*)/m.exec(text)?.[1];
    const states = async () => [
      stateIn(await page.locator(".member-table").innerText()),
      stateIn(await a.status()),
    ];
    await expect.poll(states, SOON).toEqual(["out of reach", "out of reach"]);

    await a.sidecar.stop();
    await mood().toBe("unknown");
    await textOf(".member-table").not.toContain("up");
  },
);
