/** Lets `npm test -- PATH` leave out the tier, as in test/tomcat/deploy. */

/** The tests that a path names without their tier and ending. Any other word stays as it is. */
export function filesNamedBy(word: string, tests: readonly string[]): string[] {
  const wanted = word.replace(/^\.\//, "");
  if (!/\/|\.test/.test(word) || tests.some((path) => path.includes(wanted))) return [word];
  const plain = (path: string): string =>
    path.replace(/\b(quick|processes|systems)(\/|$)|\.(alone|installed|packed)(?=\.test)/g, "");
  const named = tests.filter((path) => plain(path).includes(plain(wanted)));
  return named.length > 0 ? named : [word];
}
