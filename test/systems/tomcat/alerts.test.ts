/** The shipped alerts on the metrics of real sidecars, whose only clients are Tomcats. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { missing } from "../../kit/processes/debian.js";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { ROOT } from "../../kit/sources.js";
import { alertsFiredBy, RULES } from "../session-mesh/admin/alert-rules.js";
import { type Name, TroubledCluster } from "../session-mesh/admin/troubled-cluster.js";
import { Browser, type Page } from "./browser.js";
import { missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

const whyNot = missingFor("10") ?? missing("prometheus");
if (whyNot) process.stderr.write(`No alert is tested with Tomcat: ${whyNot}\n`);

const SOON = { timeout: 60_000, interval: 300 };
const UP = 'up{job="session-mesh"}';

let cluster: TroubledCluster;
let factory: TomcatFactory;
let [onA, onC] = [] as unknown as [Tomcat, Tomcat];

const write = (tomcat: Tomcat, user = new Browser()) => user.get(tomcat, "count?name=n");
const read = (tomcat: Tomcat, user: Browser) => user.get(tomcat, "get?name=n");
const isMarked = ({ headers }: Page): boolean => headers.has("session-mesh-stale");
const restartC = () => cluster.start("c");
const heal = () => cluster.cut("c", []);

function startTomcat(name: Name, passwordFile = cluster.file(name, "redis-password")) {
  return factory.start(cluster.ports(name).app, { manager: { passwordFile, timeoutMs: 10_000 } });
}

type Series = Record<string, number>;

/** The series that the rules read, as Prometheus would have them. */
async function scrape(name: Name): Promise<Series> {
  const response = await fetch(`${cluster.admin(name)}/metrics`).catch(() => undefined);
  if (!response?.ok) return { [UP]: 0 };
  const lines = (await response.text()).matchAll(/^(session_mesh_\S+) (\S+)$/gm);
  const rules = readFileSync(join(ROOT, RULES), "utf8");
  const used = [...lines].filter(([, series]) => rules.includes(series!.split("{")[0]!));
  return { [UP]: 1, ...Object.fromEntries(used.map(([, series, value]) => [series, +value!])) };
}

/** The alerts that fire if the series change from `before` to `now`, and stay there. */
function alertsAfter(before: Series, now: Series): string[] {
  const values = Object.entries(now).map(([name, value]) => [
    name,
    `${before[name] ?? value} ${value}+0x30`,
  ]);
  return alertsFiredBy(Object.fromEntries(values));
}

async function staleCount(name: Name): Promise<number> {
  const metrics = await (await fetch(`${cluster.admin(name)}/metrics`)).text();
  return Number(/^session_mesh_stale_served_total (\d+)/m.exec(metrics)![1]);
}

async function expectNoProblem(): Promise<void> {
  expect(await cluster.command("a", "status", "--wait", "50")).toEqual({
    code: 0,
    output: expect.stringContaining("3 nodes run and are connected"),
  });
}

interface Situation {
  /** Without `SessionMesh`. */
  readonly alerts: readonly string[];
  readonly name: string;
  /** The sidecar whose metrics show it. @default "c" */
  readonly seenOn?: Name;
  readonly begin?: () => Promise<unknown>;
  /** Is repeated until the alerts fire. */
  readonly meanwhile?: () => Promise<unknown>;
  /** @default restartC */
  readonly end?: () => Promise<unknown>;
}

const shopper = new Browser();
let stranger: Tomcat;

const SITUATIONS: readonly Situation[] = [
  { alerts: ["NodeDown"], name: "a peer is killed", seenOn: "a", begin: () => cluster.kill("c") },
  {
    alerts: ["NodeNotScraped", "NoNodeScraped"],
    name: "the only target is killed",
    begin: () => cluster.kill("c"),
  },
  {
    alerts: ["NodeNotReady"],
    name: "a new machine waits for its sessions",
    begin: async () => {
      await cluster.cut("c", ["a", "b"]);
      await cluster.kill("c");
      rmSync(cluster.file("c", ""), { recursive: true });
      await cluster.start("c", { blockedPorts: [cluster.ports("a").mesh], joinGraceMs: 600_000 });
    },
    end: heal,
  },
  {
    alerts: ["NodeFailed"],
    name: "a bug stops the node",
    begin: () => cluster.inject("c", { hasBug: true }),
  },
  {
    alerts: ["NodeRefused"],
    name: "the secret differs",
    begin: () => cluster.start("c", { secret: "ffeeddccbbaa99887766554433221100" }),
  },
  {
    alerts: ["ClockOff"],
    name: "the clock is five minutes ahead",
    begin: () => cluster.start("c", { clockAheadMs: 300_000 }),
  },
  {
    alerts: ["PeerBehind"],
    name: "a peer is starved",
    seenOn: "a",
    begin: () => cluster.inject("c", { isStarved: true }),
  },
  {
    alerts: ["LimitNear"],
    name: "visitors fill the node",
    begin: () => cluster.start("c", { limits: { sessionsMax: 20 } }),
    meanwhile: () => write(onC),
  },
  {
    alerts: ["LimitReached"],
    name: "a session is too large",
    begin: () => cluster.start("c", { limits: { sessionBytesMax: 4_096 } }),
    meanwhile: () => new Browser().get(onC, "set", { name: "n", value: "x".repeat(8_192) }),
  },
  {
    alerts: ["AcksDegraded"],
    name: "the disks of all peers hang",
    begin: () => setDisksOfPeers("hung"),
    meanwhile: () => write(onC),
    end: () => setDisksOfPeers("well").then(restartC),
  },
  {
    alerts: ["StaleReads"],
    name: "a user moves across a cut",
    begin: async () => {
      await write(onC, shopper);
      await cluster.cut("c", ["a", "b"]);
      await write(onA, shopper);
    },
    meanwhile: () => read(onC, shopper),
    end: heal,
  },
  {
    alerts: ["StorageFailing"],
    name: "the disk is full",
    begin: () => cluster.inject("c", { disk: "full" }),
    meanwhile: () => write(onC),
  },
  {
    alerts: ["FramesRejected"],
    name: "another WebSocket client is given the mesh port",
    meanwhile: async () => {
      const socket = new WebSocket(`ws://127.0.0.1:${cluster.ports("c").mesh}`);
      socket.on("error", () => {}).on("open", () => socket.send("hello"));
    },
  },
  {
    alerts: ["Problem"],
    name: "a Tomcat has a wrong password",
    begin: async () => (stranger = await startTomcat("c", cluster.file("c", "id-key"))),
    meanwhile: () => write(stranger),
    end: () => stranger.kill().then(restartC),
  },
  {
    alerts: ["UnreadableSessions"],
    name: "a newer sidecar passes a session on",
    seenOn: "a",
    begin: () => cluster.start("c", { isNewer: true }),
    meanwhile: () => write(onC),
    end: async () => {
      for (const name of ["c", "a", "b"] as const) await cluster.start(name);
    },
  },
  {
    alerts: ["CopiesDiffer"],
    name: "a bit of an attribute flips",
    seenOn: "a",
    begin: async () => {
      await cluster.inject("c", { damagedWord: "customer" });
      await new Browser().get(onC, "set?name=role&value=customer");
      await cluster.inject("c", { damagedWord: "" });
    },
  },
];

