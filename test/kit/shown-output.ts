/** Compares the output that the manual shows with what a command has printed. */

/** What differs between two runs: names of nodes, checksums, the version, and numbers with their units. */
const VARYING =
  /\bweb\d\S*\w|\b[\da-f]{8}\b|\bx\.y\.z\b|\d+(?:[.,]\d+)*(?: (?:ms|s|B|MiB)\b(?: ahead)?)?/;
const UNIT = "(?:ms|s|min|B|[KM]iB|ahead|behind)";
const ANY_VALUE = `(?!${UNIT} )\\S+(?: ${UNIT})*`;

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

function patternOf(line: string): RegExp {
  const parts = line.split(VARYING).map((part) => escaped(part).replace(/ +/g, " +"));
  return new RegExp(`^${parts.join(ANY_VALUE)} *$`, "m");
}

/** The shown lines that the output lacks. A line that is only "…" stands for omitted ones. */
export function linesMissing(shown: string, output: string): string[] {
  const lines = shown.split("\n").filter((line) => line !== "" && line !== "…");
  if (lines.length === 0) throw new Error("The manual shows no output here.");
  return lines.filter((line) => !patternOf(line).test(output));
}
