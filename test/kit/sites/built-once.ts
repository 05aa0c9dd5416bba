/** Lets test files share what javac makes, which takes longer than most of their tests. */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
} from "node:fs";
import { join } from "node:path";
import { ROOT } from "../sources.js";

const CACHE = join(ROOT, "test/node_modules/.cache/java");

/** The directory that `build` fills. It is called again when a source or a library changes. */
export function builtOnce(
  sources: string,
  libraries: readonly string[],
  build: (to: string) => void,
): string {
  // The real name of a library has its version.
  const hash = createHash("sha256").update(libraries.map((each) => realpathSync(each)).join());
  for (const name of readdirSync(sources, { recursive: true, encoding: "utf8" }).sort()) {
    if (name.endsWith(".java")) hash.update(name).update(readFileSync(join(sources, name)));
  }
  const built = join(CACHE, hash.digest("hex"));
  if (existsSync(built)) return built;
  mkdirSync(CACHE, { recursive: true });
  const draft = mkdtempSync(`${built}-`);
  try {
    build(draft);
    renameSync(draft, built);
  } catch (error) {
    rmSync(draft, { recursive: true });
    // Another test file may have been quicker.
    if (!existsSync(built)) throw error;
  }
  return built;
}
