/** The kinds of trouble of machines that `init` and `join` have set up, in every view. */
import { closeSync, openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser as Chromium } from "playwright-core";
import { beforeEach, expect, test } from "vitest";
import { hasChromium, launchChromium } from "../../visualizer/browser/chromium.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import {
  expectInAllViews,
  expectOnPage,
  problemsOf,
  type Situation,
  SOON,
  untilHealthy,
} from "./situation-views.js";
import { GONE_AFTER_MS, type Name, TroubledCluster } from "./troubled-cluster.js";

let cluster: TroubledCluster;
let writeCount = 0;
let chromium: Chromium | undefined;
const restart = () => cluster.start("c");
const heal = () => cluster.cut("c", []);
const write = (name: Name, key = `cart${++writeCount}`) =>
  cluster.redis(name, "SET", key, "tea", "EX", "900");
const status = (name: Name, ...args: string[]) => cluster.command(name, "status", ...args);
const withConfig = (name: Name, verb: string, ...args: string[]) =>
  cluster.command(name, verb, "--config", cluster.configFile(name), ...args);

/** By then the protocol has given a silent member up, and has dropped it. */
const untilGivenUp = () => sleep(2 * GONE_AFTER_MS + 2_000);

const KILLED = {
  id: "node-down",
  node: "c",
  begin: () => cluster.kill("c"),
  end: restart,
  logged: "SM_NODE_DOWN",
  over: /c is (back|connected again)/,
  status: /^a has not reached c/,
} as const;

const SITUATIONS: readonly Situation[] = [
  { ...KILLED, name: "a machine is killed" },
  {
    ...KILLED,
    name: "it dies again, and stays dead for longer than goneAfterMs, with no seed that names it",
    begin: () => cluster.kill("c").then(untilGivenUp),
    status: /^c +missing \d/m,
  },
  {
    ...KILLED,
    name: "a cut outlasts goneAfterMs",
    begin: async () => {
      await cluster.cut("c", ["a", "b"]);
      await write("a");
      await untilGivenUp();
    },
    end: heal,
  },
  {
    name: "two machines have no link, but both reach the third",
    id: "link-cut",
    node: "c",
    begin: () => cluster.cut("c", ["a"]),
    end: heal,
    logged: "SM_LINK_CUT",
    over: /c is connected again/,
    status: /^c +no link/m,
  },
  {
    name: "a running machine has another secret",
    id: "node-refused",
    node: "c",
    begin: () => cluster.start("c", { secret: "ffeeddccbbaa99887766554433221100" }),
    end: restart,
    logged: "proof",
    status: /Set the same `secret` on both/,
  },
  {
    name: "it returns with another secret after it was given up",
    id: "node-refused",
    node: "c",
    begin: async () => {
      await cluster.kill("c").then(untilGivenUp);
      await cluster.start("c", { secret: "ffeeddccbbaa99887766554433221100" });
    },
    end: restart,
    logged: "proof",
    status: /^a refused c at(?![^]*forget)/,
  },
  {
    name: "a disk is full",
    id: "storage-failing",
    node: "c",
    seenOn: "c",
    begin: () => cluster.inject("c", { disk: "full" }).then(() => write("a")),
    end: () => cluster.inject("c", { disk: "well" }),
    logged: "SM_STORAGE_FAILING",
    over: /Can write to the storage/,
    status: /ENOSPC[^]*^c +disk fails/m,
  },
  {
    name: "a disk hangs",
    id: "storage-failing",
    node: "c",
    seenOn: "c",
    begin: async () => {
      await cluster.inject("c", { disk: "hung" });
      await write("a");
      await expect
        .poll(() => cluster.log("b"), SOON)
        .toMatch(/c reports that it is slow: its disk/);
    },
    end: () => cluster.inject("c", { disk: "well" }),
    logged: "SM_STORAGE_HANGS",
    over: /keeps up again/,
    status: /^a +up .*\nb +up .*\nc +disk fails/m,
  },
  {
    name: "a machine is starved",
    id: "node-starved",
    node: "c",
    seenOn: "c",
    begin: async () => {
      await cluster.inject("c", { isStarved: true });
      const named = [{ id: "peer-behind", node: "c" }];
      await expect.poll(() => problemsOf(cluster, "a"), SOON).toMatchObject(named);
    },
    end: restart,
    logged: "SM_NODE_STARVED",
    status: /^a +up .*\nb +up .*\nc +starved/m,
  },
  {
    name: "a clock is five minutes ahead",
    id: "clock-off",
    node: "c",
    seenOn: "c",
    begin: () => cluster.start("c", { clockAheadMs: 300_000 }),
    end: restart,
    logged: "SM_CLOCK_OFF",
    status: /^The clock of c is 5 min ahead/,
  },
  {
    name: "DNS fails for a seed",
    id: "seed-unreachable",
    node: expect.stringContaining("a.test"),
    seenOn: "c",
    begin: () => cluster.start("c", { seedHost: "a.test", isDnsDown: true }),
    end: () => cluster.inject("c", { isDnsDown: false }),
    logged: "SM_NAME_UNRESOLVED",
    status: /^c cannot dial .* cannot look up a.test \(EAI_AGAIN\)(?![^]*firewall)/,
  },
  {
    name: "one machine has a smaller heap",
    id: "limits-differ",
    node: "c",
    begin: () => cluster.start("c", { heapMiB: 128 }),
    end: restart,
    logged: "SM_LIMITS_DIFFER",
    status: /^The limit sessionsBytesMax is \d+ MiB on c, but/,
  },
  {
    name: "a limit is nearly full",
    id: "limit-near",
    node: "c",
    seenOn: "c",
    also: "limits-differ",
    begin: async () => {
      await cluster.start("c", { limits: { sessionsMax: 20 } });
      while ((await problemsOf(cluster, "c"))[0]?.id !== "limit-near") await write("c");
    },
    end: restart,
    logged: "SM_LIMIT_NEAR",
    status: /^c is at \d+ % of sessionsMax/,
  },
];

