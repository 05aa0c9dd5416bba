/** The steady and the highest resident memory of a sidecar with an ordinary site's sessions, beside Redis. */
import { setTimeout as pause } from "node:timers/promises";
import { commandText, Lines, type Request } from "./lines.js";
import { informative, median, type Result } from "./result.js";
import { AS_INIT, AUTH, PASSWORD, startPair, startPlainRedis, type Store } from "./set-ups.js";
import { memoryOf } from "./workload.js";

const CLIENTS = 32;
const SECONDS = 60;
const BURSTS_PER_SECOND = 10;
/** A prime, so that steps of this size visit all sessions before any again. */
const STRIDE = 7_919;

interface Site {
  readonly sessions: number;
  readonly bytes: number;
  readonly writesPerSecond: number;
}

const SITES: readonly Site[] = [
  { sessions: 1_000, bytes: 4_000, writesPerSecond: 20 },
  { sessions: 10_000, bytes: 4_000, writesPerSecond: 150 },
  { sessions: 100_000, bytes: 4_000, writesPerSecond: 150 },
  { sessions: 1_000, bytes: 200_000, writesPerSecond: 20 },
];

/** `share` reduces the number of sessions, and the time. The sites run at once. */
export async function memorySiteBench(share: number): Promise<Result[]> {
  const rows = SITES.map(async (full) => {
    const site = { ...full, sessions: Math.ceil(full.sessions * share) };
    const stores = [await startPair(AS_INIT), await startPlainRedis("--requirepass", PASSWORD)];
    const [ours, redis] = await Promise.all(
      stores.map((store) => mebibytesOf(store, site, SECONDS * share)),
    );
    return (["steady", "peak"] as const).map((kind) =>
      informative({
        name: `${kind} resident memory, ${site.sessions} sessions of ${site.bytes} B`,
        unit: "MiB",
        ours: ours![kind],
        peer: { name: "Redis", value: redis![kind] },
      }),
    );
  });
  return (await Promise.all(rows)).flat();
}

/**
 * All users log in at full speed, and then write at a steady rate. `steady` is the median of the
 * second half of that time. Stops the store in the end.
 */
async function mebibytesOf(store: Store, site: Site, seconds: number) {
  const ofLargest = (field: "VmRSS" | "VmHWM"): number =>
    Math.max(...store.pids.map((pid) => memoryOf(pid, field))) / 2 ** 20;
  const samples: number[] = [];
  const lines = await Lines.open(store.port, CLIENTS, AUTH);
  let count = 0;
  const write = (): Request => {
    const key = `sess:${(count * STRIDE) % site.sessions}`;
    const value = String(count++).padEnd(site.bytes, "{}");
    return { text: commandText("SET", key, value, "EX", "1800"), reply: /^\+OK\r\n$/ };
  };
  try {
    await lines.send(site.sessions, write);
    for (let left = seconds * BURSTS_PER_SECOND; left > 0; left--) {
      const burst = lines.send(site.writesPerSecond / BURSTS_PER_SECOND, write);
      await Promise.all([burst, pause(1_000 / BURSTS_PER_SECOND)]);
      samples.push(ofLargest("VmRSS"));
    }
    return { steady: median(samples.slice(samples.length / 2)), peak: ofLargest("VmHWM") };
  } finally {
    lines.close();
    await store.stop();
  }
}
