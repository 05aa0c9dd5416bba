/** No request fails or runs twice behind the proxies that sites have. All stand before one pair. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { Browser, MINUTES, until, whenOver } from "../../../kit/index.js";
import { missingProxy } from "../../../kit/sites/proxies.js";
import { missingFor, type Release } from "../../../kit/sites/tomcats.js";
import { type Machine, prepareMachines } from "./machines.js";
import { PROXIES } from "./proxies.js";

const THINKING_MS = 250;

const missing = missingProxy ?? missingFor("9") ?? missingFor("11");
if (missing) process.stderr.write(`Deploys behind proxies are not tested: ${missing}\n`);

/** Two users for each proxy, who order and look at their cart in turn. */
class Shoppers {
  readonly faults: string[] = [];
  count = 0;
  readonly #proxies: readonly (readonly [name: string, url: string])[];
  readonly #loops: Promise<void>[];
  #isOver = false;

  constructor(proxies: readonly (readonly [string, string])[]) {
    this.#proxies = proxies;
    this.#loops = [...proxies, ...proxies].map(([name, url]) => this.#shop(name, url));
  }

  async untilMore(): Promise<void> {
    const count = this.count + 64;
    await until("users have shopped", () => this.count >= count, MINUTES);
  }

  /** Two through each proxy, so that both Tomcats get some. */
  orderSlowly(): Promise<unknown> {
    const all = [...this.#proxies, ...this.#proxies];
    return Promise.all(
      all.map(([name, url]) =>
        this.#ask(name, new Browser(), `${url}/shop/do/slow`, { count: 1, isOrder: true }),
      ),
    );
  }

  async leave(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #shop(name: string, url: string): Promise<void> {
    const browser = new Browser();
    for (let count = 0, isOrder = true; !this.#isOver; isOrder = !isOrder) {
      const wanted = { count: count + Number(isOrder), isOrder };
      count = (await this.#ask(name, browser, `${url}/shop/do/cart`, wanted)) ?? count;
      await sleep(2 * THINKING_MS * Math.random());
    }
  }

  async #ask(
    name: string,
    browser: Browser,
    url: string,
    { count, isOrder }: { count: number; isOrder: boolean },
  ): Promise<number | undefined> {
    const post = isOrder && {
      method: "POST",
      body: new URLSearchParams({ order: `${name} ${randomUUID()}` }),
    };
    const { status, text } = await browser
      .get(url, { ...post, headers: { connection: "close" } })
      .catch((error: unknown) => ({ status: 0, text: String(error) }));
    this.count += 1;
    if (status !== 200 || text !== String(count)) {
      this.faults.push(`${name}: ${status} ${text.slice(0, 20)} in place of ${count}`);
    }
    return status === 200 ? Number(text) : undefined;
  }
}

type Step = (machine: Machine, shoppers: Shoppers, peer: Machine) => Promise<void>;

/** Runs `begin` while orders run that need three more seconds. */
async function underSlowOrders(
  machine: Machine,
  shoppers: Shoppers,
  begin: () => unknown,
): Promise<void> {
  machine.write("slow");
  const slow = shoppers.orderSlowly();
  await shoppers.untilMore();
  await Promise.all([begin(), slow, sleep(3_000).then(() => machine.remove("slow"))]);
}

const STEPS: Record<string, Step> = {
  "a sidecar's restart": (machine, _, peer) => machine.restartSidecar(peer),
  "a new WAR": async (machine, shoppers) => {
    await underSlowOrders(machine, shoppers, () => machine.copyWar(2));
    await machine.untilLogged("starting release 2");
  },
  "a restart": async (machine, shoppers) => {
    await underSlowOrders(machine, shoppers, () => machine.stop());
    expect(machine.tomcat.log()).not.toMatch(/SEVERE|SM_TOMCAT/);
    await machine.start();
  },
  "a restart of both, as in a reboot": async (machine, _, peer) => {
    await machine.stop();
    await machine.restartSidecar(peer);
    await machine.start();
  },
};

const PAIRS: [Release, Release][] = IS_EXHAUSTIVE
  ? [
      ["9", "11"],
      ["10", "10"],
    ]
  : [["9", "11"]];

describe.skipIf(missing)("behind proxies without health checks", { timeout: 7 * MINUTES }, () => {
  test.each(PAIRS)(
    "a roll of Tomcat %s and %s fails no request, and repeats no order",
    async (first, second) => {
      const machines = await prepareMachines([first, second], {
        manager: 'rebindRoute="true"',
        isAlone: true,
      });
      const [one, two] = machines;
      // While /shop is away, Tomcat maps its requests to the root application, or to none.
      one.copyWar(1, "ROOT");
      await Promise.all(machines.map((each) => each.start()));
      const proxies = Object.entries(PROXIES).flatMap(([name, start]) =>
        [true, false].map(
          async (isSticky) =>
            [isSticky ? `sticky ${name}` : name, await start(machines, isSticky)] as const,
        ),
      );
      const shoppers = new Shoppers(await Promise.all(proxies));
      whenOver(() => shoppers.leave());
      await shoppers.untilMore();
      for (const [name, step] of Object.entries(STEPS)) {
        const before = shoppers.count;
        await step(one, shoppers, two);
        await step(two, shoppers, one);
        await shoppers.untilMore();
        process.stderr.write(
          `${name}: ${shoppers.faults.length} of ${shoppers.count - before} requests failed\n`,
        );
        expect.soft(shoppers.faults.splice(0), name).toEqual([]);
      }
      await shoppers.leave();
      const orders = machines.flatMap((each) => each.orders());
      expect(orders.filter((order, index) => orders.indexOf(order) !== index)).toEqual([]);
      expect(shoppers.faults).toEqual([]);
    },
  );
});
