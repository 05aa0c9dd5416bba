/** Today's jar on the sealed sessions that the jars of earlier versions have stored. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, inject, test } from "vitest";
import { closedLater, tempFolder } from "../../kit/index.js";
import { TOMCAT_KEY } from "../../kit/compat/content.js";
import { FIXTURES, goBackTo, startOn, unpack } from "../../kit/compat/fixtures.js";
import { Browser } from "./browser.js";
import { missingFor, TomcatFactory } from "../../kit/sites/tomcats.js";

const ALL = FIXTURES.filter(({ tomcat }) => tomcat).sort((a, b) =>
  a.version.localeCompare(b.version, "en", { numeric: true }),
);

// Each one starts a Tomcat, so the gate tries the oldest and the newest.
test.for(inject("isSample") ? [ALL[0]!, ALL.at(-1)!] : ALL)(
  "P11: a sealed session of $version keeps its objects and its login",
  { timeout: 600_000 },
  async (fixture, { skip }) => {
    skip(missingFor("10") !== undefined, missingFor("10"));
    const factory = closedLater(new TomcatFactory("10"));
    const keyFile = join(tempFolder(), "key.txt");
    writeFileSync(keyFile, TOMCAT_KEY);
    goBackTo(fixture);
    const { port } = await startOn(unpack(fixture, "crashed"));
    const manager = { timeoutMs: 30_000, allow: "*", keyFile, sealed: true };
    const tomcat = await factory.start(port, { manager });
    const user = new Browser();
    user.cookies.set("JSESSIONID", fixture.tomcat!.id);
    expect((await user.get(tomcat, "/secure")).text).toBe("hello ada true");
    expect((await user.get(tomcat, "get?name=cart")).text).toBe("cart of version 1");
    await user.get(tomcat, "add?name=list&value=b");
    expect((await user.get(tomcat, "get?name=list")).text).toBe("[a, b]");
  },
);
