/** P1: a response is not complete before a change in place is saved, however its page flushes. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { Browser, MINUTES } from "../../../kit/index.js";
import { missingProxy } from "../../../kit/sites/proxies.js";
import { JAVA_21, missingFor } from "../../../kit/sites/tomcats.js";
import { prepareMachines } from "./machines.js";
import { PROXIES } from "./proxies.js";

const noJava = existsSync(JAVA_21.command) ? undefined : "set JAVA21 to a `java` 21";
const missing = missingProxy ?? missingFor("9") ?? missingFor("11") ?? noJava;
if (missing) process.stderr.write(`Flushes behind Apache are not tested: ${missing}\n`);

const PAGES = [
  "write-flush-change-flush",
  "write-flush-change-flush-close",
  "big-change-flush-close",
  "length-write-write-change-flush",
  "length-write-flush-change-flush-write-flush",
];

test.skipIf(missing)(
  "the next Tomcat has the change: on 9, 10.1, and 11 with virtual threads, behind each proxy",
  { timeout: 6 * MINUTES },
  async () => {
    const machines = await prepareMachines(["9", "10", "11"]);
    const virtual = machines[2];
    virtual.install({ connector: 'useVirtualThreads="true"' });
    for (const each of machines) each.copyWar(1, "shop", "flushes");
    await Promise.all(machines.map((each) => each.start(each === virtual ? JAVA_21 : undefined)));
    expect((await new Browser().get(`${virtual.tomcat.url}/shop/thread`)).text).toMatch(/^Virtual/);

    for (const [at, machine] of machines.entries()) {
      const next = machines.at(at - 1)!.tomcat.url;
      for (const [name, start] of Object.entries(PROXIES)) {
        const site = await start([machine], false);
        const counts = PAGES.map(async (page) => {
          const user = new Browser();
          for (const url of [site, next]) await user.get(`${url}/shop/write`);
          await user.get(`${site}/shop/${page}`);
          return (await user.get(`${next}/shop/write`)).text;
        });
        expect.soft(await Promise.all(counts), `${name}, ${at}`).toEqual(PAGES.map(() => "1"));
        const spoiled = await new Browser().get(`${site}/shop/spoil-big`);
        expect.soft(spoiled.status, `a large page that cannot be saved: ${name}, ${at}`).toBe(500);
      }
    }
  },
);
