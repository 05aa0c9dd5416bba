/** The apps of `examples/`, installed from the packed package and built by their frameworks. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Answer, Browser } from "../../../kit/index.js";
import { copyProject } from "../../../kit/packed/pinned.js";
import { ROOT } from "../../../kit/sources.js";

export const run = promisify(execFile);

/** What each example is started with in production: a script for Node, and its arguments. */
export const EXAMPLES = {
  next: ["node_modules/next/dist/bin/next", "start"],
  sveltekit: ["build/index.js"],
  "react-router": ["node_modules/@react-router/serve/bin.cjs", "build/server/index.js"],
  fastify: ["dist/server.js"],
  nestjs: ["dist/main.js"],
  hono: ["dist/server.js"],
} as const;

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
/** React Router needs Node 22.22; `.ci/run node` has a later one. */
export const canRunExamples = major * 100 + minor >= 2222;

export type Example = keyof typeof EXAMPLES;

/** Installs packages in `cwd`, beside those that its package.json lists. */
export async function install(cwd: string, ...packages: string[]): Promise<void> {
  const flags = ["--no-audit", "--no-fund", "--prefer-offline", "--prefix", cwd];
  await run("npm", ["install", ...flags, ...packages], { cwd });
}

/** Copies, installs and builds an example. The build fails if it starts a node. */
export async function build(
  example: Example | "browser",
  cwd: string,
  packed: string,
): Promise<void> {
  copyProject(join(ROOT, "examples", example), cwd);
  await install(cwd, packed);
  const env = {
    ...process.env,
    NODE_ENV: "production",
    NEXT_TELEMETRY_DISABLED: "1",
    SESSION_MESH_LISTEN_PORT: "no port",
  };
  await run("npm", ["run", "build"], { cwd, env }).catch((cause) => {
    throw new Error(`The build of ${example} failed:\n${cause.stdout}${cause.stderr}`, { cause });
  });
}

/** Sends the login form as a browser without JavaScript does. */
export async function logIn(
  example: Example,
  browser: Browser,
  origin: string,
  user: string,
): Promise<Answer> {
  const headers = { accept: "text/html", origin: example === "sveltekit" ? SITE : origin };
  const body = new URLSearchParams({ user, password: "demo" });
  if (example === "sveltekit") return browser.get(origin, { method: "POST", headers, body });
  if (example === "react-router") return browser.get(`${origin}/?index`, { method: "POST", body });
  if (example !== "next") return browser.get(`${origin}/login`, { method: "POST", body });
  const form = new FormData();
  form.set(/\$ACTION_ID_\w+/.exec((await browser.get(origin)).text)?.[0] ?? "", "");
  form.set("user", user);
  return browser.get(origin, { method: "POST", headers, body: form });
}

/** Posts to `/logout`, which all examples but Next's have. */
export function logOut(example: Example, browser: Browser, origin: string): Promise<Answer> {
  const headers = { origin: example === "sveltekit" ? SITE : origin };
  return browser.get(`${origin}/logout`, { method: "POST", headers });
}

/** The site's public address, which SvelteKit must be told. */
const SITE = "http://shop.test";

/** The environment of an instance. */
export function environment(
  web: number,
  mesh: number,
  seeds: readonly number[],
): Record<string, string> {
  return {
    NODE_ENV: "production",
    NEXT_TELEMETRY_DISABLED: "1",
    DENO_NO_UPDATE_CHECK: "1",
    ORIGIN: SITE,
    PORT: String(web),
    SESSION_MESH_LISTEN_PORT: String(mesh),
    SESSION_MESH_SEEDS: seeds.map((seed) => `127.0.0.1:${seed}`).join(","),
    SESSION_MESH_STORAGE_DATA_DIR: "off",
    SESSION_SECRET: "a cookie secret for the examples",
  };
}
