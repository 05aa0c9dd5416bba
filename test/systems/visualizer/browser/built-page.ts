/** The visualizer's page as it is published: built, and served on this machine. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, preview } from "vite";

const ROOT = fileURLToPath(new URL("../../../../apps/visualizer", import.meta.url));

export interface BuiltPage {
  readonly url: string;
  /** Stops serving, and deletes what was built. */
  close(): Promise<void>;
}

/** Builds the page into a folder of its own; takes seconds. */
export async function serveBuiltPage(): Promise<BuiltPage> {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-page-"));
  const common = { root: ROOT, logLevel: "error", build: { outDir: folder } } as const;
  await build({ ...common, build: { outDir: folder, emptyOutDir: true } });
  const server = await preview({ ...common, preview: { port: 0 } });
  return {
    url: server.resolvedUrls?.local[0] ?? "",
    close: async () => {
      await server.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
