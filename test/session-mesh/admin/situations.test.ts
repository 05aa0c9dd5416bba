/** In each kind of trouble, every view of an operator names the same problem and the same node. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser as Chromium } from "playwright-core";
import type { Problem } from "session-mesh";
import { beforeEach, expect, test, vi } from "vitest";
import { hasChromium, launchChromium } from "../../visualizer/browser/chromium.js";
import { missing } from "../../sidecar/interop/debian.js";
import { Browser, whenOver } from "../../kit/index.js";
import { sharedSetup } from "../../kit/shared-setup.js";
import { alertOf, alertsFiredBy } from "./alert-rules.js";
import { GONE_AFTER_MS, TroubledCluster } from "./troubled-cluster.js";

interface Situation {
  readonly name: string;
  readonly id: Problem["id"];
  /** The node at fault. */
  readonly node: string;
  /** The node that has the problem in its own list. @default "a" */
  readonly seenOn?: "a" | "c";
  readonly begin: () => Promise<unknown>;
  /** Undefined where only time ends it. */
  readonly end: (() => Promise<unknown>) | undefined;
  /** The id of its log line. */
  readonly logged: string;
  /** What the log says after its last alarm, when it is over. */
  readonly over?: RegExp;
  /** The headline and the alarms of the live page. */
  readonly page: RegExp;
}

const SOON = { timeout: 40_000, interval: 200 };
let cluster: TroubledCluster;
let chromium: Chromium | undefined;
const restart = () => cluster.start("c");
const heal = () => cluster.cut("c", []);
const visit = (name: "a" | "c", path: string, browser = new Browser()) =>
  browser.get(`${cluster.app(name)}${path}`);

const KILLED = {
  id: "node-down",
  node: "c",
  begin: () => cluster.kill("c"),
  end: restart,
  logged: "SM_NODE_DOWN",
  over: /c is (back|connected again)/,
  page: /^Down: c\.[^]*c answers neither/,
} as const;

