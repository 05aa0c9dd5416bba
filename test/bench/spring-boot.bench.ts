/** examples/spring-boot with the starter, beside Spring Session with Redis and with Hazelcast. */
import autocannon from "autocannon";
import { freePort } from "../kit/ports.js";
import { BOOT_3, Builder, starter, type Variant } from "../systems/spring-boot/build.js";
import { type App, missing, type Properties, Shopper, Site } from "../systems/spring-boot/site.js";
import { startRedis } from "./redis.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { cpuMicrosOf } from "./workload.js";

const USERS = 8;
const SECONDS = 5;
const WARM_UPS = 3;
const ROUNDS = 3;
const PAGES = { reads: "/account", writes: "/visits" };
const SESSION = "org.springframework.session:spring-session";

interface Side {
  readonly name: string;
  readonly apps: readonly App[];
  readonly pids: readonly number[];
  readonly users: readonly Shopper[];
  readonly loads: Record<string, Load[]>;
}

/** Each user has one connection to the first copy. */
async function load({ apps, pids, users }: Side, path: string): Promise<Load> {
  const cookies = users.map(({ browser }) => browser.cookieHeader);
  const before = cpuMicrosOf(pids);
  const { requests, duration, non2xx, errors } = await autocannon({
    url: apps[0]!.url + path,
    connections: USERS,
    duration: SECONDS,
    setupClient: (client) => client.setHeaders({ cookie: cookies.pop() ?? "" }),
  });
  if (non2xx + errors > 0) throw new Error(`${non2xx + errors} requests for ${path} have failed`);
  const cpuMicros = (cpuMicrosOf(pids) - before) / requests.total;
  return { rate: requests.total / duration, cpuMicros };
}

export async function springBootBench(): Promise<Result[]> {
  const redis = missing ? undefined : await startRedis();
  if (!redis) return [];
  const builder = new Builder();
  const site = await Site.open(["-XX:+UseSerialGC"]);
  const open = async (
    name: string,
    variant: Variant,
    others: readonly number[],
    properties?: (machine: number) => Properties,
  ): Promise<Side> => {
    const apps = await site.startBoth(await builder.build(BOOT_3, variant), properties);
    const users = Array.from({ length: USERS }, () => new Shopper(...apps.map(({ url }) => url)));
    // A login that alternates proves that the copies share their sessions.
    for (const user of users) await user.logIn();
    const pids = [...apps.map(({ program }) => program.child.pid as number), ...others];
    return { name, apps, pids, users, loads: { reads: [], writes: [] } };
  };
  try {
    const ports = [await freePort(), await freePort()];
    const ours = await open(
      "session-mesh",
      {},
      site.sidecars.map(({ pid }) => pid),
    );
    const peers = [
      await open(
        "Spring Session, Redis",
        { dependencies: [starter("data-redis"), `${SESSION}-data-redis`] },
        [redis.pid],
        () => ({ "spring.data.redis.url": redis.url }),
      ),
      await open(
        "Spring Session, Hazelcast",
        { dependencies: [`${SESSION}-hazelcast`], sources: ["hazelcast"] },
        [],
        (machine) => ({ "-Dmember.port": ports[machine]!, "-Dmember.other": ports[1 - machine]! }),
      ),
    ];
    for (let round = -WARM_UPS; round < ROUNDS; round++) {
      for (const side of [ours, ...peers]) {
        for (const [kind, path] of Object.entries(PAGES)) {
          const measured = await load(side, path);
          if (round >= 0) side.loads[kind]!.push(measured);
        }
      }
    }
    return Object.keys(PAGES).flatMap((kind) =>
      peers.map(({ name, loads }) =>
        compareLoads(
          `Spring Boot: a page that ${kind}`,
          { ours: ours.loads[kind]!, peer: loads[kind]! },
          { peerName: name },
        ),
      ),
    );
  } finally {
    await site.close();
    await redis.stop();
    builder.close();
  }
}