function setDisksOfPeers(disk: "hung" | "well"): Promise<unknown> {
  return Promise.all([cluster.inject("a", { disk }), cluster.inject("b", { disk })]);
}

test("each alert has a situation, unless it is about Prometheus", () => {
  const shipped = readFileSync(join(ROOT, RULES), "utf8").match(/(?<=alert: SessionMesh)\w+/g)!;
  const tested = SITUATIONS.flatMap(({ alerts }) => alerts);
  expect(shipped.filter((name) => !tested.includes(name))).toEqual(["TargetsVanished"]);
});

describe.skipIf(whyNot)("sidecars with Tomcats", { timeout: 240_000 }, () => {
  sharedSetup({
    start: async () => {
      factory = new TomcatFactory("10");
      cluster = await TroubledCluster.start("machines");
      [onA, onC] = await Promise.all([startTomcat("a"), startTomcat("c")]);
    },
    stop: () => Promise.all([factory.close(), cluster.stop()]),
    timeoutMs: 240_000,
  });
  beforeEach(expectNoProblem, 120_000);

  test("count each marked response once", async () => {
    const [user, unknown] = [new Browser(), new Browser()];
    await write(onC, user);
    const before = await staleCount("c");
    expect(isMarked(await read(onC, user))).toBe(false);
    await cluster.cut("c", ["a", "b"]);
    await write(onA, user);
    await write(onA, unknown);
    const pages: Page[] = [];
    for (const ask of [read, read, write, read])
      pages.push(await ask(onC, user), await ask(onC, unknown));
    expect(pages.map(isMarked)).not.toContain(false);
    expect((await staleCount("c")) - before).toBe(pages.length);
    await heal();
  });

  test("have no problem after a rolling restart, or after a reboot of all machines", async () => {
    const user = new Browser();
    await write(onA, user);
    /** Also brings the cookie of a session that has ended long ago. */
    const visit = (tomcat: Tomcat): Promise<Page[]> => {
      const returning = new Browser();
      returning.cookies.set("JSESSIONID", "0123456789ABCDEF0123456789ABCDEF");
      return Promise.all([write(tomcat, user), read(tomcat, returning)]);
    };
    for (const name of ["a", "b", "c"] as const) {
      await cluster.program(name).stop("SIGTERM");
      await visit(name === "a" ? onC : onA);
      await cluster.start(name);
      for (const tomcat of [onA, onC]) await visit(tomcat);
      await expectNoProblem();
    }

    for (const name of ["c", "b", "a"] as const) await cluster.program(name).stop("SIGTERM");
    try {
      // Responses are marked only until the missing peers are given up, which must not happen yet.
      await cluster.start("a", { limits: { goneAfterMs: 600_000 } });
      await expect.poll(async () => (await visit(onA)).some(isMarked), SOON).toBe(true);
      expect(await staleCount("a")).toBeGreaterThan(0);
      expect(await scrape("a")).toMatchObject({ 'session_mesh_problems{id="stale-reads"}': 0 });
    } finally {
      for (const name of ["b", "c"] as const) await cluster.start(name);
    }
    await expectNoProblem();

    // The later tests need the short limit again.
    await cluster.program("a").stop("SIGTERM");
    await cluster.start("a");
    await expectNoProblem();
  });

  test.each(SITUATIONS)("fire an alert: $name", async (situation) => {
    const { seenOn = "c", begin, meanwhile, end = restartC } = situation;
    const alerts = situation.alerts.map((name) => `SessionMesh${name}`);
    const before = await scrape(seenOn);
    expect(alertsAfter(before, before).filter((name) => alerts.includes(name))).toEqual([]);
    const firing = async (): Promise<string[]> => {
      await meanwhile?.();
      return alertsAfter(before, await scrape(seenOn));
    };
    try {
      await begin?.();
      await expect.poll(firing, SOON).toEqual(expect.arrayContaining(alerts));
    } finally {
      await end();
    }
  });
});
