/**
 * The code of a recipe in docs/guides/recipes, as the document prints it, aimed at a machine of a test.
 *
 * What a test runs is what the document says: nothing is copied.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Address } from "../../kit/resp-connection.js";
import { ROOT } from "../../repo/tidy/sources.js";

/** The ports of the sidecar in every recipe: where Redis clients connect, and its admin's. */
const RECIPE_PORT = "6379";
export const RECIPE_ADMIN_PORT = "9464";

/** The blocks of a language in a recipe, in the order of the document. */
export function recipeBlocks(recipe: string, language: string): readonly string[] {
  const text = readFileSync(join(ROOT, "docs/guides/recipes", `${recipe}.md`), "utf8");
  const fence = new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, "gm");
  const blocks = [...text.matchAll(fence)].map((match) => match[1] ?? "");
  if (blocks.length === 0)
    throw new Error(`docs/guides/recipes/${recipe}.md has no ${language} block`);
  return blocks;
}

/** A block that connects to the sidecar, with the port of `machine` in place of the usual one. */
export function aimedAt(machine: Address, block: string, usual: string = RECIPE_PORT): string {
  const parts = block.split(usual);
  if (parts.length !== 2)
    throw new Error(`names port ${usual} ${parts.length - 1} times, not once:\n${block}`);
  return parts.join(String(machine.port));
}
