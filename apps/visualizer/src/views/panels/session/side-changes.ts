/** What each side wrote during a partition. It stays in view for a while after the heal. */
import { beyond, type Millis } from "@session-mesh/core";
import type { SessionViewModel, ViewModel } from "../../../model/view-model.js";
import { attributesOf, changesBetween } from "../../../sources/changes.js";
import type { CopyLook } from "../../../sources/source.js";
import type { Values } from "../../../sources/values.js";
import { colourAt, type Palette } from "../../parts/colours.js";
import type { SideWrites } from "./tints.js";

/** In the time of the run, so pausing keeps the tint. */
const LINGER_MS: Millis = 8_000;

interface Shown {
  readonly viewModel: ViewModel;
  readonly values: Values;
  readonly theme: Palette;
}

/** Empty if the page has not seen the values. `present` are the copies in the table. */
export function sideWritesOf(shown: Shown, id: string, present: readonly CopyLook[]): SideWrites[] {
  const { viewModel, values, theme } = shown;
  const session = partedSession(viewModel, id);
  const { partition } = viewModel;
  if (!partition || !session?.agreed) return [];
  const { agreed } = session;
  const common = values.of(id, "", agreed.copy);
  if (common.status !== "found") return [];
  const copies = partition.untilMs === undefined ? present : values.copiesOf(session);
  const writes = session.writes.filter(({ atMs }) => atMs > agreed.atMs);
  // The model keeps only the latest writes.
  const areAllKnown = writes.length < session.writes.length;
  return partition.sides.flatMap((nodes, index) => {
    const own = nodes.filter((name) => writes.some(({ node }) => node === name));
    const [copy] = (own.length > 0 ? own : nodes).flatMap((name) =>
      copies.filter((each) => each.node === name && continues(each, common)),
    );
    if (!copy || (own.length === 0 && areAllKnown && copy.status === "found")) return [];
    const changes = changesBetween(common, copy);
    if (changes.length === 0) return [];
    // The copy may also have writes that came from another side before the cut.
    const authors = writes.flatMap(({ node, stamp, rev }) =>
      beyond([stamp.writer, rev], copy.revisions ?? []).length === 0 ? node : [],
    );
    const writers = [...new Set([...(own.length > 0 ? own : nodes), ...authors])].join(", ");
    return {
      nodes,
      writers,
      colour: colourAt(index, theme),
      before: attributesOf(common),
      changes,
    };
  });
}

/** The first moment whose values the lines still need, and the session's copies at that moment. */
export function missingValues(
  { viewModel, values }: Shown,
  id: string,
): { readonly session: SessionViewModel; readonly atMs: Millis } | undefined {
  const session = partedSession(viewModel, id);
  if (!session?.agreed) return undefined;
  const { copy, atMs } = session.agreed;
  if (values.of(id, "", copy).status === "unseen") {
    return { session: { ...session, copies: new Map([["", copy]]) }, atMs: Math.ceil(atMs) };
  }
  const { untilMs, sides = [] } = viewModel.partition ?? {};
  if (untilMs === undefined || values.hasAll(session, sides.flat())) return undefined;
  // A crash can end a partition, and its node has no copy at `untilMs`.
  return { session, atMs: Math.ceil(session.changedAtMs) };
}

/** A session that differs between the sides, as it is now or was at the heal. */
function partedSession({ partition, nowMs }: ViewModel, id: string): SessionViewModel | undefined {
  const session = partition?.sessions.get(id);
  const isShown = nowMs < (partition?.untilMs ?? Infinity) + LINGER_MS;
  return isShown && session?.isDiverged ? session : undefined;
}

/** A node that has restarted empty lacks the common writes, but has not deleted them. */
function continues({ status, revisions }: CopyLook, common: CopyLook): boolean {
  if (status !== "found") return status === "destroyed";
  return !revisions || beyond(common.revisions ?? [], revisions).length === 0;
}
