/** Maps writer ids to node names. */
import type { ViewModel, SessionViewModel } from "../../model/view-model.js";

/** The nodes of a session's writers, as far as its writes or the nodes are known. */
export function writersOf(
  session: SessionViewModel,
  nodes: ViewModel["nodes"],
): ReadonlyMap<number, string> {
  const running = [...nodes.values()].flatMap(({ name, writers }) =>
    writers.map((writer) => [writer, name] as const),
  );
  const known = session.writes.map(({ stamp, node }) => [stamp.writer as number, node] as const);
  return new Map([...running, ...known]);
}

/** Replaces the writer ids in a checker's message with node names. */
export function writesNamed(text: string, nodes: ViewModel["nodes"]): string {
  const known = [...nodes.values()].flatMap(({ name, writers }) =>
    writers.map((writer) => [String(writer), name] as const),
  );
  const names = new Map(known);
  return text.replace(
    /(,?)\b(\d{9,16})[,:](\d{1,6})\b/g,
    (_, comma: string, writer: string, number: string) =>
      `${comma && ", "}write ${number} of ${names.get(writer) ?? "a former node"}`,
  );
}

/** A revision vector in words: how many writes of each node a copy has. */
export function revisionsText(
  flat: readonly number[],
  writers: ReadonlyMap<number, string>,
): string {
  const counts = new Map<string, number>();
  for (let index = 0; index + 1 < flat.length; index += 2) {
    const node = writers.get(flat[index] as number) ?? "other nodes";
    counts.set(node, (counts.get(node) ?? 0) + (flat[index + 1] as number));
  }
  const parts = [...counts].map(([node, count]) => `${count} of ${node}`);
  return parts.toSorted().join(", ") || "–";
}
