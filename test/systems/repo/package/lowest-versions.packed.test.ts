/** The package works with the lowest version of every range that its manifest allows. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { scratchDirectory } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { install, run } from "./example-apps.js";
import { npmPackage } from "../../../kit/packed/packing.js";

const { path: cwd, remove } = scratchDirectory();

afterAll(remove, 300_000);

test(
  "every adapter serves a session, and closing keeps its deadline",
  { timeout: 600_000 },
  async () => {
    const { dependencies, peerDependencies } = JSON.parse(
      readFileSync(join(ROOT, "package.json"), "utf8"),
    );
    const lowest = Object.entries<string>({ ...dependencies, ...peerDependencies })
      .filter(([name]) => !name.startsWith("@types/"))
      .map(([name, range]) => {
        const [major, minor = 0, patch = 0] = range.replace(/^\D+/, "").split(".");
        return `${name}@${major}.${minor}.${patch}`;
      });
    await install(cwd, await npmPackage("library", cwd), ...lowest);
    cpSync(new URL("lowest-versions.mjs", import.meta.url), join(cwd, "job.mjs"));
    const { stdout } = await run(process.execPath, ["job.mjs"], { cwd, timeout: 120_000 });
    const { closeMs, ...views } = JSON.parse(stdout);
    expect(views).toEqual({
      express: "2",
      store: "2",
      fastify: "2",
      koa: "2",
      hono: "2",
      hasMetrics: true,
    });
    // Left to itself, ws 8.18 waits 30 s for a frozen peer.
    expect(closeMs).toBeLessThan(20_000);
  },
);
