/**
 * Five races in which a store of whole sessions loses data, over two processes with slow links:
 * many writes, increments, pairs of writes, a logout and a redirect.
 */
import { describe, expect, test, vi } from "vitest";
import { Browser, inParallel, until } from "../../../kit/index.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { Cluster, type ClusterOptions } from "../../../kit/blackbox/cluster.js";

const BUSY_MACHINE_MS = 60_000;
const LINK_DELAY_MS = 2;

/** A busy machine must not look like a peer that stays silent. */
const PATIENT = {
  ackDeadlineMs: 5_000,
  limits: { pullDeadlineMs: 5_000, tokenDeadlineMs: 5_000, suspectFloorMs: 20_000 },
};

type Shown = Record<string, unknown>;

vi.setConfig({ testTimeout: BUSY_MACHINE_MS });

let cluster: Cluster;
let origins: string[];

/** Where requests of this number go. */
const at = (index: number): string => origins[index % 2] as string;

/** Starts two servers for the tests of one `describe`. */
function useCluster(options: Pick<ClusterOptions, "isStore" | "freshReads" | "mesh">): void {
  sharedSetup({
    start: async () => {
      cluster = await Cluster.create({ nodes: 2, idleMs: 600_000, mesh: PATIENT, ...options });
      for (const node of cluster.nodes) {
        await cluster.start(node);
        await cluster.ready(node);
      }
      cluster.network.delayMs = LINK_DELAY_MS;
      origins = cluster.servers.map(({ place }) => `http://${place.host}:${place.port}`);
    },
    stop: () => cluster?.close(),
    timeoutMs: BUSY_MACHINE_MS,
  });
}

/** Resolves when `count` requests wait at a gate, on both servers together. */
async function untilWaiting(gate: string, count: number): Promise<void> {
  await until(`${count} requests wait at ${gate}`, async () => {
    const asked = origins.map((origin) => new Browser().json<number>(`${origin}/gates/${gate}`));
    return (await Promise.all(asked)).reduce((sum, each) => sum + each) === count;
  });
}

async function openGate(gate: string): Promise<void> {
  await Promise.all(origins.map((origin) => new Browser().get(`${origin}/gates/${gate}/open`)));
}

function testOverlaps(): void {
  /** A user whose session both servers hold. */
  async function loggedIn(): Promise<Browser> {
    const user = new Browser();
    await user.get(`${at(0)}/races/login`);
    for (const origin of origins) {
      await until(
        "the login shows",
        async () => (await user.json<Shown>(`${origin}/races/read`)).user === "ada",
      );
    }
    return user;
  }

  /** What both servers show once `condition`, or in the end. */
  async function shownEverywhere(
    user: Browser,
    condition: (shown: Shown) => boolean,
  ): Promise<Shown[]> {
    const read = async (): Promise<Shown[]> =>
      Promise.all(origins.map((origin) => user.json<Shown>(`${origin}/races/read`)));
    await until("both show it", async () => (await read()).every(condition), 15_000).catch(
      () => undefined,
    );
    return read();
  }

  const fileCount = ({ files }: Shown): number => Object.keys((files ?? {}) as object).length;

  test("M1: 100 overlapping requests that each set another key keep 100 of 100", async () => {
    const user = await loggedIn();
    const requests = inParallel(100, 100, (i) =>
      user.copy().get(`${at(i)}/races/set/k${i}?gate=keys`),
    );
    await untilWaiting("keys", 100);
    await openGate("keys");
    await requests;
    const shown = await shownEverywhere(user, (one) => fileCount(one) === 100);
    expect(shown.map(fileCount)).toEqual([100, 100]);
  });

  test("M8: 100 overlapping increments of a counter give 100", async () => {
    const user = await loggedIn();
    const requests = inParallel(100, 100, (i) =>
      user.copy().get(`${at(i)}/races/count?gate=views`),
    );
    await untilWaiting("views", 100);
    await openGate("views");
    await requests;
    const shown = await shownEverywhere(user, ({ views }) => views === 100);
    expect(shown.map(({ views }) => views)).toEqual([100, 100]);
  });

  test("P2: of two overlapping requests neither loses its write, 200 times in 200", async () => {
    const kept = await inParallel(200, 10, async (round) => {
      const user = await loggedIn();
      const gate = `pair-${round}`;
      const pair = ["a", "b"].map((key, i) =>
        user.copy().get(`${at(round + i)}/races/set/${key}?gate=${gate}`),
      );
      await untilWaiting(gate, 2);
      await openGate(gate);
      await Promise.all(pair);
      const shown = await shownEverywhere(user, (one) => fileCount(one) === 2);
      return shown.every((one) => fileCount(one) === 2);
    });
    expect(kept.filter(Boolean)).toHaveLength(200);
  });

  test("P3: a logout while a slow request is in flight is final on both servers, 50 times in 50", async () => {
    const isFinal = await inParallel(50, 10, async (round) => {
      const user = await loggedIn();
      const [late, thief] = [user.copy(), user.copy()];
      const gate = `logout-${round}`;
      const slow = late.get(`${at(round)}/races/set/late?gate=${gate}`);
      await untilWaiting(gate, 1);
      await user.get(`${at(round + (round >> 1))}/races/logout`);
      await openGate(gate);
      await slow;
      const shown = await Promise.all(
        [thief, late].flatMap((one) =>
          origins.map((origin) => one.copy().json<Shown>(`${origin}/races/read`)),
        ),
      );
      return shown.every((one) => Object.keys(one).length === 0);
    });
    expect(isFinal.filter(Boolean)).toHaveLength(50);
  });
}

