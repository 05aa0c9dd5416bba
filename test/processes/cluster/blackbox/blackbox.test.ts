/**
 * Typical clusters, tested from outside: Express processes whose only seed is the first node,
 * behind links that can be cut. run.ts makes longer runs.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { inParallel } from "@session-mesh/rig";
import { expect, test, type TestContext, vi } from "vitest";
import type { AppServer, ClusterOptions } from "../../../kit/blackbox/cluster.js";
import { Course, runRandom } from "../../../kit/blackbox/course.js";
import type { Visitor } from "../../../kit/blackbox/visitor.js";

// The tests mostly wait for readiness and timeouts, so two of them overlap.
vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000, maxConcurrency: 2 });

const LONG_IDLE_MS = 600_000;

/** With more requests at once, a busy machine answers the last one too late. */
const AT_ONCE = 50;

/** The checkout whose build is tested; by default this one. */
const project = process.env["BLACKBOX_PROJECT"];

/** Collects what happens in a cluster, and prints it if the test fails. */
function logOf({ onTestFailed }: TestContext): (line: string) => void {
  const lines: string[] = [];
  onTestFailed(() => console.error(lines.join("\n")));
  return (line) => void lines.push(line);
}

async function start(context: TestContext, options: ClusterOptions): Promise<Course> {
  const course = await Course.start({ ...options, project, log: logOf(context) });
  context.onTestFinished(() => course.end());
  return course;
}

/** Users who are logged in and have something in their carts, each by way of two servers. */
async function logIn({ crowd, cluster }: Course, count: number): Promise<Visitor[]> {
  const users = crowd.invite(count);
  await inParallel(count, AT_ONCE, async (index) => {
    const user = users[index] as Visitor;
    const server = (shift: number): AppServer =>
      cluster.servers[(index + shift) % cluster.servers.length] as AppServer;
    await crowd.ask(user, server(0), "/login", user.nextItem());
    await crowd.ask(user, server(1), "/cart", user.nextItem());
  });
  return users;
}

/** Expects that a server shows these users all that they wrote, whatever the faults would excuse. */
async function expectWhole({ crowd }: Course, users: Visitor[], server: AppServer): Promise<void> {
  const replies = await inParallel(users.length, AT_ONCE, (at) =>
    crowd.ask(users[at] as Visitor, server, "/"),
  );
  const shown = replies.map((reply) => ({
    id: reply?.page.id,
    items: reply?.page.items.toSorted(),
  }));
  expect(shown).toEqual(users.map(({ session }) => session));
}

test.concurrent("a rolling deploy keeps users logged in when the first node is the only seed", async (context) => {
  const course = await start(context, { nodes: 3, idleMs: LONG_IDLE_MS });
  const { cluster, crowd, judge } = course;
  const users = await logIn(course, 60);
  await Promise.all(
    users.slice(50).map((user) => crowd.ask(user, cluster.servers[0] as AppServer, "/logout")),
  );
  for (const node of cluster.nodes) {
    expect(await cluster.stop(node)).toBe(0);
    const server = await cluster.start(node);
    // Users reach it as soon as it accepts connections.
    await Promise.all(users.slice(0, 50).map((user) => crowd.ask(user, server, "/")));
    await cluster.ready(node);
  }
  judge.skipToCalm();
  await crowd.lookEverywhere();
  expect([...judge.violations, ...judge.excused]).toEqual([]);
  expect(judge.counts["reads after a logout"]).toBeGreaterThan(0);
});

test.concurrent("a node that is ready after its deploy holds all sessions when the other one is killed", async (context) => {
  const course = await start(context, { nodes: 2, idleMs: LONG_IDLE_MS });
  const { cluster, judge } = course;
  const users = await logIn(course, 400);
  expect(await cluster.stop(0)).toBe(0);
  const server = await cluster.start(0);
  await cluster.ready(0);
  await cluster.kill(1);
  await expectWhole(course, users, server);
  expect(judge.violations).toEqual([]);
});

