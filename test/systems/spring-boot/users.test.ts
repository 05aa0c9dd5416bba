/** Spring Security's ways to end a user's sessions, and the readiness, on two copies of an app. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MINUTES, READINESS_PATH, until } from "../../kit/index.js";
import { ask, LinkedSidecars } from "../../kit/sidecars/linked-sidecars.js";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import { PREVIOUS, PREVIOUS_VERSION } from "../compat/versions/build-previous.js";
import { BOOTS, Builder, starter } from "../../kit/sites/spring-boot/build.js";
import { type Action, admin, Device, play } from "./devices.js";
import { Provider } from "./provider.js";
import {
  type App,
  missing,
  type Properties,
  Shopper,
  Site,
} from "../../kit/sites/spring-boot/site.js";

let links: LinkedSidecars;
let site: Site;
let provider: Provider;
let builder: Builder;
let jar: string;
let one: App;
let two: App;

const start = (machine: number, properties: Properties = {}, file = jar): Promise<App> =>
  site.start(file, machine, {
    ...provider.client,
    "management.endpoint.health.probes.enabled": true,
    "session-mesh.drain-ms": 0,
    ...properties,
  });

async function logIn(app: App, name: string): Promise<Shopper> {
  const user = new Shopper(app.url);
  await user.logIn(name);
  return user;
}

/** The user's name, or the path that the user is sent to. The cookies stay as they are. */
async function seen(app: App, { browser }: Shopper): Promise<string> {
  const { text, headers } = await browser
    .copy()
    .get(`${app.url}/account`, { headers: { accept: "text/html,*/*" } });
  const location = headers.get("location");
  return location ? new URL(location, app.url).pathname.replace(/;.*/, "") : text;
}

/** Our route, and Actuator's readiness and liveness. */
function probes({ url }: App): Promise<number[]> {
  const paths = [READINESS_PATH, "/actuator/health/readiness", "/actuator/health/liveness"];
  return Promise.all(paths.map(async (path) => (await fetch(url + path)).status));
}

/** Logs five users in on the first copy. `end` ends four of them, each in another way. */
async function logins(round: string) {
  const users = [
    await logIn(one, `stolen-${round}`),
    await logIn(one, `single-${round}`),
    await provider.logIn(one, { sub: `all-${round}`, sid: `tablet-${round}` }),
    await provider.logIn(one, { sub: round, sid: `phone-${round}` }),
    await provider.logIn(one, { sub: round, sid: `desk-${round}` }),
  ];
  return {
    before: [
      `stolen-${round}`,
      `single-${round}`,
      `all-${round}@example`,
      `${round}@example`,
      `${round}@example`,
    ],
    after: ["/expired", "/expired", "/login", "/login", `${round}@example`],
    seenOn: (app: App) => Promise.all(users.map((user) => seen(app, user))),
    async end(app: App): Promise<void> {
      await admin(app, `expire?name=stolen-${round}`);
      await logIn(app, `single-${round}`);
      await provider.logOut(app, { sub: `all-${round}` });
      await provider.logOut(app, { sid: `phone-${round}` });
    },
  };
}

