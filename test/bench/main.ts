/** `npm run bench`: our figures beside our peers', in one run. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../kit/sources.js";
import { cartsBench } from "./carts.bench.js";
import { collectionsBench } from "./collections.bench.js";
import { eventsBench } from "./events.bench.js";
import { type Column, COLUMNS } from "./events/columns.js";
import { fullBench } from "./full.bench.js";
import { expressEventsBench } from "./express-events.bench.js";
import { expressBench, listBench, youngBench } from "./express.bench.js";
import { idleBench } from "./idle.bench.js";
import { keysBench } from "./keys.bench.js";
import { largeKeysBench } from "./large-keys.bench.js";
import { loginBench } from "./login.bench.js";
import { lostLoginsBench } from "./lost-logins.bench.js";
import { memoryPeakBench } from "./memory-peak.bench.js";
import { memorySiteBench } from "./memory-site.bench.js";
import { memoryBench } from "./memory.bench.js";
import { nodesBench } from "./nodes.bench.js";
import { readsBench } from "./reads.bench.js";
import { type RedisServer, startRedis } from "../kit/sidecars/redis.js";
import { printResults, type Result } from "./result.js";
import { loadRuns, notesOf, saveRun } from "./runs.js";
import { saveBench } from "./save.bench.js";
import { DEFAULT_SCALE, type Scale, scaleBench } from "./scale.bench.js";
import { scrubBench } from "./scrub.bench.js";
import { captionOf, SECTIONS, withSection } from "./sections.js";
import { commandsAgainst, commandsBench } from "./sidecar.bench.js";
import type { Crowd } from "./site-traffic.js";
import { sizesBench } from "./sizes.bench.js";
import { springBench } from "./spring.bench.js";
import { tomcatBench, tomcatPeakBench, tomcatStartBench } from "./tomcat.bench.js";
import { transferBench } from "./transfer.bench.js";

type Part = (redis: RedisServer | undefined) => Promise<Result[]>;

/** The parts whose figures are in the manual. */
const published: Record<string, Part> = {
  ...Object.fromEntries(
    (Object.keys(COLUMNS) as Column[]).map((manager) => [
      `events-${manager}`,
      () => eventsBench(manager, sized(36)),
    ]),
  ),
  "express-events": async (redis) => (redis ? expressEventsBench(sized(36)) : []),
  tomcat: () => tomcatBench(crowd()),
  spring: async (redis) => (redis ? springBench(crowd(), redis) : []),
  "tomcat-start": () => tomcatStartBench(crowd()),
  "tomcat-peak": () => tomcatPeakBench(crowd()),
  collections: () => collectionsBench(sized(2_000)),
  express: async (redis) => (redis ? expressBench(crowd(), redis) : []),
  list: async (redis) => (redis ? listBench(share(), redis) : []),
  "memory-peak": () => memoryPeakBench(sized(20_000)),
  "memory-site": async (redis) => (redis ? memorySiteBench(share()) : []),
};

/** Comments in the sources name a further part where a trick for speed depends on it. */
const benches: Record<string, Part> = {
  ...published,
  "lost-logins": () => lostLoginsBench(sized(300)),
  nodes: () => nodesBench(sized(500)),
  idle: async (redis) => (redis ? idleBench(sized(1_000), scale.seconds * 1_000, redis) : []),
  keys: async (redis) => (redis ? keysBench(sized(20_000)) : []),
  transfer: async (redis) => (redis ? transferBench(sized(20_000), ROOT) : []),
  memory: memoryBench,
  sizes: sizesBench,
  carts: () => cartsBench(sized(40)),
  young: async (redis) => (redis ? youngBench(sized(10_000), redis) : []),
  reads: async (redis) => (redis ? readsBench(scale.sessions, ROOT, redis) : []),
  login: async (redis) => (redis ? loginBench(redis) : []),
  commands: async (redis) => (redis ? commandsBench(scale.sessions) : []),
  full: () => fullBench(scale.sessions),
  save: () => saveBench(scale.sessions, ROOT),
  scrub: async () => scrubBench(scale.sessions),
  scale: () => scaleBench(scale, ROOT),
};

