/** Sessions of a sticky site: their routes after a failover, and their adoption from Tomcat's file. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MINUTES } from "@session-mesh/rig";
import { describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { missingProxy } from "../../../kit/sites/proxies.js";
import { Browser } from "../browser.js";
import { missingFor, type TomcatVersion } from "../../../kit/sites/tomcats.js";
import { type Machine, prepareMachines } from "./machines.js";
import { PROXIES } from "./proxies.js";

const [CART, ORDER] = ["/shop/do/cart", "/shop/do/cart?order=book"];
const SAVED = "work/Catalina/localhost/shop/SESSIONS.ser";
const PLAIN = '<Context><Manager pathname="SESSIONS.ser" persistAuthentication="true"/></Context>';
const VERSIONS: TomcatVersion[] = IS_EXHAUSTIVE ? ["9", "10", "11"] : ["9"];

const missing = missingProxy ?? missingFor("9") ?? missingFor("11");
if (missing) process.stderr.write(`Routes and adoption are not tested: ${missing}\n`);

const countOf = async (user: Browser, { tomcat }: Machine): Promise<string> =>
  (await user.get(tomcat, CART)).text;

describe.skipIf(missing)("a sticky site", { timeout: 4 * MINUTES }, () => {
  test("lets mod_jk avoid a Tomcat without its sidecar, at the price that the guide names", async () => {
    const [line] = blocksOf(
      sectionOf("docs/guides/PROXIES.md", "mod_jk while a sidecar is down"),
      "properties",
    );
    const machines = await prepareMachines(["9", "10"]);
    await Promise.all(machines.map((each) => each.start()));
    const [first, second] = machines;
    const login = await fetch(`${first.tomcat.url}/shop/do/login`);
    const cookie = login.headers
      .getSetCookie()
      .map((each) => each.split(";")[0])
      .join("; ");
    const post = async (page: string, order: string, setting?: string): Promise<unknown[]> => {
      const url = `${await PROXIES.mod_jk(machines, true, setting?.trim())}/shop/do/${page}`;
      const { status, headers } = await fetch(url, {
        method: "POST",
        headers: { cookie },
        body: new URLSearchParams({ order }),
      });
      return [status, headers.get("user"), second.orders().filter((each) => each === order).length];
    };
    expect(await post("busy", "pen", line)).toEqual([503, null, 4]);
    await first.sidecar.stop("SIGKILL");
    expect(await post("cart", "ink")).toEqual([503, null, 0]);
    expect(await post("cart", "book", line)).toEqual([200, "ada", 1]);
  });

  test("keeps a user on one of three Tomcats after a failover, under the same id", async () => {
    const machines = await prepareMachines(["9", "10", "11"], { manager: 'rebindRoute="true"' });
    await Promise.all(machines.map((each) => each.start()));
    const [first, second] = machines;
    const before = new Browser();
    await before.get(first.tomcat, "/shop/do/login?order=book");
    const { id } = before;
    await first.tomcat.kill();
    let user = before;
    for (const start of [PROXIES.mod_jk, PROXIES.mod_proxy_http]) {
      const proxy = { ...first.tomcat, url: await start(machines, true) };
      const tomcats = new Set<unknown>();
      user = before.copy();
      for (let turn = 0; turn < 8; turn++) {
        const { text, headers } = await user.get(proxy, CART);
        expect([text, headers.get("session"), headers.get("user")]).toEqual(["1", id, "ada"]);
        tomcats.add(headers.get("tomcat"));
      }
      expect(tomcats.size).toBe(1);
    }
    await user.get(second.tomcat, "/shop/do/logout");
    expect(await countOf(before, second)).toBe("0");
  });

  test.each(VERSIONS)(
    "of Tomcat %s is adopted in a roll, never over what the cluster knows",
    async (version) => {
      const [one, two] = await prepareMachines([version, version]);
      one.write("conf/context.xml", PLAIN);
      await one.start();
      const [buyer, leaver] = [new Browser(), new Browser()];
      await buyer.get(one.tomcat, "/shop/do/login?order=book");
      await leaver.get(one.tomcat, ORDER);
      await one.stop();
      // As after replication, the other Tomcat has the same ids, and gets one of its own.
      two.write(SAVED, readFileSync(join(one.base, SAVED)));
      two.write("conf/context.xml", PLAIN);
      one.install();
      await Promise.all([one.start(), two.start()]);
      const late = new Browser();
      await late.get(two.tomcat, ORDER);
      const { text, headers } = await buyer.get(one.tomcat, ORDER);
      expect([text, headers.get("user"), headers.get("idle")], one.tomcat.log()).toEqual([
        "2",
        "ada",
        "1800",
      ]);
      await leaver.get(one.tomcat, "/shop/do/logout");
      expect(existsSync(join(one.base, SAVED))).toBe(false);

      await two.stop();
      two.install();
      await two.start();
      const counts = [countOf(buyer, two), countOf(leaver, two), countOf(late, one)];
      expect(await Promise.all(counts)).toEqual(["2", "0", "1"]);
    },
  );

  // It waits for an idle time that must outlast a restart on a busy machine.
  test("is adopted with the idle time that was left", async () => {
    const [machine] = await prepareMachines(["10"]);
    machine.write("conf/context.xml", PLAIN);
    await machine.start();
    const [active, idle] = [new Browser(), new Browser()];
    for (const user of [active, idle]) {
      for (const path of [ORDER, "/shop/do/idle?45"]) await user.get(machine.tomcat, path);
    }
    const over = sleep(52_000);
    await Promise.all([machine.stop(), sleep(15_000)]);
    machine.install();
    await machine.start();
    expect(await countOf(active, machine)).toBe("1");
    await over;
    expect([await countOf(active, machine), await countOf(idle, machine)]).toEqual(["1", "0"]);
  });
});
