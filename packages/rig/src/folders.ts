/** Temporary folders. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates a folder that the caller removes. Within one test, `tempFolder` is shorter. */
export function scratchDirectory(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), "session-mesh-"));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}
