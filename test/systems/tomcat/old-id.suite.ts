/** Requests that come with the old id while a login waits for the mesh. */
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { Browser } from "./browser.js";
import { type Cluster, portOf } from "./cluster.js";
import { HeldWrites, untilWaiting, WRITES } from "./held-writes.js";
import type { Tomcat } from "../../kit/sites/tomcats.js";

export function oldId(cluster: () => Cluster): void {
  describe("while a login waits for the mesh", () => {
    let way: HeldWrites;
    let tomcat: Tomcat;
    beforeAll(async () => {
      way = await HeldWrites.before(portOf(cluster().sidecars[0]!));
      tomcat = await cluster().factory.start(way.port, { manager: { timeoutMs: 60_000 } });
    }, 180_000);
    afterAll(async () => {
      await tomcat.kill();
      way.close();
    });

    async function shopper(): Promise<Browser> {
      const user = new Browser();
      await user.get(tomcat, "set?name=cart&value=tea");
      return user;
    }
    const signIn = (user: Browser) => () => user.get(tomcat, "sign-in?value=ada");
    const seen = async (user: Browser, name: string): Promise<string> =>
      (await user.get(cluster().second, `get?name=${name}`)).text;

    test.for(Object.entries(WRITES))("a poll during %s keeps the login", async ([, write]) => {
      const user = await shopper();
      const old = user.copy();
      const poll = () => user.get(tomcat, "count?name=polls");
      const [, answer] = await way.during(tomcat.child, write, signIn(user), poll);
      expect(answer.headers.get("set-cookie") ?? "").not.toContain("JSESSIONID");
      expect([await seen(user, "user"), await seen(user, "cart")]).toEqual(["ada", "tea"]);
      expect((await old.get(tomcat, "get?name=cart")).text).toBe("no session");
    });

    test("a second click on Tomcat's own form logs in with the cart", async () => {
      const user = await shopper();
      // The form is sent before its request has ended, so the next one must not queue behind it.
      await user.withoutKeepAlive().get(tomcat, "/secure");
      const click = (browser: Browser) => () =>
        browser.get(tomcat, "/j_security_check", { j_username: "ada", j_password: "lovelace" });
      await way.during(tomcat.child, WRITES["the save"], click(user.copy()), click(user));
      expect((await user.get(cluster().second, "/secure")).text).toBe("hello ada true");
      expect(await seen(user, "cart")).toBe("tea");
    });

    test("a WebSocket that opens with the old id never reaches the login", async () => {
      const user = await shopper();
      const headers = { cookie: `JSESSIONID=${user.id}` };
      const open = async (): Promise<WebSocket> => {
        const socket = new WebSocket(`${tomcat.url.replace("http", "ws")}/chat`, { headers });
        return once(socket, "open").then(() => socket);
      };
      const [, socket] = await way.during(tomcat.child, WRITES["the save"], signIn(user), open);
      for (const message of ["get user", "set cart planted", "get user"]) {
        socket.send(message);
        const [answer] = await once(socket, "message");
        if (message === "get user") expect(String(answer)).toMatch(/^null$|is over/);
      }
      socket.terminate();
      expect([await seen(user, "user"), await seen(user, "cart")]).toEqual(["ada", "tea"]);
    });

    // It comes last, because it ends the Tomcat.
    test("a crash before the id has changed leaves the session as it was", async () => {
      const user = await shopper();
      const { answer } = await way.hold(WRITES["the end of the old id"], signIn(user));
      const poll = user.get(tomcat, "set?name=cart&value=planted");
      const results = Promise.allSettled([answer, poll]);
      await untilWaiting(tomcat.child, poll);
      await tomcat.kill();
      expect((await results).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
      expect([await seen(user, "user"), await seen(user, "cart")]).toEqual(["null", "tea"]);
    });
  });
}
