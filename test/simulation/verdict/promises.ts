/** The rows of the verdict, and the row to which each checker belongs. */
import type { Subject } from "@session-mesh/sim";

/** No seed can check these promises. They are listed, so that their absence shows. */
export const UNCHECKABLE = ["P6", "P12", "P15"] as const;

export const TITLES: Readonly<Record<Subject | (typeof UNCHECKABLE)[number], string>> = {
  P1: "No acknowledged write is lost",
  P2: "Concurrent requests merge",
  P3: "A logout is final",
  P4: "A session expires everywhere at once",
  P5: "Users see what they have seen before",
  P6: "Any node can read and write alone",
  P7: "A deploy loses nothing",
  P8: "Partitions heal by themselves",
  P9: "Users keep their session id",
  P10: "With storage, a power cut loses nothing",
  P11: "Two adjacent versions work together",
  P12: "Only nodes with the secret have access",
  P13: '"Log out everywhere" ends every session',
  P14: "A full node drops no live session",
  P15: "A lock has one winner",
  health: "No node throws, hangs or exceeds a limit",
};

/** The checkers whose names do not begin with their promise, or with a merge rule of P2. */
const CHECKERS: Readonly<Partial<Record<Subject, readonly string[]>>> = {
  P1: ["a write is lost", "a write to a key is lost", "nothing ends on a guess"],
  P2: ["a read returns a value that no request wrote", "fields join"],
  P3: [
    "M9",
    "M13",
    "a logout that was answered stays",
    "a session is read after its logout",
    "a late request overwrites the cookie of a new id",
    "a deleted key is read",
    "what ended stays ended",
  ],
  P4: ["M10", "a session is read after its idle time", "an expired key is read"],
  P5: ["an unmarked read is older than its cookies", "a healthy cluster marks a response as stale"],
  P8: ["copies differ", "equal digests", "kept sums"],
  P9: [
    "no user with a live session is given another id",
    "a returning visitor gets a session that keeps what is put into it",
    "a live session gets a new id",
    "a visitor is given no session",
  ],
  P13: ["a session is missing from its user's list"],
};

export function subjectOf(checker: string): Subject {
  const listed = Object.entries(CHECKERS).find(([, names]) => names.includes(checker));
  const named = listed?.[0] ?? /^P\d+/.exec(checker)?.[0];
  return (named ?? (/^M\d/.test(checker) ? "P2" : "health")) as Subject;
}
