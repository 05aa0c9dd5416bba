/** The repository's own rules, checked over its files, and each rule checked on a bad sample. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { ENTRY_POINTS, withEntryPoints } from "../../../scripts/entry-points.js";
import { MUTANTS } from "../../kit/mutants/list.js";
import { whyOutdated } from "../../kit/mutants/mutant.js";
import { kitCopies } from "./tidy/kit-copies.js";
import { ignoredNegations } from "./tidy/negations.js";
import * as rules from "./tidy/rules.js";
import { anchorOf } from "../../kit/manual.js";
import { ROOT, sources } from "../../kit/sources.js";

// The examples follow the conventions of their frameworks.
const code = sources(".ts", ".tsx").filter(({ path }) => !path.startsWith("examples/"));

/** The files whose exports other packages or programs use. */
const ENTRIES = new Set([
  ...Object.values(ENTRY_POINTS).map((module) => `packages/session-mesh/src/${module}.ts`),
  "packages/core/src/index.ts",
  "packages/sim/src/index.ts",
  "packages/sidecar/src/index.ts",
  "packages/tomcat/src/index.ts",
  "packages/tomcat/src/build.ts",
  "packages/session-mesh/src/command/bin.ts",
  "packages/session-mesh/src/command/run.ts",
  "packages/session-mesh/src/internal.ts",
  "packages/session-mesh/src/storage/lmdb-programs.ts",
  "apps/demo/src/main.ts",
  "apps/visualizer/src/simulation/worker.ts",
  "apps/visualizer/src/room/worker.ts",
  "apps/demo/src/app-server.ts",
  "apps/cli/src/main.ts",
  "packages/sidecar/src/protocols/lua/lua-worker.ts",
  "apps/visualizer/src/main.tsx",
  "apps/demo/src/tomcat/main.ts",
  "packages/rig/src/processes/reaper-process.ts",
  "packages/rig/src/network/detours.ts",
]);

const isPublic = (path: string): boolean => ENTRIES.has(path);

describe("architecture", () => {
  test("invariant 2: a module of core imports only those below it", () => {
    expect(rules.coreLayers(code)).toEqual([]);
  });
  test("invariant 2: a folder of the library imports only those below it", () => {
    expect(rules.libraryLayers(code)).toEqual([]);
    const path = "packages/session-mesh/src/runtime/bad.ts";
    const text = 'import type { Mesh } from "../node/mesh.js";';
    expect(rules.libraryLayers([{ path, text }])).toHaveLength(1);
  });
  test("invariant 2: a folder of the visualizer imports only those below it", () => {
    expect(rules.visualizerLayers(code)).toEqual([]);
    const check = (file: string, target: string): string[] =>
      rules.visualizerLayers([
        { path: `apps/visualizer/src/${file}`, text: `import "${target}";` },
      ]);
    expect(check("sources/bad.ts", "../room/pass.js")).toHaveLength(1);
    expect(check("launcher.ts", "./views/top-bar.js")).toHaveLength(1);
    expect(check("views/run-page/bad.tsx", "../live-page/members.js")).toHaveLength(1);
  });
  test("a folder of the sidecar imports only those below it", () => {
    expect(rules.sidecarLayers(code)).toEqual([]);
    const path = "packages/sidecar/src/keyspace/blobs/bad.ts";
    const text = 'import { x } from "../../protocols/resp/server.js";';
    expect(rules.sidecarLayers([{ path, text }])).toHaveLength(1);
    const memcached = "packages/sidecar/src/protocols/memcached/bad.ts";
    expect(rules.sidecarLayers([{ path: memcached, text }])).toHaveLength(1);
  });
  test("a folder of the command imports only those below it", () => {
    expect(rules.cliLayers(code)).toEqual([]);
    const bad = { path: "apps/cli/src/machine/bad.ts", text: 'import "../rollout/roll.js";' };
    expect(rules.cliLayers([bad])).toHaveLength(1);
  });
  test("the command uses only the server's entry module, and the server nothing of the command", () => {
    expect(rules.serverBoundary(code)).toEqual([]);
    const check = (folder: string, target: string): string[] =>
      rules.serverBoundary([{ path: `${folder}/src/bad.ts`, text: `import "${target}";` }]);
    expect(check("apps/cli", "../../../packages/sidecar/src/config/load.js")).toHaveLength(1);
    expect(check("apps/cli", "@session-mesh/sidecar/dist/config/load.js")).toHaveLength(1);
    expect(check("packages/sidecar", "../../../apps/cli/src/host/unit.js")).toHaveLength(1);
    expect(check("packages/sidecar", "session-mesh/command")).toHaveLength(1);
  });
});

