/**
 * How long a new pair of sidecars takes for its first 1,000 keys, set one by one through
 * connect-redis. That library's own bulk test counts such keys, and they live for one second.
 */
import { RedisStore } from "connect-redis";
import type { SessionData } from "express-session";
import { createClient } from "redis";
import { BUILT, startSidecars } from "../kit/sidecars.js";
import type { RedisServer } from "./redis.js";
import { atMost, informative, median, type Result } from "./result.js";

/** The defaults of a sidecar, in place of those that suit tests. */
const AS_USED = { ackDeadlineMs: 100, warmUpMs: 2_000 };

const KEYS = 1_000;
const KEY_LIFE_MS = 1_000;
const ROUNDS = 5;

/** All figures of this file. Redis shows how fast the machine is at the time. */
export async function firstKeysBench(redis: RedisServer | undefined): Promise<Result[]> {
  const times = { warm: [] as number[], cold: [] as number[], redis: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    times.warm.push(await onNewSidecars(AS_USED));
    times.cold.push(await onNewSidecars({ ...AS_USED, warmUpMs: 0 }));
    if (redis) times.redis.push(await setAndCountMs(redis.url));
  }
  const row = (where: string, all: number[]) => ({
    name: `1,000 keys set and counted ${where}`,
    unit: "ms",
    ours: median(all),
    peer: { name: "life of the keys", value: KEY_LIFE_MS },
  });
  return [
    atMost(row("on new sidecars", times.warm)),
    informative(row("on new sidecars without a warm-up", times.cold)),
    ...(redis ? [informative(row("on redis-server", times.redis))] : []),
  ];
}

async function onNewSidecars(config: typeof AS_USED): Promise<number> {
  const sidecars = await startSidecars(2, config, BUILT);
  try {
    return await setAndCountMs(`redis://127.0.0.1:${sidecars[0]?.address.port}`);
  } finally {
    for (const { stop } of sidecars) await stop();
  }
}

async function setAndCountMs(url: string): Promise<number> {
  const client = createClient({ url });
  try {
    const store = new RedisStore({ client: await client.connect(), prefix: "first:" });
    const startMs = performance.now();
    for (let i = 0; i < KEYS; i++) {
      const cookie = { expires: new Date(Date.now() + KEY_LIFE_MS) };
      await store.set(`id-${i}`, { cookie } as SessionData);
    }
    const count = await store.length();
    const tookMs = performance.now() - startMs;
    if (tookMs < KEY_LIFE_MS && count !== KEYS) throw new Error(`${count} keys were counted`);
    return tookMs;
  } finally {
    client.destroy();
  }
}
