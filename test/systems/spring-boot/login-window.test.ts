/** Spring Security on two servers, with requests that arrive while a login waits for the mesh. */
import { MINUTES } from "@session-mesh/rig";
import { Browser } from "session-mesh/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HeldWrites, WRITES } from "../tomcat/held-writes.js";
import { BOOTS, Builder } from "../../kit/sites/spring-boot/build.js";
import { PROPERTIES } from "../../kit/sites/spring-boot/servers.js";
import { type App, missing, Site } from "../../kit/sites/spring-boot/site.js";

/** A browser on the pages of one of the set-ups in variants/histories. */
class Visitor {
  readonly #setup: string;
  readonly #browser: Browser;
  #token = "";

  constructor(setup: string, browser = new Browser()) {
    this.#setup = setup;
    this.#browser = browser;
  }

  /** A tab whose answers the browser drops. */
  dropped(): Visitor {
    const other = new Visitor(this.#setup, this.#browser.copy());
    other.#token = this.#token;
    return other;
  }

  async home(app: App): Promise<string> {
    const view = await this.#browser.json<Record<string, string>>(this.#url(app, "home"));
    this.#token = view["token"]!;
    return `${view["user"]} ${view["cart"]}`;
  }

  /** Spring Security saves this request in a session, which it creates if there is none. */
  poll(app: App): Promise<unknown> {
    return this.#browser.get(this.#url(app, "own/ping"));
  }

  /** Returns where it leads. */
  async post(app: App, path: string, fields: Record<string, string> = {}): Promise<string> {
    const form = new URLSearchParams({ ...fields, _csrf: this.#token });
    const { status, headers } = await this.#browser.post(this.#url(app, path), form);
    return headers.get("location")?.replace(/.*\//, "") ?? String(status);
  }

  #url(app: App, path: string): string {
    return `${app.url}/${this.#setup}/${path}`;
  }
}

describe.skipIf(missing).each(BOOTS)("Boot %s", { timeout: 2 * MINUTES }, (boot) => {
  let [builder, site, way, one, two] = [] as unknown as [Builder, Site, HeldWrites, App, App];
  beforeAll(async () => {
    [builder, site] = [new Builder(), await Site.open()];
    way = await HeldWrites.before(site.redisPort(0));
    const jar = await builder.build(boot, { sources: ["histories", "password"] });
    const held = { "session-mesh.port": way.port, "session-mesh.timeout-ms": MINUTES };
    [one, two] = await site.startBoth(jar, (at) => ({ ...PROPERTIES, ...(at === 0 && held) }));
  }, 15 * MINUTES);
  afterAll(async () => {
    await site.close();
    way.close();
    builder.close();
  });

  async function shopper(setup: string): Promise<Visitor> {
    const visitor = new Visitor(setup);
    await visitor.home(one);
    await visitor.post(one, "add", { item: "tea" });
    return visitor;
  }
  const logIn = (visitor: Visitor, app: App, username: string) => () =>
    visitor.post(app, "login", { username, password: "demo" });

  describe.for(Object.entries(WRITES))("during %s", ([, write]) => {
    test.for(["usual", "refuse"])("a poll keeps the login and the cart (%s)", async (setup) => {
      const [visitor, name] = [await shopper(setup), `poll-${setup}-${write}`];
      await way.during(one.program.child, write, logIn(visitor, one, name), () =>
        visitor.poll(one),
      );
      expect(await visitor.home(two)).toBe(`${name} tea`);
    });

    test.for(["usual", "single"])("a second click logs in with the cart (%s)", async (setup) => {
      const [visitor, name] = [await shopper(setup), `click-${setup}-${write}`];
      const first = logIn(visitor.dropped(), one, name);
      await way.during(one.program.child, write, first, logIn(visitor, one, name));
      expect(await visitor.home(two)).toBe(`${name} tea`);
    });

    test("with maxSessionsPreventsLogin, a second click is one login until its logout", async () => {
      const [visitor, laptop, name] = [
        await shopper("refuse"),
        await shopper("refuse"),
        `${write}`,
      ];
      const first = logIn(visitor.dropped(), one, name);
      await way.during(one.program.child, write, first, logIn(visitor, one, name));
      expect(await visitor.home(two)).toBe(`${name} tea`);
      expect(await logIn(laptop, two, name)()).toBe("login?error");

      await visitor.post(two, "logout");
      expect(await logIn(laptop, two, name)()).toBe("home");
    });
  });
});
