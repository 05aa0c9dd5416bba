/** How the facts of a request change with what its node holds at the commit (M4, M5). */
import { erasing, isWithin } from "./merge-facts.js";
import { type Built, type Fact, type ModelView, type Path, textOf } from "./merge-model.js";

const isSame = (a: Path, b: Path): boolean => a.length === b.length && isWithin(a, b);

/** `held` follows from all of the node's facts, and `shown` from those of the present life. */
export function factsOnTopOf(
  facts: readonly Fact[],
  held: Built,
  shown: ModelView | undefined,
): Fact[] {
  const needless = facts.filter((fact) => isStartedAlready(fact, facts, shown));
  const kept = facts
    .filter((fact) => !needless.some(({ path }) => isWithin(fact.path, path)))
    .map((fact): Fact => {
      if (fact.t !== "saw") return fact;
      const earlier = held.deletions.find(({ path }) => isSame(path, fact.path));
      return { ...fact, names: [...new Set([...fact.names, ...(earlier?.names ?? [])])] };
    });
  const isWritten = (path: Path): boolean =>
    kept.some(
      (fact) => fact.t === "own" && fact.value?.kind === "object" && isSame(fact.path, path),
    );
  const erased = held.deletions
    .filter(({ path }) => isWritten(path))
    .flatMap(({ path, late }) => erasing(path, late, held.overruled));
  // Of two values for one path in a commit, the model keeps the first.
  return [...kept, ...erased];
}

function isStartedAlready(fact: Fact, all: readonly Fact[], shown: ModelView | undefined): boolean {
  if (fact.t !== "own" || typeof fact.as !== "object" || fact.path.at(-1)?.[0] !== ".")
    return false;
  let view = shown;
  for (const part of fact.path) {
    const isElement = part.startsWith("#");
    if (view?.shown !== (isElement ? "list" : "object")) return false;
    view = (isElement ? view.items : view.fields).get(part.slice(1));
  }
  if (view?.shown !== "list" || view.own?.kind !== "list" || typeof view.as === "string")
    return false;
  if (all.some(({ t, path }) => t === "gone" && isWithin(path, fact.path))) return false;
  return view.as?.text === fact.as.text || textOf(view) === fact.as.unordered;
}
