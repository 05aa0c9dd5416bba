/** Reads the manual, for tests that run its samples or compare it with the code. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./sources.js";

/** The text of a page below a heading, up to the next heading of the same or a higher level. */
export function sectionOf(page: string, heading: string): string {
  const lines = readFileSync(join(ROOT, page), "utf8").split("\n");
  const levelOf = (line: string): number => /^#+(?= )/.exec(line)?.[0].length ?? Infinity;
  const start = lines.findIndex((line) => line.slice(levelOf(line)) === ` ${heading}`);
  if (start === -1) throw new Error(`${page} has no heading "${heading}"`);
  const below = lines.slice(start + 1);
  const end = below.findIndex((line) => levelOf(line) <= levelOf(lines[start]!));
  return below.slice(0, end === -1 ? undefined : end).join("\n");
}

/** The code blocks of a text whose fence names this language. */
export function blocksOf(text: string, language: string): string[] {
  const fence = new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, "gm");
  return [...text.matchAll(fence)].map(([, code = ""]) => code);
}

/** The anchor that GitHub gives a heading. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");
}