const SITUATIONS: readonly Situation[] = [
  { ...KILLED, name: "a node is killed" },
  { ...KILLED, name: "it dies a second time" },
  {
    name: "a node has another cookie secret",
    id: "cookie-secrets-differ",
    node: "c",
    begin: () => cluster.start("c", { cookieSecret: "quite another cookie secret" }),
    end: restart,
    logged: "SM_COOKIE_SECRETS_DIFFER",
    page: /^Alarms on c\.[^]*Set the same secret of meshSession/,
  },
  {
    name: "a cut outlasts goneAfterMs",
    id: "node-down",
    node: "c",
    begin: async () => {
      await cluster.cut("c", ["a", "b"]);
      await visit("a", "/count");
      await sleep(2 * GONE_AFTER_MS + 2_000);
    },
    end: heal,
    logged: "SM_NODE_DOWN",
    // If it reaches b first, the problem is a missing link for a moment.
    over: /c is (back|connected again)/,
    page: /^Down: c\.(?![^]*everywhere)/,
  },
  {
    name: "two nodes have no link, but both reach the third",
    id: "link-cut",
    node: "c",
    begin: () => cluster.cut("c", ["a"]),
    end: heal,
    logged: "SM_LINK_CUT",
    over: /c is connected again/,
    page: /^No direct link.*a – c/,
  },
  {
    name: "a running node has another secret",
    id: "node-refused",
    node: "c",
    begin: () => cluster.start("c", { secret: "ffeeddccbbaa99887766554433221100" }),
    end: restart,
    logged: "proof",
    page: /^Running, but refused: c\.[^`\n]*\n[^`\n]*Set the same secret on both[^`\n]*$/,
  },
  {
    name: "a disk is full",
    id: "storage-failing",
    node: "c",
    seenOn: "c",
    begin: () => cluster.start("c", { isDiskFull: true }),
    end: () => fetch(`${cluster.app("c")}/repair-disk`, { method: "POST" }),
    logged: "SM_STORAGE_FAILING",
    over: /Can write to the storage/,
    page: /^Alarms on c\.[^]*ENOSPC/,
  },
  {
    name: "a clock is five minutes ahead",
    id: "clock-off",
    node: "c",
    seenOn: "c",
    begin: () => cluster.start("c", { clockAheadMs: 300_000 }),
    end: restart,
    logged: "SM_CLOCK_OFF",
    page: /^Alarms on c\.[^]*5 min ahead/,
  },
  {
    name: "a limit is nearly full",
    id: "limit-near",
    node: "c",
    seenOn: "c",
    begin: async () => {
      const held = (await json<{ sessions: number }>(`${cluster.admin("a")}/status`)).sessions;
      for (let count = held; count < 9; count++) await visit("a", "/count");
      await cluster.start("c", { limits: { sessionsMax: 10 } });
    },
    end: restart,
    logged: "SM_LIMIT_NEAR",
    page: /^Alarms on c\.[^]*90 % of sessionsMax/,
  },
  {
    name: "a crash has lost a write",
    id: "stale-reads",
    node: "a",
    begin: async () => {
      const user = new Browser();
      await visit("a", "/count", user);
      await cluster.cut("c", ["a", "b"]);
      await visit("c", "/count", user);
      await restart();
      await heal();
      await untilHealthy();
      expect((await visit("a", "/read", user)).headers.get("session-mesh-stale")).toBe("1");
    },
    end: undefined,
    logged: "SM_STALE_READS",
    page: /^Alarms on a\.[^]*stale/,
  },
];

sharedSetup({
  start: async () => {
    cluster = await TroubledCluster.start();
    if (hasChromium) chromium = await launchChromium();
  },
  stop: () => Promise.all([cluster.stop(), chromium?.close()]),
});
beforeEach(untilHealthy, 60_000);

async function json<Body>(url: string): Promise<Body> {
  return (await (await fetch(url)).json()) as Body;
}

async function untilHealthy(): Promise<void> {
  await vi.waitFor(async () => {
    const report = await json<{ problems: []; members: { report?: object }[] }>(
      `${cluster.admin("a")}/cluster`,
    );
    expect(report.problems).toEqual([]);
    expect(report.members.filter((member) => member.report)).toHaveLength(3);
  }, SOON);
}

async function expectOnPage(pattern: RegExp): Promise<void> {
  // Without Chromium, its helper has said that the page is left out.
  const page = await chromium?.newPage({ viewport: { width: 1_440, height: 900 } });
  if (!page) return;
  whenOver(() => page.close());
  await page.goto(`${cluster.admin("a")}/visualizer/#live`);
  const text = async () => (await page.locator(".sentence, .alarms li").allInnerTexts()).join("\n");
  await expect.poll(text, SOON).toMatch(pattern);
  const lowestNode = `Math.max(...[...document.querySelectorAll(".node")].map((node) => node.getBoundingClientRect().bottom))`;
  const timeBar = await page.getByRole("navigation", { name: "Time" }).boundingBox();
  expect(await page.evaluate(lowestNode)).toBeLessThan(timeBar!.y);
  await page.close();
}

test(
  "status on the machine of a frozen or dead node says so, and forget ends the problem",
  { timeout: 120_000 },
  async () => {
    expect(await cluster.command("a", "forget", "c")).toMatchObject({
      code: 78,
      output: /is running/,
    });
    cluster.signal("c", "SIGSTOP");
    expect((await cluster.command("c", "status")).output).toMatch(/frozen.*SM_CLI_NODE_FROZEN/);
    await cluster.kill("c");
    expect((await cluster.command("c", "status")).output).toMatch(/killed.*SM_CLI_NODE_DEAD/);
    await sleep(2 * GONE_AFTER_MS + 2_000);
    // A node that starts later hears of the vanished one from its peer.
    await cluster.start("b");
    const blamed = async () =>
      (await json<{ problems?: Problem[] }>(`${cluster.admin("b")}/readyz`)).problems;
    await expect.poll(blamed, SOON).toMatchObject([{ id: "node-down", node: "c" }]);
    expect((await cluster.command("a", "status")).output).toMatch(/^c +missing \d/m);
    expect((await cluster.command("a", "forget", "c")).code).toBe(0);
    await expect
      .poll(async () => (await cluster.command("b", "status")).output, SOON)
      .toMatch(/^No problem found: 2 nodes/);
    expect(cluster.log("a")).toMatch(/c is no longer expected/);
    await restart();
  },
);

test.each(SITUATIONS)("$name: $id", { timeout: 120_000 }, async (situation) => {
  const { id, node, seenOn = "a" } = situation;
  const admin = cluster.admin(seenOn);
  const loggedBefore = seenOn === "a" ? cluster.log("a").length : 0;
  const log = (): string => cluster.log(seenOn).slice(loggedBefore);
  await situation.begin();

  const own = async () => (await json<{ problems?: Problem[] }>(`${admin}/readyz`)).problems;
  await expect.poll(own, SOON).toMatchObject([{ id, node, sinceMs: expect.any(Number) }]);
  await expect.poll(log, SOON).toContain(situation.logged);

  const { remedy } = (await own())![0]!;
  const status = await cluster.command("a", "status");
  expect(status.code, status.output).toBe(1);
  expect(status.output.split("\n")[0]).toContain(remedy);

  const doctor = await cluster.command("a", "doctor", "--config", cluster.configFile("a"));
  expect(doctor).toEqual({ code: 1, output: expect.stringContaining(remedy) });

  const metrics = await (await fetch(`${admin}/metrics`)).text();
  const raised = metrics.match(/^session_mesh_problems\S+(?= [1-9])/gm);
  expect(raised).toEqual([`session_mesh_problems{id="${id}"}`]);
  if (!missing("prometheus")) {
    expect(alertsFiredBy({ 'up{job="session-mesh"}': 1, [raised![0]]: 1 })).toEqual([alertOf(id)]);
  }
  await expectOnPage(situation.page);

  if (!situation.end) return;
  await situation.end();
  await untilHealthy();
  const sinceLastAlarm = (): string => log().slice(log().lastIndexOf(situation.logged));
  if (situation.over) await expect.poll(sinceLastAlarm, SOON).toMatch(situation.over);
});
