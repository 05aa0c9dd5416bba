/** `npm run bench`: our figures beside our peers', in one run. */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { expressBench } from "./express.bench.js";
import { filesBench } from "./files.bench.js";
import { firstKeysBench } from "./first-keys.bench.js";
import { growthBench } from "./growth.bench.js";
import { joinBench } from "./join.bench.js";
import { latencyBench } from "./latency.bench.js";
import { memoryBench } from "./memory.bench.js";
import { reconcileBench } from "./reconcile.bench.js";
import { type RedisServer, startRedis } from "./redis.js";
import { printResults, type Result } from "./result.js";
import { sidecarBench } from "./sidecar.bench.js";
import { sizesBench } from "./sizes.bench.js";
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
  join: joinBench,
  reconcile: reconcileBench,
  memory: memoryBench,
  sizes: sizesBench,
  storage: storageBench,
  sidecar: (_, isBrief) => sidecarBench(isBrief),
  "first-keys": firstKeysBench,
  tomcat: (_, isBrief) => tomcatBench(isBrief),
  transfer: transferBench,
  visualizer: visualizerBench,
  webrtc: webRtcBench,
};

const BRIEF = ["store", "growth", "express", "files", "memory", "sidecar", "first-keys", "tomcat"];

const HELP = `npm run bench -- [--only NAME]... [--brief] [--report FILE]

  --only NAME    one part, or several; without it all, which takes half an hour
  --brief        only the headline figures, which take about six minutes
  --report FILE  writes the figures as JSON

Parts: ${Object.keys(benches).join(", ")}`;

/** What was asked for; says what there is, and ends, where that cannot be read. */
function readOptions(): { only: readonly string[]; brief: boolean; report: string | undefined } {
  try {
    const { values } = parseArgs({
      options: {
        report: { type: "string" },
        only: { type: "string", multiple: true },
        brief: { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const { brief = false, only = brief ? BRIEF : Object.keys(benches), report } = values;
    const unknown = only.find((name) => !(name in benches));
    if (unknown !== undefined) throw new Error(`there is no part called ${unknown}`);
    if (!values.help) return { only, brief, report };
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${HELP}`);
    process.exit(2);
  }
}

const { only, brief, report } = readOptions();
const isRedisWanted = ["store", "memory", "first-keys", "transfer"].some((name) =>
  only.includes(name),
);
const redis = isRedisWanted ? await startRedis() : undefined;
if (isRedisWanted && !redis)
  console.warn("redis-server is not installed: what compares with connect-redis is left out");

const results: Result[] = [];
for (const [name, bench] of Object.entries(benches)) {
  if (!only.includes(name)) continue;
  console.warn(`measuring ${name} …`);
  results.push(...(await bench(redis, brief)));
}
await redis?.stop();
printResults(results);
if (report !== undefined) writeFileSync(report, JSON.stringify(results, null, 2));