test.concurrent.for([
  { app: "meshSession", isStore: false },
  { app: "MeshStore", isStore: true },
])(
  "an old cookie, while a machine is dead, leads to an ordinary session of $app",
  async ({ isStore }, context) => {
    const idleMs = 2_000;
    const course = await start(context, { nodes: 2, idleMs, isStore, isRolling: true });
    const { cluster, crowd, judge } = course;
    const users = await logIn(course, 10);
    const isOver = sleep(idleMs * 1.05 + 1_100);
    // No running node has these sessions, and the node that might have them is down.
    await Promise.all(cluster.nodes.map((node) => cluster.kill(node)));
    await cluster.startAll();
    await isOver;
    await cluster.kill(1);
    const server = cluster.servers[0] as AppServer;
    for (const user of users) user.session = undefined;
    for (const { browser } of users) browser.attributes = [];
    const attributes = new Set<string>();
    for (const path of ["/", "/cart", "/cart", "/login", "/cart", "/"] as const) {
      const asked = users.map((user) => {
        return crowd.ask(user, server, path, path === "/" ? undefined : user.nextItem());
      });
      await Promise.all(asked);
      if (path === "/") continue;
      for (const { browser } of users) attributes.add(browser.attributes.join("; "));
      for (const { browser } of users) browser.attributes = [];
    }
    await expectWhole(course, users, server);
    expect(judge.violations).toEqual([]);
    expect([...attributes]).toEqual(["Path=/; HttpOnly; SameSite=Strict"]);
  },
);

test.concurrent.for([1, 3])(
  "%i nodes with storage stop at once, exit 0, and bring all sessions back",
  async (nodes, context) => {
    const course = await start(context, {
      nodes,
      idleMs: LONG_IDLE_MS,
      hasStorage: true,
    });
    const { cluster, judge } = course;
    const users = await logIn(course, 40);
    const codes = await Promise.all(cluster.nodes.map((node) => cluster.stop(node)));
    expect(codes).toEqual(codes.map(() => 0));
    await cluster.startAll();
    for (const server of cluster.servers) await expectWhole(course, users, server);
    expect(judge.violations).toEqual([]);
  },
);

test.concurrent("the judge finds the loss of a write whose acknowledgement was invented", async (context) => {
  const course = await start(context, { nodes: 2, idleMs: LONG_IDLE_MS, claimedAcks: 1 });
  const { cluster, crowd, judge } = course;
  const [user] = (await logIn(course, 1)) as [Visitor];
  await cluster.cut([1], "refuse");
  await crowd.ask(user, cluster.serverOf(1) as AppServer, "/cart", user.nextItem());
  await cluster.kill(1);
  await cluster.heal({ isFresh: true });
  await cluster.start(1);
  await cluster.ready(1);
  judge.skipToCalm();
  await crowd.lookEverywhere();
  expect(judge.violations.join("\n")).toContain("a write is lost");
});

test.concurrent.for([false, true])(
  "the judge accepts an old read from a silent peer only if MeshStore calls it stale (hidden: %s)",
  async (hidesStale, context) => {
    const options = { nodes: 2, idleMs: LONG_IDLE_MS, isStore: true, hidesStale };
    const { cluster, crowd, judge } = await start(context, options);
    const [reader, writer] = cluster.servers as [AppServer, AppServer];
    const [user] = crowd.invite(1) as [Visitor];
    // The judge is not told of this, just as it does not know when a machine is too busy.
    await cluster.network.cut([0], [1], { kind: "stall", isOneWay: false });
    await crowd.ask(user, writer, "/login", user.nextItem());
    judge.skipToCalm();
    await crowd.ask(user, reader, "/");
    expect(crowd.counts.stale).toBe(hidesStale ? 0 : 1);
    expect(judge.violations.join().includes("an unmarked read is older")).toBe(hidesStale);
  },
);

test.concurrent.for([
  { seed: 4, nodes: 3 },
  { seed: 3, nodes: 2, isStore: true },
  { seed: 1, nodes: 5, hasStorage: true },
])("random faults break no promise: %o", async (options, context) => {
  const random = { ...options, project, log: logOf(context), idleMs: 4_000, seconds: 5, users: 12 };
  expect((await runRandom(random)).violations).toEqual([]);
});
