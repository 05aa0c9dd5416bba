/** Our lines for HAProxy and nginx keep users on one Tomcat, and their carts whole. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Browser, MINUTES, runNode, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, serveNginx, startHaproxy } from "../../../kit/sites/proxies.js";
import { ROOT } from "../../../kit/sources.js";
import { missingFor } from "../../../kit/sites/tomcats.js";
import { type Machine, prepareMachines } from "./machines.js";

const missing = missingProxy ?? missingFor("9") ?? missingFor("11");
if (missing) process.stderr.write(`Stickiness is not tested: ${missing}\n`);

const [BACKEND = ""] = blocksOf(
  sectionOf("docs/guides/TOMCAT-BY-HAND.md", "6. Configure Apache and the load balancer"),
  "haproxy",
);

/** HAProxy takes a Tomcat back after two checks. */
const RISE_MS = 5_000;

/** Short enough that each session is renewed several times. */
const IDLE_SECONDS = 40;

function backendOf(machines: readonly Machine[]): string {
  return BACKEND.replace(/.*server two.*/, "").replace(/.*server one.*/, (line) =>
    machines
      .map(({ route, ports }) =>
        line.replaceAll("one", route).replace("10.0.0.5:80", `127.0.0.1:${ports.http}`),
      )
      .join("\n"),
  );
}

function startShippedNginx(machines: readonly Machine[]): Promise<string> {
  return serveNginx((address) =>
    readFileSync(join(ROOT, "deploy/nginx.conf"), "utf8")
      .replace(/machine-(\d):8080/g, (_, at) => `127.0.0.1:${machines[at - 1]!.ports.http}`)
      .replace("listen 8080", `listen ${address}`),
  );
}

/** Each user logs in, and then adds two items on pages that overlap. */
async function doubleClicks(site: string): Promise<{ lost: number; moved: number }> {
  const counts = { lost: 0, moved: 0 };
  for (let users = 0; users < 8; users++) {
    const [user, tomcats] = [new Browser(), new Set()];
    const ask = async (path: string): Promise<string> => {
      const { headers, text } = await user.post(`${site}/shop/${path}`);
      tomcats.add(headers.get("tomcat"));
      return text;
    };
    await ask("new");
    await ask("login");
    await Promise.all([ask("add?item=a&after=500"), sleep(100).then(() => ask("add?item=b"))]);
    counts.lost += Number((await ask("show")).length < "a b".length);
    counts.moved += Number(tomcats.size > 1);
  }
  return counts;
}

/** Resolves with the items that were acknowledged and then missing. */
async function shop(site: string, over: AbortSignal, mayCrash: () => boolean): Promise<string[]> {
  const [user, added] = [new Browser(), [] as string[]];
  await user.post(`${site}/shop/new?idle=${IDLE_SECONDS}`);
  for (let click = 1; !over.aborted; click++) {
    const page = click % 20 === 0 && !mayCrash() ? "login" : "add";
    try {
      const { status } = await user.post(`${site}/shop/${page}?item=${click}&after=20`);
      if (status === 200) added.push(String(click));
      await user.get(`${site}/shop/show`);
    } catch (error) {
      if (!mayCrash()) throw error;
    }
    await sleep(300);
  }
  expect(added.length).toBeGreaterThan(20);
  const shown = (await user.get(`${site}/shop/show`)).text.split(" ");
  return added.filter((item) => !shown.includes(item));
}

async function statusOf({ sidecar }: Machine): Promise<string> {
  const program = runNode([...BUILT, "status", sidecar.admin!]);
  return `${await program.exited} ${program.stdout}`;
}

test.skipIf(missing)(
  "three Tomcats lose no item and give no hint while their users are sticky",
  { timeout: 12 * MINUTES },
  async () => {
    const machines = await prepareMachines(["9", "10", "11"]);
    const [one, two] = machines;
    const logs: (() => string)[] = [];
    const start = async (machine: Machine): Promise<void> => {
      await machine.start();
      logs.push(machine.tomcat.log);
    };
    for (const each of machines) each.copyWar(1, "shop", "carts");
    await Promise.all(machines.map(start));
    const sites = [await startHaproxy(backendOf(machines)), await startShippedNginx(machines)];
    for (const site of sites) expect(await doubleClicks(site)).toEqual({ lost: 0, moved: 0 });

    const over = new AbortController();
    whenOver(() => over.abort());
    // A login that a crash cuts off takes the session's new id with it.
    let hasCrashed = false;
    const users = [...sites, ...sites, ...sites].map((site) =>
      shop(site, over.signal, () => !hasCrashed),
    );
    await sleep(RISE_MS);
    await one.tomcat.kill();
    await start(one);
    hasCrashed = true;
    for (const each of machines) await each.restartSidecar(each === one ? two : one);
    for (const each of machines) {
      await sleep(RISE_MS);
      await each.stop();
      await start(each);
    }
    await sleep(RISE_MS);
    over.abort();
    expect((await Promise.all(users)).flat()).toEqual([]);
    expect(logs.map((log) => log()).join("")).not.toContain("SM_TOMCAT_OVERLAP");
    expect(await statusOf(one)).toMatch(/^\/shop .* serving(?![^]*changed these objects)/m);

    // Without the cookie, users move, and the Tomcats take turns.
    const notSticky = await startHaproxy(backendOf(machines).replaceAll(/ cookie .*/g, ""));
    const { lost, moved } = await doubleClicks(notSticky);
    expect(moved).toBeGreaterThan(0);
    expect(lost).toBe(0);
  },
);