test("both package.json are as `npm run manifests` writes them", () => {
  const read = (folder: string): object =>
    JSON.parse(readFileSync(join(ROOT, folder, "package.json"), "utf8"));
  const manifests = { published: read("."), workspace: read("packages/session-mesh") };
  // As text, because the order of conditions matters.
  const textOf = (value: object): string => JSON.stringify(value, undefined, 2);
  expect(textOf(manifests)).toBe(textOf(withEntryPoints(manifests)));
});

test("every saved defect of `npm run mutants` still applies", () => {
  expect(MUTANTS.flatMap((mutant) => whyOutdated(mutant) ?? [])).toEqual([]);
  expect(whyOutdated({ ...MUTANTS[0]!, find: "no such text" })).toContain("occurs 0 times");
});

describe("style", () => {
  test("a test beside source files is named after one of them", () => {
    expect(rules.testNames(code)).toEqual([]);
    const files = ["wire.ts", "wire.scan.property.test.ts", "wire-scan.test.ts"];
    const paths = files.map((name) => ({ path: `packages/core/src/${name}`, text: "" }));
    expect(rules.testNames(paths)).toEqual([expect.stringContaining("wire-scan")]);
  });
  test("tests use the kit and keep no copies of it", () => {
    expect(kitCopies(code)).toEqual([]);
  });
  test("no line is too wide", () => {
    expect(rules.wideLines(code)).toEqual([]);
  });
  test("the source has no enum", () => {
    expect(rules.enums(code)).toEqual([]);
    expect(rules.enums([{ path: "bad.ts", text: "export enum Bad {}" }])).toHaveLength(1);
  });
  test("each suppression of the linter has a reason", () => {
    expect(rules.bareSuppressions(code)).toEqual([]);
  });
  test("no shell script has a negated check that cannot fail", () => {
    const scripts = sources("").filter(({ path }) => !path.startsWith("test/quick/repo/tidy"));
    expect(ignoredNegations(scripts)).toEqual([]);
  });
  test("files are named after what is in them", () => {
    expect(rules.fileNames(code)).toEqual([]);
  });
  test("files and public exports have a doc comment", () => {
    expect(rules.documented(code, isPublic)).toEqual([]);
  });
});

