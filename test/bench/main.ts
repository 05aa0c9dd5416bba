/** `npm run bench`: our figures beside our peers', in one run. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../kit/sources.js";
import { againstBench } from "./against.bench.js";
import { expressBench } from "./express.bench.js";
import { filesBench } from "./files.bench.js";
import { firstKeysBench } from "./first-keys.bench.js";
import { growthBench } from "./growth.bench.js";
import { headlineBench } from "./headline.bench.js";
import { latencyBench } from "./latency.bench.js";
import { loginBench } from "./login.bench.js";
import { memoryBench } from "./memory.bench.js";
import { readsBench } from "./reads.bench.js";
import { reconcileBench } from "./reconcile.bench.js";
import { type RedisServer, startRedis } from "./redis.js";
import { releaseCheckBench } from "./release-check.bench.js";
import { printResults, type Result } from "./result.js";
import { saveBench } from "./save.bench.js";
import { DEFAULT_SCALE, type Scale, scaleBench } from "./scale.bench.js";
import { bulkBench } from "./sidecar-bulk.js";
import { commandsAgainst, commandsBench } from "./sidecar.bench.js";
import type { Crowd } from "./site-traffic.js";
import { sizesBench } from "./sizes.bench.js";
import { springBootBench } from "./spring-boot.bench.js";
import { storageBench } from "./storage.bench.js";
import { tomcatBench, tomcatPeakBench } from "./tomcat.bench.js";
import { transferBench } from "./transfer.bench.js";
import { visualizerBench } from "./visualizer.bench.js";
import { webRtcBench } from "./webrtc.bench.js";

type Part = (redis: RedisServer | undefined) => Promise<Result[]>;

const benches: Record<string, Part> = {
  headline: async (redis) => (redis ? headlineBench(scale.sessions) : []),
  reads: async (redis) => (redis ? readsBench(scale.sessions, ROOT, redis) : []),
  login: async (redis) => (redis ? loginBench(redis) : []),
  growth: growthBench,
  files: filesBench,
  latency: latencyBench,
  scale: () => scaleBench(scale, ROOT),
  reconcile: reconcileBench,
  memory: memoryBench,
  sizes: sizesBench,
  storage: storageBench,
  save: () => saveBench(scale.sessions, ROOT),
  sidecar: async (redis) => [
    ...(redis ? await commandsBench(scale.sessions) : []),
    ...(await bulkBench(scale.sessions, ROOT)),
  ],
  "first-keys": firstKeysBench,
  "tomcat-check": () => releaseCheckBench(scale.sessions),
  tomcat: (redis) => tomcatBench(crowd(), redis),
  "tomcat-peak": () => tomcatPeakBench(peakMs()),
  express: async (redis) => (redis ? expressBench(crowd(), redis) : []),
  "spring-boot": springBootBench,
  transfer: async (redis) => (redis ? transferBench(scale.sessions, ROOT) : []),
  visualizer: visualizerBench,
  webrtc: webRtcBench,
};

/** The parts that can run beside another checkout. */
const comparisons: Record<string, (other: string) => Promise<Result[]>> = {
  library: againstBench,
  reads: (other) => readsBench(scale.sessions, ROOT, other),
  commands: (other) => commandsAgainst(scale.sessions, other),
  sidecar: inTurn((checkout) => bulkBench(scale.sessions, checkout)),
  save: inTurn((checkout) => saveBench(scale.sessions, checkout)),
  transfer: inTurn((checkout) => transferBench(scale.sessions, checkout)),
  tomcat: (other) => tomcatBench(crowd(), other),
  "tomcat-peak": (other) => tomcatPeakBench(peakMs(), other),
  scale: inTurn((checkout) => scaleBench(scale, checkout)),
};

/** By default, they make about 300 requests a second. */
function crowd(): Crowd {
  return { users: Math.ceil(scale.sessions / 10), readingMs: scale.seconds * 1_000 };
}

function peakMs(): number {
  return (scale.seconds * 1_000) / 9;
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

  --only NAME    one part, or several; without it all, which takes half an hour
  --brief        only the parts ${BRIEF.join(" and ")}, which take about 15 minutes
  --sessions N   the size of headline, reads, save, scale, sidecar and transfer (${DEFAULT_SCALE.sessions});
                 tomcat and express have a tenth as many users
  --visits N     how many visits the returning node of "scale" gets in a second (${DEFAULT_SCALE.visits})
  --seconds N    how long tomcat and express measure pages that mostly read (${SECONDS});
                 the peak of tomcat-peak lasts a ninth of that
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
    const { only = against ? ["library"] : brief ? BRIEF : Object.keys(benches) } = values;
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
