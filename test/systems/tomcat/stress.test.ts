/**
 * Users send bursts of parallel requests to two Tomcats, which lock, change in place, flush, go
 * asynchronous and log out. The seed decides the requests, and the machine their interleaving.
 */
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createPrng, type Prng } from "@session-mesh/core";
import type { Sidecar } from "../../kit/sidecars/sidecars.js";
import { FUZZ_SEED } from "../../kit/fuzz/seeds.js";
import { Browser } from "./browser.js";
import { meshManager, startTwoSidecars } from "./differential/mesh-site.js";
import { text } from "./differential/scenario.js";
import { type Site, startDeltaSite, startTomcat } from "./differential/site.js";
import { JAVA_21, missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

const RUN_MS = 1_000 * Number(process.env["TOMCAT_STRESS_SECONDS"] ?? 60);
const START_DEADLINE_MS = 600_000;
const HANG_MS = 45_000;
const USERS = 4;
const BURST = 6;
const KINDS = ["vector", "synchronized", "concurrent", "plain", "guarded", "copied", "nested"];
const OPTIONS = ["set", "flush", "async", "slow"];

/** The servlet specification prescribes it, so it does not matter whether the control met it. */
const AFTER_LOGOUT = "beside a logout: threw java.lang.IllegalStateException";

class Run {
  readonly errors = new Set<string>();
  readonly lost: string[] = [];
  readonly hung: string[] = [];
  acknowledged = 0;
  logouts = 0;
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  async play(ms: number): Promise<this> {
    const endMs = performance.now() + ms;
    const users = Array.from({ length: USERS }, async (_, user) => {
      const random = createPrng(FUZZ_SEED * USERS + user);
      while (performance.now() < endMs && this.hung.length === 0) await this.#session(random);
    });
    await Promise.all(users);
    return this;
  }

  async #session(random: Prng): Promise<void> {
    const user = new Browser();
    const written = new Map<string, string[]>();
    await this.#ask(user, random.range(0, 2), "begin");
    const bursts = random.range(2, 8);
    for (let burst = 0; burst < bursts && this.hung.length === 0; burst++) {
      const adds = planBurst(random, burst).map(async ({ at, name, item, path }) => {
        if ((await this.#ask(user, at, path)) !== "ok") return;
        this.acknowledged++;
        written.set(name, [...(written.get(name) ?? []), item]);
        await this.#check(user, 1 - at, name, [...(written.get(name) ?? [])]);
      });
      await Promise.all(adds);
    }
    for (const [name, items] of written) await this.#check(user, random.range(0, 2), name, items);
    await this.#logOut(user, random, bursts);
  }

  async #logOut(user: Browser, random: Prng, burst: number): Promise<void> {
    const requests = [{ at: random.range(0, 2), path: "logout" }, ...planBurst(random, burst)];
    const [answer] = await Promise.all(
      requests.map(({ at, path }) => this.#ask(user.copy(), at, path, "beside a logout: ")),
    );
    if (answer !== "ok") return;
    this.logouts++;
    for (const at of [0, 1]) {
      const after = await this.#ask(user, at, "read?name=vector0", "beside a logout: ");
      if (after !== "no session") this.lost.push(`a logout: Tomcat ${at} says "${after}"`);
    }
  }

  async #check(user: Browser, at: number, name: string, items: string[]): Promise<void> {
    const there = (await this.#ask(user, at, `read?name=${name}`)).split(" ");
    const lacking = items.filter((item) => !there.includes(item));
    if (lacking.length > 0) this.lost.push(`${name} lacks ${lacking.join(" ")} on Tomcat ${at}`);
  }

  async #ask(user: Browser, at: number, path: string, when = ""): Promise<string> {
    const waiting = new AbortController();
    const answer = await Promise.race([
      text(user, this.#site[at] as Tomcat, `/stress/${path}`).catch(String),
      pause(HANG_MS, "hangs", waiting),
    ]);
    waiting.abort();
    if (answer === "hangs") this.hung.push(`${path} on Tomcat ${at}`);
    else if (!/^(ok$|has |no session$)/.test(answer)) this.errors.add(when + answer);
    return answer;
  }
}

/**
 * Of two concurrent changes of one attribute on two Tomcats, one is lost (M2). So in one burst only
 * one Tomcat changes a collection, and in the next one the other. Both get and read all of them.
 */
function planBurst(random: Prng, burst: number) {
  const kinds = [random.pick(KINDS), random.pick(KINDS)];
  return Array.from({ length: BURST }, (_, index) => {
    const at = random.range(0, 2);
    const name = `${random.pick(kinds)}${(at + burst) % 2}`;
    const also = `${random.pick(kinds)}${random.range(0, 2)}`;
    const options = OPTIONS.filter(() => random.chance(0.5)).join();
    const item = `${burst}.${index}:${options}`;
    return {
      at,
      name,
      item,
      path: `add?name=${name}&item=${item}&also=${also}&options=${options}`,
    };
  });
}

async function threadsOf({ child }: Tomcat): Promise<string> {
  let dump = "";
  child.stdout?.on("data", (chunk) => (dump += String(chunk)));
  child.kill("SIGQUIT");
  await pause(3_000);
  return dump;
}

const missing = missingFor("10");
if (missing !== undefined) process.stderr.write(`The stress run is left out: ${missing}\n`);
const hasJava21 = existsSync(JAVA_21.command);
if (!hasJava21) process.stderr.write("Virtual threads are left out: set JAVA21 to a `java` 21\n");

describe.skipIf(missing !== undefined)("parallel requests on two Tomcats", () => {
  let factory: TomcatFactory;
  let sidecars: Sidecar[] = [];
  let control: Run;

  beforeAll(async () => {
    factory = new TomcatFactory("10");
    const delta = await startDeltaSite(factory);
    control = await new Run(delta).play(RUN_MS / 4);
    await Promise.all(delta.map((each) => each.kill()));
    sidecars = await startTwoSidecars({ ackDeadlineMs: 5_000 });
  }, START_DEADLINE_MS + RUN_MS);
  afterAll(async () => {
    await factory.close();
    await Promise.all(sidecars.map((each) => each.stop()));
  });

  const name = `P1, P3: seed ${FUZZ_SEED} has no hang, no new exception and no lost write`;
  const options = { timeout: RUN_MS + START_DEADLINE_MS, retry: 0 };
  test(name, options, () => stress(RUN_MS, { isVirtual: false }));
  test.skipIf(!hasJava21)(`${name} on virtual threads`, options, () =>
    stress(RUN_MS / 2, { isVirtual: true }),
  );

  async function stress(ms: number, threads: { isVirtual: boolean }): Promise<void> {
    const start = (at: number) =>
      startTomcat(factory, meshManager(sidecars[at] as Sidecar), threads);
    const mesh = await Promise.all([start(0), start(1)]);
    const run = await new Run(mesh).play(ms);
    const dumps = run.hung.length > 0 ? await Promise.all(mesh.map(threadsOf)) : [];
    await Promise.all(mesh.map((each) => each.kill()));
    expect(mesh[0].log()).not.toContain("failed to set property [useVirtualThreads]");
    expect(run.hung, dumps.join("\n")).toEqual([]);
    const errors = [...run.errors].filter(
      (each) => each !== AFTER_LOGOUT && !control.errors.has(each),
    );
    const logs = mesh.map((each) => each.log().split("Server startup in")[1]).join("\n");
    const faults = [...errors, ...run.lost];
    // CI's summary has only the start of the message.
    expect(faults, [...faults, logs].join("\n")).toEqual([]);
    expect(logs).not.toContain("SEVERE");
    expect(Math.min(run.logouts, control.logouts)).toBeGreaterThan(0);
    // DeltaManager does not replicate changes in place, so the check must find losses there.
    expect(control.lost).not.toEqual([]);
    process.stderr.write(`${run.acknowledged} writes and ${run.logouts} logouts were checked\n`);
  }
});
