/** The first code of README and of each framework's guide runs as it stands, but for its ports. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, test, vi } from "vitest";
import { Browser, PortBlock, Program } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import { ROOT } from "../../kit/sources.js";

const started: Program[] = [];
const written: string[] = [];
const blocks: PortBlock[] = [];

afterAll(async () => {
  await Promise.all(started.map((app) => app.stop()));
  for (const path of written) rmSync(path);
  for (const block of blocks) block.release();
}, 30_000);

// Each test spends most of its time in the default readiness delay of a shutdown.
vi.setConfig({ maxConcurrency: 4 });

/** Pages, and the heading under which their first code stands. */
const PAGES = [
  ["README.md", "Start with Node"],
  ["docs/guides/EXPRESS.md", "1. Add the middleware"],
  ["docs/guides/EXPRESS-SESSION.md", "With CommonJS"],
  ["docs/guides/EXPRESS-SESSION.md", "If your app already calls listen"],
  ["docs/guides/NODE-FRAMEWORKS.md", "Fastify"],
  ["docs/guides/NODE-FRAMEWORKS.md", "Koa"],
  ["docs/guides/NODE-FRAMEWORKS.md", "Hono"],
  ["docs/guides/NODE-FRAMEWORKS.md", "Fetch handlers"],
  ["docs/guides/NODE-FRAMEWORKS.md", "Any other framework"],
] as const;

/** A sample that exports the app replaces the last line of the CommonJS one, and needs a server. */
function programOf(page: string, heading: string): string {
  const [block = ""] = blocksOf(sectionOf(page, heading), "js");
  if (!block.includes("module.exports")) return block;
  const app = programOf(page, "With CommonJS").replace(/.*\n$/, block);
  return `${app}require("node:http").createServer(module.exports).listen(3000);`;
}

async function start(
  block: string,
  ports: { web: number; mesh: number; seed: number },
): Promise<Program> {
  const actual: Record<string, number> = {
    7946: ports.mesh,
    7947: ports.seed,
    3000: ports.web,
  };
  const code = block.replaceAll(/\b\d{4}\b/g, (port) => String(actual[port] ?? port));
  const extension = code.includes("require(") ? "cjs" : "mjs";
  const path = join(ROOT, "test", `readme-${ports.web}-${process.pid}.${extension}`);
  writeFileSync(path, code);
  written.push(path);
  const app = new Program(process.execPath, [path], {
    env: {
      ...process.env,
      PORT: undefined,
      ...(code.includes("meshFromEnv") && {
        SESSION_MESH_LISTEN_PORT: String(ports.mesh),
        SESSION_MESH_SEEDS: `127.0.0.1:${ports.seed}`,
      }),
      COOKIE_SECRET: "a-cookie-secret-for-tests",
    },
  });
  started.push(app);
  await app.untilAnswers(`http://127.0.0.1:${ports.web}/readyz`, 200);
  return app;
}

test.concurrent.for(PAGES)(
  "the code of %s (%s) runs on two ports, and users of one carry on at the other",
  async ([page, heading], { expect }) => {
    const block = programOf(page, heading);
    const ports = await PortBlock.take();
    blocks.push(ports);
    const [one, two, meshOne, meshTwo] = [ports.next(), ports.next(), ports.next(), ports.next()];
    const [leaving] = await Promise.all([
      start(block, { web: one, mesh: meshOne, seed: meshTwo }),
      start(block, { web: two, mesh: meshTwo, seed: meshOne }),
    ]);
    const browser = new Browser();
    expect((await browser.get(`http://127.0.0.1:${one}/`)).text).toMatch(/^1 views/);
    expect(await leaving.stop("SIGTERM"), leaving.output).toBe(0);
    expect((await browser.get(`http://127.0.0.1:${two}/`)).text).toMatch(/^2 views/);
    expect((await new Browser().get(`http://127.0.0.1:${two}/`)).text).toMatch(/^1 views/);
  },
);
