/**
 * `node scripts/steps.js NAME...`: what the npm scripts do before they start their program. That
 * program stays in package.json, so that it gets npm's arguments and signals.
 */
import { spawnSync } from "node:child_process";

const STEPS = {
  setup() {
    install();
  },
  build() {
    compile("--output-logs=errors-only");
  },
  lint() {
    pnpm("exec", "oxfmt", "--check");
    pnpm("exec", "oxlint", "--deny-warnings");
  },
  demo() {
    console.log("Installing and compiling the demo. The first run takes about a minute.");
    install("session-mesh", "@session-mesh/demo...");
    compile("--filter=@session-mesh/demo", "--output-logs=errors-only");
  },
  "demo:tomcat"() {
    console.log("Installing and compiling the demo. The first run takes a minute or two.");
    install("session-mesh", "@session-mesh/demo...");
    compile("--filter=@session-mesh/demo", "--output-logs=new-only");
  },
  visualizer() {
    install("session-mesh", "@session-mesh/visualizer...");
  },
  quickstart() {
    install("session-mesh", "@session-mesh/quickstart...");
    compile("--filter=@session-mesh/node", "--output-logs=errors-only");
  },
};

/** Installs what the named packages need. Without names, it installs everything. */
function install(...packages) {
  const filters = packages.flatMap((name) => ["--filter", name]);
  pnpm("install", "--frozen-lockfile", "--loglevel=error", ...filters);
}

function compile(...options) {
  pnpm("exec", "turbo", "run", "compile", ...options);
}

function pnpm(...words) {
  node("scripts/pnpm.js", ...words);
}

/** A program that fails ends this one, with the same exit code. */
function node(...words) {
  const { status, error } = spawnSync(process.execPath, words, { stdio: "inherit" });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

node("scripts/check-node.js");
for (const name of process.argv.slice(2)) {
  if (!Object.hasOwn(STEPS, name)) {
    throw new Error(`There is no step "${name}". Use one of: ${Object.keys(STEPS).join(", ")}.`);
  }
  STEPS[name]();
}
