/** The highest resident memory of a sidecar with an ordinary site's sessions, beside Redis. */
import { setTimeout as pause } from "node:timers/promises";
import { memoryOf } from "@session-mesh/rig";
import { Lines, type Request, setRequest } from "./lines.js";
import { informative, type Result } from "./result.js";
import { AS_INIT, AUTH, PASSWORD, startPair, startPlainRedis, type Store } from "./set-ups.js";

const CLIENTS = 32;
const SECONDS = 30;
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
export function memorySiteBench(share: number): Promise<Result[]> {
  const rows = SITES.map(async (full) => {
    const site = { ...full, sessions: Math.ceil(full.sessions * share) };
    const stores = [await startPair(AS_INIT), await startPlainRedis("--requirepass", PASSWORD)];
    const peaks = stores.map((store) => peakMebibytes(store, site, SECONDS * share));
    const [ours = Number.NaN, value = Number.NaN] = await Promise.all(peaks);
    const name = `highest resident memory, ${site.sessions} sessions of ${site.bytes} B`;
    return informative({ name, unit: "MiB", ours, peer: { name: "Redis", value } });
  });
  return Promise.all(rows);
}

/** All users log in at full speed, and then write at a steady rate. Stops the store in the end. */
async function peakMebibytes(store: Store, site: Site, seconds: number): Promise<number> {
  const lines = await Lines.open(store.port, CLIENTS, AUTH);
  let count = 0;
  const write = (): Request => {
    const key = `sess:${(count * STRIDE) % site.sessions}`;
    return setRequest(key, String(count++).padEnd(site.bytes, "{}"));
  };
  try {
    await lines.send(site.sessions, write);
    for (let left = seconds * BURSTS_PER_SECOND; left > 0; left--) {
      const burst = lines.send(site.writesPerSecond / BURSTS_PER_SECOND, write);
      await Promise.all([burst, pause(1_000 / BURSTS_PER_SECOND)]);
    }
    return Math.max(...store.pids.map((pid) => memoryOf(pid, "VmHWM"))) / 2 ** 20;
  } finally {
    lines.close();
    await store.stop();
  }
}
