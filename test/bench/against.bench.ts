/**
 * This build beside another one, such as a release or a copy without one of its tricks for speed.
 * They take many short turns, which shows differences of a few percent on a noisy machine.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { atMostTimes, median, type Result } from "./result.js";
import { interleave } from "./workload.js";

const ROWS = [
  "read a session",
  "… whose logins came one at a time",
  "acknowledged write, 256 at a time",
  "… with a listener for events",
  "… of one of 1,000 attributes",
  "a login",
];
const WARM_UP_ROUNDS = 10;
const ROUNDS = 20;

/** The processor time of each row on both of its nodes. `checkout` must have been built. */
export async function againstBench(checkout: string): Promise<Result[]> {
  const results: Result[] = [];
  for (const name of ROWS) {
    const own = await start(fileURLToPath(new URL("../..", import.meta.url)), name);
    const other = await start(checkout, name);
    const turns = [() => turnOf(own), () => turnOf(other)] as const;
    await interleave(WARM_UP_ROUNDS, ...turns);
    const { ours, peer } = await interleave(ROUNDS, ...turns);
    for (const child of [own, other]) child.disconnect();
    const theirs = { name: checkout, value: median(peer) };
    results.push(atMostTimes(1.05, { name, unit: "µs", ours: median(ours), peer: theirs }));
  }
  return results;
}

async function start(checkout: string, row: string): Promise<ChildProcess> {
  const child = fork(fileURLToPath(new URL("against-node.ts", import.meta.url)), [checkout, row]);
  const ended = once(child, "exit").then(() => "ended");
  if ((await Promise.race([once(child, "message"), ended])) !== "ended") return child;
  throw new Error(`no nodes of ${checkout} started; run \`npm run build\` there`);
}

async function turnOf(child: ChildProcess): Promise<number> {
  child.send("turn");
  return ((await once(child, "message")) as [number])[0];
}