sharedSetup({
  start: async () => {
    cluster = await TroubledCluster.start("machines");
    if (hasChromium) chromium = await launchChromium();
  },
  stop: () => Promise.all([cluster.stop(), chromium?.close()]),
});
beforeEach(() => untilHealthy(cluster), 60_000);

test.each(SITUATIONS)(
  "$name: $id",
  retryIfBusy("a busy machine adds problems of its own"),
  (situation) => expectInAllViews(cluster, chromium, situation),
);

test("a machine is out of descriptors, and can say so only over the links that it has", async () => {
  await cluster.inject("c", { isOutOfFiles: true });
  await expect
    .poll(async () => (await status("a")).output, SOON)
    .toMatch(/^c is out of file descriptors[^]*\na +up .*\nb +up .*\nc +out of files/);
  expect((await status("c")).output).toContain("SM_CLI_NODE_FULL");
  expect(cluster.log("c")).toContain("SM_OUT_OF_FILES");
  await expectOnPage(cluster, chromium, "out of file descriptors");
  await cluster.inject("c", { isOutOfFiles: false });
});

test("a frozen machine is unknown, and never fine", async () => {
  expect((await cluster.command("a", "forget", "c")).output).toContain("c is running");
  cluster.program("c").child.kill("SIGSTOP");
  // A slow test machine may already have given it up.
  const output = expect.stringMatching(/^c +(unknown|out of reach|missing)/m);
  expect(await status("a")).toEqual({ code: 1, output });
  expect((await status("c")).output).toContain("SM_CLI_NODE_FROZEN");
  const { output: checks } = await withConfig("c", "doctor");
  expect(checks).toContain("SM_CLI_NODE_FROZEN");
  expect(checks).not.toMatch(/SM_PORT_IN_USE|advertise/);
  await cluster.kill("c");
  expect((await status("c")).output).toContain("SM_CLI_NODE_DEAD");
  expect((await cluster.command("c", "leave")).output).toContain("`session-mesh forget`");
  await restart();
});

