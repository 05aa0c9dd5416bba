/** No request fails or runs twice behind the proxies that sites have. All stand before one pair. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Cart } from "../../../kit/crowd/cart.js";
import { Crowd } from "../../../kit/crowd/crowd.js";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { MINUTES, whenOver } from "../../../kit/index.js";
import { missingProxy } from "../../../kit/sites/proxies.js";
import { missingFor, type TomcatVersion } from "../../../kit/sites/tomcats.js";
import { type Machine, prepareMachines } from "./machines.js";
import { PROXIES } from "./proxies.js";

const THINKING_MS = 250;

const missing = missingProxy ?? missingFor("9") ?? missingFor("11");
if (missing) process.stderr.write(`Deploys behind proxies are not tested: ${missing}\n`);

/** Two users for each proxy, who order and look at their cart. */
class Shoppers extends Crowd {
  readonly #proxies: readonly (readonly [name: string, url: string])[];

  constructor(proxies: readonly (readonly [string, string])[]) {
    super({ closesConnections: true });
    this.#proxies = [...proxies, ...proxies];
    for (const [name, url] of this.#proxies) {
      // The proxy's name shows in a fault.
      const cart = new Cart(this, `${url}/shop/do/cart#${name}`);
      const pause = () => sleep(2 * THINKING_MS * Math.random());
      const visit = () =>
        cart
          .add(orderAt(name))
          .then(pause)
          .then(() => cart.look())
          .then(pause);
      this.add(1, () => this.repeat(visit));
    }
  }

  /** Two through each proxy, so that both Tomcats get some. */
  orderSlowly(): Promise<unknown> {
    const orders = this.#proxies.map(([name, url]) =>
      new Cart(this, `${url}/shop/do/slow#${name}`).add(orderAt(name)),
    );
    return Promise.all(orders);
  }
}

function orderAt(proxy: string): RequestInit {
  return { method: "POST", body: new URLSearchParams({ order: `${proxy} ${randomUUID()}` }) };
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
  await shoppers.untilMore(64);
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

const PAIRS: [TomcatVersion, TomcatVersion][] = IS_EXHAUSTIVE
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
      await shoppers.untilMore(64);
      for (const [name, step] of Object.entries(STEPS)) {
        await step(one, shoppers, two);
        await step(two, shoppers, one);
        await shoppers.untilMore(64);
        process.stderr.write(`${name}: `);
        expect.soft(shoppers.takeFaults(), name).toEqual([]);
      }
      await shoppers.leave();
      const orders = machines.flatMap((each) => each.orders());
      expect(orders.filter((order, index) => orders.indexOf(order) !== index)).toEqual([]);
      expect(shoppers.faults).toEqual([]);
    },
  );
});
