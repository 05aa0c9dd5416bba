/**
 * The repository's own rules: each takes files and returns what is wrong, as `path:line: sentence`.
 */
import { basename, dirname } from "node:path";
import { importsOf, isTest, type Source, withoutComments } from "../../../kit/sources.js";

/** What is wrong, a line each. */
export type Findings = string[];

const FORBIDDEN_NAMES = [
  ...["Date\\.now", "new Date", "performance", "setTimeout", "setInterval", "setImmediate"],
  ...["queueMicrotask", "Math\\.random", "Math\\.log\\w*", "Math\\.exp\\w*", "Math\\.pow"],
  ...["crypto", "console", "process", "async", "await", "Promise"],
];

const FORBIDDEN_IN_CORE = new RegExp(`(?<![#.])\\b(${FORBIDDEN_NAMES.join("|")})\\b`);

const isPure = (path: string): boolean =>
  /^packages\/(core|sim)\/src\//.test(path) && !isTest(path);

/** Invariant 1: core and sim name no clock, timer, randomness, console, process or promise. */
export function pureCore(files: readonly Source[]): Findings {
  return files
    .filter(({ path }) => isPure(path))
    .flatMap((file) => [
      ...lines(withoutStrings(withoutComments(file.text)), FORBIDDEN_IN_CORE).map(
        ({ line, found }) => `${file.path}:${line}: names ${found}; it must be handed in`,
      ),
      ...importsOf(file)
        .filter((specifier) => specifier.startsWith("node:"))
        .map((specifier) => `${file.path}: imports ${specifier}`),
    ]);
}

/**
 * The files and folders of core, from the bottom up. `disk` stands twice: every component queues
 * records for the disk, and what is loaded from the disk is merged like data from a peer.
 */
const CORE_LAYERS = `
  errors ids config events messages wire/message-pack wire/fields wire/members wire/items wire context
  disk/stored-records disk/disk-queue
  session/life session/document session/table
  members/wall-clock members/member-info members/peer-clocks members/name-conflicts members/roster-sums
  members/gossip-queue members/roster members/dissemination members/dialer
  members/silence-meter members/stall-detector members/cluster-clock members/own-warnings
  members/link-table members/membership-view members/failure-detector members/gossip
  members/connector members/membership members replication/joined-parts
  replication/replicated-sessions replication/anti-entropy replication/change-log replication/stream
  replication/pusher replication/push-receiver replication/acks replication
  disk/disk-scan disk/journal-format disk/checkpoint-pace disk/journal disk/journal-replay disk
  budgets/logout-inference budgets/tombstone-holds budgets
  local/id-reuse local/renewals local/session-state local/local-sessions local
  reads/pull-batches reads/pulls reads/freshness reads/unshared-revisions reads/missed-changes
  reads/open reads
  key-owners components replica-status replica revocations index`;

/** The folders and files of the library, from the bottom up. */
const LIBRARY_LAYERS = `
  messages values runtime servers transports webrtc sessions storage health settings
  node deploy request adapters express-session observe command browser testing records internal index`;

/** The folders of the sidecar, from the bottom up. */
const SIDECAR_LAYERS = `
  runtime keyspace protocols/reply protocols/door protocols/lua protocols/resp protocols/memcached
  host config daemon machine transfer
  tomcat/local tomcat/install tomcat/release tomcat/keep tomcat doctor cli main`;

/** The folders and files of the visualizer, from the bottom up. */
const VISUALIZER_LAYERS = `
  build manual theme model sources simulation room stories first-visit player launcher
  views/parts views/panels/violation views/panels/mesh views/panels/matrix views/panels/timeline
  views/panels/session views/shortcuts views/top-bar views/live-page views/run-page app main`;

/** Reports each import of a higher layer. A file belongs to the first layer that contains it. */
function layers(files: readonly Source[], root: string, order: string): Findings {
  const names = order.trim().split(/\s+/);
  const layerOf = (path: string): number =>
    names.findIndex((name) => `${path.replace(/\.tsx?$/, "")}/`.startsWith(`${root}${name}/`));
  return files.flatMap((file) => {
    if (!file.path.startsWith(root) || isTest(file.path)) return [];
    const layer = layerOf(file.path);
    if (layer < 0) return [`${file.path}: has no layer; add it to test/quick/repo/tidy/rules.ts`];
    return importsOf(file)
      .filter((target) => layerOf(target) > layer)
      .map((target) => `${file.path}: imports ${target}, which lies above it`);
  });
}

