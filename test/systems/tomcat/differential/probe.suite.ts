/** Scenarios for the probe, which runs on every version of Tomcat. */
import { setTimeout as pause } from "node:timers/promises";
import { Browser } from "../browser.js";
import { heard, heardAfter, openSocket, type Scenario, text, whileHeld } from "./scenario.js";
import { DEPLOYS } from "./deploys.suite.js";
import { IDIOMS } from "./idioms.suite.js";
import { otherHost, type Site } from "./site.js";

const VALUES: readonly Scenario[] = [
  ...Object.entries({
    primitive: "[int, void, class [J]",
    proxy: "service",
    lambda: "[b, a]",
    url: "file:/shop",
  }).map(([kind, seen]): Scenario => ({
    name: `a value with a ${kind} arrives on the other Tomcat`,
    seen,
    async run([first, second], user) {
      await user.get(first, `/set?name=x&value=${kind}`);
      return text(user, second, "/get?name=x");
    },
  })),
  {
    name: "a request that only reads a map keeps a concurrent write, whatever the map's order",
    seen: ["21", "21"],
    async run([first, second], user) {
      await user.get(first, "/set?name=cart&value=cart");
      await whileHeld(user, second, "cart", () => user.get(first, "/buy?name=cart"));
      return Promise.all([first, second].map((each) => text(user, each, "/size?name=cart")));
    },
  },
  {
    name: "a request that only reads a packing object keeps a concurrent write",
    seen: "new",
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=letter");
      await whileHeld(user, second, "x", () => user.get(first, "/set?name=x&value=new"));
      return text(user, first, "/get?name=x");
    },
  },
  {
    name: "CsrfPreventionFilter accepts its nonce on the other Tomcat, and no other",
    seen: ["null false", "status 403"],
    async run([first, second], user) {
      const link = await text(user, first, "/csrf/form");
      const valid = link.replace(/;jsessionid=[^?]*/, "");
      return [await text(user, second, valid), await text(user, second, `${valid}0`)];
    },
  },
  {
    name: "an object that packs its state in sessionWillPassivate has it on both Tomcats",
    seen: ["letter:dear", "letter:dear-sir", "letter:dear-sir"],
    difference: {
      seen: ["letter:null", "letter:dear", "letter:null"],
      row: "`sessionWillPassivate`",
    },
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=letter");
      const arrived = await text(user, second, "/get?name=x");
      await user.get(second, "/write?name=x&value=-sir");
      const back = await text(user, first, "/get?name=x");
      return [arrived, back, await text(user, second, "/get?name=x")];
    },
  },
  {
    name: "an object is not packed while another request uses it",
    seen: "undisturbed",
    async run([first], user) {
      await user.get(first, "/set?name=x&value=letter");
      return whileHeld(user, first, "x", () => user.get(first, "/write?name=x&value=-sir"));
    },
  },
  {
    name: "changes in place, by a servlet and by a request listener after it",
    seen: "[a, b]",
    difference: { seen: "[]", row: "an object changes without `setAttribute`" },
    async run([first, second], user) {
      await user.get(first, "/set?name=list&value=list");
      await user.get(first, "/add?name=list&value=a");
      await user.get(first, "/user?afterwards=b");
      return text(user, second, "/get?name=list");
    },
  },
  {
    name: "two attributes that refer to one object",
    seen: "false",
    difference: { seen: "true", row: "two attributes refer to one object" },
    async run([first, second], user) {
      await user.get(first, "/set-twice");
      return text(user, second, "/same");
    },
  },
  {
    name: "a distributable application stores something that cannot be serialized",
    seen: ["status 500", "status 500", "kept"],
    difference: { seen: ["status 500", "ok", "kept"], row: "a part of an attribute cannot be" },
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=kept");
      return [
        await text(user, first, "/set?name=x&value=unserializable"),
        await text(user, first, "/set?name=x&value=nested"),
        await text(user, second, "/get?name=x"),
      ];
    },
  },
  {
    name: "an application that is not distributable keeps such values on their Tomcat",
    seen: ["seat", "[seat]", "null", "shared"],
    async run([first, second], user) {
      await user.get(first, "/plain/set?name=z&value=shared");
      await user.get(first, "/plain/set?name=x&value=unserializable");
      await user.get(first, "/plain/set?name=y&value=nested");
      await user.get(second, "/plain/rename");
      return [
        await text(user, first, "/plain/get?name=x"),
        await text(user, first, "/plain/get?name=y"),
        await text(user, second, "/plain/get?name=x"),
        await text(user, second, "/plain/get?name=z"),
      ];
    },
  },
  {
    name: "an application's own Manager wins",
    seen: ["seat", "no session", ["JSESSIONID"]],
    async run([first, second], user) {
      await user.get(first, "/own/set?name=x&value=unserializable");
      const texts = [first, second].map((each) => text(user, each, "/own/get?name=x"));
      return [...(await Promise.all(texts)), [...user.cookies.keys()]];
    },
  },
];

