/** Common servlet code: locks in the session, values that stay local, listeners that count. */
import { Browser } from "../browser.js";
import { heardAfter, type Scenario, text, whileHeld } from "./scenario.js";

const LOCKS: readonly Scenario[] = [
  ...["vector", "synchronized"].flatMap((kind): Scenario[] => [
    {
      name: `a request sets a ${kind} list under its monitor while others of the user end`,
      seen: ["ok", "null false", "false", "[held]"],
      async run([first, second], user) {
        await user.get(first, `/set?name=one&value=${kind}`);
        await user.get(first, "/set?name=other&value=1");
        const meanwhile: string[] = [];
        const during = async (): Promise<void> => {
          meanwhile.push(await text(user, first, "/user"));
          // This one gets the locked list, but does not lock it.
          meanwhile.push(await text(user, first, "/same"));
        };
        const held = await whileHeld(user, first, "one", during, "hold-monitor");
        return [held, ...meanwhile, await text(user, second, "/get?name=one")];
      },
    },
    {
      name: `two requests each hold a ${kind} list, and flush`,
      seen: ["ok", "ok", "[a]", "[b]"],
      isFlushed: true,
      async run([first, second], user) {
        for (const name of ["a", "b"]) await user.get(first, `/set?name=${name}&value=${kind}`);
        const both = await Promise.all([
          text(user, first, "/lock-and-flush?name=a&value=b"),
          text(user, first, "/lock-and-flush?name=b&value=a"),
        ]);
        const there = ["a", "b"].map((name) => text(user, second, `/get?name=${name}`));
        return [...both, ...(await Promise.all(there))];
      },
    },
  ]),
  ...Object.entries({ vector: "[]", lists: "{inner=[]}" }).map(([kind, empty]): Scenario => ({
    name: `a flush under the request's own monitors (${kind}) shows on the other Tomcat at once`,
    seen: ["ok", empty.replace("[]", "[a, b]")],
    difference: { seen: ["ok", empty], row: "a response is flushed" },
    async run([first, second], user) {
      await user.get(first, `/set?name=x&value=${kind}`);
      let there = "";
      const during = async () => (there = await text(user, second, "/get?name=x"));
      return [await whileHeld(user, first, "x", during, "flush-and-hold"), there];
    },
  })),
  {
    name: "a request flushes under the monitor of a list whose item needs the lock of a waiting thread",
    seen: ["ok", "[priced]"],
    isFlushed: true,
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=vector");
      const flushed = await text(user, first, "/flush-while-repriced?name=x");
      return [flushed, await text(user, second, "/get?name=x")];
    },
  },
  {
    name: "a request flushes under the monitor of a list in a synchronized map",
    seen: ["[held]", "{inner=[held]}"],
    isFlushed: true,
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=lists");
      const held = await text(user, first, "/lock-inner?name=x");
      return [held, await text(user, second, "/get?name=x")];
    },
  },
  {
    name: "a request reads a synchronized map while another holds a list in it, and then uses it",
    seen: ["[held]", "{inner=[held]}"],
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=lists");
      const during = () => user.get(first, "/size?name=x");
      const held = await whileHeld(user, first, "x", during, "hold-inner");
      return [held, await text(user, second, "/get?name=x")];
    },
  },
  {
    name: "a request flushes under the monitor of a map while a background thread holds a list in it",
    seen: ["ok", "2"],
    isFlushed: true,
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=lists");
      const flushed = await text(user, first, "/lock-outer?name=x");
      return [flushed, await text(user, second, "/size?name=x")];
    },
  },
  {
    name: "a request ends while a background thread holds the monitor of an activation listener",
    seen: ["ok", "letter:dear"],
    async run([first], user) {
      await user.get(first, "/set?name=x&value=letter");
      const ended = await text(user, first, "/lock-in-background?name=x");
      await new Browser().get(first, "/release");
      return [ended, await text(user, first, "/get?name=x")];
    },
  },
  {
    name: "a lock in the session stays the same object while both Tomcats use theirs",
    seen: ["ok", true],
    async run([first, second], user) {
      await user.get(first, "/set?name=lock&value=lock");
      let isLocked = false;
      const during = async (): Promise<void> => {
        await user.get(second, "/get?name=lock");
        await user.get(second, "/lock-briefly?name=lock");
        isLocked = (await text(user, first, "/get?name=lock")).includes("Locked by");
      };
      return [await whileHeld(user, first, "lock", during, "hold-lock"), isLocked];
    },
  },
  {
    name: "a request keeps its object when another Tomcat replaces it, and later ones get the new",
    seen: ["same", "new"],
    difference: { seen: ["another", "new"], row: "another Tomcat sets an attribute" },
    async run([first, second], user) {
      await user.get(first, "/set?name=x&value=list");
      let later = "";
      const during = async (): Promise<void> => {
        await user.get(second, "/set?name=x&value=new");
        later = await text(user, first, "/get?name=x");
      };
      return [await whileHeld(user, first, "x", during, "get-twice"), later];
    },
  },
  {
    name: "a long poll gets an attribute that another Tomcat adds meanwhile",
    seen: "news",
    async run([first, second], user) {
      await user.get(first, "/set?name=other&value=1");
      return whileHeld(user, first, "x", () => user.get(second, "/set?name=x&value=news"), "poll");
    },
  },
];

