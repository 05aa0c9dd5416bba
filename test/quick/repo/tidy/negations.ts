/** `sh -e` goes on after `! COMMAND`, whatever its result. So as a check, it cannot fail. */
import type { Source } from "../../../kit/sources.js";
import type { Findings } from "./rules.js";

/** A negation at the start of a line, a string or a command, with the rest of that command. */
const NEGATED = /(?:^\s*|["'`(]|(?:;|&&|\bdo|\bthen|\belse|\brun:) +)! +[a-z["$/.][^;\n]*/g;

/** The shell uses the result before `||` or `&&`, and in a condition. */
const USED = /\|\||&&/;
const CONDITION = /\b(if|elif|while|until) /;

/**
 * Also reports the last command of a script, which would stop being a check as soon as another
 * followed. Shell commands stand in tests, workflows and the manual too.
 */
export function ignoredNegations(files: readonly Source[]): Findings {
  return files
    .filter(({ path, text }) => /\.(sh|[jt]s|ya?ml|md)$/.test(path) || text.startsWith("#!"))
    .flatMap(({ path, text }) =>
      text.split("\n").flatMap((line, index) =>
        [...line.matchAll(NEGATED)]
          .filter(({ 0: found, index: at }) => {
            const condition = found.startsWith("&&") ? line.slice(0, at).split(";").at(-1)! : "";
            return !USED.test(found.slice(found.indexOf("!"))) && !CONDITION.test(condition);
          })
          .map(() => `${path}:${index + 1}: write \`if COMMAND; then exit 1; fi\``),
      ),
    );
}