/** In how many of 500 redirects from one server to the other the write before it is seen there. */
async function redirectsSeen(linkDelayMs: number): Promise<number> {
  cluster.network.delayMs = linkDelayMs;
  const seen = await inParallel(20, 20, async (lane) => {
    const user = new Browser();
    await user.get(`${at(lane)}/races/login`);
    let count = 0;
    for (let n = 1; n <= 25; n += 1) {
      const to = encodeURIComponent(`${at(lane + n + 1)}/races/read`);
      // Like a real browser, it follows the redirect as soon as the headers have arrived.
      const redirect = await user.fetch(`${at(lane + n)}/races/redirect/${n}?to=${to}`);
      const location = redirect.headers.get("location") ?? "";
      const [shown] = await Promise.all([user.json<Shown>(location), redirect.text()]);
      if (shown.n === n) count += 1;
    }
    return count;
  });
  return seen.reduce((sum, count) => sum + count, 0);
}

const DELAYS_MS = [0, 2, 5, 10];

/** For the kinds of session that promise to show a write on any node at once. */
function testRedirects(delaysMs = DELAYS_MS): void {
  test.each(delaysMs)(
    "P5: a redirect to the other server sees the write, 500 times in 500, links %i ms late",
    async (linkDelayMs) => {
      const passedBefore = cluster.network.chunkCount;
      expect(await redirectsSeen(linkDelayMs)).toBe(500);
      expect(cluster.network.chunkCount - passedBefore).toBeGreaterThan(100);
    },
  );
}

describe("meshSession", () => {
  useCluster({});
  testOverlaps();
  testRedirects();
});

describe("MeshStore", () => {
  useCluster({ isStore: true, freshReads: false });
  testOverlaps();
  testRedirects([10]);
});

const WITHOUT_ACKS = { ...PATIENT, acks: 0 };

describe("MeshStore without acknowledgements", () => {
  useCluster({ isStore: true, freshReads: false, mesh: WITHOUT_ACKS });
  test("some redirects miss the write without fresh reads", async () =>
    expect(await redirectsSeen(10)).toBeLessThan(500));
});

describe("MeshStore with fresh reads", () => {
  useCluster({ isStore: true, mesh: WITHOUT_ACKS });
  testRedirects();
});
