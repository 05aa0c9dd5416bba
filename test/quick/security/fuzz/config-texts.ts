/**
 * Configuration files as people write them, with comments and commas where JSON has none.
 */
import type { Prng } from "@session-mesh/core";

const BETWEEN = ["", " ", "\n", "\t", "\r\n", '// a "comment\n', "/* { , */", "/**/ "];

/** The text of a value. */
export function writeConfig(random: Prng, value: unknown): string {
  const gap = (): string => random.pick(BETWEEN);
  if (typeof value !== "object" || value === null) return gap() + JSON.stringify(value) + gap();
  const isList = Array.isArray(value);
  const items = Object.entries(value).map(([name, item]) => {
    const key = isList ? "" : `${gap()}${JSON.stringify(name)}${gap()}:`;
    return key + writeConfig(random, item);
  });
  const end = items.length > 0 && random.chance(0.5) ? `,${gap()}` : gap();
  const content = items.join(",") + end;
  return gap() + (isList ? `[${content}]` : `{${content}}`) + gap();
}