const LOGINS: readonly Scenario[] = [
  {
    name: "a realm's own principal keeps its class and its roles",
    seen: ["ada of sales true", "status 401"],
    async run([first, second], user) {
      await user.get(first, "/login?name=ada");
      const there = await text(user, second, "/secret/user");
      await user.get(second, "/logout");
      return [there, await text(user, first, "/secret/user")];
    },
  },
  {
    name: "a cookie opens nothing on another host, or in another application",
    seen: ["status 401", "status 401", "status 401"],
    async run([first, second], user) {
      await user.get(first, "/login?name=ada");
      return [
        await text(user.copy(), otherHost(first), "/secret/user"),
        await text(user.copy(), otherHost(second), "/secret/user"),
        await text(user.copy(), first, "/counted/secret/user"),
      ];
    },
  },
  ...(["/b/invalidate", "/b/logout"] as const).map((logout): Scenario => ({
    name: `single sign-on gives one login, and one logout by ${logout}`,
    seen: [
      "grace of sales true",
      "grace of sales true",
      "no session",
      ...Array(4).fill("status 401"),
    ],
    async run(site, user) {
      const [first, second] = site.map(otherHost) as unknown as Site;
      await user.get(first, "/login?name=grace");
      const seen = [await text(user, second, "/b/secret/user")];
      await user.get(second, "/rename");
      seen.push(await text(user, first, "/secret/user"));
      await user.copy().get(second, logout);
      seen.push(await text(user.copy(), first, "/get?name=x"));
      for (const tomcat of [first, second]) {
        seen.push(await text(user.copy(), tomcat, "/secret/user"));
        seen.push(await text(user.copy(), tomcat, "/b/secret/user"));
      }
      return seen;
    },
  })),
  {
    name: "single sign-on outlasts the expiry of one session, but not of the last",
    seen: ["grace of sales true", "status 401"],
    async run(site, user) {
      const [first, second] = site.map(otherHost) as unknown as Site;
      await user.get(first, "/login?name=grace");
      await user.get(first, "/b/secret/user");
      await user.get(first, "/idle?value=1");
      await heardAfter("destroyed", [first], user.id);
      const afterOne = await text(user, second, "/b/secret/user");
      await user.get(second, "/b/idle?value=1");
      await heardAfter("destroyed", [first, second], user.cookies.get("B"), "/b");
      return [afterOne, await text(user, second, "/secret/user")];
    },
  },
];

const ENDS: readonly Scenario[] = [
  {
    name: "a logout reaches the listeners of both Tomcats once, and closes the WebSocket",
    seen: ["news for ada", 1008, "destroyed:null unbound", "destroyed:null unbound"],
    async run([first, second], user) {
      await user.get(first, "/login?name=ada");
      await user.get(first, "/set?name=x&value=seat");
      const socket = await openSocket(user, first, "/secret/feed");
      const news = await socket.say("hello");
      await user.get(second, "/invalidate");
      const all = await heardAfter("unbound", [first, second], user.id);
      return [news, await socket.closed, ...all.map((each) => each.replace("renamed ", ""))];
    },
  },
  {
    name: "an expiry reaches the listeners of both Tomcats once, with the last state",
    seen: ["destroyed:new unbound", "destroyed:new unbound"],
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=seat");
      await user.get(second, "/set?name=last&value=new");
      await user.get(second, "/idle?value=3");
      return heardAfter("unbound", [first, second], user.id);
    },
  },
  {
    name: "reads by a valve and a request listener keep a session alive, on both Tomcats",
    seen: ["1", "", ""],
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=1");
      await user.get(first, "/idle?value=4");
      for (let read = 0; read < 12; read++) {
        await user.get(second, "/user");
        await pause(500);
      }
      const value = await text(user, first, "/get?name=x");
      return [value, await heard(first, user.id), await heard(second, user.id)];
    },
  },
  {
    name: "a request that runs for longer than the idle time",
    seen: ["1", ""],
    difference: { seen: ["no session", "destroyed:null"], row: "a request outlasts the idle time" },
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=1");
      await user.get(first, "/idle?value=3");
      await whileHeld(user, second, "x", () => pause(8_000));
      return [await text(user, first, "/get?name=x"), await heard(first, user.id)];
    },
  },
  {
    name: "a session that gets another id elsewhere does not end, and a kept reference follows it",
    seen: ["", "no session", "renamed destroyed:null unbound"],
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=seat");
      await user.get(first, "/keep?name=it");
      const oldId = user.id;
      await user.get(second, "/rename");
      await heardAfter("renamed", [first], user.id);
      await new Browser().get(first, "/invalidate-kept?name=it");
      const there = await text(user, second, "/get?name=x");
      return [await heard(first, oldId), there, await heard(first, user.id)];
    },
  },
  {
    name: "listeners of a Tomcat that never used the session",
    seen: "",
    difference: { seen: "added destroyed:null", row: "listeners on other Tomcats" },
    async run([first, second], user) {
      await user.get(first, "/set?name=watched&value=1");
      await user.get(first, "/invalidate");
      await heardAfter("destroyed", [first], user.id);
      return heard(second, user.id);
    },
  },
  {
    name: "JMX counts the sessions of both Tomcats",
    seen: [3, 3],
    async run(site, user) {
      const count = async (tomcat: Site[0]): Promise<number> =>
        Number(await text(user, tomcat, "/jmx?name=activeSessions&value=/counted"));
      const before = await count(site[0]);
      for (const tomcat of [...site, site[0]])
        await new Browser().get(tomcat, "/counted/idle?value=900");
      return (await Promise.all(site.map(count))).map((now) => now - before);
    },
  },
];

export const PROBE_SCENARIOS: readonly Scenario[] = [
  ...VALUES,
  ...IDIOMS,
  ...LOGINS,
  ...ENDS,
  ...DEPLOYS,
];