const REPLACED_BY_LOCAL = "a value stays on its Tomcat";

const LOCAL_VALUES: readonly Scenario[] = [
  ...["unserializable", "nested", "9MB"].map((kind): Scenario => ({
    name: `a value that a local one (${kind}) has replaced does not return`,
    seen: "null",
    difference: { seen: kind === "9MB" ? "[B" : "ada", row: REPLACED_BY_LOCAL },
    async run([first, second], user) {
      await user.get(first, "/plain/set?name=user&value=ada");
      await user.get(second, "/plain/get?name=user");
      await user.get(first, `/plain/set?name=user&value=${kind}`);
      return (await text(user, second, "/plain/get?name=user")).replace(/@.*/, "");
    },
  })),
  ...["remove?name=user", "set?name=user&value=nested"].map((action): Scenario => ({
    name: `a local value is unbound after ${action} on the other Tomcat`,
    seen: ["null", "unbound"],
    difference: { seen: ["seat", ""], row: REPLACED_BY_LOCAL },
    async run([first, second], user) {
      await user.get(first, "/plain/set?name=user&value=unserializable");
      await user.get(second, `/plain/${action}`);
      const after = await text(user, first, "/plain/get?name=user");
      return [after, await text(user, first, `/plain/heard?value=${user.id}`)];
    },
  })),
  ...[9, 17].map((megabytes): Scenario => ({
    name: `an application that is not distributable keeps ${megabytes} MB in a session`,
    seen: ["ok", `${megabytes}000000`, "kept"],
    async run([first], user) {
      await user.get(first, "/plain/set?name=x&value=kept");
      return [
        await text(user, first, `/plain/set?name=file&value=${megabytes}MB`),
        await text(user, first, "/plain/length?name=file"),
        await text(user, first, "/plain/get?name=x"),
      ];
    },
  })),
];

const LISTENERS: readonly Scenario[] = [
  {
    name: "on each Tomcat, sessionDestroyed follows exactly one sessionCreated",
    seen: ["+-", "+-"],
    async run(site, user) {
      const [first, second] = site;
      await user.get(first, "/set?name=x&value=1");
      await Promise.all([1, 2, 3].map(() => user.get(second, "/get?name=x")));
      await user.get(second, "/rename");
      await Promise.all([1, 2, 3].map(() => user.get(first, "/get?name=x")));
      await user.get(first, "/invalidate");
      await heardAfter("destroyed", site, user.id);
      return Promise.all(site.map((each) => text(new Browser(), each, `/pairs?value=${user.id}`)));
    },
  },
  ...Object.entries({ "remove?name=x": "in out", invalidate: "in destroyed:null out" }).map(
    ([action, heard]): Scenario => ({
      name: `on each Tomcat, valueUnbound by ${action} follows exactly one valueBound`,
      seen: [heard, heard],
      async run(site, user) {
        await user.get(site[0], "/set?name=x&value=ticket");
        await user.get(site[1], `/${action}`);
        return heardAfter("out", site, user.id);
      },
    }),
  ),
  {
    name: "a sessionCreated that sets up the session does not overwrite a live one",
    seen: ["null", "[a]", "900", "null", "[a]", "900"],
    async run([first, second], user) {
      await user.get(first, "/greeting/idle?value=900");
      await user.get(first, "/greeting/remove?name=role");
      await user.get(first, "/greeting/add?name=list&value=a");
      await user.get(first, "/greeting/set-again?name=list");
      const seen: string[] = [];
      for (const tomcat of [second, first]) {
        for (const path of ["get?name=role", "get?name=list", "idle-time"]) {
          seen.push(await text(user, tomcat, `/greeting/${path}`));
        }
      }
      return seen;
    },
  },
];

export const IDIOMS: readonly Scenario[] = [...LOCKS, ...LOCAL_VALUES, ...LISTENERS];
