/** The loop, with the real probe and fake hosts. Pauses take no time. */
import { beforeEach, describe, expect, test, vi } from "vitest";
import { FakeHost } from "./fake-hosts.suite.js";
import type { Site } from "./site-file.js";
import type { LoopRules } from "./site-watch.js";
import { SiteProbe } from "./site-probe.js";
import { HostLoop } from "./host-loop.js";

const world = vi.hoisted(() => ({
  log: [] as string[],
  polls: 0,
  onPoll: (_count: number) => {},
  /** What each host's web server answers to this machine: a status, and Tomcat's facts. */
  web: new Map<string, string>(),
}));

vi.mock("node:timers/promises", () => ({
  setTimeout: async (ms: number) =>
    ms === 1_000 ? world.onPoll(++world.polls) : void world.log.push(`pause ${ms / 1_000}`),
}));

vi.mock("./ssh.js", async (original) => ({
  ...(await original<object>()),
  async run(words: string[]) {
    const [, status, facts] =
      /(\d+) ?(.*)/.exec(world.web.get(new URL(words.at(-1)!).host) ?? "") ?? [];
    const header = facts ? `session-mesh-roll: ${facts}\n` : "";
    return { code: status ? 0 : 7, stdout: `${header}|${status} 0.1 ${words.at(-1)}` };
  },
}));

beforeEach(() => {
  Object.assign(world, { log: [], polls: 0, onPoll: () => {}, web: new Map() });
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
});

const IDLE = "serving=1 idleMs=1000";
const CHECKED = `${IDLE} checks=regular checkIntervalMs=2000`;
const LOCAL = `${IDLE} usersFrom=local`;
const REMOTE = `${IDLE} usersFrom=remote`;
const OLD_JAR = "serving=1";

function openSite(facts: string[], settings: Partial<Site> = {}, rules: Partial<LoopRules> = {}) {
  const fakes = facts.map((each, at) => new FakeHost("abc"[at]!, each, world.log));
  const hosts = fakes.map(({ asHost }) => asHost);
  const site = { hosts: hosts.map(({ name }) => name), app: "/shop", ...settings };
  const lock = { renew: async () => void world.log.push("lock") };
  const probe = new SiteProbe(hosts, site);
  const loop = new HostLoop({ hosts, lock, probe }, site, { work: "roll", ...rules });
  /** Returns what has happened, and then why it has stopped. */
  async function run(work: (host: FakeHost) => "skipped" | void = () => {}): Promise<string> {
    const act = async ({ name }: { name: string }) => {
      world.log.push(`act ${name}`);
      return work(fakes.find((each) => each.name === name)!);
    };
    await loop
      .run(site.hosts, act)
      .catch((error: Error) => world.log.push(`stop: ${error.message}`));
    return world.log.join(", ");
  }
  return { run, a: fakes[0]!, b: fakes[1]! };
}

const both = (pause: number): string => `lock, act a, pause ${pause}, lock, act b, pause ${pause}`;

test("for each host, the loop renews the lock, acts, waits until the host serves, and pauses", async () => {
  const { run, a } = openSite([CHECKED, CHECKED]);
  world.onPoll = (count) => void (a.tomcat = count < 5 ? "503 starting=1" : `200 ${CHECKED}`);
  expect(await run((host) => void (host === a && (a.tomcat = undefined)))).toBe(both(6));
  expect(world.polls).toBe(5);
});

test("no host is taken out while the other one is down", async () => {
  const { run, b } = openSite([CHECKED, CHECKED]);
  b.tomcat = undefined;
  expect(await run()).toMatch(/^lock, stop: only a serves/);
});

test("the second host is left alone if the first does not return", async () => {
  const { run } = openSite([CHECKED, CHECKED], { wait: 3 });
  expect(await run((host) => (host.tomcat = undefined))).toMatch(
    /^lock, act a, stop: a does not serve after the command: http:..127.0.0.1:8080\S+ on a accepts no/,
  );
});

test("a restart stops if an application has failed on a finished host", async () => {
  const { run, a, b } = openSite([CHECKED, CHECKED, CHECKED], {}, { work: "restart" });
  expect(await run((host) => void (host === b && (a.tomcat = "200 failed=1")))).toMatch(
    /act b, pause 6, lock, stop: an application that served on a has failed/,
  );
});

test("a deploy leaves the judgement to its hosts, and does not pause after a skipped one", async () => {
  const { run, a } = openSite([LOCAL, LOCAL], { proxy: "nginx" }, { work: "deploy" });
  a.tomcat = undefined;
  expect(await run((host) => (host === a ? "skipped" : undefined))).toBe(
    "lock, act a, lock, act b, pause 6",
  );
});

test("a plain Tomcat serves although it lacks the route, and held requests need no pause", async () => {
  const rules = { work: "restart", plain: new Set(["a", "b"]), holdsRequests: true } as const;
  const { run, a, b } = openSite([IDLE, IDLE], {}, rules);
  a.tomcat = b.tomcat = "404 none";
  expect(await run()).toBe("lock, act a, lock, act b");
});

