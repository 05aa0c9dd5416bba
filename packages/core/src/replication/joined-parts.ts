/** Reassembles a large session that a peer sent in several parts. */
import type { StateItem } from "../messages.js";
import { SessionDocument } from "../session/document/document.js";
import { deletionsDiscardedUpTo } from "../session/life/deleted-names.js";
import type { SessionTable } from "../session/table/table.js";

/**
 * Joins the parts of a copy into one item if this node or the sender has discarded old deletions of
 * that session. Detecting the move of a removed list element then needs the element's fields, which
 * can be in another part. Other sessions are returned as parts, which merge to the same result.
 */
export function joinParts(items: readonly StateItem[], table: SessionTable): StateItem[] {
  const copies = new Map<string, StateItem[]>();
  for (const item of items) {
    const name = `${item.session} ${item.hlcMax}`;
    const parts = copies.get(name);
    if (parts) parts.push(item);
    else copies.set(name, [item]);
  }
  return [...copies.values()].flatMap((parts) => {
    const last = parts.at(-1) as StateItem;
    const own = table.get(last.session);
    if (
      (deletionsDiscardedUpTo(last.envelope) ?? (own && deletionsDiscardedUpTo(own))) === undefined
    )
      return parts;
    const document = SessionDocument.create();
    for (const { update } of parts) {
      const { verdict } = document.apply(update, 2);
      if (verdict === "gap" || verdict === "rejected") return parts;
    }
    return { ...last, update: document.encode() };
  });
}
