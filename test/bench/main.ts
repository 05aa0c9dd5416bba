/** `npm run bench`: our figures beside our peers', in one run. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../kit/sources.js";
import { cartsBench } from "./carts.bench.js";
import { expiryBench } from "./expiry.bench.js";
import { expressBench, listBench, youngBench } from "./express.bench.js";
import { keysBench } from "./keys.bench.js";
import { largeKeysBench } from "./large-keys.bench.js";
import { loginBench } from "./login.bench.js";
import { lostLoginsBench } from "./lost-logins.bench.js";
import { memoryPeakBench } from "./memory-peak.bench.js";
import { memorySiteBench } from "./memory-site.bench.js";
import { memoryBench } from "./memory.bench.js";
import { nodesBench } from "./nodes.bench.js";
import { readsBench } from "./reads.bench.js";
import { type RedisServer, startRedis } from "./redis.js";
import { printResults, type Result } from "./result.js";
import { saveBench } from "./save.bench.js";
import { DEFAULT_SCALE, type Scale, scaleBench } from "./scale.bench.js";
import { scrubBench } from "./scrub.bench.js";
import { commandsAgainst, commandsBench } from "./sidecar.bench.js";
import type { Crowd } from "./site-traffic.js";
import { sizesBench } from "./sizes.bench.js";
import { springBench } from "./spring.bench.js";
import { tomcatBench } from "./tomcat.bench.js";
import { transferBench } from "./transfer.bench.js";

type Part = (redis: RedisServer | undefined) => Promise<Result[]>;

/** The parts whose figures are in docs/reference/BENCHMARKS.md. */
const published: Record<string, Part> = {
  tomcat: () => tomcatBench(crowd(), true),
  spring: async (redis) => (redis ? springBench(crowd(), redis) : []),
  carts: () => cartsBench(sized(40)),
  "lost-logins": () => lostLoginsBench(sized(300)),
  express: async (redis) => (redis ? expressBench(crowd(), redis) : []),
  list: async (redis) => (redis ? listBench(share(), redis) : []),
  nodes: () => nodesBench(sized(500)),
  keys: async (redis) => (redis ? keysBench(sized(20_000)) : []),
  transfer: async (redis) => (redis ? transferBench(sized(20_000), ROOT) : []),
  memory: memoryBench,
  "memory-peak": () => memoryPeakBench(sized(20_000)),
  "memory-site": async (redis) => (redis ? memorySiteBench(share()) : []),
  sizes: sizesBench,
};

/** Comments in the sources name the further parts, where a trick for speed depends on them. */
const benches: Record<string, Part> = {
  ...published,
  "tomcat-peak": () => tomcatBench(crowd(), false),
  young: async (redis) => (redis ? youngBench(sized(10_000), redis) : []),
  reads: async (redis) => (redis ? readsBench(scale.sessions, ROOT, redis) : []),
  login: async (redis) => (redis ? loginBench(redis) : []),
  commands: async (redis) => (redis ? commandsBench(scale.sessions) : []),
  expiry: () => expiryBench(scale.sessions),
  save: () => saveBench(scale.sessions, ROOT),
  scrub: async () => scrubBench(scale.sessions),
  scale: () => scaleBench(scale, ROOT),
};

/** The parts that can run beside another checkout. */
const comparisons: Record<string, (other: string) => Promise<Result[]>> = {
  tomcat: (other) => tomcatBench(crowd(), true, other),
  "tomcat-peak": (other) => tomcatBench(crowd(), false, other),
  express: (other) => expressBench(crowd(), other),
  list: (other) => listBench(share(), other),
  young: (other) => youngBench(sized(10_000), other),
  reads: (other) => readsBench(scale.sessions, ROOT, other),
  commands: (other) => commandsAgainst(scale.sessions, other),
  "memory-peak": (other) => memoryPeakBench(sized(20_000), other),
  "large-keys": largeKeysBench,
  save: inTurn((checkout) => saveBench(scale.sessions, checkout)),
  transfer: inTurn((checkout) => transferBench(sized(20_000), checkout)),
  scale: inTurn((checkout) => scaleBench(scale, checkout)),
};

/** How `--sessions` relates to its default. */
const share = (): number => scale.sessions / DEFAULT_SCALE.sessions;
const sized = (count: number): number => Math.ceil(count * share());

/** By default, they make about 300 requests a second. */
function crowd(): Crowd {
  return { users: Math.ceil(scale.sessions / 10), readingMs: scale.seconds * 1_000 };
}

function inTurn(bench: (checkout: string) => Promise<Result[]>) {
  return async (other: string) => [
    ...(await bench(ROOT)),
    ...(await bench(other)).map((row) => ({ ...row, name: `${row.name} (${other})` })),
  ];
}

const SECONDS = 90;
const BRIEF = ["tomcat", "express"];

const HELP = `npm run bench -- [--only NAME]... [--brief] [--sessions N] [--visits N] [--against DIR]
                 [--seconds N] [--report FILE]

  --only NAME    one part, or several; without it those of the manual, which take 20 to 60 minutes
  --brief        only the parts ${BRIEF.join(" and ")}, which take about 10 minutes
  --sessions N   the size of reads, commands, expiry, save and scale (${DEFAULT_SCALE.sessions}); the other
                 parts, except login, memory, sizes and large-keys, grow and shrink with it
  --visits N     how many visits the returning node of "scale" gets in a second (${DEFAULT_SCALE.visits})
  --seconds N    how long tomcat, spring and express measure pages that mostly read (${SECONDS});
                 their other phases grow and shrink with it
  --against DIR  compares with another checkout, which must have been built
  --report FILE  writes the figures as JSON

Parts: ${Object.keys(benches).join(", ")}
Parts with --against: ${Object.keys(comparisons).join(", ")}`;

interface Options {
  readonly only: readonly string[];
  readonly scale: Scale & { readonly seconds: number };
  readonly against: string | undefined;
  readonly report: string | undefined;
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
        brief: { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const { brief = false, against, report } = values;
    const { only = brief ? BRIEF : against ? ["express"] : Object.keys(published) } = values;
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
    if (!values.help) return { only, scale, against, report };
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    process.exit(2);
  }
}

const { only, scale, against, report } = readOptions();
const redis = await startRedis();
if (!redis) console.warn("redis-server is not installed: what compares with it is left out");

const results: Result[] = [];
try {
  for (const name of only) {
    console.warn(`measuring ${name} …`);
    const rows = await (against ? comparisons[name]!(resolve(against)) : benches[name]!(redis));
    printResults(rows);
    results.push(...rows);
    if (report !== undefined) writeFileSync(report, JSON.stringify(results, null, 2));
  }
} finally {
  await redis?.stop();
}
