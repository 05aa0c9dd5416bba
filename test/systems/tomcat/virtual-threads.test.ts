/** Before Java 24, a virtual thread that blocks under a monitor keeps its carrier. Here there are two. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { closedLater, whenOver } from "../../kit/index.js";
import { Browser } from "./browser.js";
import { whilePaused } from "./cluster.js";
import { meshManager, startTwoSidecars } from "./differential/mesh-site.js";
import { startTomcat } from "./differential/site.js";
import { JAVA_21, missingFor, TomcatFactory } from "../../kit/sites/tomcats.js";

const missing = existsSync(JAVA_21.command) ? missingFor("10") : "set JAVA21 to a `java` 21";
if (missing) process.stderr.write(`Virtual threads are left out: ${missing}\n`);

test.skipIf(missing)(
  "requests that wait for a frozen sidecar, or for each other, hold up no other request",
  { timeout: 300_000 },
  async () => {
    const factory = closedLater(new TomcatFactory("10"));
    const sidecars = await startTwoSidecars();
    whenOver(() => Promise.all(sidecars.map((each) => each.stop())));
    const tomcat = await startTomcat(factory, meshManager(sidecars[0]!), { isVirtual: true });
    const users = Array.from({ length: 8 }, () => new Browser());
    for (const user of users) await user.get(tomcat, "/set?name=x&value=1");
    const unshared = async () => (await new Browser().get(tomcat, "/own/set?name=x&value=1")).text;
    await unshared();

    const tabs = users.flatMap((user) => [user, user, user, user]);
    const waiting = await whilePaused(sidecars.slice(0, 1), async () => {
      const pages = tabs.map((user, at) => user.get(tomcat, `/set?name=y&value=${at}`));
      for (let count = 0; count < 20; count++) expect(await unshared()).toBe("ok");
      return pages;
    });
    // Without a free carrier, the other requests would have run only after some of these gave up.
    expect((await Promise.all(waiting)).map(({ text }) => text)).toEqual(tabs.map(() => "ok"));
  },
);
