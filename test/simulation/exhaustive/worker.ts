/** A thread that searches one scope after another. It is bundled with core's sources. */
import { parentPort } from "node:worker_threads";
import { type Job, search } from "./search.js";

const PROGRESS_INTERVAL_MS = 10_000;

parentPort!.on("message", (job: Job) => {
  let reportedAtMs = performance.now();
  const result = search(job, (soFar) => {
    if (performance.now() - reportedAtMs < PROGRESS_INTERVAL_MS) return;
    reportedAtMs = performance.now();
    parentPort!.postMessage({ result: soFar, isDone: false });
  });
  parentPort!.postMessage({ result, isDone: true });
});
