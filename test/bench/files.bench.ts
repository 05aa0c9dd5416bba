/**
 * How many of our source files a warm `req.session.views = n` runs through on the node that answers:
 * Express, two nodes, sealed links. The median request counts, which leaves periodic work out.
 */
import type { Profiler } from "node:inspector";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../kit/ports.js";
import { Child } from "./children.js";
import { atMost, type Result } from "./result.js";

const FILES_MAX = 45;
const WARM_UP_REQUESTS = 200;
const REQUESTS = 51;
/** Lets the work that follows a response end. */
const PAUSE_MS = 5;

/** The count. The files are listed on the standard error stream. */
export async function filesBench(): Promise<Result[]> {
  const meshPort = await freePort();
  const app = new Child("covered-app", JSON.stringify({ kind: "mesh", meshPort, seeds: [] }));
  const { port } = await app.said<{ port: number }>();
  const seeds = [`127.0.0.1:${meshPort}`];
  const other = new Child("page-app", JSON.stringify({ kind: "mesh", meshPort: 0, seeds }));
  await other.said();
  await app.ask({ reconnect: "peer" });
  const [cookie = ""] = await app.ask<string[]>({ logIn: 1 });
  const samples: string[][] = [];
  for (let index = 1; index <= WARM_UP_REQUESTS + REQUESTS; index++) {
    const response = await fetch(`http://127.0.0.1:${port}/write`, { headers: { cookie } });
    if (!(await response.text()).startsWith("<p>")) throw new Error("the session was lost");
    await sleep(PAUSE_MS);
    if (index < WARM_UP_REQUESTS) continue;
    const scripts = await app.ask<Profiler.ScriptCoverage[]>("coverage");
    if (index > WARM_UP_REQUESTS) samples.push(filesThatRan(scripts));
  }
  await Promise.all([app.stop(), other.stop()]);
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
