/** The benchmark's part `events` still drives the demo's site, with and without session-mesh. */
import { describe, test } from "vitest";
import { EVENTS, type SiteEvent } from "../../bench/events/events.js";
import { playEvents, whyNoSite } from "../../bench/events/play.js";

const SLOW_MACHINE_MS = 600_000;
const USERS = 6;
const NO_ANOMALIES = { failed: 0, loggedOut: 0, lost: 0, undone: 0, outageSeconds: 0 };

const whyNot = await whyNoSite();

async function play(manager: "mesh" | "standard", titles: RegExp) {
  const events = EVENTS.filter(({ title }) => titles.test(title));
  return Object.values(await playEvents(manager, events, USERS));
}

describe.skipIf(whyNot)(whyNot ? `left out: ${whyNot}` : "the benchmark's events", () => {
  test.concurrent(
    "a plain Tomcat logs out the users whom a broken WAR moves, and nobody in an orderly restart",
    async ({ expect }) => {
      const counts = await play("standard", /cannot start|orderly/);
      expect(counts).toMatchObject([{ loggedOut: 2 }, NO_ANOMALIES]);
    },
    SLOW_MACHINE_MS,
  );

  test.concurrent(
    "an event that throws is left out, and the next one gets a new site",
    async ({ expect }) => {
      const broken: SiteEvent = {
        title: "broken",
        async play(operator, users) {
          await users.stop();
          await operator.killAll();
          throw new Error("on purpose");
        },
      };
      const calm: SiteEvent = { title: "calm", play: (_, users) => users.settle() };
      const played = await playEvents("standard", [broken, calm], USERS);
      expect(played).toEqual({ calm: expect.objectContaining(NO_ANOMALIES) });
    },
    SLOW_MACHINE_MS,
  );

  test.concurrent(
    "session-mesh deploys a class with a new method, and no user notices",
    async ({ expect }) => {
      expect(await play("mesh", /adds a method/)).toMatchObject([NO_ANOMALIES]);
    },
    SLOW_MACHINE_MS,
  );
});
