import { expect, test } from "vitest";
import { factsFor } from "./merge-facts.js";
import { ModelSession } from "./merge-model.js";

const intents = { counters: new Map(), atomics: new Set<string>(), moved: new Set<string>() };
const request = (commit: string) => ({ intents, commit, wholes: undefined });

test("a request that leaves two elements with one id as they are states nothing, in either order", () => {
  const menu = [{ id: "tea", size: 48 }, { id: "tea" }];
  const model = new ModelSession();
  model.add(factsFor(undefined, { menu }, request("first")), { hlc: 1, writer: 1 });
  expect(factsFor(model.viewSince(0), { menu }, request("second"))).toEqual([]);
  expect(factsFor(model.viewSince(0), { menu: menu.toReversed() }, request("third"))).toEqual([]);
});
