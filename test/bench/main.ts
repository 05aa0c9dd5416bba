/** `npm run bench`: our figures beside our peers', in one run. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { againstBench } from "./against.bench.js";
import { expressBench } from "./express.bench.js";
import { filesBench } from "./files.bench.js";
import { firstKeysBench } from "./first-keys.bench.js";
import { growthBench } from "./growth.bench.js";
import { latencyBench } from "./latency.bench.js";
import { loginBench } from "./login.bench.js";
import { memoryBench } from "./memory.bench.js";
import { reconcileBench } from "./reconcile.bench.js";
import { type RedisServer, startRedis } from "./redis.js";
import { printResults, type Result } from "./result.js";
import { DEFAULT_SCALE, type Scale, scaleBench } from "./scale.bench.js";
import { sidecarBench } from "./sidecar.bench.js";
import { sizesBench } from "./sizes.bench.js";
import { springBootBench } from "./spring-boot.bench.js";
import { storageBench } from "./storage.bench.js";
import { storeBench } from "./store.bench.js";
import { tomcatBench } from "./tomcat.bench.js";
import { transferBench } from "./transfer.bench.js";
import { visualizerBench } from "./visualizer.bench.js";
import { webRtcBench } from "./webrtc.bench.js";

const benches: Record<
  string,
  (redis: RedisServer | undefined, isBrief: boolean) => Promise<Result[]>
> = {
  store: async (redis) => (redis ? storeBench(redis) : []),
  growth: growthBench,
  express: expressBench,
  files: filesBench,
  latency: latencyBench,
  scale: async (redis) => [...(await scaleBench(scale)), ...(redis ? await loginBench(redis) : [])],
  login: async (redis) => (redis && !only.includes("scale") ? loginBench(redis) : []),
  reconcile: reconcileBench,
  memory: memoryBench,
  sizes: sizesBench,
  storage: storageBench,
  sidecar: (_, isBrief) => sidecarBench(isBrief),
  "first-keys": firstKeysBench,
  tomcat: (_, isBrief) => tomcatBench(isBrief),
  "spring-boot": springBootBench,
  transfer: transferBench,
  visualizer: visualizerBench,
  webrtc: webRtcBench,
};

const BRIEF = ["store", "growth", "express", "files", "memory", "sidecar", "first-keys", "tomcat"];

const HELP = `npm run bench -- [--only NAME]... [--brief] [--sessions N] [--visits N] [--against DIR]
                 [--report FILE]

  --only NAME    one part, or several; without it all, which takes half an hour
  --brief        only the headline figures, which take about six minutes
  --sessions N   how many sessions the part "scale" has (${DEFAULT_SCALE.sessions}); 1000000 takes eight minutes
  --visits N     how many visits its returning node gets in a second (${DEFAULT_SCALE.visits})
  --against DIR  in place of the parts, compares this build with the one in another checkout
  --report FILE  writes the figures as JSON

Parts: ${Object.keys(benches).join(", ")}`;

interface Options {
  readonly only: readonly string[];
  readonly brief: boolean;
  readonly scale: Scale;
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
        brief: { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const { brief = false, against, report } = values;
    const { only = against ? [] : brief ? BRIEF : Object.keys(benches) } = values;
    const unknown = only.find((name) => !(name in benches));
    if (unknown !== undefined) throw new Error(`there is no part called ${unknown}`);
    const scale = {
      sessions: Number(values.sessions ?? DEFAULT_SCALE.sessions),
      visits: Number(values.visits ?? DEFAULT_SCALE.visits),
    };
    for (const [name, count] of Object.entries(scale)) {
      if (!Number.isInteger(count) || count < 1) throw new Error(`--${name} takes a count from 1`);
    }
    if (!values.help) return { only, brief, scale, against, report };
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    process.exit(2);
  }
}

const { only, brief, scale, against, report } = readOptions();
const isRedisWanted = ["store", "scale", "login", "memory", "first-keys", "transfer"].some((name) =>
  only.includes(name),
);
const redis = isRedisWanted ? await startRedis() : undefined;
if (isRedisWanted && !redis)
  console.warn("redis-server is not installed: what compares with connect-redis is left out");

const results: Result[] = against ? await againstBench(resolve(against)) : [];
for (const [name, bench] of Object.entries(benches)) {
  if (!only.includes(name)) continue;
  console.warn(`measuring ${name} …`);
  results.push(...(await bench(redis, brief)));
}
await redis?.stop();
printResults(results);
if (report !== undefined) writeFileSync(report, JSON.stringify(results, null, 2));
