/** The kinds of trouble that only apps with the library have, in every view. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser as Chromium } from "playwright-core";
import { beforeEach, expect, test, vi } from "vitest";
import { hasChromium, launchChromium } from "../../visualizer/browser/chromium.js";
import { Browser } from "../../../kit/index.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import {
  expectInAllViews,
  problemsOf,
  type Situation,
  SOON,
  untilHealthy,
} from "./situation-views.js";
import { GONE_AFTER_MS, type Name, TroubledCluster } from "./troubled-cluster.js";

vi.setConfig({ testTimeout: 120_000 });

let cluster: TroubledCluster;
let chromium: Chromium | undefined;
const restart = () => cluster.start("c");
const visit = (name: Name, path: string, user: Browser) => user.get(`${cluster.app(name)}${path}`);

const SITUATIONS: readonly Situation[] = [
  {
    name: "a node has another cookie secret",
    id: "cookie-secrets-differ",
    node: "c",
    begin: () => cluster.start("c", { cookieSecret: "quite another cookie secret" }),
    end: restart,
    logged: "SM_COOKIE_SECRETS_DIFFER",
    status: /^c knows no cookie secret of a/,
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
      await cluster.cut("c", []);
      await untilHealthy(cluster);
      expect((await visit("a", "/read", user)).headers.get("session-mesh-stale")).toBe("1");
    },
    end: undefined,
    logged: "SM_STALE_READS",
    status: /^a has recently marked/,
  },
];

sharedSetup({
  start: async () => {
    cluster = await TroubledCluster.start("apps");
    if (hasChromium) chromium = await launchChromium();
  },
  stop: () => Promise.all([cluster.stop(), chromium?.close()]),
});
beforeEach(() => untilHealthy(cluster), 60_000);

test("a dead node that the seeds name stays a problem until it is forgotten", async () => {
  expect((await cluster.command("c", "leave")).output).toContain("SM_CLI_LEAVE_NO_MACHINE");
  await cluster.kill("c");
  await sleep(2 * GONE_AFTER_MS + 2_000);
  // A node that starts later hears of it from its peer.
  await cluster.start("b");
  const blamed = [{ id: "node-down", node: "c" }];
  await expect.poll(() => problemsOf(cluster, "b"), SOON).toMatchObject(blamed);
  expect((await cluster.command("a", "status")).output).toMatch(/^c +missing \d/m);
  expect((await cluster.command("a", "forget", "c")).code).toBe(0);
  const { output } = await cluster.command("b", "status", "--wait", "40");
  expect(output).toMatch(/^No problem found: 2 nodes/);
  expect(cluster.log("a")).toMatch(/c is no longer expected/);
  await restart();
});

test.each(SITUATIONS)(
  "$name: $id",
  retryIfBusy("a busy machine adds problems of its own"),
  (situation) => expectInAllViews(cluster, chromium, situation),
);
