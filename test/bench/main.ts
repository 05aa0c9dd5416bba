/** `npm run bench`: our figures beside our peers', in one run. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { againstBench } from "./against.bench.js";
import { filesBench } from "./files.bench.js";
import { firstKeysBench } from "./first-keys.bench.js";
import { growthBench } from "./growth.bench.js";
import { headlineBench } from "./headline.bench.js";
import { latencyBench } from "./latency.bench.js";
import { loginBench } from "./login.bench.js";
import { memoryBench } from "./memory.bench.js";
import { reconcileBench } from "./reconcile.bench.js";
import { type RedisServer, startRedis } from "./redis.js";
import { printResults, type Result } from "./result.js";
import { DEFAULT_SCALE, type Scale, scaleBench } from "./scale.bench.js";
import { sidecarAgainst, sidecarBench } from "./sidecar.bench.js";
import { sizesBench } from "./sizes.bench.js";
import { springBootBench } from "./spring-boot.bench.js";
import { storageBench } from "./storage.bench.js";
import { tomcatBench } from "./tomcat.bench.js";
import { transferBench } from "./transfer.bench.js";
import { visualizerBench } from "./visualizer.bench.js";
import { webRtcBench } from "./webrtc.bench.js";

const benches: Record<string, (redis: RedisServer | undefined) => Promise<Result[]>> = {
  headline: async (redis) => (redis ? headlineBench(scale.sessions) : []),
  growth: growthBench,
  files: filesBench,
  latency: latencyBench,
  scale: async (redis) => [...(await scaleBench(scale)), ...(redis ? await loginBench(redis) : [])],
  login: async (redis) => (redis && !only.includes("scale") ? loginBench(redis) : []),
  reconcile: reconcileBench,
  memory: memoryBench,
  sizes: sizesBench,
  storage: storageBench,
  sidecar: async (redis) => (redis ? sidecarBench(scale.sessions) : []),
  "first-keys": firstKeysBench,
  tomcat: tomcatBench,
  "spring-boot": springBootBench,
  transfer: async (redis) => (redis ? transferBench(scale.sessions) : []),
  visualizer: visualizerBench,
  webrtc: webRtcBench,
};

const BRIEF = ["headline", "tomcat"];

const HELP = `npm run bench -- [--only NAME]... [--brief] [--sessions N] [--visits N] [--against DIR]
                 [--report FILE]

  --only NAME    one part, or several; without it all, which takes half an hour
  --brief        only the parts ${BRIEF.join(" and ")}, which take about six minutes
  --sessions N   the size of headline, scale, sidecar and transfer (${DEFAULT_SCALE.sessions})
  --visits N     how many visits the returning node of "scale" gets in a second (${DEFAULT_SCALE.visits})
  --against DIR  compares the library with that of another checkout; with --only sidecar, the sidecar
  --report FILE  writes the figures as JSON

Parts: ${Object.keys(benches).join(", ")}`;

interface Options {
  readonly only: readonly string[];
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
    if (!values.help) return { only, scale, against, report };
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    process.exit(2);
  }
}

const { only, scale, against, report } = readOptions();
const isRedisWanted = [
  "headline",
  "sidecar",
  "scale",
  "login",
  "memory",
  "first-keys",
  "transfer",
].some((name) => only.includes(name));
const redis = isRedisWanted ? await startRedis() : undefined;
if (isRedisWanted && !redis)
  console.warn("redis-server is not installed: what compares with it is left out");

const results: Result[] = [];
if (against) {
  const compare = only.includes("sidecar") ? sidecarAgainst : againstBench;
  results.push(...(await compare(resolve(against))));
}
for (const [name, bench] of Object.entries(benches)) {
  if (against || !only.includes(name)) continue;
  console.warn(`measuring ${name} …`);
  results.push(...(await bench(redis)));
}
await redis?.stop();
printResults(results);
if (report !== undefined) writeFileSync(report, JSON.stringify(results, null, 2));