describe("documents", () => {
  test("link only to files that exist", () => {
    const broken = sources(".md").flatMap(({ path, text }) =>
      [...text.matchAll(/\]\((?!https?:|#|mailto:)([^)#\s]+)[^)]*\)/g)]
        .map((match) => match[1] ?? "")
        .filter((target) => !existsSync(join(ROOT, dirname(path), target)))
        .map((target) => `${path}: ${target}`),
    );
    expect(broken).toEqual([]);
  });

  test("link only to headings that exist", () => {
    const anchors = (text: string): string[] =>
      [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => anchorOf(heading));
    const broken = sources(".md").flatMap(({ path, text }) =>
      [...text.matchAll(/\]\((?!https?:)([^)#\s]*)#([^)\s]+)\)/g)]
        .filter(([, file = "", anchor = ""]) => {
          const target = file === "" ? text : readFileSync(join(ROOT, dirname(path), file), "utf8");
          return !anchors(target).includes(anchor);
        })
        .map(([link]) => `${path}: ${link}`),
    );
    expect(broken).toEqual([]);
  });

  const isMissing = (path: string): boolean => !existsSync(join(ROOT, path));

  test("name only paths that exist", () => {
    const path = /(?<=[` ])(?:packages|apps|test|scripts|deploy)\/[\w./-]*\w(?=[` ])/g;
    const named = sources(".md").flatMap(({ text }) => text.match(path) ?? []);
    expect(named.length).toBeGreaterThan(20);
    expect(named.filter(isMissing)).toEqual([]);
  });

  test("exist where the code and the alerts name them", () => {
    const page = /docs\/(?:guides|reference|internals)\/[A-Za-z_/-]+\.md/g;
    const named = sources("").flatMap(({ text }) => text.match(page) ?? []);
    expect(named.length).toBeGreaterThan(20);
    expect(named.filter(isMissing)).toEqual([]);
  });

  test("have a code map in ARCHITECTURE.md whose files and folders exist", () => {
    const architecture = readFileSync(join(ROOT, "docs/internals/ARCHITECTURE.md"), "utf8");
    const map = architecture.split("## Code map")[1]!.split("```")[1]!;
    const missing = map.split(/\n(?=\S)/).flatMap((part) => {
      const inside = code.filter(({ path }) => path.startsWith(part.split(" ")[0]!));
      const names = part.match(/(?<= )[\w-]+(?:\.ts\b|\/(?=\s))/g) ?? [];
      return names.filter((name) => !inside.some(({ path }) => path.includes(`/${name}`)));
    });
    expect(missing).toEqual([]);
  });

  test("have a changelog with a date for each release since 0.19", () => {
    const changelog = readFileSync(join(ROOT, "CHANGELOG.md"), "utf8");
    const entries = [...changelog.matchAll(/^## (\d.+)\n\n(\d{4}-\d\d-\d\d$)?/gm)];
    const dated = entries.filter(([, , date]) => date).map(([, version]) => version);
    expect(entries.filter(([, , date]) => !date)).toEqual([]);
    const stored = readdirSync(join(ROOT, "test/quick/compat/stored")).filter(
      (name) => /^\d/.test(name) && name.localeCompare("0.19", "en", { numeric: true }) >= 0,
    );
    expect(dated).toEqual(expect.arrayContaining(stored));
  });

  test("are all linked from the index", () => {
    const index = readFileSync(join(ROOT, "docs/README.md"), "utf8");
    const pages = sources(".md").flatMap(({ path }) => /^docs\/(.+\/.+)/.exec(path)?.[1] ?? []);
    expect(pages.length).toBeGreaterThan(20);
    expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([]);
  });

  test("every command that documents print is an npm script", () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    const unknown = sources(".md").flatMap(({ path, text }) =>
      [...text.matchAll(/npm run ([\w:-]+)/g)]
        .map((match) => match[1] ?? "")
        .filter((script) => !(script in scripts))
        .map((script) => `${path}: npm run ${script}`),
    );
    expect(unknown).toEqual([]);
  });
});

describe("the repository's rules", () => {
  const at = (path: string, text: string): { path: string; text: string } => ({ path, text });

  test.each([
    ["until", "async function eventually(check) {}"],
    ["until", "while (!isReady()) await sleep(20);"],
    ["freePort", 'createServer().listen(0, "127.0.0.1");'],
    ["startNode", "const mesh = await createMesh();"],
    ["startChild", "fork(APP, [JSON.stringify(options)]);"],
    ["Program", 'spawn("java", args);'],
    ["Browser", "readonly #cookies = new Map<string, string>();"],
    ["TcpLink", "createServer((near) => { const far = connect(port); });"],
  ])("a private copy of %s is reported outside the kit: %s", (name, text) => {
    expect(kitCopies([at("test/bad.test.ts", text)])).toEqual([expect.stringContaining(name)]);
    expect(kitCopies([at("test/kit/good.ts", text)])).toEqual([]);
  });
  test.each([
    [1, "run(`rm -rf lists; ! command -v node; ${install}`);"],
    [1, 'run("! pgrep java; echo gone");'],
    [1, "set -e\n! grep -q secret log\necho clean\n"],
    [1, "drain && ! curl -f ready; stop"],
    [1, "for f in a b; do ! test -e $f; done"],
    [1, 'run("drain; ! curl -f ready");'],
    [0, "if ! command -v node; then exit 1; fi"],
    [0, "if [ ! -f a ] || ! grep -q b a; then exit 1; fi"],
    [0, "! systemctl is-active a || exit 1; stop"],
    [0, "run(`curl -f ready || ! sleep 1`);"],
    [0, "is_green() { ! grep -q FAILED steps; }"],
  ])("report %i negation that `sh -e` ignores in %j", (count, text) => {
    expect(ignoredNegations([at("test/bad.sh", text)])).toHaveLength(count);
  });
  test("report an import from a higher module", () => {
    const text = 'import { x } from "../table/table.js";\n';
    expect(rules.coreLayers([at("packages/core/src/session/document/bad.ts", text)])).toHaveLength(
      1,
    );
  });
  test("report a wide line, a bare suppression, a catch-all name and an undocumented export", () => {
    const path = "packages/core/src/bad.ts";
    expect(rules.wideLines([at(path, `${"x".repeat(111)}\n`)])).toHaveLength(1);
    const suppression = ["// oxlint", "disable-next-line no-console"].join("-");
    expect(rules.bareSuppressions([at(path, suppression)])).toHaveLength(1);
    expect(rules.fileNames([at("packages/core/src/utils.ts", "")])).toHaveLength(1);
    expect(rules.documented([at(path, "export const bare = 1;\n")], () => true)).toHaveLength(2);
  });
});
