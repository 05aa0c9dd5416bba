import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { Marked } from "marked";
import { gfmHeadingId } from "marked-gfm-heading-id";
import { defineConfig, type Plugin } from "vite";
import { CANARIES } from "../../test/simulation/canaries/list.js";
import { type Canary, filesOf, patched } from "../../test/simulation/canaries/patch.js";
import { descriptions } from "../../test/simulation/checker-descriptions.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** `CANARY=no-audit npm run visualizer` shows what comes of a deliberate defect. */
const wanted = process.env["CANARY"];
const canary = CANARIES.find(({ name }) => name === wanted);
if (wanted && !canary)
  throw new Error(`there is no canary ${wanted}: see docs/internals/SIMULATOR.md`);

/** Builds a defect in while its file is loaded. */
function defect(built: Canary): Plugin {
  const files = filesOf(built);
  return {
    name: "canary",
    enforce: "pre",
    transform(code, id) {
      const file = relative(ROOT, id).replaceAll("\\", "/");
      return files.has(file) ? patched(code, file, built) : undefined;
    },
  };
}

/** Identifies the build in shared links: the commit, and the canary if there is one. */
function build(): string {
  try {
    const commit = execFileSync("git", ["rev-parse", "--short", "HEAD"], {
      encoding: "utf8",
      stdio: "pipe",
    });
    return canary ? `${commit.trim()}-${canary.name}` : commit.trim();
  } catch {
    return "";
  }
}

/** Read as text, because `npm run visualizer` does not build what that file imports. */
function problemIds(): string[] {
  const path = "packages/session-mesh/src/messages/finding.ts";
  const list = /PROBLEM_IDS = \[.*?\]/s.exec(readFileSync(ROOT + path, "utf8"))?.[0];
  const ids = list?.match(/(?<=")[\w-]+(?=")/g);
  if (!ids) throw new Error(`${path} has no list PROBLEM_IDS`);
  return ids;
}

const GUIDE_HEAD = `<!doctype html><html lang="en"><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<style>body { font: 16px/1.5 system-ui; max-width: 60em; margin: auto; padding: 1em }
pre { overflow: auto }</style>`;

/** Ships a guide, so that the page's links to it work without the internet. */
function guide(path: string, title: string): Plugin {
  const fileName = `${basename(path).toLowerCase()}.html`;
  const render = (): string => {
    const text = readFileSync(`${ROOT}docs/${path}.md`, "utf8");
    // The other documents are not shipped, so links to them become their names.
    const alone = text.replaceAll(/\[([^\]]+)\]\((?!#|https?:)([^)]+)\)/g, "$1 (`$2`)");
    const body = new Marked(gfmHeadingId()).parse(alone, { async: false });
    return `${GUIDE_HEAD}<title>${title}</title>${body}`;
  };
  return {
    name: fileName,
    configureServer({ middlewares }) {
      middlewares.use(`/${fileName}`, (_request, response) => {
        response.setHeader("Content-Type", "text/html").end(render());
      });
    },
    generateBundle() {
      this.emitFile({ type: "asset", fileName, source: render() });
    },
  };
}

export default defineConfig({
  // Served from any path, by a node's admin endpoint too.
  base: "./",
  define: {
    __BUILD__: JSON.stringify(build()),
    __PROMISES__: JSON.stringify(descriptions()),
    __PROBLEM_IDS__: JSON.stringify(problemIds()),
  },
  resolve: { conditions: ["session-mesh-source", "module", "browser", "development|production"] },
  plugins: [
    canary && defect(canary),
    guide("guides/MONITORING", "Monitoring"),
    guide("guides/TOMCAT-APPLICATION", "Check your application"),
    guide("reference/PROMISES", "What session-mesh guarantees"),
    guide("internals/CONVERGENCE", "Why replicas converge"),
  ],
  worker: { format: "es", plugins: () => (canary ? [defect(canary)] : []) },
  build: { target: "es2023", license: { fileName: "THIRD-PARTY-LICENSES.txt" } },
});
