/** M16 to M18: every pair of `races.ts` in both orders, through one integration on two nodes. */
import type { RequestListener } from "node:http";
import { isDeepStrictEqual } from "node:util";
import type { Mesh } from "session-mesh";
import { expect, test } from "vitest";
import { Gate, startCluster } from "../../../kit/index.js";
import {
  type Handler,
  type Live,
  MERGES,
  MIXED_RIGHTS,
  type Race,
  RIGHTS,
  RIGHTS_ATTRIBUTES,
} from "../../../kit/races.js";

/** An app whose path `/job?at=N` answers with the result of `job(session, N)`. */
export type RaceApp = (
  mesh: Mesh,
  job: (session: object, at: string | null) => Promise<string>,
) => RequestListener;

/** Where the second request runs, and whether its node hears of the first before it saves. */
export type Timing = "on one node" | "on two nodes" | "with saves that cross" | "in a partition";

/** For each race, what both nodes show after each order of its requests. */
async function play(app: RaceApp, timing: Timing, races: readonly Race[]): Promise<Live[][]> {
  const cluster = await startCluster({ nodes: 2, mesh: { acks: 0 } });
  const jobs: Handler[] = [];
  const job = async (session: object, at: string | null): Promise<string> => {
    await jobs[Number(at)]?.(session);
    // A spread of the session itself would count as a read of every attribute.
    return JSON.stringify({ ...JSON.parse(JSON.stringify(session)), cookie: undefined });
  };
  const origins = await Promise.all(cluster.nodes.map((mesh) => cluster.serve(app(mesh, job))));
  const runs = races.flatMap(([start, a, b]) =>
    [[a, b] as const, [b, a] as const].map((handlers) => {
      const browser = cluster.browser();
      const ask = (node: number, handler: Handler = () => {}): Promise<Live> =>
        browser.json(`${origins[node]}/job?at=${jobs.push(handler) - 1}`);
      /** Resolves when the session is read. The result runs the handler, and awaits the response. */
      const hold = async (node: number, handler: Handler) => {
        const [hasRead, mayGo] = [new Gate(), new Gate()];
        const answer = ask(node, async (s) => (hasRead.open(), await mayGo.wait(), handler(s)));
        await hasRead.wait();
        return () => (mayGo.open(), answer);
      };
      return { start, handlers, ask, hold };
    }),
  );
  const begin = (start: Live) => (s: Live) => {
    Object.assign(s, structuredClone(start), { isStored: true });
    if ("unread" in start) s.counter?.("unread").increment(0);
  };
  for (const { ask, start } of runs) await ask(0, begin(start));
  await cluster.settle();
  if (timing === "in a partition") await cluster.cut(cluster.nodes[1]);
  const held = [];
  for (const { hold, handlers } of runs)
    held.push([
      await hold(0, handlers[0]),
      await hold(timing === "on one node" ? 0 : 1, handlers[1]),
    ]);
  if (timing === "with saves that cross") cluster.stall(cluster.nodes[1]);
  for (const turn of [0, 1]) {
    await Promise.all(held.map((finishers) => finishers[turn]?.()));
    if (timing === "on two nodes") await cluster.settle();
    await cluster.clock.advance(20);
  }
  await cluster.heal();
  const shown: Live[] = [];
  for (const { ask } of runs) {
    shown.push(await ask(0));
    expect(await ask(1)).toEqual(shown.at(-1));
  }
  return races.map((_, at) => shown.slice(2 * at, 2 * at + 2));
}

/** One plain server runs the requests in turn, or keeps the whole session of one of them. */
function hasRightsOfPlainServer([start, a, b]: Race, shown: Live): boolean {
  const rightsIn = (session: Live): unknown[] => RIGHTS_ATTRIBUTES.map((name) => session[name]);
  return [[a, b], [b, a], [a], [b]].some((handlers) => {
    const session = structuredClone(start);
    for (const handler of handlers) handler(session);
    return isDeepStrictEqual(rightsIn(session), rightsIn(shown));
  });
}

/** Adds a test for each timing. */
export function testRaces(app: RaceApp, timings: readonly Timing[]): void {
  test.each(timings)(
    "overlapping requests mix no rights and keep their merges, %s",
    async (timing) => {
      const pairs = Object.entries({ ...RIGHTS, ...MIXED_RIGHTS, ...MERGES });
      const races = pairs.map(([, [start, a, b]]): Race => [start, a, b]);
      const results = await play(app, timing, races);
      const wrong = pairs.filter(([name], at) => {
        const holds =
          MERGES[name]?.[3] ?? ((shown: Live) => hasRightsOfPlainServer(races[at]!, shown));
        return !results[at]?.every(holds);
      });
      expect(wrong.map(([name]) => name)).toEqual(Object.keys(MIXED_RIGHTS));
    },
  );
}
