/**
 * Prints which check killed each mutant, and shows the survivors.
 *
 * A survivor is not always a gap in the checks: some mutants have no visible effect.
 */
import { UsageError, type Command } from "./arguments.js";
import { allMutants, changeText, drawMutants, hunt, type Mutant } from "./mutants/hunt.js";

type MutantsCommand = Command & { kind: "mutants" };

/** Returns whether all mutants were killed. */
export async function huntMutants({ which, from, seeds }: MutantsCommand): Promise<boolean> {
  const mutants =
    typeof which === "number" ? drawMutants(which, from) : which.split(",").flatMap(mutantsAt);
  const finders = new Map<string, number>();
  const counts = { all: 0, found: 0 };
  for (const mutant of mutants) {
    counts.all += 1;
    const report = await hunt(
      mutant,
      Array.from({ length: seeds }, (_, i) => from + i),
    );
    const checker = report?.failure?.checker;
    const where = `${mutant.file}:${mutant.line}  ${mutant.kind}`;
    if (report && checker !== undefined) {
      counts.found += 1;
      finders.set(checker, (finders.get(checker) ?? 0) + 1);
      console.info(
        `found  ${where}  by ${report.seed === 0 ? "" : `seed ${report.seed}, `}${checker}`,
      );
    } else console.info(`LIVES  ${where}\n${changeText(mutant)}`);
  }
  const lines = [...finders].sort(([, a], [, b]) => b - a).map(([name, n]) => `  ${n}  ${name}`);
  console.info([`${counts.found} of ${counts.all} mutants found, by`, ...lines].join("\n"));
  return counts.found === counts.all;
}

function mutantsAt(place: string): Mutant[] {
  const [, path = place, line] = /^(.*?)(?::(\d+))?$/.exec(place) ?? [];
  const found = allMutants().filter((mutant) => {
    return mutant.file.includes(path) && (line === undefined || mutant.line === Number(line));
  });
  if (found.length > 0) return found;
  throw new UsageError(`nothing in packages/core/src can be mistaken at "${place}"`);
}
