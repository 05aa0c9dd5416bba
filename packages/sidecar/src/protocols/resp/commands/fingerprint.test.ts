import { expect, test } from "vitest";
import {
  areStrangers,
  FINGERPRINT,
  fingerprintOf,
  isUncertain,
  strangerTo,
} from "./fingerprint.js";

const of = (title: string, ...files: string[]): string => fingerprintOf("tomcat:/:", title, files);

/** The classes with these numbers, which are spelled in letters. */
const classes = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) =>
    `${from + at}.class`.replace(/\d/g, (digit) => "abcdefghij"[Number(digit)]!),
  );

test.each([
  ["Shop", "Staff", true],
  ["Acme Shop", "Acme Staff", true],
  ["Shop 1.0", "Staff 1.0", true],
  ["Shop", "Acme Shop", false],
  ["Shop 1.0-beta", "shop-1.0-final", false],
  ["Shop2", "Shop3", false],
  ["Shop v2", "Shop a3f9c", false],
  ["Shop (blue)", "Shop [green]", false],
  ["Shop", "", false],
  ["Shop", "2.1", false],
  ["Shop", "Welcome to Tomcat", false],
  ["Shop", "Archetype Created Web Application", false],
])("small applications named %j and %j are strangers: %s", (one, other, expected) => {
  const [a, b] = [of(one, "index.jsp"), of(other, "index.jsp")];
  expect([areStrangers(a, b), areStrangers(b, a)]).toEqual([expected, expected]);
});

test.each<[string, string, string, boolean]>([
  ["a quarter of the names stay", of("", ...classes(0, 20)), of("", ...classes(15, 35)), false],
  ["fewer stay", of("", ...classes(0, 20)), of("", ...classes(16, 36)), true],
  ["a quarter and the title stay", of("A", ...classes(0, 20)), of("A", ...classes(15, 35)), false],
  ["half stay, but not the title", of("A", ...classes(0, 20)), of("B", ...classes(10, 30)), false],
  ["fewer stay, and not the title", of("A", ...classes(0, 20)), of("B", ...classes(11, 31)), true],
  ["five stay, but not the title", of("A", ...classes(0, 5)), of("B", ...classes(0, 6)), false],
  ["four stay, and not the title", of("A", ...classes(0, 4)), of("B", ...classes(0, 6)), true],
  ["the application grows", of("", ...classes(0, 12)), of("", ...classes(0, 300)), false],
  ["its title changes", of("Shop", ...classes(0, 10)), of("Store", ...classes(0, 10)), false],
  ["a title was copied", of("Shop", ...classes(0, 10)), of("Shop", ...classes(10, 20)), true],
  ["a small one is rewritten", of("Shop", ...classes(0, 9)), of("Shop", ...classes(9, 30)), false],
  ["two untitled pages are renamed", of("", "a.jsp", "b.jsp"), of("", "c.jsp", "d.jsp"), false],
  ["three untitled names differ", of("", ...classes(0, 3)), of("", ...classes(3, 6)), true],
  ["the code moves into a library", of("", ...classes(0, 50)), of(""), false],
  [
    "the pages get compiled",
    of("", "order-list.jsp", "Cart.jspx", "my_page.jsp"),
    of("", "order_002dlist_jsp.class", "Cart_jspx.class", "my_005fpage_jsp.class"),
    false,
  ],
  ["a large one changes", of("", ...classes(0, 3_000)), of("", ...classes(900, 6_000)), false],
  ["a large one shrinks", of("", ...classes(0, 5_000)), of("", ...classes(0, 300)), false],
  ["large ones differ", of("", ...classes(0, 3_000)), of("", ...classes(2_500, 6_000)), true],
])("judges two applications if %s", (_, a, b, expected) => {
  expect([areStrangers(a, b), areStrangers(b, a)]).toEqual([expected, expected]);
  for (const each of [a, b]) expect(each).toMatch(FINGERPRINT);
});

test("a stranger stops no application that already runs beside it", () => {
  const [shop, staff, blank] = ["Shop", "Staff", ""].map((title) => ({ fingerprint: of(title) }));
  expect(strangerTo(of("Shop"), [staff!])).toBe(staff);
  expect(strangerTo(of("Shop"), [blank!, staff!])).toBe(staff);
  expect(strangerTo(of("Shop"), [shop!, staff!])).toBeUndefined();
});

test("a difference is certain only if both applications have five names", () => {
  const [shop, staff] = [of("Shop", ...classes(0, 5)), of("Staff", ...classes(5, 10))];
  const holding = of("Maintenance", ...classes(10, 14));
  expect([isUncertain(shop, holding), isUncertain(holding, shop)]).toEqual([true, true]);
  expect(isUncertain(shop, staff)).toBe(false);
  const running = [holding, staff].map((fingerprint) => ({ fingerprint }));
  expect(strangerTo(shop, running)).toBe(running[1]);
});
