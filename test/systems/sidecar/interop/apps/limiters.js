/** Rate limiters and locks from npm on two machines, whose ports are the arguments. All at once. */
import { Redis } from "ioredis-5";
import { RedisStore } from "rate-limit-redis";
import { RateLimiterRedis } from "rate-limiter-flexible";
import Redlock from "redlock";

const clients = process.argv.slice(2).map((port) => new Redis(Number(port), "127.0.0.1"));

/** How many of 20 simultaneous attempts succeed. */
async function race(parties, attempt) {
  const attempts = Array.from({ length: 20 }, (_, n) => attempt(parties[n % 2]));
  return (await Promise.allSettled(attempts)).filter(({ value }) => value).length;
}

const stores = clients.map(
  (redis) => new RedisStore({ sendCommand: (...args) => redis.call(...args) }),
);
for (const store of stores) await store.init({ windowMs: 600_000 });
const limiters = clients.map(
  (storeClient) => new RateLimiterRedis({ storeClient, points: 5, duration: 600 }),
);
const locks = clients.map((redis) => new Redlock([redis], { retryCount: 0 }));

const results = {
  expressRateLimit: await race(
    stores,
    async (store) => (await store.increment("ada")).totalHits <= 5,
  ),
  flexible: await race(limiters, (limiter) => limiter.consume("ada")),
  redlock: await race(locks, (redlock) => redlock.lock("order", 60_000)),
};
process.stdout.write(JSON.stringify(results));
for (const client of clients) client.disconnect();
