/** A sidecar's highest resident memory under writes at full speed, with the packages' flag and without. */
import { memoryOf } from "@session-mesh/rig";
import { BUILT } from "../kit/sidecars/sidecars.js";
import { ROOT } from "../kit/sources.js";
import { sidecarOf } from "./builds.js";
import { Lines, setRequest } from "./lines.js";
import { informative, type Result } from "./result.js";
import { AS_INIT, AUTH, startPair } from "./set-ups.js";

const CLIENTS = 128;
const WRITES_PER_KEY = 8;

interface Load {
  readonly keys: number;
  readonly bytes: number;
}

/** With `other`, beside that checkout as its packages start it. */
export async function memoryPeakBench(smallKeys: number, other?: string): Promise<Result[]> {
  const loads: Load[] = [
    { keys: smallKeys, bytes: 300 },
    { keys: Math.ceil(smallKeys / 2), bytes: 4_000 },
  ];
  const results: Result[] = [];
  for (const load of loads) {
    results.push(
      informative({
        name: `highest resident memory, ${load.keys} keys of ${load.bytes} B`,
        unit: "MiB",
        ours: await peakMebibytes(sidecarOf(ROOT), load),
        peer: {
          name: other ?? "without the flag",
          value: await peakMebibytes(other ? sidecarOf(other) : BUILT, load),
        },
      }),
    );
  }
  return results;
}

/** The higher figure of two sidecars. */
async function peakMebibytes(program: readonly string[], { keys, bytes }: Load): Promise<number> {
  const pair = await startPair(AS_INIT, { program });
  const lines = await Lines.open(pair.port, CLIENTS, AUTH);
  try {
    await lines.send(keys * WRITES_PER_KEY, (index) =>
      setRequest(`sess:${index % keys}`, String(index).padEnd(bytes, "{}")),
    );
    return Math.max(...pair.pids.map((pid) => memoryOf(pid, "VmHWM"))) / 2 ** 20;
  } finally {
    lines.close();
    await pair.stop();
  }
}
