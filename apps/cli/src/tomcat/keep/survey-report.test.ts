import { expect, test } from "vitest";
import { linesOf, resultOf, sharedValueWarnings, summaryOf, verdictOf } from "./survey-report.js";

const manager = "org.apache.catalina.ha.session.DeltaManager";
const SHOP = {
  number: 0,
  name: "/shop",
  manager,
  sessions: 9,
  workDir: "",
  hasValues: true,
  isVolatile: true,
};

test.each([
  ["", 9, "passed", /tried 9 of 9.*each Tomcat.*shared\. Pages/s],
  ["", 4, "passed", /tried 4 of 9.*of \/shop were not judged/s],
  ["found 1 BUSY cart A B", 9, "passed", /Not judged: "cart".*were not judged/s],
  [
    "found 3 ACTIVATION cart A A",
    9,
    "passed",
    /Note: "cart" \(A\) in 3 .*Passivate.*shared\. Pages/s,
  ],
  ["found 1 BUSY cart A B", 0, "unchecked", /tried 0 of 9 sessions\.\n/],
  ["found 2 UNSERIALIZABLE cart A B", 9, "failed", /"cart" \(A\) in 2 sessions: B is not.*\n.*500/],
  ["found 2 UNSERIALIZABLE  A B Cart.log", 9, "failed", /: B, in the field Cart\.log, is not/],
  [
    "found 2 THROWS cart A sessionmesh.collections.SessionAttributes$StoredView",
    9,
    "failed",
    /holds a view from MeshCollections.* in each request/,
  ],
  ["found 2 CONSTRUCTOR  A B", 9, "failed", /computed name.*\n +Users lose/],
  ["found 2 THROWS (principal) A B", 9, "failed", /Tomcat's login.*\n.*names and roles/],
])("%j in %i sessions of a distributable application: %s", (found, tried, verdict, text) => {
  const lines = [found, `sizes 9 ${tried} 1 2 3 true false`].map((line) => line.split(" "));
  const app = resultOf(SHOP, false, lines);
  expect(verdictOf([app])).toBe(verdict);
  expect([...linesOf(app), summaryOf([app])].join("\n")).toMatch(text);
});

test("a lost inherited field passes with a note, and the last line gives no all-clear", () => {
  const app = resultOf(SHOP, false, [
    ["found", "2", "INHERITED", "team", "List", "Customer", "Base.id, Base.version"],
    "sizes 9 9 1 2 3 true false".split(" "),
  ]);
  expect(app).toMatchObject({
    notJudged: [],
    lostFields: [{ fields: ["Base.id", "Base.version"] }],
  });
  expect(verdictOf([app])).toBe("passed");
  expect(linesOf(app).join("\n")).toMatch(/Note: "team".*Customer.*Base\.id.*\n +Make that/);
  expect(summaryOf([app])).toMatch(/^Some values of \/shop will lose inherited [^.]*\. Pages/);
});

test("an object under two attributes is named with both, and the last line gives no all-clear", () => {
  const lines = ["found 2 SHARED user User cart", "sizes 9 9 1 2 3 true false"];
  const app = resultOf(
    SHOP,
    false,
    lines.map((line) => line.split(" ")),
  );
  const sentence = /"user" \(User\) in 2 sessions is also part of "cart"\..*\s+Store the object/;
  expect([app.notJudged, verdictOf([app])]).toEqual([[], "passed"]);
  expect(linesOf(app).join("\n")).toMatch(sentence);
  expect(sharedValueWarnings(app)).toEqual([expect.stringMatching(sentence)]);
  expect(summaryOf([app])).toMatch(/^Some objects of \/shop will split in two[^.]*\. Pages/);
});
