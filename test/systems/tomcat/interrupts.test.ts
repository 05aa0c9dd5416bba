/** On Java 25, an interrupt closes the socket that a virtual thread is using. */
import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Sidecar } from "../../kit/sidecars/sidecars.js";
import { JAVA_25, missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";
import { Browser } from "./browser.js";
import { whilePaused } from "./cluster.js";
import { meshManager, startTwoSidecars } from "./differential/mesh-site.js";
import { startTomcat } from "./differential/site.js";

const missing = existsSync(JAVA_25.command) ? missingFor("10") : "set JAVA25 to a `java` 25";
if (missing) process.stderr.write(`Interrupts are left out: ${missing}\n`);

/** For each action: its result, and what another Tomcat then has in the attribute `x`. */
const OUTCOMES = {
  get: ["old", "old"],
  set: ["ok", "[new]"],
  remove: ["ok", "null"],
  invalidate: ["ok", "no session"],
  rename: ["ok", "old"],
} as const;
type Action = keyof typeof OUTCOMES;
const ACTIONS = Object.keys(OUTCOMES) as Action[];

describe.skipIf(missing)("a virtual thread on Java 25", { timeout: 120_000 }, () => {
  let [factory, sidecars, one, other] = [] as unknown as [TomcatFactory, Sidecar[], Tomcat, Tomcat];
  let count = 0;
  beforeAll(async () => {
    factory = new TomcatFactory("10");
    sidecars = await startTwoSidecars();
    [one, other] = await Promise.all([
      startTomcat(factory, meshManager(sidecars[0]!), { isVirtual: true, virtualJava: JAVA_25 }),
      startTomcat(factory, meshManager(sidecars[1]!)),
    ]);
  }, 300_000);
  afterAll(async () => {
    await factory.close();
    await Promise.all(sidecars.map((each) => each.stop()));
  });

  /** Makes a user, and returns a function that runs the action and checks its outcome. */
  async function prepare(action: Action): Promise<(query?: string) => Promise<void>> {
    const [user, name] = [new Browser(), count++];
    await user.get(one, `/cancelled/keep?name=${name}`);
    // A read needs the sidecar only if another Tomcat has changed the session.
    await user.get(action === "get" ? other : one, "/set?name=x&value=old");
    // That request ends a moment after its response, and would save the action's change only then.
    expect((await user.get(other, "/get?name=x")).text).toBe("old");
    return async (query = "") => {
      const before = user.id;
      // Outside the session's own requests, each change is saved at once.
      const caller = action === "rename" ? user : new Browser();
      const { text } = await caller.get(one, `/cancelled/${action}?name=${name}${query}`);
      const [result, value] = OUTCOMES[action];
      expect(text, action).toBe(`${result}, interrupted`);
      expect(user.id !== before, action).toBe(action === "rename");
      expect((await user.get(other, "/get?name=x")).text, action).toBe(value);
    };
  }

  test.each(ACTIONS)("can %s after an interrupt, and stays interrupted", async (action) => {
    await (
      await prepare(action)
    )();
  });

  test("finishes its call although it is interrupted many times while it waits", async () => {
    // More calls than the jar sends at once, so that some wait in its queue.
    const runs = [];
    for (const action of ACTIONS.filter((each) => each !== "get"))
      for (let copies = 0; copies < 8; copies++) runs.push(await prepare(action));
    const done = Promise.all(runs.map((run) => run("&held")));
    const interrupted = (async () => {
      await new Browser().get(one, `/cancelled/until-held?count=${runs.length}`);
      await whilePaused(sidecars.slice(0, 1), () =>
        new Browser().get(one, "/cancelled/release-and-interrupt"),
      );
    })();
    await Promise.all([done, interrupted]);
    expect(one.log()).not.toMatch(/SM_TOMCAT_(SIDECAR|OVERLAP)/);
  });
});
