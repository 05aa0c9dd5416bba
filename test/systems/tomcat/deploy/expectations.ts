/** What a deploy leaves behind when it takes a release back. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Machine } from "./machine.js";

export async function expectFirstRelease(machine: Machine, war: string): Promise<void> {
  expect(await machine.get("/shop/")).toBe("200 first");
  expect(readFileSync(machine.war)).toEqual(readFileSync(war));
  expect(
    readdirSync(join(machine.base, "webapps")).filter((name) => !/\.(previous|last)$/.test(name)),
  ).toEqual(["shop", "shop.war"]);
}

export const rolledBack = (reason: string): RegExp =>
  new RegExp(`^exit 1.*${reason}.*SM_RELEASE_ROLLED_BACK`, "s");