function logoutTests(): void {
  test("the registries end sessions of the other copy", async () => {
    const round = await logins("other");
    expect(await admin(two, "online?name=stolen-other")).toBe("1");
    expect(await round.seenOn(one)).toEqual(round.before);
    await round.end(two);
    expect(await round.seenOn(one)).toEqual(round.after);
    expect(two.program.output).not.toMatch(/SM_BOOT|ERROR/);
  });

  test("a new login is listed at once, also among thousands of keys", async () => {
    const others = Array.from({ length: 3_000 }, (_, at) => [`other:${at}`, "1"]);
    await ask(site.sidecars[0]!, "MSET", ...others.flat());
    expect(await admin(one, "online?name=recent")).toBe("0");
    await logIn(one, "recent");
    expect(await admin(one, "online?name=recent")).toBe("1");
  });

  test("a login too many ends the oldest one", async () => {
    const first = await logIn(one, "double");
    const second = await logIn(one, "double");
    await logIn(two, "double");
    expect([await seen(one, first), await seen(one, second)]).toEqual(["/expired", "double"]);
  });

  test("a provider's logout with a subject and a sid ends only that sid", async () => {
    const phone = await provider.logIn(one, { sub: "both", sid: "1" });
    const desk = await provider.logIn(one, { sub: "both", sid: "2" });
    await provider.logOut(two, { sub: "both", sid: "1" });
    expect([await seen(one, phone), await seen(one, desk)]).toEqual(["/login", "both@example"]);
  });

  test("the registries end sessions from before a rolling restart", async () => {
    const round = await logins("restart");
    await one.program.stop("SIGTERM");
    one = await start(0);
    await two.program.stop("SIGTERM");
    two = await start(1);
    await round.end(one);
    expect(await round.seenOn(two)).toEqual(round.after);
  });

  test("logouts during a cut say so, and reach the other side when it heals", async () => {
    const round = await logins("cut");
    const logged = two.program.output.length;
    await links.cut();
    const switching = new Device("displacing");
    await switching.logIn(one, "beyond");
    const beyond = [
      await logIn(one, "beyond"),
      await provider.logIn(one, { sub: "far", sid: "far" }),
    ];
    await round.end(two);
    await provider.logOut(two, { sid: "far" });
    expect(await admin(two, "logout?name=beyond")).toBe("0 unconfirmed");
    expect(await round.seenOn(one)).toEqual(round.before);
    expect(two.program.output.slice(logged).match(/SM_TOMCAT_USER_\w+/g)).toEqual([
      "SM_TOMCAT_USER_LIST",
      "SM_TOMCAT_USER_LOGOUT",
    ]);
    expect(await switching.switchTo(one, "customer")).toBe("/switched");
    links.heal();
    const isHealed = async () => (await admin(two, "logout?name=nobody")) === "0 confirmed";
    await until("the cut has healed", isHealed, MINUTES);
    expect(await round.seenOn(one)).toEqual(round.after);
    expect(await switching.user(one)).toBe("/login");
    for (const user of beyond) expect(await seen(one, user)).toBe("/login");
  });

  test("an application's registries in memory end nothing, and get a warning", async () => {
    const round = await logins("control");
    const control = await start(1, { "spring.profiles.active": "memory" });
    await round.end(control);
    expect(await round.seenOn(one)).toEqual(round.before);
    expect(control.program.output.match(/SM_BOOT_REGISTRY/g)).toHaveLength(2);
    await control.program.stop();
  });
}

const ANY: Action[] = ["visit", "visit", "switch", "back", "rename", "logout"];
const FORM: Action[] = [...ANY, "form", "form", "form", "form"];
const OPEN_ID: Action[] = [...ANY, "openId", "openId", "openId", "refresh", "endSid", "endSubject"];
const LISTS: Action[] = ["list", "expire"];

/** The guide names what is left out: lists of unregistered logins, and a form login after OpenID. */
const STORIES: [chain: string, login: string, actions: Action[]][] = [
  ["displacing", "form", [...FORM, ...LISTS]],
  ["displacing", "code", [...FORM, "code", "code"]],
  ["refusing", "form", [...FORM, ...LISTS]],
  ["refusing", "code", [...FORM, "code", "code"]],
  ["refusing", "OpenID", OPEN_ID],
  ["migrating", "form", [...FORM, ...LISTS]],
  ["fixed", "form", [...FORM, ...LISTS]],
  ["remembering", "form", [...FORM, ...LISTS]],
  // Here a failed switch back removes the user, and only Spring goes on listing such a session.
  ["implicit", "form", [...FORM.filter((each) => each !== "back"), ...LISTS]],
  ["displacing", "OpenID", [...OPEN_ID, ...LISTS]],
  ["replacing", "OpenID", OPEN_ID],
];

