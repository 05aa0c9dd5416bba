/** Names a mistyped word, and the one that was probably meant. */

/** A word that is shaped otherwise is hardly a mistyped name. */
const NAME = /^-{0,2}[a-z][a-z._-]{0,39}$/i;
const TYPING_ERRORS_MAX = 2;

export function unknown(kind: string, word: string, meant: string | undefined): string {
  const quoted = NAME.test(word) ? ` '${word}'` : "";
  return `unknown ${kind}${quoted}${meant ? `; did you mean '${meant}'?` : ""}`;
}

export function nearest(word: string, names: readonly string[]): string | undefined {
  if (word.length <= TYPING_ERRORS_MAX) return undefined;
  const distances = names.map((name) => editDistance(word.toLowerCase(), name.toLowerCase()));
  const least = Math.min(...distances);
  return least <= TYPING_ERRORS_MAX ? names[distances.indexOf(least)] : undefined;
}

/** Levenshtein's distance, one row of the matrix at a time. */
function editDistance(from: string, to: string): number {
  let above = Array.from({ length: to.length + 1 }, (_, j) => j);
  for (let i = 0; i < from.length; i++) {
    const row = [i + 1];
    for (let j = 0; j < to.length; j++) {
      row.push(Math.min(row[j]! + 1, above[j + 1]! + 1, above[j]! + Number(from[i] !== to[j])));
    }
    above = row;
  }
  return above[to.length]!;
}
