/**
 * Reading and writing a session: ours in the app server's memory with one peer confirming, beside
 * connect-redis with a Redis server. The floor shows what the same frames cost with nothing around them.
 */
import { RedisStore } from "connect-redis";
import type { SessionData } from "express-session";
import { createClient } from "redis";
import { Floor } from "./floor.js";
import { startNodes } from "./nodes.js";
import type { RedisServer } from "./redis.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { load, rate, sampleSession } from "./workload.js";

const SESSIONS = 1_000;
const ROUNDS = 5;
const DURATION_MS = 600;
/** Before them, so that what is measured runs compiled, here and in the peer. */
const WARM_UP_MS = 4_000;
const PEER = "connect-redis";

/** All figures of this file. */
export async function storeBench(redis: RedisServer): Promise<Result[]> {
  const client = createClient({ url: redis.url });
  await client.connect();
  const store = new RedisStore({ client });
  const nodes = await startNodes(2);
  const { sessions } = nodes.mesh;
  const ids: string[] = [];
  for (let index = 0; index < SESSIONS; index++) {
    const session = sessions.create();
    session.value = sampleSession();
    await session.commit({ acks: 1 });
    ids.push(session.id);
    await setInRedis(store, `id-${index}`, index);
  }
  const idAt = (index: number): string => ids[index % SESSIONS] as string;

  const read = async (index: number): Promise<void> => {
    const opened = sessions.open(idAt(index));
    if (opened.status !== "found" || opened.session.value["theme"] !== "dark")
      throw new Error("lost");
  };
  const readPeer = (index: number): Promise<unknown> => store.get(`id-${index % SESSIONS}`);
  let written = 1_000_000;
  const write = async (index: number): Promise<void> => {
    const opened = sessions.open(idAt(index));
    if (opened.status !== "found") throw new Error("lost");
    opened.session.value["views"] = written += 1;
    const { acks } = await opened.session.commit({ acks: 1, deadlineMs: 1_000 });
    if (acks < 1) throw new Error("not acknowledged");
  };
  const writePeer = (index: number): Promise<unknown> =>
    setInRedis(store, `id-${index % SESSIONS}`, index);

  const floor = await new Floor(SESSIONS).connect();
  const sides = {
    ours: { pids: nodes.pids, read, write },
    peer: { pids: [process.pid, redis.pid], read: readPeer, write: writePeer },
    floor: sideOf(floor),
  };
  for (const side of Object.values(sides)) await rate(64, WARM_UP_MS, side.write);
  const results = [
    ...(await compare(sides, "read", 1, 15)),
    ...(await compare(sides, "read", 256, 3)),
    ...(await compare(sides, "write", 1, 0.7)),
    ...(await compare(sides, "write", 256, 0.8)),
  ];
  await floor.stop();
  await nodes.stop();
  client.destroy();
  return results;
}

interface Side {
  readonly pids: readonly number[];
  readonly read: (index: number) => Promise<unknown>;
  readonly write: (index: number) => Promise<unknown>;
}

function sideOf(floor: Floor): Side {
  let written = 1_000_000;
  return {
    pids: floor.pids,
    read: async (index) => {
      if (floor.read(floor.ids[index % SESSIONS]!)["theme"] !== "dark") throw new Error("lost");
    },
    write: (index) => {
      const id = floor.ids[index % SESSIONS]!;
      const value = floor.read(id);
      value["views"] = written += 1;
      return floor.commit(id, value);
    },
  };
}

/** The three sides take turns, so that noise hits all of them. */
async function compare(
  sides: Readonly<Record<"ours" | "peer" | "floor", Side>>,
  operation: "read" | "write",
  inFlight: number,
  target: number,
): Promise<Result[]> {
  const loads: Record<keyof typeof sides, Load[]> = { ours: [], peer: [], floor: [] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of ["ours", "peer", "floor"] as const) {
      const options = { inFlight, durationMs: DURATION_MS, pids: sides[side].pids };
      loads[side].push(await load(sides[side][operation], options));
    }
  }
  const name = `${operation === "read" ? "read a session" : "acknowledged write"}, ${inFlight} in flight`;
  return [
    compareLoads(name, loads, { peerName: PEER, target }),
    compareLoads(`${name}: the floor`, { ...loads, ours: loads.floor }, { peerName: PEER }),
  ];
}

function setInRedis(store: RedisStore, id: string, views: number): Promise<unknown> {
  const cookie = { originalMaxAge: 86_400_000, path: "/" };
  const session = { ...sampleSession(), views, cookie };
  return store.set(id, session as unknown as SessionData);
}