test("a backup is restored after FLUSHALL, and restore says that the keys stay deleted", async () => {
  const backup = cluster.file("a", "sessions.backup");
  await write("a");
  expect((await cluster.command("a", "backup", backup)).output).toContain("also keep");
  await cluster.redis("a", "FLUSHALL");
  expect((await cluster.command("a", "restore", backup)).output).toMatch(
    /^Merged 0 sessions .*\nLeft out [1-9]\d* .*deleted since/,
  );
  expect(await cluster.redis("a", "DBSIZE")).toBe(0);
});

test("a restart fails for a damaged store, until refill has set that aside", async () => {
  await write("a", "kept");
  const loggedBefore = cluster.log("a").length;
  expect(await cluster.program("c").stop("SIGTERM")).toBe(0);
  const waiting = status("b", "--wait");
  const store = openSync(cluster.file("c", "data/sessions.mdb"), "r+");
  writeSync(store, Buffer.alloc(8_192));
  closeSync(store);
  // With this code, systemd does not try again.
  expect(await (await cluster.launch("c")).exited).toBe(78);
  expect(cluster.log("c")).toContain("session-mesh refill");
  expect(await withConfig("c", "doctor")).toEqual({
    code: 1,
    output: expect.stringMatching(/^1 check failed[^]*damaged.*session-mesh refill/),
  });
  expect(await status("a", "--wait", "1")).toEqual({
    code: 1,
    output: expect.stringMatching(/^c is restarting[^]*\nc +restarting \d/),
  });
  await expectOnPage(cluster, chromium, "c is restarting");
  expect(await problemsOf(cluster, "a")).toEqual([]);
  expect(cluster.log("a").slice(loggedBefore)).toBe("");

  expect((await withConfig("b", "refill")).output).toContain("SM_REFILL_RUNNING");
  expect((await withConfig("c", "refill")).code).toBe(0);
  expect(readdirSync(cluster.file("c", "data")).join()).toContain("aside-");
  expect((await withConfig("c", "doctor")).code).toBe(0);
  await restart();
  expect(await waiting).toEqual({ code: 0, output: expect.stringMatching(/^No problem found: 3/) });
  expect(String(await cluster.redis("c", "GET", "kept"))).toBe("tea");
});

test("forget and leave last when the others restart, also for the machine that is their seed", async () => {
  const expectWell = async (name: Name, headline: RegExp): Promise<void> =>
    expect(await status(name, "--wait", "40")).toEqual({
      code: 0,
      output: expect.stringMatching(headline),
    });
  const peersFile = () =>
    Object.keys(JSON.parse(readFileSync(cluster.file("b", "peers.json"), "utf8")));
  await cluster.kill("c");
  await expect.poll(async () => (await cluster.command("a", "forget", "c")).code, SOON).toBe(0);
  await expect.poll(peersFile, SOON).toHaveLength(1);
  await Promise.all([cluster.kill("a"), cluster.kill("b")]);
  await Promise.all([cluster.start("a"), cluster.start("b")]);
  await expectWell("b", /^No problem found: 2 nodes run and are connected. No Tomcat [^.]+.\n/);

  expect((await cluster.command("a", "leave")).output).toMatch(/^a has left the cluster/);
  expect(await cluster.program("a").exited).toBe(0);
  expect(await (await cluster.launch("a")).exited).toBe(78);
  expect(cluster.log("a")).toContain("SM_MACHINE_RETIRED");
  await cluster.start("b");
  await sleep(2_000);
  await expectWell("b", /^1 node runs alone/);
  expect((await withConfig("b", "doctor")).code).toBe(0);
  expect((await cluster.command("b", "leave")).code).toBe(1);
});
