/**
 * Splits a JSON object, as `JSON.stringify` writes it, into its attributes. It works on text with
 * one character for each byte.
 */

/** The attributes by their names without quotes. Undefined if the text is not a JSON object. */
export function splitJson(text: string, fieldsMax: number): Map<string, string> | undefined {
  if (text[0] !== "{") return undefined;
  const fields = new Map<string, string>();
  for (let at = 1; text[at] === '"';) {
    if (fields.size >= fieldsMax) return undefined;
    const nameEnd = stringEnd(text, at);
    const valueEnd = endOfValue(text, nameEnd + 1);
    fields.set(text.slice(at + 1, nameEnd - 1), text.slice(nameEnd + 1, valueEnd));
    at = valueEnd + 1;
  }
  return isJson(text) ? fields : undefined;
}

/** Joins attributes into a JSON object. */
export function joinJson(fields: ReadonlyMap<string, string>): string {
  return `{${[...fields].map(([name, value]) => `"${name}":${value}`).join(",")}}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The position after the closing quote of the string that begins at `at`. */
function stringEnd(text: string, at: number): number {
  let end = at + 1;
  while (end < text.length && text[end] !== '"') end += text[end] === "\\" ? 2 : 1;
  return end + 1;
}

/** The end of the value that begins at `from`: the next comma or brace of the enclosing object. */
function endOfValue(text: string, from: number): number {
  let depth = 0;
  let at = from;
  while (at < text.length) {
    const char = text[at] as string;
    if (char === '"') {
      at = stringEnd(text, at);
      continue;
    }
    if (depth === 0 && (char === "," || char === "}")) return at;
    if (char === "{" || char === "[") depth++;
    else if (char === "}" || char === "]") depth--;
    at++;
  }
  return at;
}
