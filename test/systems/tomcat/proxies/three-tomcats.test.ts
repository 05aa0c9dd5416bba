/** The manual's HAProxy lines for three or more Tomcats keep a user's overlapping requests together. */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { areSplit, ItemShopper } from "../../../kit/crowd/item-shopper.js";
import { closedLater, packJar, tempFolder, until, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { startSidecar } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startHaproxy } from "../../../kit/sites/proxies.js";
import { ROOT } from "../../../kit/sources.js";
import { think } from "../../../kit/sites/thinking.js";
import { portOf } from "../cluster.js";
import { Machine, PATIENCE_MS } from "../deploy/machine.js";
import { missingFor, TomcatFactory } from "../../../kit/sites/tomcats.js";

const missing = missingProxy ?? missingFor("10");
if (missing) process.stderr.write(`Three Tomcats behind HAProxy are not tested: ${missing}\n`);

const [BACKEND = ""] = blocksOf(
  readFileSync(join(ROOT, "docs/guides/TOMCAT-BY-HAND.md"), "utf8"),
  "haproxy",
).filter((block) => block.includes("backend shop"));
const [TWO_LINES = "", FOR_2_4 = ""] = blocksOf(
  sectionOf("docs/guides/PROXIES.md", "Three or more Tomcats"),
  "haproxy",
);

const NAMES = ["one", "two", "three"] as const;
type Name = (typeof NAMES)[number];

/** A hash sends a third of them to the Tomcat that is away. */
const USERS = 12;

/** HAProxy takes a Tomcat out after two checks. */
const FALL_MS = 5_000;

class User extends ItemShopper {
  constructor(site: string) {
    super(() => `${site}/shop`);
  }

  /** The balancer's cookie names `tomcat` from the start. */
  static async on(site: string, tomcat: Name): Promise<User> {
    const user = new User(site);
    user.browser.cookies.set("shop-route", tomcat);
    expect(await user.arrive()).toBe(tomcat);
    return user;
  }

  /** Resolves to the Tomcat that answered. */
  async arrive(): Promise<string> {
    return basename(dirname((await this.ask("new")).headers.get("tomcat")!));
  }

  doubleClick(): Promise<boolean> {
    return areSplit(this.add("after=150"), this.add("after=150"));
  }

  doubleLogin(): Promise<boolean> {
    return areSplit(this.ask("login?before=150"), this.ask("show"));
  }
}

const usersOn = (sites: readonly string[], tomcat: Name, count = USERS): Promise<User[]> =>
  Promise.all(sites.flatMap((site) => Array.from({ length: count }, () => User.on(site, tomcat))));

async function expectWholeCarts(users: readonly User[]): Promise<void> {
  expect((await Promise.all(users.map((user) => user.lost()))).flat()).toEqual([]);
}

async function expectKeptTogether(users: readonly User[]): Promise<void> {
  const play = async (user: User, index: number): Promise<boolean[]> =>
    index % 2 === 0
      ? [await user.doubleClick(), await user.doubleLogin()]
      : [await user.doubleLogin(), await user.doubleClick()];
  expect((await Promise.all(users.map(play))).flat()).not.toContain(true);
  await expectWholeCarts(users);
}

async function untilRouted(sites: readonly string[], tomcat: Name, isIn: boolean): Promise<void> {
  for (const site of sites) {
    const look = async (): Promise<boolean> => {
      const init = { method: "HEAD", headers: { cookie: `shop-route=${tomcat}` } };
      const { headers } = await fetch(`${site}/shop/`, init);
      return headers.get("tomcat")?.endsWith(`/${tomcat}/tomcat`) === isIn;
    };
    await until(`${tomcat} is ${isIn ? "in" : "out of"} the balancer`, look, 90_000);
  }
}

/** Begins a request for which a deploy waits, and returns the function that ends it. */
function holdOpen({ url }: Machine): () => void {
  const headers = { "content-type": "application/x-www-form-urlencoded", "content-length": 3 };
  const held = request(`${url}/shop/new`, { method: "POST", headers }, (it) => it.resume());
  held.on("error", () => {}).write("a=");
  return () => void held.end("b");
}

