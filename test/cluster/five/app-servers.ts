/**
 * Two app servers as processes, joined through slow links.
 */
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { nextMessage, startChild, stopChild, TcpLink, until } from "../../kit/index.js";

const APP_SERVER = fileURLToPath(new URL("app-server.js", import.meta.url));

/** A busy machine must not look like a peer that stays silent. */
const PATIENT = {
  ackDeadlineMs: 5_000,
  limits: { pullDeadlineMs: 5_000, tokenDeadlineMs: 5_000, suspectFloorMs: 20_000 },
};

/** Two running app servers. */
export class AppServers {
  readonly origins: readonly [string, string];
  readonly #links: readonly TcpLink[];
  readonly #children: readonly ChildProcess[];

  private constructor(
    origins: readonly [string, string],
    links: readonly TcpLink[],
    children: readonly ChildProcess[],
  ) {
    this.origins = origins;
    this.#links = links;
    this.#children = children;
  }

  /** Starts both; resolves when they are linked. */
  static async start(): Promise<AppServers> {
    const links = [await TcpLink.open(), await TcpLink.open()];
    const advertised = links.map(({ address }) => address);
    const children = advertised.map((advertise) => {
      const mesh = { advertise, seeds: advertised, ...PATIENT };
      return startChild(APP_SERVER, mesh);
    });
    const listening = await Promise.all(children.map(nextMessage<{ port: number }>));
    listening.forEach(({ port }, i) => {
      (links[i] as TcpLink).portBehind = port;
    });
    const [one, two] = listening.map(({ port }) => `http://127.0.0.1:${port}`);
    const servers = new AppServers([one as string, two as string], links, children);
    for (const origin of servers.origins) {
      await until("the servers are linked", async () => (await get(`${origin}/linked`)) === "true");
    }
    return servers;
  }

  /** How late everything between the two is from now on, each way. */
  set linkDelayMs(delayMs: number) {
    for (const link of this.#links) link.delayMs = delayMs;
  }

  /** How much has passed between the two. */
  get chunkCount(): number {
    return this.#links.reduce((sum, { chunkCount }) => sum + chunkCount, 0);
  }

  /** Resolves when `count` requests wait at a gate, of both servers together. */
  async untilWaiting(gate: string, count: number): Promise<void> {
    await until(`${count} requests wait at ${gate}`, async () => {
      const waiting = this.origins.map((origin) => get(`${origin}/gates/${gate}`));
      const sum = (await Promise.all(waiting)).reduce((total, text) => total + Number(text), 0);
      return sum === count;
    });
  }

  /** Lets the requests at a gate pass. */
  async openGate(gate: string): Promise<void> {
    await Promise.all(this.origins.map((origin) => get(`${origin}/gates/${gate}/open`)));
  }

  /** Ends both. */
  async stop(): Promise<void> {
    for (const child of this.#children) await stopChild(child);
    for (const link of this.#links) link.close();
  }
}

async function get(url: string): Promise<string> {
  return (await fetch(url)).text();
}

/** Runs `work` for 0 to `count` − 1, so many at once; the results in order. */
export async function inParallel<T>(
  count: number,
  width: number,
  work: (index: number) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let index = next++; index < count; index = next++) results[index] = await work(index);
  };
  await Promise.all(Array.from({ length: width }, lane));
  return results;
}
