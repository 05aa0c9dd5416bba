/** `--exhaustive`: searches scopes on all cores, and prints progress and results. */
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { bundleSimulation } from "./bundle.js";
import type { Defect } from "./canaries/patch.js";
import type { Failure, Job, Result } from "./exhaustive/search.js";
import { LAWS } from "./exhaustive/violation.js";

const ENTRY = "test/simulation/exhaustive/worker.ts";
/** The caches of each thread take several hundred megabytes. */
const THREADS_MAX = 8;

type Print = (text: string) => void;

/** Returns whether every scope kept every law. */
export async function runExhaustive(
  jobs: readonly Job[],
  print: Print = console.info,
  canary?: Defect,
): Promise<boolean> {
  using bundle = await bundleSimulation({ entry: ENTRY, canary });
  const queue = jobs.values();
  let passedCount = 0;
  const work = async (): Promise<void> => {
    const worker = new Worker(bundle.path, { execArgv: [] });
    for (const job of queue) if (await runJob(worker, job, print)) passedCount += 1;
    await worker.terminate();
  };
  await Promise.all(
    Array.from({ length: Math.min(availableParallelism(), THREADS_MAX, jobs.length) }, work),
  );
  print(`${passedCount} of ${jobs.length} scopes passed.`);
  return passedCount === jobs.length;
}

async function runJob(worker: Worker, job: Job, print: Print): Promise<boolean> {
  const startMs = performance.now();
  const lineOf = (status: string, result: Result): string => {
    const { depth, histories, states, waived, excused } = result;
    const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
    const waivers = waived > 0 ? ` (${waived} depend on the order, as allowed)` : "";
    const excuses = excused > 0 ? ` (${excused} lose a write in a known race)` : "";
    return `${status.padEnd(8)}${job.scope}, depth ${depth}: ${histories} histories${waivers}${excuses}, ${states} states, ${seconds} s`;
  };
  const result = await new Promise<Result>((resolve, reject) => {
    worker.postMessage(job);
    worker.on("error", reject).on("message", (message: { result: Result; isDone: boolean }) => {
      if (message.isDone) resolve(message.result);
      else print(lineOf("running", message.result));
    });
  });
  worker.removeAllListeners("message").removeAllListeners("error");
  const hasPassed = !result.failure && result.isReached;
  print(lineOf(hasPassed ? "passed" : "FAILED", result));
  if (result.failure) print(reportOf(job.scope, result.depth, result.failure));
  else if (!hasPassed && job.history)
    print("This history cannot happen. Remove any step that changes nothing, or raise --depth.");
  else if (!hasPassed) print("No history has all features of this scope. Raise --depth.");
  return hasPassed;
}

function reportOf(scope: string, depth: number, { law, detail, story, history }: Failure): string {
  const only = history.length > 0 ? ` --history ${history.join()}` : "";
  return [
    `\nBroken law "${law}": ${LAWS[law]}.`,
    ...story.map((line) => `  ${line}`),
    detail,
    `Replay: npm run sim -- --exhaustive --scope ${scope} --depth ${depth}${only}\n`,
  ].join("\n");
}