function differentialTests(): void {
  let plain: App;
  beforeAll(async () => {
    plain = await start(0, { "spring.profiles.active": "memory", "session-mesh.enabled": false });
    return () => plain.program.stop();
  }, 5 * MINUTES);

  for (const [row, [chain, login, actions]] of STORIES.entries()) {
    test(`two copies answer as one plain server: chain ${chain}, logins by ${login}`, async () => {
      for (let round = 0; round < (IS_EXHAUSTIVE ? 5 : 1); round++) {
        const story = { chain, actions, seed: 100 * round + row };
        const [wanted, got] = await Promise.all([
          play(story, provider, [plain]),
          play(story, provider, [one, two]),
        ]);
        expect(got, wanted.join("\n")).toEqual(wanted);
        expect(wanted.join()).toMatch(/visit: \S+-\d|switched/);
      }
    });
  }

  test.each(["replacing", "displacing", "refusing"])(
    "a double click logs in, and its logout leaves no session: chain %s",
    async (chain) => {
      // One plain server loses the login if the dropped click ends first.
      for (const [order, ...apps] of [
        [[1, 0], plain, plain],
        [[1, 0], one, two],
        [[0, 1], one, two],
      ] as const) {
        const [device, name] = [new Device(chain), `hasty-${chain}`];
        await device.user(apps[0]);
        expect(await device.doubleClick(apps, name, order)).toBe("/in");
        for (const app of apps) expect(await device.user(app)).toBe(name);
        await device.ask(apps[0], "/logout", {});
        expect(await admin(apps[1], `list?name=${name}`)).toBe("[]");
      }
    },
  );

  test("a login by code that registers itself is listed at once, and counted", async () => {
    for (const app of [plain, one]) {
      const device = new Device("refusing");
      expect(await device.ask(app, "/device/register", { name: "coded" })).toBe("[coded]");
      expect(await new Device("refusing").logIn(app, "coded")).toBe("/login");
    }
  });

  test("MeshUsers ends plain sessions while the starter is switched off", async () => {
    const user = await logIn(plain, "plain");
    expect(await admin(plain, "logout?name=plain")).toBe("1 confirmed");
    expect(await seen(plain, user)).toBe("/login");
  });
}

function ownerTests(): void {
  test.each([
    ["refusing", "/login/impersonate"],
    ["refusing", "/device/become"],
    ["replacing", "/login/impersonate"],
    ["replacing", "/device/become"],
  ])("finds a session by both users, but not by an earlier logout: %s, %s", async (chain, path) => {
    for (const name of ["staff", "customer"]) {
      const device = new Device(chain);
      await device.logIn(one, "staff");
      await admin(two, "logout?name=customer");
      await device.ask(two, path, { username: "customer" });
      expect(await device.user(one)).toBe("customer");
      expect(await admin(two, `logout?name=${name}`)).toBe("1 confirmed");
      expect(await device.user(one)).toBe("/login");
    }
  });

  test.each(["false", "true"])(
    "lets its caller begin another session (new id: %s)",
    async (renames) => {
      const [own, other] = [new Device("replacing"), new Device("replacing")];
      for (const each of [own, other]) await each.logIn(one, "careful");
      await own.ask(one, "/device/password", { renames });
      expect([await own.user(two), await other.user(two)]).toEqual(["careful", "/login"]);
    },
  );

  test("ends a login that a remember-me cookie has made in the same request", async () => {
    const device = new Device("remembering");
    await device.logIn(one, "remembered");
    await admin(one, "logout?name=remembered");
    expect(await device.ask(one, "/device/leave", {})).toBe("ended");
  });

  test("finds a login that is kept in another attribute", async () => {
    const device = new Device("keyed");
    await device.logIn(one, "keyed");
    expect(await device.user(two)).toBe("keyed");
    expect(await admin(two, "logout?name=keyed")).toBe("1 confirmed");
    expect(await device.user(one)).toBe("/login");
  });

  test("is matched by expireNow in a chain that has no filter for expired sessions", async () => {
    const device = new Device("replacing");
    await device.logIn(one, "unlimited");
    expect(await admin(two, "expire?name=unlimited")).toBe("1");
    expect(await device.user(one)).toBe("/login");
  });
}