/** Invariant 2: a module of core imports only the modules below it. */
export function coreLayers(files: readonly Source[]): Findings {
  return layers(files, "packages/core/src/", CORE_LAYERS);
}

/** Invariant 2: a folder of the library imports only the folders below it. */
export function libraryLayers(files: readonly Source[]): Findings {
  return layers(files, "packages/session-mesh/src/", LIBRARY_LAYERS);
}

/** Invariant 2: a folder of the visualizer imports only those below it, and no page the other. */
export function visualizerLayers(files: readonly Source[]): Findings {
  const root = "apps/visualizer/src/";
  const crossings = files
    .filter(({ path }) => path.startsWith(`${root}views/run-page/`))
    .flatMap((file) =>
      importsOf(file)
        .filter((target) => target.includes("/live-page/"))
        .map((target) => `${file.path}: imports ${target}, which belongs to the other page`),
    );
  return [...layers(files, root, VISUALIZER_LAYERS), ...crossings];
}

const OWNERS: readonly { module: RegExp; owner: RegExp; said: string }[] = [
  {
    module: /^yjs$/,
    owner: /^packages\/core\/src\/session\/document\//,
    said: "core/session/document",
  },
  {
    module: /^lmdb$/,
    owner: /^packages\/session-mesh\/src\/storage\/lmdb(-programs)?\.ts$/,
    said: "session-mesh/lmdb",
  },
  {
    module: /^msgpackr/,
    owner: /^packages\/core\/src\/wire\/message-pack\.ts$/,
    said: "core/wire/message-pack",
  },
  { module: /^@session-mesh\/sim$/, owner: /^(packages\/sim|apps|test)\//, said: "apps and tests" },
  { module: /^(apps|test)\//, owner: /^(apps|test)\//, said: "its own app or tests" },
];

/** Invariants 3, 4, 6 and 7: who alone may import what. */
export function ownedModules(files: readonly Source[]): Findings {
  return files.flatMap((file) => {
    if (isTest(file.path) || !/^(packages|apps)\/.*\.tsx?$/.test(file.path)) return [];
    return importsOf(file).flatMap((target) =>
      OWNERS.filter(({ module, owner }) => module.test(target) && !owner.test(file.path)).map(
        ({ said }) => `${file.path}: imports ${target}, which only ${said} may`,
      ),
    );
  });
}

/**
 * Invariant 2: a folder of the sidecar imports only the folders below it. Its two ports do not know
 * each other, and it asks the peers only through `open`.
 */
export function sidecarLayers(files: readonly Source[]): Findings {
  const root = "apps/sidecar/src/";
  return files
    .filter(({ path }) => path.startsWith(root) && !isTest(path))
    .flatMap((file) => [
      ...layers([file], root, SIDECAR_LAYERS),
      ...importsOf(file)
        .filter((target) => file.path.includes("/memcached/") && target.includes("/resp/"))
        .map((target) => `${file.path}: imports ${target}, which belongs to the other port`),
      ...lines(withoutComments(file.text), /\.(pull|pullAll|awaitRevisions)\(/).map(
        ({ line }) => `${file.path}:${line}: asks the peers itself; use open and ask`,
      ),
    ]);
}

/** Invariant 4: sim and session-mesh do not know each other. */
export function simApart(files: readonly Source[]): Findings {
  return files
    .filter(({ path }) => path.startsWith("packages/sim/src/"))
    .flatMap((file) =>
      importsOf(file)
        .filter(
          (target) =>
            /^session-mesh(\/|$)/.test(target) || target.includes("packages/session-mesh"),
        )
        .map((target) => `${file.path}: imports ${target}`),
    );
}

const PACKAGE_IMPORT = /^import (?!type )(?:[^;]* from )?"(?!\.|node:)((?:@[\w.-]+\/)?[\w.-]+)/gm;

/** Invariant 5: an adapter imports only types from a package that the library does not depend on. */
export function frameworkTypesOnly(
  files: readonly Source[],
  dependencies: readonly string[],
): Findings {
  return files
    .filter(({ path }) => /^packages\/session-mesh\/src\/(adapters|request)\//.test(path))
    .filter(({ path }) => !isTest(path))
    .flatMap(({ path, text }) =>
      [...text.matchAll(PACKAGE_IMPORT)]
        .filter(([, name = ""]) => !dependencies.includes(name))
        .map(([, name]) => `${path}: imports code from ${name}`),
    );
}

/** Invariant 8: every source file is imported by another, or is an entry point. */
export function noDeadFiles(files: readonly Source[], entries: ReadonlySet<string>): Findings {
  const imported = new Set(files.flatMap(importsOf));
  return files
    .filter(({ path }) => /^(packages|apps)\/[\w-]+\/src\//.test(path) && !isTest(path))
    .filter(({ path }) => !imported.has(path.replace(/x$/, "")) && !entries.has(path))
    .map(({ path }) => `${path}: imported by nobody`);
}

/** Invariant 8: an export is used by another file, is public, or is the type of one that is. */
export function noDeadExports(
  files: readonly Source[],
  isPublic: (path: string) => boolean,
): Findings {
  const code = files.map(({ path, text }) => ({ path, text: withoutComments(text) }));
  return code
    .filter(
      ({ path }) =>
        /^(packages|apps)\/[\w-]+\/src\//.test(path) && !isTest(path) && !isPublic(path),
    )
    .flatMap(({ path, text }) =>
      exportedNames(text)
        .filter(({ name, isType }) => !(isType && mentions(text, name, 2)))
        .filter(
          ({ name }) => !code.some((other) => other.path !== path && mentions(other.text, name)),
        )
        .map(({ name, line }) => `${path}:${line}: nobody uses the export ${name}`),
    );
}

const FUNCTION_LINES_MAX = 70;
const COLUMNS_MAX = 110;

/** Budgets: lines a function, columns a line. */
export function budgets(files: readonly Source[]): Findings {
  return files.flatMap(({ path, text }) => {
    const all = text.split("\n");
    const wide = all.flatMap((line, index) =>
      line.length > COLUMNS_MAX && !/https?:|import |from "|`|"/.test(line)
        ? [`${path}:${index + 1}: ${line.length} columns, over ${COLUMNS_MAX}`]
        : [],
    );
    const isCompiled = path.endsWith("/lmdb-programs-text.ts");
    return [...wide, ...(isTest(path) || isCompiled ? [] : longFunctions({ path, text }))];
  });
}

/** Functions over the budget, found by the formatter's indentation. */
export function longFunctions({ path, text }: Source): Findings {
  const all = text.split("\n");
  const method = String.raw`(?:static |readonly |async |get |set )*[#\w]+\(.*`;
  const opening = String.raw`^(\s*)(?:export )?(?:async )?(?:function\b.*|${method}|.*=>) ?\{$`;
  const start = new RegExp(String.raw`${opening}|^(\s*)\)(?:: [^{]+)? \{$`);
  return all.flatMap((line, index) => {
    const match = start.exec(line);
    if (!match || /^\s*(if|for|while|switch|describe|\} else)\b/.test(line)) return [];
    const indent = match[1] ?? match[2] ?? "";
    const end = all.findIndex((other, at) => at > index && other.startsWith(`${indent}}`));
    const length = end - index + 1;
    return length > FUNCTION_LINES_MAX
      ? [`${path}:${index + 1}: a function of ${length} lines, over ${FUNCTION_LINES_MAX}`]
      : [];
  });
}

const COMMENTS_TOO = /FIXME|TODO|ts-ignore/;

const LEFTOVERS: readonly { pattern: RegExp; said: string; where: (path: string) => boolean }[] = [
  { pattern: /\b(FIXME|XXX)\b/, said: "leftover, remove before merging", where: () => true },
  { pattern: /\bTODO\b(?!.*#\d)/, said: "a TODO names an issue", where: () => true },
  {
    pattern: /\b(it|test|describe)\.(only|skip)\(/,
    said: "a test that is left out",
    where: isTest,
  },
  {
    pattern: /\bconsole\.log\(/,
    said: "console.log",
    where: (path) => path.startsWith("packages/"),
  },
  {
    pattern: /(@ts-ignore|@ts-expect-error|oxlint-disable)(?!.*reason:)/,
    said: "a suppression without `reason:`",
    where: () => true,
  },
  { pattern: /:\s*any\b|\bas any\b|<any>/, said: "any", where: () => true },
  {
    pattern: /^\s*(export )?(const )?enum |^\s*(export )?namespace /,
    said: "enum or namespace",
    // Express' request type is extended by merging into its global namespace, in no other way.
    where: (path) => !path.endsWith("/adapters/express-types.ts"),
  },
];

/** What must not be left behind. */
export function leftovers(files: readonly Source[]): Findings {
  return files.flatMap(({ path, text }) =>
    LEFTOVERS.filter(({ where }) => where(path)).flatMap(({ pattern, said }) =>
      lines(searched(text, pattern), pattern).map(({ line }) => `${path}:${line}: ${said}`),
    ),
  );
}

/** Comments are searched only for what is left behind in comments. */
function searched(text: string, pattern: RegExp): string {
  return withoutStrings(COMMENTS_TOO.test(pattern.source) ? text : withoutComments(text));
}

const BANNED_NAMES = /(^|-)(utils?|helpers?|common|types|misc|manager|base|shared)\.tsx?$/;

/** Files are kebab-case nouns, none of them a catch-all. */
export function fileNames(files: readonly Source[]): Findings {
  return files.flatMap(({ path }) => {
    const name = basename(path);
    if (!/^[a-z0-9]+(-[a-z0-9]+)*(\.[a-z]+(-[a-z]+)*)*\.tsx?$/.test(name))
      return [`${path}: not kebab-case`];
    const isBanned = BANNED_NAMES.test(name) && name !== "express-types.ts";
    return isBanned ? [`${path}: a catch-all name; name what is in it`] : [];
  });
}

/** A test beside source files is `module.test.ts`, or `module.topic.test.ts`. */
export function testNames(files: readonly Source[]): Findings {
  const paths = new Set(files.map(({ path }) => path));
  return [...paths]
    .filter((path) => /^(packages|apps)\/.*\.test\.ts$/.test(path))
    .filter((path) => {
      const module = `${dirname(path)}/${basename(path).split(".")[0]}`;
      return !paths.has(`${module}.ts`) && !paths.has(`${module}.tsx`);
    })
    .map((path) => `${path}: no module has this name; call it MODULE.TOPIC.test.ts`);
}

/** Every source file opens with what it is; every public export is documented. */
export function documented(
  files: readonly Source[],
  isPublic: (path: string) => boolean,
): Findings {
  return files.flatMap(({ path, text }) => {
    if (!/^(packages|apps)\/[\w-]+\/src\//.test(path) || isTest(path)) return [];
    const isOpened = /^(#!.*\n)?\/\*\*/.test(text);
    const opening = isOpened ? [] : [`${path}: does not open with what it is`];
    if (!isPublic(path)) return opening;
    const all = text.split("\n");
    const bare = exportedNames(text)
      .filter(({ line }) => !/\*\/\s*$/.test(all[line - 2] ?? ""))
      .map(({ name, line }) => `${path}:${line}: the export ${name} is not documented`);
    return [...opening, ...bare];
  });
}

function exportedNames(text: string): { name: string; line: number; isType: boolean }[] {
  const pattern =
    /^export (?:declare )?(?:abstract )?(?:async )?(function\*?|class|const|interface|type) (\w+)/;
  return text.split("\n").flatMap((line, index) => {
    const [, keyword, name] = pattern.exec(line) ?? [];
    const isType = keyword === "interface" || keyword === "type";
    return name === undefined ? [] : [{ name, line: index + 1, isType }];
  });
}

function mentions(text: string, name: string, times = 1): boolean {
  return (text.match(new RegExp(`\\b${name}\\b`, "g"))?.length ?? 0) >= times;
}

function withoutStrings(text: string): string {
  return text.replace(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/g, (match) =>
    match.replace(/[^\n]/g, " "),
  );
}

function lines(text: string, pattern: RegExp): { line: number; found: string }[] {
  return text.split("\n").flatMap((content, index) => {
    const found = pattern.exec(content)?.[0];
    return found === undefined ? [] : [{ line: index + 1, found }];
  });
}
