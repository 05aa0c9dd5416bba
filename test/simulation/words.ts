/** Numbers and paragraphs for a terminal of 80 columns. */

const COLUMNS = 80;

export const numberText = (count: number): string => count.toLocaleString("en-US");

/** `amount(2, "history", "histories")` is "2 histories". */
export function amount(count: number, one: string, many = `${one}s`): string {
  return `${numberText(count)} ${count === 1 ? one : many}`;
}

/** Breaks a text into lines. The first begins with `head`, and the others are indented as far. */
export function paragraph(text: string, head = ""): string {
  const lines: string[] = [];
  // A number stays on the line of its noun.
  for (const word of text.split(/(?<!\d) (?!\(\d)/)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= COLUMNS) lines[lines.length - 1] = longer;
    else lines.push((lines.length === 0 ? head : " ".repeat(head.length)) + word);
  }
  return lines.join("\n");
}
