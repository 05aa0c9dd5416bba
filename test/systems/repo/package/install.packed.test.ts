/**
 * The package as people install it: by each package manager, from a packed file and by git URL, into an
 * empty folder outside this checkout. The main job runs there without a warning.
 */
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test, type TestContext } from "vitest";
import { repositoryFields } from "../../../../scripts/repository-fields.js";
import { Browser, freePort, MINUTES, Program } from "../../../kit/index.js";
import { npmPackage } from "../../../kit/packed/packing.js";

const run = promisify(execFile);
const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const BESIDE = ["express@5", "yjs@13"];
/** What apps install for one or the other entry. */
const WANTED = [
  "express@5",
  "express-session@1",
  "prom-client@15",
  "simple-peer@9",
  "lmdb@3",
  "yjs@13",
  "publint@0.3",
  "@noble/ciphers@2",
  "@noble/curves@2",
  "@noble/hashes@2",
  "typescript@5.9",
  "@types/node@20",
  "@types/express@5",
  "@types/express-session@1",
  "koa@3",
  "@types/koa@3",
  "fastify@5",
  "hono@4",
  // The types of Koa do not fit those of a later one.
  "content-disposition@1.0.1",
];

let folder = "";
let file = "";
let url = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "session-mesh-package-"));
  file = await npmPackage("library", folder);
  const commit = (await run("git", ["rev-parse", "HEAD"], { cwd: ROOT })).stdout.trim();
  // Yarn 1 pulls, which fails if the checkout is on no branch, as for a tag.
  const origin = join(folder, "session-mesh.git");
  await run("git", ["clone", "--quiet", "--bare", ROOT, origin]);
  await run("git", ["update-ref", "refs/heads/main", commit], { cwd: origin });
  await run("git", ["symbolic-ref", "HEAD", "refs/heads/main"], { cwd: origin });
  url = `git+file://${origin}#${commit}`;
}, 15 * MINUTES);

afterAll(() => rmSync(folder, { recursive: true, force: true }), 5 * MINUTES);

/** An empty app, into which `install` brings the package. */
async function installed(name: string, install: readonly string[]): Promise<string> {
  const cwd = mkdtempSync(join(folder, `${name}-`));
  writeFileSync(
    join(cwd, "package.json"),
    '{ "name": "app", "version": "1.0.0", "type": "module" }',
  );
  writeFileSync(join(cwd, "yarn.lock"), "");
  writeFileSync(join(cwd, ".yarnrc.yml"), "nodeLinker: node-modules\nenableTelemetry: false\n");
  const [command = "", ...words] = install;
  await run(command, words, { cwd, env: { ...process.env, CI: "", npm_config_yes: "true" } });
  cpSync(join(ROOT, "test/kit/packed/main-job.mjs"), join(cwd, "main-job.mjs"));
  return cwd;
}

/** Runs an app on two nodes until the test is over, and returns their origins. */
async function serveTwice(
  { onTestFinished }: TestContext,
  cwd: string,
  argumentsFor: (ports: { web: number; mesh: number; seed: number }) => string[],
): Promise<string[]> {
  const [one, two] = [await freePort(), await freePort()];
  const serve = async (mesh: number, seed: number): Promise<string> => {
    const web = await freePort();
    const env = { ...process.env, NODE_ENV: "production" };
    const app = new Program("node", argumentsFor({ web, mesh, seed }), { cwd, env });
    onTestFinished(async () => void (await app.stop()));
    const origin = `http://127.0.0.1:${web}`;
    await app.untilAnswers(`${origin}/readyz`, 200);
    return origin;
  };
  // The second node is ready only when it has joined the first.
  return [await serve(one, two), await serve(two, one)];
}

/** Two runs of yarn 1 damage a cache that they share. */
const YARN_1 = ["npx", "yarn@1.22.22", "--cache-folder", ".yarn-cache"];

const ROUTES: readonly (readonly [string, () => readonly string[]])[] = [
  ["npm, file", () => ["npm", "install", file, ...BESIDE]],
  ["npm, git", () => ["npm", "install", url, ...BESIDE]],
  ["pnpm, file", () => ["node", join(ROOT, "scripts/pnpm.js"), "add", file, ...BESIDE]],
  ["yarn 1, file", () => [...YARN_1, "add", `file:${file}`, ...BESIDE]],
  ["yarn 1, git", () => [...YARN_1, "add", url, ...BESIDE]],
  [
    "yarn 4, file",
    () => ["npx", "@yarnpkg/cli-dist@4", "add", `session-mesh@file:${file}`, ...BESIDE],
  ],
];

