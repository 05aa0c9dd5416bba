/** `session-mesh deploy` judges a release by its users: real Tomcats behind the guide's HAProxy. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { Browser, Program, runNode, tempFolder } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startHaproxy } from "../../../kit/sites/proxies.js";
import { writeTools } from "../../../kit/sites/shipped-scripts.js";
import { answerOf, type Machine, PATIENCE_MS } from "./machine.js";
import { missing, shareSite } from "./site.js";

const [BACKEND = ""] = blocksOf(
  sectionOf("docs/guides/TOMCAT-BY-HAND.md", "6. Configure Apache and the load balancer"),
  "haproxy",
);

/** Starts HAProxy and eight users who click on their cart, until the test ends. */
async function openShop(machines: readonly Machine[], backend = BACKEND) {
  const hosts = machines.map(({ url }) => new URL(url).host);
  const servers = hosts.map((host, at) => `  server s${at} ${host} cookie s${at}\n`);
  const url = await startHaproxy(backend.replace(/ *server one[^]*/, servers.join("")));
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const click = async (path: string, user?: Browser, note?: (answer: string) => void) => {
    for (; !end.signal.aborted; await sleep(500)) {
      const answer = await answerOf(user ? user.fetch(url + path) : fetch(url + path));
      note?.(answer);
    }
  };
  const logIn = async (): Promise<Browser> => {
    const user = new Browser();
    expect(await answerOf(user.fetch(`${url}/shop/put?Method`))).toBe("200 done");
    return user;
  };
  const failures: { status: string; atMs: number }[] = [];
  for (let count = 0; count < 8; count++) {
    void click("/shop/cart", await logIn(), (answer) => {
      if (answer !== "200 true") failures.push({ status: answer.slice(0, 3), atMs: Date.now() });
    });
  }
  // Health checks count as regular after five.
  await sleep(10_000);

  const cwd = tempFolder();
  const baseOf = machines.map(({ base }, at) => `${hosts[at]}) BASE=${base} ;;`).join(" ");
  for (const host of hosts) mkdirSync(join(cwd, host));
  const far = writeTools(join(cwd, "far"), {
    "session-mesh": `exec '${process.execPath}' ${BUILT.join(" ")} "$@" --tomcat "$BASE"`,
  });
  const PATH = writeTools(join(cwd, "tools"), {
    scp: 'cp "$1" "${2%:}/"',
    ssh: `case $1 in ${baseOf} esac; cd "$1" && BASE=$BASE PATH=${far} sh -c "$2"`,
  });
  const start = (war: string, listed = hosts): Program => {
    const words = [...BUILT, "deploy", "--hosts", listed.join(" "), "--pause", "0", war];
    return new Program(process.execPath, words, { cwd, env: { ...process.env, PATH } });
  };
  const releases = () => Promise.all(machines.map((each) => each.get("/shop/")));
  return { hosts, click, logIn, failures, start, releases };
}

const ending = async (program: Program): Promise<string> =>
  `exit ${await program.exited}\n${program.output}`;

describe.skipIf(missing ?? missingProxy)("a deploy", { timeout: 2 * PATIENCE_MS }, () => {
  const site = shareSite("10");
  const both = async () => [site().machine, await site().otherMachine()];

  test("takes back a release whose cart fails within a minute, and status names it", async () => {
    const shop = await openShop(await both());
    const before = await shop.releases();
    const deploy = shop.start(await site().wars.build("cartless"));
    await deploy.untilPrinted(/Watching/, PATIENCE_MS);
    await sleep(3_000);
    expect(await ending(runNode([...BUILT, "status"]))).toMatch(
      /\(one\) has answered \d+ of its users' last \d+ requests with 500/,
    );
    await deploy.until("the verdict", () => deploy.output.includes("REFUSED"), PATIENCE_MS);
    const verdictAtMs = Date.now();
    const output = await ending(deploy);
    expect(output).toContain("now moves them away");
    // The command starts, and HAProxy needs two checks.
    const lateMs = shop.failures.at(-1)!.atMs - verdictAtMs;
    process.stderr.write(`The last request failed ${lateMs} ms after the verdict\n`);
    expect(lateMs).toBeLessThan(12_000);
    expect(output).toMatch(/^exit 1.*rolled back from.*REFUSED.*earlier release again/s);
    expect(await shop.releases()).toEqual(before);
    expect(new Set(shop.failures.map(({ status }) => status))).toEqual(new Set(["500"]));
    const failedMs = shop.failures.at(-1)!.atMs - shop.failures[0]!.atMs;
    expect(failedMs).toBeLessThan(60_000);
  });

  test("passes a good release although a bot and one visitor get 500s", async () => {
    const shop = await openShop(await both());
    const visitor = await shop.logIn();
    const deploy = shop.start(await site().wars.build("second"));
    await deploy.untilPrinted(/Judging/, PATIENCE_MS);
    for (const user of [undefined, undefined, undefined, visitor])
      void shop.click("/shop/item?bad", user);
    expect(await ending(deploy)).toMatch(/^exit 0.*Watching.*does not stop the deploy/s);
    expect([await shop.releases(), shop.failures]).toEqual([["200 second", "200 second"], []]);
  });

  test("passes a release whose first requests fail while it is cold", async () => {
    const shop = await openShop(await both());
    const output = await ending(shop.start(await site().wars.build("cold")));
    expect(output).toMatch(/^exit 0.*Watching.*0 of \d+ requests got a 500/s);
    expect(await shop.releases()).toEqual(["200 cold", "200 cold"]);
  });

  test("passes a good release although the database is away for five seconds", async () => {
    const shop = await openShop(await both());
    const deploy = shop.start(await site().wars.build("third"));
    await deploy.untilPrinted(/Judging/, PATIENCE_MS);
    const outage = join(site().folder, "no-database");
    await sleep(2_000);
    writeFileSync(outage, "");
    await sleep(5_000);
    rmSync(outage);
    expect(await ending(deploy)).toMatch(/^exit 0.*Watching/s);
    expect(await shop.releases()).toEqual(["200 third", "200 third"]);
  });

  test("on three hosts, names those that a canary leaves out, and stops when the job runs again", async () => {
    const machines = [...(await both()), await site().addMachine("three")];
    const shop = await openShop(machines);
    const [before, war] = [await shop.releases(), await site().wars.build("cartless")];
    expect(await ending(shop.start(war, shop.hosts.slice(0, 1)))).toMatch(
      /^exit 0.*\(three\) is not in hosts.*\(two\) is not in hosts/s,
    );
    expect(await ending(shop.start(war))).toMatch(/^exit 1.*REFUSED.*earlier release again/s);
    expect(await shop.releases()).toEqual(before);
  });
});

describe.skipIf(missing ?? missingProxy)(
  "without health checks",
  { timeout: 2 * PATIENCE_MS },
  () => {
    const site = shareSite("10");

    test("the users of a release whose cart fails wait for its rollback", async () => {
      const machines = [site().machine, await site().otherMachine()];
      const shop = await openShop(
        machines,
        BACKEND.replace("default-server check", "default-server"),
      );
      const deploy = shop.start(await site().wars.build("cartless"));
      await deploy.untilPrinted(/now wait for the earlier release/, PATIENCE_MS);
      const heldAtMs = Date.now();
      expect(await ending(deploy)).toMatch(/^exit 1.*REFUSED.*earlier release again/s);
      expect(shop.failures.length).toBeGreaterThan(0);
      expect(shop.failures.filter(({ atMs }) => atMs > heldAtMs + 1_000)).toEqual([]);
      expect(await shop.releases()).toEqual(["200 first", "200 first"]);
    });
  },
);
