/** Finds the elements of a printed value that another value lacks. */

/** A string, number, word or punctuation mark. */
interface Token {
  readonly text: string;
  readonly isOdd: boolean;
}

const TOKEN = /"(?:[^"\\]|\\.)*"|[\w.+-]+|[^]/g;

/** How many equal tokens are kept on each side of a difference. */
const CONTEXT = 14;

/** The tokens of `text` around its differences from `other`. */
export function compare(text: string, other: string): Token[] {
  const own: string[] = text.match(TOKEN) ?? [];
  const theirs: string[] = other.match(TOKEN) ?? [];
  const shorter = Math.min(own.length, theirs.length);
  let head = 0;
  while (head < shorter && own[head] === theirs[head]) head++;
  let tail = 0;
  while (head + tail < shorter && own.at(-1 - tail) === theirs.at(-1 - tail)) tail++;
  const end = own.length - tail;
  const unmatched = theirs.slice(head, theirs.length - tail);
  const odd = new Set<number>();
  for (let index = head; index < end; index++) {
    const match = unmatched.indexOf(own[index] as string);
    if (match >= 0) unmatched.splice(match, 1);
    else odd.add(index);
  }
  if (odd.size === 0 && unmatched.length === 0) {
    // Only the order differs.
    for (let index = head; index < end; index++) if (own[index] !== theirs[index]) odd.add(index);
  }
  const tokens = own.map((token, index) => ({
    text: token,
    isOdd: odd.has(index) && token !== ",",
  }));
  const gap = { text: "…", isOdd: false };
  if (tail > CONTEXT) tokens.splice(end + CONTEXT, tail, gap);
  if (head > CONTEXT) tokens.splice(0, head - CONTEXT, gap);
  return tokens;
}
