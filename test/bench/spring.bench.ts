/**
 * A stock Spring Boot application on two servers: with the starter, with Spring Session on Redis
 * and on PostgreSQL, and plain.
 */
import { randomUUID } from "node:crypto";
import { startSidecars } from "../kit/sidecars/sidecars.js";
import { ROOT } from "../kit/sources.js";
import { BOOT_3, Builder, starter, type Variant } from "../kit/sites/spring-boot/build.js";
import { withoutStarter } from "../kit/sites/spring-boot/servers.js";
import { Site as Machines, missing } from "../kit/sites/spring-boot/site.js";
import { sidecarOf } from "./builds.js";
import { Journals } from "./journals.js";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { type Postgres, startPostgres } from "./postgres.js";
import type { Result } from "./result.js";
import { startScraping } from "./scraping.js";
import { AS_INIT, DEFAULTS, JAVA, PASSWORD } from "./set-ups.js";
import { type Browsing, reportFaults, Site, type SiteOptions } from "./site.js";
import { compareLogins, compareSites, type Crowd } from "./site-traffic.js";

const SPRING_SESSION = [
  starter("data-redis"),
  "org.springframework.session:spring-session-data-redis",
];

const SPRING_SESSION_JDBC = [
  starter("jdbc"),
  "org.springframework.session:spring-session-jdbc",
  "org.postgresql:postgresql",
];

const tokenIn = (page: string): string => /name="_csrf"[^>]* value="([^"]+)"/.exec(page)![1]!;

/** A login has three requests. Half of the reads are pages, and half are JSON. */
const browse: Browsing = async (ask, action, notes) => {
  if (action === "write") return ask("/api/basket", `_csrf=${notes.token}`);
  if (action === "read") return ask(Math.random() < 0.5 ? "/basket" : "/api/basket");
  const token = tokenIn(await ask("/login"));
  await ask("/login", `username=${randomUUID()}&password=demo&_csrf=${token}`);
  const page = await ask("/basket");
  notes.token = tokenIn(page);
  return page;
};

export async function springBench(crowd: Crowd, redis: RedisServer): Promise<Result[]> {
  if (missing) return [];
  const database = await startPostgres();
  if (!database) console.warn("Spring Session JDBC is left out: install Debian's postgresql");
  try {
    return await compare(crowd, redis, database);
  } finally {
    await database?.stop();
  }
}

async function compare(crowd: Crowd, redis: RedisServer, database?: Postgres): Promise<Result[]> {
  const sidecars = await startSidecars(2, { ...AS_INIT, ...DEFAULTS }, sidecarOf(ROOT));
  const [builder, machines] = [new Builder(), Machines.beside(sidecars, PASSWORD, JAVA)];
  const stopScraping = startScraping(sidecars.map(({ admin }) => admin!));
  const properties = (machine: number) => ({
    "server.tomcat.max-keep-alive-requests": -1,
    "server.tomcat.keep-alive-timeout": "1h",
    "spring.data.redis.url": redis.url,
    "spring.datasource.url": database?.jdbcUrl ?? "",
    "spring.session.jdbc.initialize-schema": machine === 0 ? "always" : "never",
    // The default, which the kit raises for tests.
    "session-mesh.timeout-ms": 2_000,
  });
  const start = async (
    name: string,
    variant: Variant,
    stores: readonly { pid: number }[],
    options?: SiteOptions,
  ) => {
    const jar = await builder.build(BOOT_3, { ...variant, sources: ["bench"] });
    const apps = await machines.startBoth(jar, properties);
    const pids = [...stores, ...apps.map(({ program }) => program.child)].map(({ pid }) => pid!);
    const ports = apps.map(({ port }) => port);
    return new Site(name, ports, pids, { browse, ...options });
  };
  try {
    const plain = { editPom: withoutStarter };
    const journals = new Journals(
      sidecars.map(({ pid }) => pid),
      machines.redisPort(0),
    );
    const ours = await start("session-mesh", {}, sidecars, { journals });
    const jdbc = { ...plain, dependencies: SPRING_SESSION_JDBC };
    const sharing = [
      await start("Spring Session", { ...plain, dependencies: SPRING_SESSION }, [redis]),
      ...(database ? [await start("Spring Session JDBC", jdbc, [], { database })] : []),
    ];
    const peers = [...sharing, await start("plain servers", plain, [])];
    // With more users, four sites fill two cores, and latency measures only the wait for a core.
    const users = Math.ceil(crowd.users * 0.2);
    const plan = { ...crowd, users, writingMs: crowd.readingMs / 3 };
    const results = [
      ...(await compareSites(ours, peers, { ...plan, areAllSticky: true, warmUpClicks: 9 })),
      ...(await compareLogins(ours, peers, users, users / 10)),
    ];
    // Only a shared session is known to the other server.
    for (const site of [ours, ...sharing]) await site.visit(0, 1, "read");
    reportFaults(ours, ...peers);
    return results;
  } finally {
    stopScraping();
    await machines.close();
    builder.close();
  }
}
