/** Reads each checker's description from docs/internals/SIMULATOR.md, for failure reports. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const GUIDE = fileURLToPath(new URL("../../docs/internals/SIMULATOR.md", import.meta.url));

/** What the guide says that each checker holds. */
export function descriptions(): Readonly<Record<string, string>> {
  const guide = readFileSync(GUIDE, "utf8");
  const [, table = ""] = guide.split("\n| checker | holds that |\n");
  const [rows = ""] = table.split("\n\n");
  return Object.fromEntries(
    rows.split("\n").flatMap((row) => {
      const [, names = "", means = ""] = row.split("|").map((cell) => cell.trim());
      return [...names.matchAll(/`([^`]+)`/g)].map(([, checker = ""]) => [checker, means]);
    }),
  );
}

/** What the guide says that a checker holds; undefined where it does not name it. */
export function descriptionOf(checker: string): string | undefined {
  return descriptions()[checker];
}