function mixedTests(): void {
  let old: App;
  beforeAll(async () => {
    old = await start(1, {}, await builder.withRelease(jar, PREVIOUS));
    expect(old.program.output).toContain(`(jar ${PREVIOUS_VERSION})`);
    return () => old.program.stop();
  }, 10 * MINUTES);

  test("a form of the new jar logs a user in who has missed a login's answer from either jar", async () => {
    for (const [at, first] of [old, one].entries()) {
      const form = { username: `missed-${at}`, password: "demo" };
      const user = new Shopper(first.url);
      await user.ask(200, "/login");
      const before = user.browser.cookies.get("JSESSIONID")!;
      await user.ask(302, "/login", { ...form, username: `dropped-${at}` });
      user.browser.cookies.set("JSESSIONID", before);
      user.urls = [one.url];
      await user.ask(200, "/login");
      user.urls = [old.url];
      await user.ask(302, "/login", form);
      for (const app of [one, old]) expect(await seen(app, user)).toBe(form.username);
    }
  });

  test("a switched session stays the administrator's, whichever jar did what", async () => {
    for (const [first, second] of [
      [one, old],
      [old, one],
      [old, old],
    ] as const) {
      const [device, customer] = [new Device("refusing"), new Device("refusing")];
      await device.logIn(first, "boss");
      await device.switchTo(second, "client");
      for (const app of [one, old]) expect(await device.user(app)).toBe("client");
      expect(await customer.logIn(two, "client")).toBe("/in");
      expect(await admin(old, "logout?name=boss")).toBe("1 confirmed");
      expect([await device.user(old), await customer.user(old)]).toEqual(["/login", "client"]);
      await customer.ask(old, "/logout", {});
    }
  });

  test("a logout ends a session whose token lost its sid on the old jar", async () => {
    const device = new Device("displacing");
    await device.logInAt(provider, one, "mixed", "mixed");
    expect(await device.ask(old, "/device/refresh", {})).toBe("no sid");
    await device.ask(old, "/device/rename", {});
    await provider.logOut(two, { sid: "mixed" });
    expect([await device.user(one), await device.user(old)]).toEqual(["/login", "/login"]);
  });

  test("another user's login on the old jar replaces the registration", async () => {
    const device = new Device("refusing");
    await device.logIn(one, "former");
    await device.logIn(old, "latter");
    await admin(two, "logout?name=former");
    expect(await device.user(one)).toBe("latter");
    expect(await new Device("refusing").logIn(two, "latter")).toBe("/login");
  });
}

describe.skipIf(missing).each(BOOTS)("on Boot %s", { timeout: 10 * MINUTES }, (boot) => {
  beforeAll(async () => {
    builder = new Builder();
    const dependencies = [starter("oauth2-client"), starter("actuator")];
    jar = await builder.build(boot, { dependencies, sources: ["users"] });
    provider = await Provider.start();
    links = new LinkedSidecars();
    site = await Site.openLinked(links);
    const first = { "spring.profiles.active": "loading", "spring.session.timeout": "5m" };
    [one, two] = await Promise.all([start(0, first), start(1)]);
  }, 10 * MINUTES);
  afterAll(async () => {
    await site?.close();
    await links?.stop();
    provider?.close();
    builder?.close();
  });

  test("a setting of Spring Session gets a warning of what depends on it", () => {
    expect(one.program.output).toMatch(/SM_BOOT_SAME_SITE/);
  });

  test("neither probe is ready while an ApplicationRunner runs", async () => {
    await expect.poll(() => probes(one), { timeout: MINUTES }).toEqual([503, 503, 200]);
    await admin(one, "loaded");
    await expect.poll(() => probes(one), { timeout: MINUTES }).toEqual([200, 200, 200]);
  });

  describe("beside Spring's own registries", differentialTests);
  describe("MeshUsers.logOut", ownerTests);
  describe("in turn with the previous release", mixedTests);
  logoutTests();

  test("neither probe is ready without the sidecar", async () => {
    await site.sidecars[0]!.stop();
    await expect.poll(() => probes(one), { timeout: MINUTES }).toEqual([503, 503, 200]);
  });

  test

    .each<Properties>([
      { "session-mesh.on-error": "empty" },
      { "management.endpoint.health.group.readiness.include": "readinessState" },
    ])("Actuator's readiness leaves the sidecar out with %o", async (properties) => {
    await site.sidecars[0]!.stop();
    const { url, program } = await start(0, properties);
    await program.untilAnswers(`${url}/actuator/health/readiness`, 200);
  });
});
