/** The first code of README and of each framework's guide runs as it stands, but for its ports. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { freePort, until } from "./kit/index.js";
import { ROOT } from "./tidy/sources.js";

const started: ChildProcess[] = [];
const written: string[] = [];

afterAll(async () => {
  for (const child of started.splice(0)) {
    if (child.exitCode !== null) continue;
    child.kill("SIGKILL");
    await once(child, "exit");
  }
  for (const path of written.splice(0)) rmSync(path);
}, 30_000);

/** Pages, and the heading under which their first code stands. */
const PAGES = [
  ["README.md", "Use it"],
  ["docs/CLUSTER.md", "Write the app"],
  ["docs/EXPRESS.md", "Without Express"],
  ["docs/FASTIFY.md", "Sessions in Fastify"],
  ["docs/KOA.md", "Sessions in Koa"],
  ["docs/FETCH.md", "Sessions in Hono"],
  ["docs/ADAPTER.md", "Sessions in any other"],
] as const;

/** The first code under a heading. */
function codeOf(page: string, heading: string): string {
  const text = readFileSync(join(ROOT, page), "utf8");
  const section = text.slice(text.search(new RegExp(`^#+ ${heading}`, "m")));
  const block = /```js\n([\s\S]*?)```/.exec(section)?.[1];
  if (block === undefined) throw new Error(`${page} has no code under ${heading}`);
  return block;
}

async function start(
  block: string,
  ports: { web: number; mesh: number; seed: number },
): Promise<ChildProcess> {
  const code = block
    .replace("9464", "0")
    .replaceAll("7946", String(ports.mesh))
    .replaceAll("7947", String(ports.seed))
    .replace("3000", String(ports.web));
  const path = join(ROOT, "test", `readme-${ports.web}-${process.pid}.mjs`);
  writeFileSync(path, code);
  written.push(path);
  const conditions = "--conditions=session-mesh-source";
  const child = spawn(process.execPath, [conditions, "--import", "tsx", path], {
    env: {
      ...process.env,
      NAME: `app-${ports.web}`,
      HOST: "127.0.0.1",
      SEEDS: `127.0.0.1:${ports.seed}`,
      MESH_SECRET: "a-mesh-secret-for-tests",
      COOKIE_SECRET: "a-cookie-secret-for-tests",
      ADMIN_TOKEN: "an-admin-token-for-tests",
    },
    stdio: ["ignore", "ignore", "inherit"],
  });
  started.push(child);
  await until(
    "the app is ready",
    async () => (await fetch(`http://127.0.0.1:${ports.web}/readyz`).catch(() => undefined))?.ok,
  );
  return child;
}

test.each(PAGES)(
  "the code of %s runs on two ports, and users of one carry on at the other",
  async (page, heading) => {
    const block = codeOf(page, heading);
    const [one, two] = [await freePort(), await freePort()];
    const [meshOne, meshTwo] = [await freePort(), await freePort()];
    const [leaving] = await Promise.all([
      start(block, { web: one, mesh: meshOne, seed: meshTwo }),
      start(block, { web: two, mesh: meshTwo, seed: meshOne }),
    ]);
    const first = await fetch(`http://127.0.0.1:${one}/`);
    expect(await first.text()).toMatch(/^1 views/);
    const cookie = first.headers.getSetCookie()[0]?.split(";")[0] ?? "";
    leaving.kill("SIGTERM");
    const [code] = await once(leaving, "exit");
    expect(code).toBe(0);
    const second = await fetch(`http://127.0.0.1:${two}/`, { headers: { cookie } });
    expect(await second.text()).toMatch(/^2 views/);
  },
);
