/**
 * Rails' session store over Debian's redis-actionpack and redis-rack, as the recipe says
 * (docs/guides/RECIPES.md): against two sidecars and against a redis-server.
 */
import { describe } from "vitest";
import { stackSuite } from "./app-stack.suite.js";
import { startRails } from "./apps.js";
import { missing } from "../../../kit/debian.js";
import { aimedAt, recipeBlocks } from "./recipe.js";

const lacking = missing("ruby-redis-actionpack", "ruby-webrick");

const [recipe = ""] = recipeBlocks("Rails", "ruby");

describe.skipIf(lacking !== "")(`rails${lacking}`, () => {
  stackSuite([
    {
      name: "redis-actionpack",
      idleSeconds: 90 * 60,
      overlap: "later",
      lateWrite: "back",
      start: (machine) => startRails(aimedAt(machine, recipe)),
    },
  ]);
});