async function deploy(machine: Machine, war: string): Promise<void> {
  expect(await machine.run("deploy", war, "--app", "/shop")).toMatch(/^exit 0/);
}

/** Returns the WARs of two releases. */
function buildCarts(folder: string): string[] {
  const factory = closedLater(new TomcatFactory("10"));
  const app = factory.compiledApp("carts");
  return ["1", "2"].map((release) => {
    writeFileSync(join(app, "release"), release);
    return packJar(app, join(folder, `${release}.war`));
  });
}

/** One after the other, because a start finds its sidecar through the environment. */
async function startMachines(folder: string, war: string): Promise<Record<Name, Machine>> {
  const [seeds, machines] = [[] as string[], {} as Record<Name, Machine>];
  for (const node of NAMES) {
    // Tomcat runs as another user, who must be able to enter it.
    mkdirSync(join(folder, node));
    vi.stubEnv("SESSION_MESH_CONTROL_DIR", join(folder, node, "control"));
    const sidecar = await startSidecar({ node, listen: { port: 0 }, seeds, ackDeadlineMs: 10_000 });
    whenOver(() => sidecar.stop());
    seeds.push(sidecar.mesh);
    machines[node] = new Machine(join(folder, node, "tomcat"));
    whenOver(() => machines[node].kill());
    await machines[node].start({ version: "10", sidecarPort: portOf(sidecar), war, page: "" });
  }
  return machines;
}

function backendOf(machines: Record<Name, Machine>): string {
  const serverOf = (line: string, name: Name): string =>
    line.replaceAll("one", name).replace("10.0.0.5:80", new URL(machines[name].url).host);
  return BACKEND.replace(/.*server two.*/, "").replace(/.*server one.*/, (line) =>
    NAMES.map((name) => serverOf(line, name)).join("\n"),
  );
}

test.skipIf(missing)(
  "three Tomcats keep a double click and a login together, through a deploy and a crash",
  { timeout: 3 * PATIENCE_MS },
  async () => {
    const folder = tempFolder();
    chmodSync(folder, 0o755);
    const [first, second] = buildCarts(folder) as [string, string];
    const machines = await startMachines(folder, first);
    const backend = backendOf(machines);
    const sites = [await startHaproxy(backend + TWO_LINES), await startHaproxy(backend + FOR_2_4)];
    const without = await startHaproxy(backend);
    const all = [...sites, without];
    for (const name of NAMES) await untilRouted(all, name, true);

    for (const site of sites) {
      const visits = Array.from({ length: USERS }, () => new User(site).arrive());
      expect(new Set(await Promise.all(visits)), "new visitors").toEqual(new Set(NAMES));
    }

    for (const name of NAMES) {
      const [idle, busy] = [await usersOn(sites, name), await usersOn(sites, name, 1)];
      const [control] = await usersOn([without], name, 1);
      const release = holdOpen(machines[name]);
      const end = new AbortController();
      const shop = async (user: User): Promise<void> => {
        for (; !end.signal.aborted; await think(200)) await user.add();
      };
      const meanwhile = async (): Promise<void> => {
        await untilRouted(all, name, false);
        await expectKeptTogether(idle);
        expect(await control!.doubleClick(), "split without the lines").toBe(true);
      };
      await Promise.all([
        deploy(machines[name], second).finally(() => end.abort()),
        meanwhile().finally(release),
        ...busy.map(shop),
      ]);
      await untilRouted(all, name, true);
      await expectWholeCarts([...idle, ...busy]);
    }

    // The first users come before the health checks have noticed the crash.
    const [early, late] = [await usersOn(sites, "two"), await usersOn(sites, "two")];
    machines.two.kill();
    await until("it is dead", async () => /ECONNREFUSED/.test(await machines.two.get("/")));
    await expectKeptTogether(early);
    await sleep(FALL_MS);
    await expectKeptTogether(late);
  },
);
