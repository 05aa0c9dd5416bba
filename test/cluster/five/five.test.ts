/**
 * Five races in which a store of whole sessions loses data, over two processes with slow links:
 * many writes, increments, pairs of writes, a logout and a redirect.
 */
import { beforeEach, describe, expect, test } from "vitest";
import { Browser, until } from "../../kit/index.js";
import { sharedSetup } from "../../kit/shared-setup.js";
import { AppServers, inParallel } from "./app-servers.js";

const BUSY_MACHINE_MS = 60_000;
const LINK_DELAY_MS = 2;

type Shown = Record<string, unknown>;

let servers: AppServers;

sharedSetup({
  start: async () => {
    servers = await AppServers.start();
  },
  stop: () => servers?.stop(),
});

beforeEach(() => {
  servers.linkDelayMs = LINK_DELAY_MS;
});

/** Where requests of this number go. */
const at = (index: number): string => servers.origins[index % 2] as string;

describe.each(["mesh-session", "mesh-store"])("%s", (kind) => {
  /** A user whose session both servers hold. */
  async function loggedIn(): Promise<Browser> {
    const user = new Browser();
    await user.get(`${at(0)}/${kind}/login`);
    for (const origin of servers.origins) {
      await until(
        "the login shows",
        async () => (await user.json<Shown>(`${origin}/${kind}/read`)).user === "ada",
      );
    }
    return user;
  }

  /** What both servers show once `isSo`, or in the end. */
  async function shownEverywhere(user: Browser, isSo: (shown: Shown) => boolean): Promise<Shown[]> {
    const read = async (): Promise<Shown[]> =>
      Promise.all(servers.origins.map((origin) => user.json<Shown>(`${origin}/${kind}/read`)));
    await until("both show it", async () => (await read()).every(isSo), 15_000).catch(
      () => undefined,
    );
    return read();
  }

  const fileCount = ({ files }: Shown): number => Object.keys((files ?? {}) as object).length;

  test(
    "M1: 100 overlapping requests that each set another key keep 100 of 100",
    async () => {
      const user = await loggedIn();
      const requests = inParallel(100, 100, (i) =>
        user.copy().get(`${at(i)}/${kind}/set/k${i}?gate=${kind}-keys`),
      );
      await servers.untilWaiting(`${kind}-keys`, 100);
      await servers.openGate(`${kind}-keys`);
      await requests;
      const shown = await shownEverywhere(user, (one) => fileCount(one) === 100);
      expect(shown.map(fileCount)).toEqual([100, 100]);
    },
    BUSY_MACHINE_MS,
  );

  test(
    "M8: 100 overlapping increments of a counter give 100",
    async () => {
      const user = await loggedIn();
      const requests = inParallel(100, 100, (i) =>
        user.copy().get(`${at(i)}/${kind}/count?gate=${kind}-views`),
      );
      await servers.untilWaiting(`${kind}-views`, 100);
      await servers.openGate(`${kind}-views`);
      await requests;
      const shown = await shownEverywhere(user, ({ views }) => views === 100);
      expect(shown.map(({ views }) => views)).toEqual([100, 100]);
    },
    BUSY_MACHINE_MS,
  );

  test(
    "P2: of two overlapping requests neither loses its write, 200 times in 200",
    async () => {
      const kept = await inParallel(200, 10, async (round) => {
        const user = await loggedIn();
        const gate = `${kind}-pair-${round}`;
        const pair = ["a", "b"].map((key, i) =>
          user.copy().get(`${at(round + i)}/${kind}/set/${key}?gate=${gate}`),
        );
        await servers.untilWaiting(gate, 2);
        await servers.openGate(gate);
        await Promise.all(pair);
        const shown = await shownEverywhere(user, (one) => fileCount(one) === 2);
        return shown.every((one) => fileCount(one) === 2);
      });
      expect(kept.filter(Boolean)).toHaveLength(200);
    },
    BUSY_MACHINE_MS,
  );

  test(
    "P3: a logout while a slow request is in flight is final on both servers, 50 times in 50",
    async () => {
      const isFinal = await inParallel(50, 10, async (round) => {
        const user = await loggedIn();
        const [late, thief] = [user.copy(), user.copy()];
        const gate = `${kind}-logout-${round}`;
        const slow = late.get(`${at(round)}/${kind}/set/late?gate=${gate}`);
        await servers.untilWaiting(gate, 1);
        await user.get(`${at(round + (round >> 1))}/${kind}/logout`);
        await servers.openGate(gate);
        await slow;
        const shown = await Promise.all(
          [thief, late].flatMap((one) =>
            servers.origins.map((origin) => one.copy().json<Shown>(`${origin}/${kind}/read`)),
          ),
        );
        return shown.every((one) => Object.keys(one).length === 0);
      });
      expect(isFinal.filter(Boolean)).toHaveLength(50);
    },
    BUSY_MACHINE_MS,
  );
});

/** In how many of 500 redirects from one server to the other the write before it is seen there. */
async function redirectsSeen(kind: string, linkDelayMs: number): Promise<number> {
  servers.linkDelayMs = linkDelayMs;
  const seen = await inParallel(20, 20, async (lane) => {
    const user = new Browser();
    await user.get(`${at(lane)}/${kind}/login`);
    let count = 0;
    for (let n = 1; n <= 25; n += 1) {
      const to = encodeURIComponent(`${at(lane + n + 1)}/${kind}/read`);
      // Like a real browser, it follows the redirect as soon as the headers have arrived.
      const redirect = await user.fetch(`${at(lane + n)}/${kind}/redirect/${n}?to=${to}`);
      const location = redirect.headers.get("location") ?? "";
      const [shown] = await Promise.all([user.json<Shown>(location), redirect.text()]);
      if (shown.n === n) count += 1;
    }
    return count;
  });
  return seen.reduce((sum, count) => sum + count, 0);
}

const DELAYS_MS = [0, 2, 5, 10];

/** Kinds of session that promise to see every write before a redirect, on any node. */
describe.each(["fresh-store", "mesh-session"])("%s", (kind) => {
  test.each(DELAYS_MS)(
    "P5: a redirect to the other server sees the write, 500 times in 500, links %i ms late",
    async (linkDelayMs) => {
      const passedBefore = servers.chunkCount;
      expect(await redirectsSeen(kind, linkDelayMs)).toBe(500);
      expect(servers.chunkCount - passedBefore).toBeGreaterThan(100);
    },
    BUSY_MACHINE_MS,
  );
});

test(
  "some redirects miss the write when MeshStore has no fresh reads",
  async () => {
    expect(await redirectsSeen("mesh-store", 10)).toBeLessThan(500);
  },
  BUSY_MACHINE_MS,
);
