/** The table over processes of the built package, with real sockets, signals and LMDB. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, vi } from "vitest";
import { ROOT } from "../tidy/sources.js";
import { httpRequests } from "./drivers/http.js";
import { processMachines } from "./drivers/processes.js";
import { playTable } from "./play.js";

const program = join(ROOT, `test/node_modules/.cache/scenario-app-${process.pid}.mjs`);

// Every row starts new processes, and one file loads much faster than hundreds.
beforeAll(async () => {
  await build({
    entryPoints: [join(ROOT, "test/scenarios/drivers/app-process.ts")],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    external: ["lmdb"],
    banner: {
      js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);',
    },
  });
}, 60_000);

afterAll(() => rmSync(program, { force: true }));

// A row spends half of its time waiting for new nodes to finish their join.
vi.setConfig({ maxConcurrency: 2 });

playTable(
  "processes",
  async (row, { onTestFinished }) => {
    const origins = new Map<string, string>();
    return {
      ...processMachines(row, { program, origins, onTestFinished }),
      ...httpRequests(origins),
    };
  },
  { concurrent: true },
);
