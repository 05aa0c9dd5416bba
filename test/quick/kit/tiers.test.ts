/** Every test is in a tier, and the quick one runs for any user on any system. */
import { expect, test } from "vitest";
import { importsOf, sources, withoutComments } from "../../kit/sources.js";
import { filesNamedBy } from "../../kit/runner/named-files.js";

const code = sources(".ts", ".tsx", ".js");
const tests = code.map(({ path }) => path).filter((path) => /\.test\.\w+$/.test(path));

test("no test stands where no command would run it", () => {
  const placed = /^(test\/(quick|processes|systems)|(packages|apps)\/[^/]+\/src)\/.*\.ts$/;
  expect(tests.filter((path) => !placed.test(path))).toEqual([]);
});

test.each([
  ["quick", /^test\/(processes|systems)\//],
  ["processes", /^test\/systems\//],
])("the tier %s imports nothing of a higher one", (tier, higher) => {
  const inside = code.filter(({ path }) => path.startsWith(`test/${tier}/`));
  const climbing = inside.filter((file) => importsOf(file).some((path) => higher.test(path)));
  expect(climbing.map(({ path }) => path)).toEqual([]);
});

test("test/quick names no file or address that only Linux has", () => {
  const linux = /["`]\/(proc|sys|dev\/(full|shm))\b|127\.0\.0\.([2-9]|\$)/;
  const quick = code.filter(({ path }) => path.startsWith("test/quick/"));
  const bound = quick.filter(({ text }) => linux.test(withoutComments(text)));
  expect(bound.map(({ path }) => path)).toEqual([]);
});

const FILES = ["test/quick/shop/cart.test.ts", "test/systems/shop/roll.alone.test.ts"];

test.each([
  ["test/shop", FILES],
  ["test/shop/roll.test.ts", [FILES[1]]],
  ["test/quick/shop", ["test/quick/shop"]],
  ["./test/quick/", ["./test/quick/"]],
  ["test/absent", ["test/absent"]],
  ["--update", ["--update"]],
])("npm test -- %s", (word, expected) => {
  expect(filesNamedBy(word, FILES)).toEqual(expected);
});