test.concurrent.for(ROUTES)(
  "the README's app runs on two nodes when installed by %s",
  { timeout: 10 * MINUTES },
  async ([name, install], context) => {
    const cwd = await installed(name.replace(/\W+/g, "-"), install());
    const { stdout, stderr } = await run("node", ["main-job.mjs"], { cwd });
    context.expect(stdout).toBe("1 2 function\n");
    context.expect(stderr).toBe("");

    const readme = readFileSync(join(cwd, "node_modules/session-mesh/README.md"), "utf8");
    const links = [...readme.matchAll(/\]\(([^)#]+)/g)].map(([, path = ""]) => path);
    const isDead = (path: string) => !existsSync(join(cwd, "node_modules/session-mesh", path));
    context.expect(links.filter(isDead)).toEqual([]);
    const [, code = ""] = /```js\n(.*?)```/s.exec(readme) ?? [];
    const [one = "", two = ""] = await serveTwice(context, cwd, ({ web, mesh, seed }) => {
      const ports: Record<string, number> = { 3000: web, 7946: mesh, 7947: seed };
      return [
        "--input-type=module",
        "-e",
        code.replace(/3000|794[67]/g, (port) => `${ports[port]}`),
      ];
    });
    const browser = new Browser();
    await browser.get(one);
    context.expect((await browser.get(two)).text).toMatch(/^2 views/);
  },
);

test(
  "each entry loads by import and by require, and apps of TypeScript find its types",
  async () => {
    const cwd = await installed("entries", ["npm", "install", file, ...WANTED]);
    const manifest = join(cwd, "node_modules/session-mesh/package.json");
    const { exports } = JSON.parse(readFileSync(manifest, "utf8")) as { exports: object };
    const entries = Object.keys(exports)
      .filter((entry) => !entry.endsWith(".json"))
      .map((entry) => join("session-mesh", entry));
    // What `browser` builds on are modules alone.
    const required = entries.filter((entry) => !entry.endsWith("browser"));
    const loads = [
      ...entries.map((entry) => `await import("${entry}");`),
      ...required.map((entry) => `require("${entry}");`),
    ];
    const program = `import { createRequire } from "node:module";
    const require = createRequire(import.meta.url);\n${loads.join("\n")}`;
    writeFileSync(join(cwd, "load.mjs"), program);
    await run("node", ["load.mjs"], { cwd });
    // As Jest on Node 20 does, and whatever else knows no `module-sync`.
    await run("node", ["--no-experimental-require-module", "load.mjs"], { cwd });
    for (const load of ["await import", "require"]) {
      const job = `(async () => {
        const [{ createMesh }, { sessionDoc }, Y] =
          [${load}("session-mesh"), ${load}("session-mesh/yjs"), ${load}("yjs")];
        const doc = sessionDoc((await createMesh({ log() {} })).sessions.create(), "draft");
        console.log(doc instanceof Y.Doc);
        process.exit();
      })()`;
      const { stdout, stderr } = await run("node", ["--eval", job], { cwd });
      expect([stdout, stderr], `${load} gives a document of the app's yjs`).toEqual(["true\n", ""]);
    }
    // Types for `req.session` are either ours or those of express-session.
    const imported = (names: readonly string[]): string =>
      names
        .filter((name) => !name.endsWith("types"))
        .map((entry, i) => `import * as entry${i} from "${entry}";`)
        .join("\n");
    writeFileSync(join(cwd, "app.mts"), imported(entries));
    writeFileSync(join(cwd, "app.cts"), imported(required));
    // The types of every package are checked, but not those of TypeScript itself.
    const tsc = ["tsc", "--target", "es2022", "--strict", "--noEmit", "--skipDefaultLibCheck"];
    for (const module of ["nodenext", "node16"]) {
      // One after the other: both forms of session-mesh/fastify say what a request of Fastify has.
      for (const app of ["app.mts", "app.cts"]) {
        await run("npx", [...tsc, "--module", module, "--skipLibCheck", "false", app], { cwd });
      }
    }
    const bundled = ["--module", "preserve", "--moduleResolution", "bundler"];
    await run("npx", [...tsc, ...bundled, "app.mts"], { cwd });
    await run("npx", ["publint", "--strict", "--pack", "npm", "node_modules/session-mesh"], {
      cwd,
    });
  },
  10 * MINUTES,
);

test(
  "works under Jest and esbuild, and satisfies arethetypeswrong",
  async () => {
    const tools = ["jest@30", "express@5", "esbuild@0.28", "@arethetypeswrong/cli@0.18"];
    const cwd = await installed("tools", ["npm", "install", file, ...tools]);
    const job = `async () => {
    const mesh = await require("session-mesh").createMesh();
    const session = mesh.sessions.create();
    session.value.cart = ["tea"];
    await session.commit();
    const { cart } = mesh.sessions.open(session.id).session.value;
    await mesh.close();
    return cart[0];
  }`;
    writeFileSync(
      join(cwd, "job.test.cjs"),
      `test("job", () => expect((${job})()).resolves.toBe("tea"));`,
    );
    const guide = readFileSync(join(ROOT, "docs/guides/TESTING.md"), "utf8");
    const example = (/```js\n(.*?)```/s.exec(guide)?.[1] ?? "")
      .replace(/.*"node:test";/, "")
      .replace(/^import (.*) from (".*");/gm, "const $1 = require($2);");
    writeFileSync(join(cwd, "guide.test.cjs"), example);
    await run("npx", ["jest", "--testTimeout=60000"], { cwd });
    writeFileSync(join(cwd, "job.cjs"), `(${job})().then(console.log);`);
    await run("npx", ["esbuild", "job.cjs", "--bundle", "--platform=node", "--outfile=out.cjs"], {
      cwd,
    });
    expect((await run("node", ["out.cjs"], { cwd })).stdout).toBe("tea\n");
    await run("npx", ["attw", file], { cwd });
  },
  10 * MINUTES,
);

test("npm finds no script to ask about in the file", async () => {
  const cwd = mkdtempSync(join(folder, "quiet-"));
  writeFileSync(join(cwd, "package.json"), "{}");
  const { stderr } = await run("npm", ["install", file], { cwd });
  expect(stderr).not.toContain("script");
});

test(
  "the live page is served from the installed file, by import and by require",
  async () => {
    const cwd = await installed("page", ["npm", "install", file, "prom-client@15"]);
    for (const load of ["await import", "require"]) {
      const app = `(async () => {
        const mesh = await (${load}("session-mesh")).createMesh();
        const admin = (${load}("session-mesh/admin")).createAdmin(mesh, { visualizer: true });
        console.log(await (await fetch(await admin.listen({ port: 0 }) + "/visualizer/")).text());
        process.exit();
      })()`;
      const { stdout } = await run("node", ["--no-experimental-require-module", "--eval", app], {
        cwd,
      });
      expect(stdout).toContain("<script");
    }
  },
  5 * MINUTES,
);

test("the package names its repository, and has a README whose links stay inside it", async () => {
  await run("tar", ["-xzf", file], { cwd: folder });
  const read = (name: string): string => readFileSync(join(folder, "package", name), "utf8");
  expect(JSON.parse(read("package.json"))).toMatchObject({
    repository: { url: "git+https://example.org/shop/session-mesh.git" },
    homepage: "https://example.org/shop/session-mesh#readme",
  });
  const links = [...read("README.md").matchAll(/\]\(([^)#]+)/g)].map(([, path = ""]) => path);
  expect(links).toContain("docs/reference/ERRORS.md");
  expect(links.filter((path) => !existsSync(join(folder, "package", path)))).toEqual([]);
});

test.each([
  ["https://ann:token@example.org:8443/a/b.git", "https://example.org:8443/a/b#readme"],
  ["ssh://git@example.org:2222/a/b/", "https://example.org/a/b#readme"],
  ["/home/ann/session-mesh", undefined],
  ["C:/session-mesh", undefined],
  ["", undefined],
])("the origin %j gives the homepage %s", (origin, homepage) => {
  expect(repositoryFields(origin).homepage).toBe(homepage);
});
