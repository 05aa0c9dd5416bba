/**
 * A thread that runs seeds, one after another, with the bundle that it is given.
 */
import { parentPort, workerData } from "node:worker_threads";

const { runSeed } = await import(workerData.url);

parentPort.on("message", async ({ seed, override }) => {
  try {
    parentPort.postMessage({ report: await runSeed(seed, { override }) });
  } catch (error) {
    parentPort.postMessage({ error: error?.stack ?? String(error) });
  }
});