test("a hidden drain stops a roll before its first host", async () => {
  const drained = "serving=1 checks=regular idleMs=400000";
  const { run } = openSite([drained, `${CHECKED} users=many`]);
  expect(await run()).toMatch(/^lock, stop: b has many users, and a has had none/);
});

test("a roll refuses during a removal, whose own restart does not", async () => {
  const facts = [CHECKED, `${CHECKED} manager=own`];
  expect(await openSite(facts).run()).toMatch(/^lock, stop: Tomcat on b has its own Manager back/);
  world.log = [];
  expect(await openSite(facts, {}, { work: "restart", plain: new Set() }).run()).toBe(both(6));
});

describe("the pause", () => {
  const SLOW = `${IDLE} checks=regular checkIntervalMs=10000`;
  const restart = (host: FakeHost): void => void (host.tomcat = `200 ${IDLE}`);

  test("follows slow checks, which the restarted Tomcats have forgotten", async () => {
    expect(await openSite([SLOW, SLOW]).run(restart)).toBe(both(32));
  });

  test.each([SLOW, REMOTE])("is as the site file says with %s", async (facts) => {
    expect([await openSite([facts, facts], { pause: 2 }).run(restart), world.polls]).toEqual([
      both(2),
      0,
    ]);
  });

  test("lasts until the host has a user again, if no checks arrive", async () => {
    const { run, a } = openSite([REMOTE, REMOTE]);
    world.onPoll = (count) => void (count === 20 && (a.tomcat = `200 ${REMOTE}`));
    expect(await run(restart)).toBe(both(12));
    // The second host gets none.
    expect(world.polls).toBe(20 + 50);
  });
});

describe("without health checks", () => {
  const WITH_PROXY =
    "lock, stop proxy a, act a, start proxy a, pause 12, lock, stop proxy b, act b, start proxy b, pause 12";

  test.each(["roll", "restart", "deploy with restart"] as const)(
    "a %s refuses if the users of any host come through its own proxy",
    async (work) => {
      expect(await openSite([IDLE, LOCAL], {}, { work }).run()).toMatch(
        /^lock, stop: no health checks arrive.* on b .*site\.conf, as in proxy=apache2/,
      );
    },
  );

  test.each<[string, string[], Partial<Site>, number]>([
    ["no user has come", [IDLE, IDLE], {}, 6],
    ["the balancer talks to Tomcat", [REMOTE, REMOTE], {}, 12],
    ["the proxy need not stop", [LOCAL, LOCAL], { proxy: "none" }, 12],
    ["both Tomcats share a machine", [`${LOCAL} node=1`, `${LOCAL} node=1`], {}, 12],
    ["another host gets checks", [LOCAL, CHECKED], {}, 6],
    ["a proxy is named, but checks arrive", [CHECKED, CHECKED], { proxy: "nginx" }, 6],
  ])("a roll neither refuses nor stops a proxy if %s", async (_, facts, settings, pause) => {
    expect(await openSite(facts, settings).run()).toBe(both(pause));
  });

  test("a named proxy is stopped around each restart", async () => {
    expect(await openSite([LOCAL, LOCAL], { proxy: "nginx" }).run()).toBe(WITH_PROXY);
  });

  test("the proxy is started again if the work fails", async () => {
    const { run } = openSite([LOCAL, LOCAL], { proxy: "nginx" });
    const fail = (): never => {
      throw new Error("failed");
    };
    expect(await run(fail)).toBe("lock, stop proxy a, act a, start proxy a, stop: failed");
  });

  test("no proxy is stopped if that of a later host cannot be", async () => {
    const { run, b } = openSite([LOCAL, LOCAL], { proxy: "nginx" });
    b.isForced = true;
    world.web.set("b", `200 ${LOCAL}`);
    expect(await run()).toMatch(/^lock, stop: nginx cannot be stopped on b/);
  });

  test.each(["roll", "deploy with restart"] as const)(
    "a %s stops no proxy while the other one does not run",
    async (work) => {
      const { run, b } = openSite([LOCAL, LOCAL], { proxy: "nginx" }, { work });
      b.isProxyUp = false;
      expect(await run()).toMatch(/^lock, stop: only a serves/);
    },
  );

  test.each([
    [
      "a proxy, and only local connections",
      "has-proxy\n1: 0100007F:1F90 0100007F:A000 01 0",
      /^lock, stop: no health/,
    ],
    [
      "a proxy, and a balancer's connection",
      "has-proxy\n1: 0100000A:1F90 0900000A:A000 06 0",
      /act b/,
    ],
    ["no proxy", "1: 0100007F:1F90 0100007F:A000 06 0", /act b/],
  ])("a jar of 0.21 is judged by its host, which has %s", async (_, connections, expected) => {
    const { run, a, b } = openSite([OLD_JAR, OLD_JAR], {}, { work: "restart" });
    a.connections = b.connections = connections;
    expect(await run()).toMatch(expected);
  });
});

