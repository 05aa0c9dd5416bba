/**
 * The repository's rules that oxlint and knip cannot express. Each takes files and returns what is
 * wrong, as `path:line: sentence`.
 */
import { basename, dirname } from "node:path";
import { importsOf, isTest, type Source } from "../../../kit/sources.js";

/** What is wrong, a line each. */
export type Findings = string[];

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
  overlaps/footprint overlaps/writes overlaps/removed-objects overlaps/rule
  local/id-reuse local/renewals local/session-state local/local-sessions local
  reads/pull-batches reads/pulls reads/freshness reads/unshared-revisions reads/missed-changes
  reads/open reads overlaps
  key-owners recalls components replica-status replica revocations index`;

/** The folders and files of the library, from the bottom up. */
const LIBRARY_LAYERS = `
  messages values runtime servers transports webrtc sessions storage health settings
  node lifecycle request adapters yjs express-session observe command browser testing records internal index`;

/** The folders of the sidecar, from the bottom up. */
const SIDECAR_LAYERS = `
  errors runtime tomcat keyspace protocols/reply protocols/listener protocols/lua protocols/resp
  protocols/memcached host config daemon index`;

/** The folders and files of the command, from the bottom up. */
const CLI_LAYERS = `
  errors commands/flags commands/table host machine transfer
  tomcat/local tomcat/install tomcat/clearance tomcat/release tomcat/keep tomcat rollout
  site/stage site/steps site doctor commands cli main`;

/** The folders and files of the visualizer, from the bottom up. */
const VISUALIZER_LAYERS = `
  build manual theme model sources simulation room stories lesson first-visit player launcher
  views/parts views/panels/violation views/panels/mesh views/panels/matrix views/panels/timeline
  views/panels/session views/shortcuts views/top-bar views/live-page views/run-page
  views/lesson-page app main`;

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

/**
 * Invariant 2: a folder of the sidecar imports only the folders below it. Its two ports do not know
 * each other.
 */
export function sidecarLayers(files: readonly Source[]): Findings {
  const root = "packages/sidecar/src/";
  return files
    .filter(({ path }) => path.startsWith(root) && !isTest(path))
    .flatMap((file) => [
      ...layers([file], root, SIDECAR_LAYERS),
      ...importsOf(file)
        .filter((target) => file.path.includes("/memcached/") && target.includes("/resp/"))
        .map((target) => `${file.path}: imports ${target}, which belongs to the other port`),
    ]);
}

/** Invariant 2: a folder of the command imports only the folders below it. */
export function cliLayers(files: readonly Source[]): Findings {
  return layers(files, "apps/cli/src/", CLI_LAYERS);
}

/** The command imports only the server's entry module, and the server nothing of the command. */
export function serverBoundary(files: readonly Source[]): Findings {
  const report = (root: string, forbidden: RegExp, reason: string): Findings =>
    files
      .filter(({ path }) => path.startsWith(root))
      .flatMap((file) =>
        importsOf(file)
          .filter((target) => forbidden.test(target))
          .map((target) => `${file.path}: imports ${target}, ${reason}`),
      );
  const command = /^(apps\/|@session-mesh\/cli|session-mesh\/command)/;
  return [
    ...report("apps/cli/", /^(packages|@session-mesh)\/sidecar\//, "instead of the entry module"),
    ...report("packages/sidecar/", command, "which belongs to the command"),
  ];
}

const COLUMNS_MAX = 110;

/** The formatter wraps code, but not comments. */
export function wideLines(files: readonly Source[]): Findings {
  const isWide = (line: string): boolean =>
    line.length > COLUMNS_MAX && !/https?:|import |`|"/.test(line);
  return files.flatMap((file) => linesOf(file, isWide, `over ${COLUMNS_MAX} columns`));
}

/** A comment that turns the linter off says why. */
export function bareSuppressions(files: readonly Source[]): Findings {
  const isBare = (line: string): boolean => /\/[/*] *(ox|es)lint-disable(?!.*reason:)/.test(line);
  return files.flatMap((file) => linesOf(file, isBare, "a suppression without `reason:`"));
}

/** Unions of strings take the place of enums. */
export function enums(files: readonly Source[]): Findings {
  const isEnum = (line: string): boolean => /^\s*(export )?(const )?enum /.test(line);
  return files.flatMap((file) => linesOf(file, isEnum, "an enum"));
}

const BANNED_NAMES = /(^|-)(utils?|helpers?|common|types|misc|manager|base|shared)\.tsx?$/;

/** No file has a catch-all name. */
export function fileNames(files: readonly Source[]): Findings {
  return files
    .filter(({ path }) => BANNED_NAMES.test(basename(path)) && !path.endsWith("/express-types.ts"))
    .map(({ path }) => `${path}: a catch-all name; name what is in it`);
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

function exportedNames(text: string): { name: string; line: number }[] {
  const pattern =
    /^export (?:declare )?(?:abstract )?(?:async )?(?:function\*?|class|const|interface|type) (\w+)/;
  return text.split("\n").flatMap((line, index) => {
    const name = pattern.exec(line)?.[1];
    return name === undefined ? [] : [{ name, line: index + 1 }];
  });
}

function linesOf(
  { path, text }: Source,
  isWrong: (line: string) => boolean,
  said: string,
): Findings {
  return text
    .split("\n")
    .flatMap((line, at) => (isWrong(line) ? `${path}:${at + 1}: ${said}` : []));
}
