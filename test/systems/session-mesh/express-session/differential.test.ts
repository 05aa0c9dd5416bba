/**
 * The same seeded requests go to two processes with `MeshStore` and two with connect-redis, on
 * default settings, while the processes pause at random. Each response shows the session that it read.
 */
import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createPrng } from "@session-mesh/core";
import { createClient } from "redis";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { startRedis } from "../../../kit/sidecars/redis.js";
import { Browser, freePort, Program } from "../../../kit/index.js";
import { missing } from "../../../kit/processes/debian.js";
import { type Action, type Integration, randomAction } from "./differential-draws.js";

const APP = fileURLToPath(new URL("differential-app.ts", import.meta.url));
const SEED = Number(process.env["SESSION_MESH_FUZZ_SEED"] ?? 1);
const REQUESTS = IS_EXHAUSTIVE ? 600 : 100;
const READ: Action = { kind: "read", name: "", seed: 0, pauseMs: 0 };

/** Like a load balancer, it keeps its connections, which a waking server reads first. */
const agent = new Agent({ keepAlive: true, maxSockets: 1 });

/** One user of two servers. */
class User {
  browser = new Browser();
  readonly #urls: string[];
  readonly #prefix: string;

  constructor(origins: readonly string[], integrations: readonly Integration[], prefix: string) {
    this.#urls = origins.map((origin, at) => `${origin}/${prefix}/${integrations[at]}/`);
    this.#prefix = prefix;
  }

  get redisKey(): string {
    return this.#prefix + /s%3A([^.]+)/.exec(this.browser.cookieHeader)?.[1];
  }

  async send(server: number, action: Action): Promise<unknown> {
    const url = this.#urls[server] + encodeURIComponent(JSON.stringify(action));
    const request = get(url, { agent, headers: { cookie: this.browser.cookieHeader } });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    this.browser.keep(response.headers["set-cookie"] ?? []);
    const body = await text(response);
    expect(response.statusCode, body).toBe(200);
    return JSON.parse(body);
  }
}

const closers: (() => unknown)[] = [() => agent.destroy()];
let ours: string[];
let theirs: string[];
let inRedis: (user: User) => Promise<unknown>;

async function startServer(variables: Record<string, string>): Promise<string> {
  const port = await freePort();
  const env = { ...process.env, ...variables, PORT: String(port) };
  const program = new Program(process.execPath, ["--import", "tsx", APP], { env });
  closers.push(() => program.stop());
  await program.untilAnswers(`http://127.0.0.1:${port}/readyz`, 200);
  return `http://127.0.0.1:${port}`;
}

async function startAll(): Promise<void> {
  const redis = (await startRedis())!;
  closers.push(() => redis.stop());
  const client = await createClient({ url: redis.url }).connect();
  closers.push(() => client.destroy());
  inRedis = async ({ redisKey }) => {
    const json = await client.get(redisKey);
    return json && { ...JSON.parse(json), cookie: undefined };
  };
  const plain = { REDIS_URL: redis.url };
  theirs = await Promise.all([startServer(plain), startServer(plain)]);
  const ports = [await freePort(), await freePort()];
  const seeds = { SESSION_MESH_SEEDS: ports.map((port) => `127.0.0.1:${port}`).join() };
  ours = await Promise.all(
    ports.map((port) => startServer({ ...plain, ...seeds, SESSION_MESH_LISTEN_PORT: `${port}` })),
  );
}

const PAIRS: [Integration, Integration][] = [
  ["mesh", "mesh"],
  ["redis", "step 1"],
  ["step 1", "step 1"],
  ["step 1", "step 2"],
  ["step 2", "step 2"],
  ["step 2", "mesh"],
];

const skipped = missing("redis-server");

describe.skipIf(skipped)(`servers that pause${skipped}`, { timeout: 180_000 }, () => {
  beforeAll(startAll, 120_000);
  afterAll(async () => {
    for (const close of closers.toReversed()) await close();
  });

  test.for(PAIRS)("answer as with connect-redis: %s beside %s", async (integrations) => {
    const random = createPrng(SEED * PAIRS.length + PAIRS.indexOf(integrations));
    const user = new User(ours, integrations, `${integrations.join()}:`);
    const control = new User(theirs, ["redis", "redis"], "control:");
    for (let count = 0; count < REQUESTS; count++) {
      const [server, action] = [random.range(0, 2), randomAction(random)];
      const where = `seed ${SEED}, request ${count} to ${server}: ${JSON.stringify(action)}`;
      const [got, wanted] = await Promise.all(
        [user, control].map((each) => each.send(server, action)),
      );
      expect(got, where).toEqual(wanted);
      if (!integrations.includes("mesh"))
        expect(await inRedis(user), where).toEqual(await inRedis(control));
    }
  });

  test.for(["mesh", "meshSession"] as const)(
    "P3: see a logout when they wake: %s",
    async (integration) => {
      const [user, other] = [0, 1].map(
        () => new User(ours, [integration, integration], integration),
      ) as [User, User];
      await user.send(0, { ...READ, kind: "login" });
      expect(await user.send(1, READ)).toEqual({ user: 0 });
      const stolen = new Browser({ cookies: user.browser.cookies });
      await other.send(1, { ...READ, pauseMs: 400 });
      // After this write has missed its deadline, the first server no longer waits for the second.
      await other.send(0, { ...READ, kind: "login" });
      await user.send(0, { ...READ, kind: "logout", pauseMs: 500 });
      user.browser = stolen;
      expect(await user.send(1, READ)).toEqual({});
    },
  );

  test("send a logout before a response that does not wait for it", async () => {
    const user = new User(ours, ["mesh", "mesh"], "hasty:");
    await user.send(0, { ...READ, kind: "login" });
    expect(await user.send(1, READ)).toEqual({ user: 0 });
    await user.send(0, { ...READ, kind: "hasty logout", pauseMs: 600 });
    await sleep(200);
    expect(await user.send(1, READ)).toEqual({});
  });
});