describe("a host's web server", () => {
  test.each([
    ["publishes the route", (host: FakeHost) => `200 ${CHECKED} server=${host.name}`],
    ["lacks the route", () => "404"],
    ["is behind a firewall", () => ""],
  ])("that %s must still run after the command", async (_, answerOf) => {
    const { run, a, b } = openSite([CHECKED, CHECKED], { wait: 2 });
    for (const host of [a, b]) {
      host.hasWebServer = true;
      world.web.set(host.name, answerOf(host));
    }
    expect(await run()).toBe(both(6));
    expect(await run((host) => void (host.hasWebServer = false))).toMatch(
      /act a, stop: a does not serve after the command: nothing listens on port 80 of a/,
    );
  });

  test.each([
    [CHECKED, /^lock, stop: only a serves/],
    [`${CHECKED} usersFrom=remote`, /act b/],
  ])("that only one host has matters unless users go around it (%s)", async (facts, expected) => {
    const { run, a } = openSite([facts, facts]);
    a.hasWebServer = true;
    world.web.set("a", `200 ${facts} server=a`);
    expect(await run()).toMatch(expected);
  });

  test("that balances does not answer for its stopped Tomcat", async () => {
    const { run, a, b } = openSite([CHECKED, CHECKED]);
    a.hasWebServer = b.hasWebServer = true;
    world.web.set("a", `200 ${CHECKED} server=b`).set("b", `200 ${CHECKED} server=a`);
    expect(await run()).toBe(both(6));
    world.log.length = 0;
    const again = openSite([CHECKED, CHECKED]);
    again.b.tomcat = undefined;
    expect(await again.run()).toMatch(/^lock, stop: only a serves\. Tomcat on b accepts no/);
  });

  test("decides if the Tomcat that was found is not the one behind it", async () => {
    const { run, a, b } = openSite([CHECKED, CHECKED]);
    for (const host of [a, b]) {
      Object.assign(host, { hasWebServer: true, tomcat: "404 none" });
      world.web.set(host.name, `200 ${CHECKED} server=boot-${host.name}`);
    }
    expect(await run()).toBe(both(6));
  });

  test("that balances to a machine that is not in hosts does not answer for its Tomcat", async () => {
    const { run, a } = openSite([`${CHECKED} node=a`], { wait: 2 });
    a.hasWebServer = true;
    world.web.set("a", `200 ${CHECKED} server=unlisted node=unlisted`);
    expect(await run(() => void (a.tomcat = undefined))).toMatch(/stop: a does not serve after/);
  });
});

describe.each([200, 503])("Spring Boot beside a connected Tomcat that answers %i", (status) => {
  function openBootSite() {
    const site = openSite([CHECKED, CHECKED], { app: "/", wait: 2 });
    for (const host of [site.a, site.b]) {
      const facts = `${CHECKED} node=${host.name}`;
      Object.assign(host, { hasWebServer: true, tomcat: `${status} ${facts}` });
      world.web.set(host.name, `200 ${facts} server=boot-${host.name}`);
    }
    return site;
  }

  function stopBoot(host: FakeHost): void {
    host.hasWebServer = false;
    world.web.delete(host.name);
  }

  test("is rolled", async () => {
    expect(await openBootSite().run()).toBe(both(6));
  });

  test("must serve again before the next host", async () => {
    const restart = ({ name }: FakeHost) => void world.web.set(name, "503 starting=1");
    expect(await openBootSite().run(restart)).toMatch(/^lock, act a, stop: a does not serve/);
  });

  test("is not stopped on the last host that runs it", async () => {
    const { run, b } = openBootSite();
    stopBoot(b);
    expect(await run()).toMatch(/^lock, stop: only a serves/);
  });
});

describe("Spring Boot at a named port, beside a connected Tomcat", () => {
  function openBootSite(hostCount: number) {
    const facts = [..."ab"].slice(0, hostCount).map((name) => `${CHECKED} node=${name}`);
    return openSite(facts, { app: "/", port: 80, wait: 2 });
  }

  test("must serve after a repair", async () => {
    expect(await openBootSite(1).run()).toMatch(/^lock, act a, stop: a does not serve/);
  });

  test("is not rolled while it is down on all hosts", async () => {
    expect(await openBootSite(2).run()).toMatch(/^lock, stop: no host serves/);
  });

  test("must serve again if it has its own sidecar", async () => {
    const { run, a, b } = openBootSite(2);
    for (const host of [a, b]) {
      host.hasWebServer = true;
      world.web.set(host.name, `200 ${CHECKED} node=own-${host.name} server=boot-${host.name}`);
    }
    const restart = ({ name }: FakeHost) => void world.web.set(name, "503 starting=1");
    expect(await run(restart)).toMatch(/^lock, act a, stop: a does not serve/);
  });
});
