import { describe, expect, test } from "vitest";
import { BrowserCookies } from "./browser-cookies.js";

const PAGE = new URL("http://shop.test/shop/cart");
const ID = "0123456789abcdef";

test.each([
  ["JSESSIONID=A.one", "JSESSIONID=B.one", true],
  ["JSESSIONID=A.one", "JSESSIONID=A.two.example", false],
  ["JSESSIONID=one~A", "JSESSIONID=two~A", false],
  ["JSESSIONID=A; Path=/shop", "JSESSIONID=B; Path=/shopping", false],
  ["JSESSIONID=A.one", "JSESSIONID=A~one~.two", false],
  [`JSESSIONID=a~${ID}${ID}.web.one`, `JSESSIONID=b~${ID}${ID}~web~one~.web.two`, false],
  [`JSESSIONID=${ID}${ID}A~one~.two`, `JSESSIONID=${ID}${ID}B~one~.two`, true],
  ["SESSION=A", "SESSION=A; Max-Age=0", true],
  ["sid=v1.A", "sid=v1.B", true],
  [`connect.sid=s%3A${ID}.signed`, `connect.sid=s%3A${ID}.anew`, false],
  ["session=A|session-0abcdef=1", "session-0abcdef=2", false],
  ["ROUTEID=1|session-route=1", "ROUTEID=2|session-route=2", false],
  ["session=eyJ1|session.sig=1", "session=eyJ2|session.sig=2", false],
])("after %s, %s loses the session: %s", (first, second, isLost) => {
  const jar = new BrowserCookies([], undefined);
  expect(jar.keep(PAGE, first.split("|"))).toBe(false);
  expect(jar.keep(PAGE, second.split("|"))).toBe(isLost);
});

describe.each([
  ["our id", "-Zk3_q9Lw0-aB7xYt5Rr2mNc8VdE1uHs6JgP4oIfKb_T-e0-"],
  ["Tomcat's id", "0123456789ABCDEF0123456789ABCDEF"],
  ["an id of the site's own generator", "3f2b8c1e-7a4d-4e9b-b6c0-5d1a9e8f7c23"],
])("with %s", (_, id) => {
  const isLost = (first: string, second: string): boolean =>
    new BrowserCookies([{ name: "JSESSIONID", value: first }], undefined).keep(PAGE, [
      `JSESSIONID=${second}; Path=/`,
    ]);

  test.each([
    ["ID.web.one", "ID~web~one~.web.two"],
    ["ID.web-1", "ID~web-1~.web-2"],
    [`ID.${"web-".repeat(10)}1`, `ID~${"web-".repeat(10)}1~.web-2`],
    ["ID", "ID~.web.two"],
    ["a~ID.web.one", "b~ID~web~one~.web.two"],
    [`${"web-".repeat(10)}1~ID.one`, `${"web-".repeat(10)}2~ID~one~.two`],
    ["web1.example.com~ID", "web2.example.com~ID~.two"],
    ["shop-production-eu-west-1-tomcat-01~ID.one", "shop-production-eu-west-1-tomcat-02~ID.one"],
    ["shop_production_frankfurt_tomcat_01~ID", "shop_production_frankfurt_tomcat_02~ID"],
  ])("%s and %s are one session, unless the id differs", (first, second) => {
    const other = id.replace(/(?<=^.{20})./, "C");
    expect(isLost(first.replace("ID", id), second.replace("ID", id))).toBe(false);
    expect(isLost(first.replace("ID", id), second.replace("ID", other))).toBe(true);
  });
});

test("a cookie of any name is the session's if it is named", () => {
  const jar = new BrowserCookies([{ name: "shop", value: "1" }], "shop");
  expect(jar.keep(PAGE, ["shop=%32; Path=/"])).toBe(true);
  expect(jar.headerFor(PAGE)).toBe("shop=%32");
});