/** The parts that can run beside another checkout. */
const comparisons: Record<string, (other: string) => Promise<Result[]>> = {
  tomcat: (other) => tomcatBench(crowd(), other),
  "tomcat-start": (other) => tomcatStartBench(crowd(), other),
  "tomcat-peak": (other) => tomcatPeakBench(crowd(), other),
  express: (other) => expressBench(crowd(), other),
  list: (other) => listBench(share(), other),
  young: (other) => youngBench(sized(10_000), other),
  reads: (other) => readsBench(scale.sessions, ROOT, other),
  commands: (other) => commandsAgainst(scale.sessions, other),
  "memory-peak": (other) => memoryPeakBench(sized(20_000), other),
  "large-keys": largeKeysBench,
  save: oneByOne((checkout) => saveBench(scale.sessions, checkout)),
  transfer: oneByOne((checkout) => transferBench(sized(20_000), checkout)),
  scale: oneByOne((checkout) => scaleBench(scale, checkout)),
};

/** How `--sessions` relates to its default. */
const share = (): number => scale.sessions / DEFAULT_SCALE.sessions;
const sized = (count: number): number => Math.ceil(count * share());

/** By default, they make about 300 requests a second. */
function crowd(): Crowd {
  return { users: Math.ceil(scale.sessions / 10), readingMs: scale.seconds * 1_000 };
}

function oneByOne(bench: (checkout: string) => Promise<Result[]>) {
  return async (other: string) => [
    ...(await bench(ROOT)),
    ...(await bench(other)).map((row) => ({ ...row, name: `${row.name} (${other})` })),
  ];
}

const SECONDS = 90;
const BRIEF = ["tomcat", "express"];

const RUNS = 3;
const BENCHMARKS = join(ROOT, "docs/reference/BENCHMARKS.md");

/** The parts that run several times beside another checkout too. */
const REPEATED_AGAINST = ["tomcat", "express"];

const partsOf = (name: string): readonly string[] => SECTIONS[name]?.parts ?? [name];

/** A part that has a section runs several times, and ends with that section's tables. */
function sectionOf(part: string, other: string | undefined): string | undefined {
  if (other !== undefined && !REPEATED_AGAINST.includes(part)) return undefined;
  return Object.keys(SECTIONS).find((name) => partsOf(name).includes(part));
}

const HELP = `npm run bench -- [--only NAME]... [--brief] [--sessions N] [--visits N] [--against DIR]
                 [--seconds N] [--runs N] [--keep DIR] [--write] [--report FILE]

  --only NAME    one part, or several; without it those of the manual, which take about three hours;
                 "events" stands for all parts whose names begin so
  --brief        one run of the parts ${BRIEF.join(" and ")}, which takes about 10 minutes
  --sessions N   the size of reads, commands, full, save and scale (${DEFAULT_SCALE.sessions});
                 the others, except login, memory, sizes and large-keys, grow and shrink with it
  --visits N     how many visits the returning node of "scale" gets in a second (${DEFAULT_SCALE.visits})
  --seconds N    how long tomcat, spring and express measure pages that mostly read (${SECONDS});
                 their other phases, tomcat-peak and idle grow and shrink with it
  --runs N       how often to run the repeated parts (${RUNS}); their tables have medians or ranges
  --keep DIR     where each such run is saved as it ends; a table includes the runs with equal
                 settings that are there already, so --runs 0 only prints it
  --write        puts those tables into docs/reference/BENCHMARKS.md; then run npm run chart
  --against DIR  compares with another checkout, which must have been built
  --report FILE  writes the figures as JSON

Parts: ${Object.keys(benches).join(", ")}
Repeated parts: ${Object.keys(SECTIONS).join(", ")}
Parts with --against: ${Object.keys(comparisons).join(", ")}`;

interface Options {
  readonly only: readonly string[];
  readonly scale: Scale & { readonly seconds: number };
  readonly against: string | undefined;
  readonly report: string | undefined;
  readonly runs: number;
  readonly keep: string | undefined;
  readonly write: boolean;
}

