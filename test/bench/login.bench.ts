/** A login: a new session with a nested user and a cart, which one peer confirms. Beside connect-redis. */
import { randomBytes } from "node:crypto";
import { RedisStore } from "connect-redis";
import type { SessionData } from "express-session";
import { createClient } from "redis";
import { startNodes } from "./nodes.js";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { atMostTimes, informative, median, type Result } from "./result.js";
import { cpuMicrosOf, flatOut, interleave, sampleSession } from "./workload.js";

const IN_FLIGHT = 64;
const ROUNDS = 5;
const LOGINS_PER_ROUND = 10_000;

/** All figures of this file. */
export async function loginBench(redis: RedisServer): Promise<Result[]> {
  const client = createClient({ url: redis.url });
  await client.connect();
  const store = new RedisStore({ client });
  const nodes = await startNodes(2);
  const ours = (): Promise<number[]> =>
    microsOf(nodes.pids, async () => {
      const session = nodes.mesh.sessions.create();
      session.value = sampleSession();
      const { acks } = await session.commit({ acks: 1, deadlineMs: 10_000 });
      if (acks < 1) throw new Error("not acknowledged");
    });
  const theirs = (): Promise<number[]> =>
    microsOf([process.pid, redis.pid], () => {
      const session = { ...sampleSession(), cookie: { originalMaxAge: 86_400_000, path: "/" } };
      // As express-session makes its ids.
      return store.set(randomBytes(24).toString("base64url"), session as unknown as SessionData);
    });
  await interleave(1, ours, theirs);
  const rounds = await interleave(ROUNDS, ours, theirs);
  await nodes.stop();
  await client.flushAll();
  client.destroy();
  const figure = (name: string, of: (micros: number[]) => number) => ({
    name: `processor time of a login, ${name}`,
    unit: "µs",
    ours: median(rounds.ours.map(of)),
    peer: { name: "connect-redis", value: median(rounds.peer.map(of)) },
  });
  return [
    atMostTimes(
      4,
      figure("both processes", ([here = 0, there = 0]) => here + there),
    ),
    informative(figure("app server", ([here = 0]) => here)),
    informative(figure("peer or Redis", ([, there = 0]) => there)),
  ];
}

/** The processor time of one login in each of these processes. */
async function microsOf(pids: readonly number[], login: () => Promise<unknown>): Promise<number[]> {
  const before = pids.map((pid) => cpuMicrosOf([pid]));
  await flatOut(IN_FLIGHT, LOGINS_PER_ROUND, login);
  return pids.map((pid, i) => (cpuMicrosOf([pid]) - (before[i] ?? 0)) / LOGINS_PER_ROUND);
}
