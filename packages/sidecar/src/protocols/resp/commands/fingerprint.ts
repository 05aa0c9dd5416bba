/**
 * Tells two applications apart by their `display-name` and the names of their own classes and pages.
 * A release must never count as another application, so weak evidence counts for nothing.
 *
 * A fingerprint is `SCOPE.WORDS.NAMES`. Each part is a run of short hashes.
 */
import { createHash } from "node:crypto";

const HASH_LENGTH = 4;
const SCOPE_LENGTH = 12;
const WORDS_MAX = 16;

/** A larger application keeps its lowest hashes, which are a random sample of its names. */
const NAMES_MAX = 400;

/** So many names in both applications overrule equal display names. */
const MANY_NAMES = 10;

/** So many shared names can overrule different display names. Any two may share `index` and `login`. */
const SHARED_NAMES_MIN = 5;

/** Fewer names tell nothing, because one release can rename them all. */
const NAMES_MIN = 3;

/** An application with fewer names may be a holding page, or a release that has renamed them. */
const CERTAIN_NAMES_MIN = 5;

/** Those of Tomcat's own ROOT, of Maven's archetype and of Spring Boot. */
const STOCK_TITLES = ["welcome to tomcat", "archetype created web application", "application"];

/** The text of any fingerprint. */
export const FINGERPRINT: RegExp = new RegExp(
  `^[\\w-]{${SCOPE_LENGTH}}\\.[\\w-]{0,${WORDS_MAX * HASH_LENGTH}}\\.[\\w-]{0,${NAMES_MAX * HASH_LENGTH}}$`,
);

/** What the fingerprints of all applications with this prefix of session keys begin with. */
export function scopeOf(keyPrefix: string): string {
  return `${hashOf(keyPrefix, SCOPE_LENGTH)}.`;
}

/** `files` are the names of classes and pages, without their folders, which releases rename. */
export function fingerprintOf(
  keyPrefix: string,
  displayName: string,
  files: readonly string[],
): string {
  const hashes = (texts: readonly string[], max: number): string =>
    [...new Set(texts.filter(Boolean).map((text) => hashOf(text, HASH_LENGTH)))]
      .sort()
      .slice(0, max)
      .join("");
  const names = files.filter((file) => !file.includes("$")).map(stemOf);
  return `${scopeOf(keyPrefix)}${hashes(wordsOf(displayName), WORDS_MAX)}.${hashes(names, NAMES_MAX)}`;
}

function hashOf(text: string, length: number): string {
  return createHash("sha256").update(text).digest("base64url").slice(0, length);
}

/** `order-list.jsp` and its compiled form `order_002dlist_jsp.class` both give `orderlist`. */
function stemOf(file: string): string {
  const stem = file.toLowerCase().replace(/(_jspx?)?\.\w+$/, "");
  return stem.replace(/_00[\da-f]{2}|[^a-z]/g, "");
}

/** Without the version, which begins at a bracket or at a later word with a digit: `Shop 1.0-beta`. */
function wordsOf(displayName: string): string[] {
  const [title = ""] = displayName.toLowerCase().split(/(?<=.)[([]/);
  const tokens = title.match(/[a-z\d]+/g) ?? [];
  const version = tokens.findIndex((token, at) => at > 0 && /\d/.test(token));
  const words = tokens.slice(0, version < 0 ? undefined : version);
  return STOCK_TITLES.includes(words.join(" ")) ? [] : words.map((each) => each.replace(/\d/g, ""));
}

function parse(fingerprint: string): { words: string[]; names: string[] } {
  const [, words = [], names = []] = fingerprint
    .split(".")
    .map((part) => part.match(new RegExp(`.{${HASH_LENGTH}}`, "g")) ?? []);
  return { words, names };
}

/** How many items the shorter list has, and how many of those the other has too. */
function overlapOf(a: readonly string[], b: readonly string[]): { shared: number; of: number } {
  return { shared: a.filter((each) => b.includes(each)).length, of: Math.min(a.length, b.length) };
}

/** Compares the names in the range of hashes for which both lists are complete. */
export function sharedNames(one: string, other: string): { shared: number; of: number } {
  const lists = [one, other].map((each) => parse(each).names);
  const [last] = lists.flatMap((names) => names[NAMES_MAX - 1] ?? []).sort();
  const [a = [], b = []] = lists.map((names) => names.filter((name) => !last || name <= last));
  return overlapOf(a, b);
}

/** Whether two fingerprints show different applications. */
export function areStrangers(one: string, other: string): boolean {
  const { shared, of } = sharedNames(one, other);
  const words = overlapOf(parse(one).words, parse(other).words);
  // "Acme Shop" may be a release of "Shop", but not of "Acme Staff".
  if (words.shared < words.of) return shared < Math.max(SHARED_NAMES_MIN, of / 2);
  if (of >= MANY_NAMES) return shared < of / 4;
  return words.of === 0 && of >= NAMES_MIN && shared < of / 2;
}

/** Whether either application is too small for a difference to keep the other from starting. */
export function isUncertain(one: string, other: string): boolean {
  return [one, other].some((each) => parse(each).names.length < CERTAIN_NAMES_MIN);
}

/**
 * Returns a running application that differs from `own`, and prefers a certain one. A stranger does
 * not count if a release of `own` already runs beside it, since a refusal would then end no leak.
 */
export function strangerTo<Running extends { readonly fingerprint: string }>(
  own: string,
  running: readonly Running[],
): Running | undefined {
  const releases = running.filter(({ fingerprint }) => !areStrangers(own, fingerprint));
  const strangers = running.filter(
    ({ fingerprint }) =>
      areStrangers(own, fingerprint) &&
      !releases.some((release) => areStrangers(release.fingerprint, fingerprint)),
  );
  return strangers.find(({ fingerprint }) => !isUncertain(own, fingerprint)) ?? strangers[0];
}
