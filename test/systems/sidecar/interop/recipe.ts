/**
 * The code of a recipe in docs/guides/RECIPES.md, as the document prints it, aimed at a machine of a test.
 *
 * What a test runs is what the document says: nothing is copied.
 */
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import type { Address } from "../../../kit/sidecars/resp-connection.js";

/** The ports of the sidecar in every recipe: where Redis clients connect, and its admin's. */
const RECIPE_PORT = "6379";
export const RECIPE_ADMIN_PORT = "9464";

/** The blocks of a language under a recipe's heading, in the order of the document. */
export function recipeBlocks(recipe: string, language: string): readonly string[] {
  const blocks = blocksOf(sectionOf("docs/guides/RECIPES.md", recipe), language);
  if (blocks.length === 0) throw new Error(`The recipe ${recipe} has no ${language} block`);
  return blocks;
}

/** A block that connects to the sidecar, with the port of `machine` in place of the usual one. */
export function aimedAt(machine: Address, block: string, usual: string = RECIPE_PORT): string {
  const parts = block.split(usual);
  if (parts.length !== 2)
    throw new Error(`names port ${usual} ${parts.length - 1} times, not once:\n${block}`);
  return parts.join(String(machine.port));
}
