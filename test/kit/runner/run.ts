/** `npm test [-- PATHS...]`: runs Vitest. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { ROOT, sources } from "../sources.js";
import { filesNamedBy } from "./named-files.js";

const words = process.argv.slice(2);
const tests = words.length > 0 ? sources(".test.ts").map(({ path }) => path) : [];
const resolved = words.flatMap((word) => filesNamedBy(word, tests));
const vitest = join(ROOT, "node_modules/.bin/vitest");
const { status, error } = spawnSync(vitest, ["run", ...resolved], { stdio: "inherit" });
if (error) throw error;
process.exitCode = status ?? 1;
