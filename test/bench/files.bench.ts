/**
 * How many of our source files a warm `req.session.views = n` runs through on the node that answers:
 * Express, three nodes, sealed links. The median request counts, which leaves periodic work out.
 */
import { once } from "node:events";
import type { Profiler } from "node:inspector";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../kit/ports.js";
import { nameAndPair, startApp, stopApps } from "./express.bench.js";
import { atMost, type Result } from "./result.js";

const FILES_MAX = 45;
const WARM_UP_REQUESTS = 200;
const REQUESTS = 51;
/** Lets the second peer's acknowledgement arrive. */
const PAUSE_MS = 5;

/** The count. The files are listed on the standard error stream. */
export async function filesBench(): Promise<Result[]> {
  const meshPort = String(await freePort());
  const app = await startApp("covered-app", "sealed", meshPort);
  const startPeer = async () =>
    startApp("express-app", "sealed", String(await freePort()), `127.0.0.1:${meshPort}`);
  const peers = [await startPeer(), await startPeer()];
  const cookies = new Map<string, string>();
  const samples: string[][] = [];
  for (let index = 1; index <= WARM_UP_REQUESTS + REQUESTS; index++) {
    const headers = { cookie: [...cookies.values()].join("; ") };
    const response = await fetch(`http://127.0.0.1:${app.port}/write`, { headers });
    if (Number(await response.text()) !== index) throw new Error("the session was lost");
    for (const line of response.headers.getSetCookie()) cookies.set(...nameAndPair(line));
    await sleep(PAUSE_MS);
    if (index < WARM_UP_REQUESTS) continue;
    app.process.send("coverage");
    const [scripts] = (await once(app.process, "message")) as [Profiler.ScriptCoverage[]];
    if (index > WARM_UP_REQUESTS) samples.push(filesThatRan(scripts));
  }
  await stopApps([app, ...peers]);
  const files = samples.sort((a, b) => a.length - b.length)[REQUESTS >> 1] ?? [];
  for (const name of ["core/", "session-mesh/"]) {
    const own = files.filter((file) => file.startsWith(name));
    console.warn(`${name} ${own.length}: ${own.map((file) => file.slice(name.length)).join(" ")}`);
  }
  const peer = { name: "limit", value: FILES_MAX };
  return [
    atMost({ name: "source files of a warm write", unit: "files", ours: files.length, peer }),
  ];
}

function filesThatRan(scripts: readonly Profiler.ScriptCoverage[]): string[] {
  return scripts.flatMap(({ url, functions }) => {
    const match = /\/packages\/(core|session-mesh)\/(?:dist|src)\/(.+)\.[jt]s$/.exec(url);
    const hasRun = functions.some(({ ranges }) => ranges.some(({ count }) => count > 0));
    return match && hasRun ? [`${match[1]}/${match[2]}`] : [];
  });
}
