/** `--exhaustive`: searches scopes on all cores, and prints progress and results. */
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { bundleSimulation } from "./bundle.js";
import type { Defect } from "./canaries/patch.js";
import { parseScope, type Scope } from "./exhaustive/scopes.js";
import type { Failure, Job, Result } from "./exhaustive/search.js";
import { type Searched, summaryOf } from "./exhaustive/summary.js";
import { LAWS } from "./exhaustive/violation.js";
import { amount, numberText, paragraph } from "./words.js";

const ENTRY = "test/simulation/exhaustive/worker.ts";
/** The caches of each thread take several hundred megabytes. */
const THREADS_MAX = 8;
const STATUS_WIDTH = "passed 31/31  ".length;

const INTRODUCTION =
  "Trying every short history of one session on the real merge code: each sequence of operations, with each order of deliveries between them. A scope is one kind of data, on two nodes unless it says three.";

type Print = (text: string) => void;

/** Returns whether every scope kept every law. */
export async function runExhaustive(
  jobs: readonly Job[],
  print: Print = console.info,
  canary?: Defect,
): Promise<boolean> {
  using bundle = await bundleSimulation({ entry: ENTRY, canary });
  print(`${paragraph(INTRODUCTION)}\n`);
  const queue = jobs.values();
  const searched: Searched[] = [];
  let doneCount = 0;
  const nextPlace = (): string => `${++doneCount}/${jobs.length}`;
  const work = async (): Promise<void> => {
    const worker = new Worker(bundle.path, { execArgv: [] });
    for (const job of queue) searched.push(await runJob(worker, job, nextPlace, print));
    await worker.terminate();
  };
  await Promise.all(
    Array.from({ length: Math.min(availableParallelism(), THREADS_MAX, jobs.length) }, work),
  );
  print(`\n${summaryOf(searched)}`);
  return searched.every(({ hasPassed }) => hasPassed);
}

async function runJob(
  worker: Worker,
  job: Job,
  nextPlace: () => string,
  print: Print,
): Promise<Searched> {
  const startMs = performance.now();
  const countsOf = ({ depth, histories, waived, excused }: Result): string => {
    const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
    return [
      job.history ? "the given steps" : `up to ${amount(depth, "operation")}`,
      amount(histories, "history", "histories"),
      ...(waived > 0 ? [`${numberText(waived)} depend on the order, as allowed`] : []),
      ...(excused > 0 ? [`${numberText(excused)} lose a write in a known race`] : []),
      `${seconds} s`,
    ].join(", ");
  };
  const { words } = parseScope(job.scope) as Scope;
  const lineOf = (status: string, result: Result): string =>
    paragraph(`${words} (${job.scope}): ${countsOf(result)}`, status.padEnd(STATUS_WIDTH));
  const result = await new Promise<Result>((resolve, reject) => {
    worker.postMessage(job);
    worker.on("error", reject).on("message", (message: { result: Result; isDone: boolean }) => {
      if (message.isDone) resolve(message.result);
      else print(lineOf("running", message.result));
    });
  });
  worker.removeAllListeners("message").removeAllListeners("error");
  const hasPassed = !result.failure && result.isReached;
  print(lineOf(`${hasPassed ? "passed" : "FAILED"} ${nextPlace()}`, result));
  if (result.failure) print(reportOf(job.scope, result.depth, result.failure));
  else if (!hasPassed && job.history)
    print("This history cannot happen. Remove any step that changes nothing, or raise --depth.");
  else if (!hasPassed) print("No history has all features of this scope. Raise --depth.");
  return { job, result, hasPassed };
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
