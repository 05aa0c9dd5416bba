/** Attributes that change while they are saved, types of the JDK, and the attributes of cookies. */
import { describe, expect, test } from "vitest";
import { Browser } from "./browser.js";
import { type Cluster, whilePaused } from "./cluster.js";

/** The tests of one cluster. */
export function attributes(cluster: () => Cluster): void {
  describe("attributes", () => {
    test.each(["HashMap", "ArrayList"])(
      "P1: a changing %s stays whole and fails no other request",
      async (name) => {
        const { first, second } = cluster();
        const user = new Browser();
        const size = `/attributes/size?name=${name}`;
        const changing = await user.open(first, `/attributes/change?name=${name}`);
        try {
          for (let click = 1; click <= 20; click++) {
            expect((await user.get(first, size)).status).toBe(200);
            expect((await user.get(first, "count?name=n")).text).toBe(`${click}`);
            expect(Number((await user.get(second, size)).text)).toBeGreaterThanOrEqual(2_000);
          }
          expect((await user.get(second, "get?name=n")).text).toBe("20");
        } finally {
          await new Browser().get(first, "/attributes/finish");
        }
        await changing.text();
        expect((await user.get(second, size)).text).toBe("6000");
      },
    );

    /** The size on the other Tomcat while a request holds a list of three, and afterwards. */
    async function sizesAround(name: string, action: string): Promise<string[]> {
      const { first, second } = cluster();
      const user = new Browser();
      const size = async () => (await user.get(second, `/attributes/size?name=${name}`)).text;
      const isBlocked = async () => (await new Browser().get(first, "/attributes/holding")).text;
      const holding = await user.open(first, `/attributes/hold?name=${name}`);
      let during: string;
      try {
        await expect.poll(isBlocked, { timeout: 30_000 }).toBe("true");
        expect((await user.get(first, `/attributes/${action}?name=${name}`)).status).toBe(200);
        during = await size();
      } finally {
        await new Browser().get(first, "/attributes/finish");
      }
      await holding.text();
      return [during, await size()];
    }

    test("a list that was saved in mid-change is saved again when its holder ends", async () => {
      expect((await sizesAround("stalls", "size"))[1]).toBe("4");
    });

    test.each(["sleeps", "reads", "computes"])(
      "P1: saves a change to a list while another holder %s",
      async (name) => expect(await sizesAround(name, "drop")).toEqual(["2", "2"]),
    );

    test.each([
      "RuntimeException",
      "X500Principal",
      "DecimalFormat",
      "SimpleDateFormat",
      "File",
      "SecretKeySpec",
      "Point",
    ])("replicates %s without an entry in allow", async (name) => {
      const { first, second } = cluster();
      const user = new Browser();
      expect((await user.get(first, `/attributes/store?name=${name}`)).status).toBe(200);
      expect((await user.get(second, `/attributes/type?name=${name}`)).text).toBe(name);
    });

    test.each(["URL", "Inet4Address", "Pattern", "BadAttributeValueExpException"])(
      "refuses %s, which is not safe to read",
      async (name) => {
        const { first } = cluster();
        expect((await new Browser().get(first, `/attributes/store?name=${name}`)).status).toBe(500);
        await expect.poll(() => first.log()).toContain(`.${name}, or its package`);
      },
    );
  });

  describe("cookies", () => {
    test("tokens have the attributes of the session cookie", async () => {
      const { newer, sidecars, version } = cluster();
      const page = await whilePaused(sidecars.slice(0, 1), () =>
        new Browser().get(newer, "set?name=x&value=1"),
      );
      const [session = [], token] = ["JSESSIONID", "mesh-token-"].map((name) =>
        page.headers
          .getSetCookie()
          .find((line) => line.startsWith(name))
          ?.split("; ")
          .slice(1),
      );
      expect(session).toContain("Domain=shop.example");
      // Debian's Tomcat 9 is older than this attribute.
      if (version !== "9") expect(session).toContain("Partitioned");
      expect(token?.sort()).toEqual([...session, "Max-Age=60"].sort());
    });

    test("an id from before a login does not hide the live id after it", async () => {
      const { first, second } = cluster();
      const user = new Browser();
      await user.get(first, "set?name=x&value=1");
      const { id } = user;
      await user.get(first, "regenerate");
      user.cookies.set("JSESSIONID", `${id}; JSESSIONID=${user.id}`);
      expect((await user.get(second, "get?name=x")).text).toBe("1");
    });
  });
}
