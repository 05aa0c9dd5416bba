/** Sessions that are each read once, for reads.bench.ts: `reads-node COUNT CHECKOUT|REDIS_URL`. */
import { randomBytes } from "node:crypto";
import { RedisStore } from "connect-redis";
import type { SessionData } from "express-session";
import { createClient } from "redis";
import { libraryOf } from "./builds.js";
import { sampleSession } from "./workload.js";

interface Sessions {
  create(): Promise<string>;
  read(id: string): Promise<unknown>;
}

const LOGINS_AT_ONCE = 200;

async function onMesh(checkout: string): Promise<Sessions> {
  const { createMesh } = await libraryOf(checkout);
  const secret = "a secret of thirty-two characters or more";
  const { sessions } = await createMesh({ listen: { port: 0 }, secret, log: () => {} });
  return {
    create: async () => {
      const session = sessions.create();
      session.value = sampleSession();
      await session.commit({ acks: 0 });
      return session.id;
    },
    read: async (id) => {
      const loaded = await sessions.load(id);
      return loaded.status === "found" ? loaded.session.value : undefined;
    },
  };
}

async function onRedis(url: string): Promise<Sessions> {
  const store = new RedisStore({ client: await createClient({ url }).connect() });
  return {
    create: async () => {
      const id = randomBytes(24).toString("base64url");
      await store.set(id, sampleSession() as unknown as SessionData);
      return id;
    },
    read: (id) => store.get(id),
  };
}

const [count, place = ""] = [Number(process.argv[2]), process.argv[3]];
const { create, read } = await (place.startsWith("redis:") ? onRedis(place) : onMesh(place));
const ids: string[] = [];
while (ids.length < count) {
  const length = Math.min(LOGINS_AT_ONCE, count - ids.length);
  ids.push(...(await Promise.all(Array.from({ length }, create))));
}
// Ids are random, so this order has nothing to do with their place in memory.
ids.sort();

process.on("disconnect", () => process.exit(0));
process.on("message", async (reads: number) => {
  for (const id of ids.splice(0, reads)) {
    const { user, cart } = (await read(id)) as { user: { id: number }; cart: { items: unknown[] } };
    if (user.id !== 12_345 || cart.items.length !== 2) throw new Error("a session has changed");
  }
  process.send?.("done");
});
process.send?.("ready");
