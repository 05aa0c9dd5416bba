/** The matrix as a table: which nodes have equal copies of each session. */
import {
  heldSessions,
  isCopyKnown,
  isUnheard,
  type NodeViewModel,
  type ViewModel,
  type SessionViewModel,
} from "../../../model/view-model.js";
import type { Player } from "../../../player.js";

/** More rows would slow the page down. */
const ROWS_MAX = 100;

interface Properties {
  readonly player: Player;
  readonly onlyDiverged: boolean;
  readonly open: (session: string) => void;
}

/** The latest changed come first. */
export function SessionTable({ player, onlyDiverged, open }: Properties): preact.JSX.Element {
  const rows = heldSessions(player.viewModel)
    .filter(({ isDiverged }) => isDiverged || !onlyDiverged)
    .toSorted((a, b) => b.changedAtMs - a.changedAtMs)
    .slice(0, ROWS_MAX);
  return (
    <div class="scroll">
      <table class="list">
        <thead>
          <tr>
            <th scope="col">Session</th>
            <th scope="col">Nodes with equal copies</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <th scope="row">
                <button type="button" class="link" onClick={() => open(row.id)}>
                  {player.nameOf(row.id)}
                </button>
              </th>
              <td>{groupsOf(row, player.viewModel)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function groupsOf({ copies, isDiverged }: SessionViewModel, { nodes }: ViewModel): string {
  const isUnknown = (node: NodeViewModel): boolean =>
    isUnheard(node) || (node.state !== "down" && !isCopyKnown(node, copies.get(node.name)));
  if (!isDiverged) {
    if ([...nodes.values()].some(isUnknown)) return "unknown";
    return [...nodes.values()].some(({ state }) => state === "down")
      ? "the running nodes"
      : "all nodes";
  }
  const groups = new Map<string, string[]>();
  for (const [node, copy] of copies) {
    const said =
      copy === "destroyed" && nodes.get(node)?.known === "none" ? "nothing" : (copy ?? "nothing");
    groups.set(said, [...(groups.get(said) ?? []), node]);
  }
  return [...groups]
    .map(([copy, nodes]) => {
      const held = copy === "nothing" || copy === "destroyed" ? ` (${copy})` : "";
      return nodes.join(" and ") + held;
    })
    .join("; other than: ");
}
