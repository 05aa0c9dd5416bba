import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../../test/kit/index.js";
import { describeStore } from "./layout.js";

test("the copies of all deploys are counted, but not what their links lead to", () => {
  const store = join(tempFolder(), "kept");
  expect(describeStore(store)).toEqual([]);
  for (const backup of ["shop-1", "shop-2"]) {
    mkdirSync(join(store, backup, "uploads"), { recursive: true });
    writeFileSync(join(store, backup, "uploads/photo"), Buffer.alloc(10_240));
  }
  symlinkSync(join(store, "shop-1"), join(store, "shop-2/link"));
  expect(describeStore(store).join()).toContain(
    `${store} keeps 2 copies from deploys, with 20 KiB`,
  );
});