/** What was asked for; says what there is, and ends, where that cannot be read. */
function readOptions(): Options {
  try {
    const { values } = parseArgs({
      options: {
        report: { type: "string" },
        against: { type: "string" },
        only: { type: "string", multiple: true },
        sessions: { type: "string" },
        visits: { type: "string" },
        seconds: { type: "string" },
        runs: { type: "string" },
        keep: { type: "string" },
        write: { type: "boolean" },
        brief: { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const { brief = false, write = false, against, report, keep } = values;
    const byDefault = brief ? BRIEF : against ? ["express"] : Object.keys(published);
    const only = (values.only ?? byDefault).flatMap(partsOf);
    const unknown = only.find((name) => !(name in (against ? comparisons : benches)));
    if (unknown !== undefined) throw new Error(`there is no part called ${unknown}`);
    const scale = {
      sessions: Number(values.sessions ?? DEFAULT_SCALE.sessions),
      visits: Number(values.visits ?? DEFAULT_SCALE.visits),
      seconds: Number(values.seconds ?? SECONDS),
    };
    for (const [name, count] of Object.entries(scale)) {
      if (!Number.isInteger(count) || count < 1) throw new Error(`--${name} takes a count from 1`);
    }
    if (write && (against ?? values.sessions ?? values.seconds) !== undefined) {
      throw new Error(
        "--write is for the manual's sizes: omit --against, --sessions and --seconds",
      );
    }
    const runs = Number(values.runs ?? (brief ? 1 : RUNS));
    if (!Number.isInteger(runs) || runs < 0) throw new Error("--runs takes a count from 0");
    if (runs === 0) {
      if (!keep || !existsSync(keep)) throw new Error("--runs 0 needs --keep with saved runs");
      const parts = only.filter((name) => sectionOf(name, against));
      if (parts.length === 0) throw new Error("--runs 0 is for the repeated parts");
      return { only: parts, scale, against, report, runs, keep, write };
    }
    if (!values.help) return { only, scale, against, report, runs, keep, write };
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    process.exit(2);
  }
}

const { only, scale, against, report, runs, keep, write } = readOptions();
const redis = await startRedis();
if (!redis) console.warn("redis-server is not installed: what compares with it is left out");

const results: Result[] = [];

async function measure(name: string): Promise<Result[]> {
  console.warn(`measuring ${name} …`);
  const startMs = performance.now();
  const rows = await (against ? comparisons[name]!(resolve(against)) : benches[name]!(redis));
  if (rows.some(({ peer }) => peer !== null)) printResults(rows);
  console.warn(`${name} took ${Math.round((performance.now() - startMs) / 1_000)} s`);
  results.push(...rows);
  if (report !== undefined) writeFileSync(report, JSON.stringify(results, null, 2));
  return rows;
}

const folder = keep ?? join(tmpdir(), `session-mesh-bench-${crypto.randomUUID()}`);
const settings = JSON.stringify({ ...crowd(), against });

/** The changelog's first heading says whether this is a release, or the work after one. */
function versionOf(): string {
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const [, newest] = /^## (.+)/m.exec(readFileSync(join(ROOT, "CHANGELOG.md"), "utf8")) ?? [];
  if (newest === version) return `version ${version.replace(/\.0$/, "")}`;
  const [major, minor] = version.split(".");
  return `a pre-release of ${major}.${Number(minor) + 1}`;
}

/** Returns false if the part is left out on this machine. */
async function measureRepeatedly(name: string): Promise<boolean> {
  for (let left = runs; left > 0; left--) {
    // A part reports its faults by the exit code.
    const earlierCode = process.exitCode;
    process.exitCode = 0;
    const rows = await measure(name);
    const hasFaults = process.exitCode !== 0;
    process.exitCode ||= earlierCode;
    if (rows.length === 0) return false;
    const run = { settings, version: versionOf(), hasFaults, results: rows };
    console.warn(`saved as ${saveRun(folder, name, run)}`);
  }
  return true;
}

function publish(name: string): void {
  const { heading, tables } = SECTIONS[name]!;
  const byPart = partsOf(name).map((part) => loadRuns(folder, part, settings));
  const saved = byPart.flat();
  const faultyCount = saved.filter(({ hasFaults }) => hasFaults).length;
  console.info(
    `\n${name}: runs with these settings: ${saved.length}, with faults: ${faultyCount}\n`,
  );
  if (saved.length > 0) console.info([...tables(saved), notesOf(saved).join("\n")].join("\n\n"));
  if (saved.length === 0 || faultyCount > 0) process.exitCode = 1;
  if (!write) return;
  const counts = byPart.map(({ length }) => length);
  if (counts.includes(0) || faultyCount > 0) {
    console.error(
      `"${heading}" is not written: it needs runs of each part, and none with faults. ` +
        `Once you know the cause of a fault, remove the file with "hasFaults": true from ${folder}.`,
    );
    process.exitCode = 1;
    return;
  }
  const page = readFileSync(BENCHMARKS, "utf8");
  writeFileSync(BENCHMARKS, withSection(page, heading, tables(saved), captionOf(saved, counts)));
  console.warn(`wrote "${heading}" in ${BENCHMARKS}`);
}

try {
  for (const [at, name] of only.entries()) {
    const section = sectionOf(name, against);
    if (section === undefined) await measure(name);
    else if (await measureRepeatedly(name)) {
      const isLast = !only.slice(at + 1).some((later) => partsOf(section).includes(later));
      if (isLast) publish(section);
    } else if (write) process.exitCode = 1;
  }
} finally {
  await redis?.stop();
}
