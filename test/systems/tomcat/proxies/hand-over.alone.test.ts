/** P7 on a busy sticky site whose users click beside their own slow pages, with shipped settings. */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Crowd } from "../../../kit/crowd/crowd.js";
import { areSplit, ItemShopper } from "../../../kit/crowd/item-shopper.js";
import { Browser, MINUTES, READINESS_PATH, until } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import {
  missingProxy,
  restartProxy,
  startApache,
  startHaproxy,
} from "../../../kit/sites/proxies.js";
import { JAVA_21, missingFor } from "../../../kit/sites/tomcats.js";
import { type Machine, prepareMachines } from "./machines.js";

const noJava = existsSync(JAVA_21.command) ? undefined : "set JAVA21 to a `java` 21";
const missing = missingProxy ?? noJava ?? missingFor("10") ?? missingFor("11");
if (missing) process.stderr.write(`The hand-over on a busy site is not tested: ${missing}\n`);

const STEP = sectionOf(
  "docs/guides/TOMCAT-BY-HAND.md",
  "6. Configure Apache and the load balancer",
);
const BACKEND = blocksOf(STEP, "haproxy")[0]!;
const PROXY_PASS = blocksOf(STEP, "apache")[0]!;

const USERS = 60;
const SLOW_PAGE_MS = 3_000;

const CLICK_AFTER_MS = 1_200;

/** Lets new users shop while `deploy` runs. */
async function shopDuring(site: string, deploy: () => Promise<void>) {
  const users = Array.from({ length: USERS }, () => new ItemShopper(() => `${site}/shop`));
  for (const user of users) await user.ask("new");
  // How often a click ran on another Tomcat than the slow page beside it.
  let moves = 0;
  const crowd = new Crowd();
  crowd.add(USERS, async (index) => {
    const user = users[index]!;
    await sleep((index * SLOW_PAGE_MS) / USERS);
    await crowd.repeat(async () => {
      const click = sleep(CLICK_AFTER_MS).then(() => user.add());
      if (await areSplit(user.add(`after=${SLOW_PAGE_MS}`), click)) moves++;
    });
  });
  await deploy().finally(() => crowd.leave());
  const lost = (await Promise.all(users.map((user) => user.lost()))).flat().length;
  return { failed: crowd.faults.length, moves, lost };
}

async function untilBalanced(site: string): Promise<void> {
  const visit = async () => (await new Browser().post(`${site}/shop/show`)).headers.get("tomcat");
  const isBalanced = async () => new Set([await visit(), await visit()].filter(Boolean)).size === 2;
  await until("both Tomcats get visitors", isBalanced, MINUTES);
}

async function replaceWar(machine: Machine): Promise<void> {
  machine.copyWar(2, "shop", "carts");
  for (const status of [503, 200]) {
    const hasStatus = async () => (await machine.statusOf(READINESS_PATH)) === status;
    await until(`the readiness route answers ${status}`, hasStatus, MINUTES);
  }
}

test.skipIf(missing)(
  "a new WAR, a sidecar's restart and a stop lose no overlapping change, and a stop without turns does",
  { timeout: 10 * MINUTES },
  async () => {
    const [one, two] = await prepareMachines(["10", "11"], { isAlone: true });
    two.install({ isAlone: true, connector: 'useVirtualThreads="true"' });
    for (const each of [one, two]) each.copyWar(1, "shop", "carts");
    await Promise.all([one.start(), two.start(JAVA_21)]);
    const site = await startHaproxy(
      BACKEND.replace("10.0.0.5:80", `127.0.0.1:${one.ports.http}`).replace(
        "10.0.0.6:80",
        `127.0.0.1:${two.ports.http}`,
      ),
    );
    const expectNoLoss = async (deploy: () => Promise<void>): Promise<void> => {
      await untilBalanced(site);
      const { moves, ...faults } = await shopDuring(site, deploy);
      expect(faults).toEqual({ failed: 0, lost: 0 });
      expect(moves).toBeGreaterThan(0);
    };

    await expectNoLoss(() => replaceWar(two));
    await expectNoLoss(() => one.restartSidecar(two));
    await expectNoLoss(() => one.stop());
    const metrics = await (await fetch(`${two.sidecar.admin}/metrics`)).text();
    expect(metrics).toMatch(/application_hand_over_waits\{application="\/shop"\} [1-9]/);
    expect(metrics).toContain('application_hand_over_timeouts{application="/shop"} 0');

    one.install({ isAlone: true, manager: 'handOverMs="0"' });
    await one.start();
    await untilBalanced(site);
    expect((await shopDuring(site, () => one.stop())).lost).toBeGreaterThan(0);
  },
);

test.skipIf(missingProxy ?? missingFor("10"))(
  "the manual's restart of Apache fails no request, and loses no overlapping change",
  { timeout: 5 * MINUTES },
  async () => {
    const machines = await prepareMachines(["10", "10"], { isAlone: true });
    const apaches = await Promise.all(
      machines.map(async (machine) => {
        machine.copyWar(1, "shop", "carts");
        await machine.start();
        const lines = PROXY_PASS.replaceAll(":8080", `:${machine.ports.http}`);
        return startApache("proxy proxy_http", lines);
      }),
    );
    const [one, two] = apaches.map((url) => new URL(url).host);
    const site = await startHaproxy(
      BACKEND.replace("10.0.0.5:80", one!).replace("10.0.0.6:80", two!),
    );
    await untilBalanced(site);
    const { moves, ...faults } = await shopDuring(site, async () => {
      for (const [at, machine] of machines.entries()) {
        await machine.stop();
        await restartProxy(apaches[at]!);
        await machine.start();
        await untilBalanced(site);
      }
    });
    expect(faults).toEqual({ failed: 0, lost: 0 });
    expect(moves).toBeGreaterThan(0);
  },
);
