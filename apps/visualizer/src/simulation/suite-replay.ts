/** Replays a seed of `npm run sim` in this page. */
import type { Answer, Ask } from "./messages.js";
import type { Recording } from "../sources/recording.js";
import type { SuiteRun } from "../sources/suite-address.js";

/** An address can ask for a run of any size. */
const REPLAY_MS_MAX = 120_000;

/** Runs it in a worker of its own; takes seconds. */
export async function suiteRecording(run: SuiteRun): Promise<Recording> {
  const { seed, override } = run;
  const worker = new Worker(new URL("./worker.ts", import.meta.url), {
    type: "module",
  });
  let deadline: ReturnType<typeof setTimeout> | undefined;
  try {
    const facts = await new Promise<Recording["facts"]>((resolve, reject) => {
      worker.addEventListener("message", ({ data }: MessageEvent<Answer>) => {
        if (data.answer === "suite") resolve(data.facts);
      });
      worker.addEventListener("error", ({ message }) => reject(new Error(message)));
      deadline = setTimeout(
        () => reject(new Error("its run takes more than two minutes")),
        REPLAY_MS_MAX,
      );
      const ask: Ask = { ask: "suite", seed, override };
      worker.postMessage(ask);
    });
    return { facts, run };
  } finally {
    clearTimeout(deadline);
    worker.terminate();
  }
}
