/**
 * What a node says it holds, so that a peer finds what differs: by whole partitions, or by sessions
 * that are known to differ.
 *
 * Not here: what the peer makes of it (auditor.ts).
 */
import { PARTITION_COUNT, partitionOf, type SessionId } from "../ids.js";
import { CELL_BYTES, CELLS_MAX, type DigestEntry, type ListMessage } from "../wire/messages.js";
import type { AuditElement } from "../session/digests.js";
import type { AuditRound } from "./audit-round.js";

/** How many entries a list message carries. */
const LIST_ENTRIES_MAX = 5_000;

/** About how many bytes an entry takes in a frame. */
const ENTRY_BYTES = 34;

/** A changed session is two pairs, and a pair takes 1.4 cells; some more, for the number is a guess. */
const CELLS_PER_SESSION = 3.2;

/** What a list is made from. */
export interface ListPort {
  elementsOf(partition: number): Iterable<AuditElement>;
  elementOf(session: SessionId): AuditElement | undefined;
  /** Changed a moment ago: its push is in flight. */
  isFresh(element: AuditElement): boolean;
  /**
   * Sessions of which only copies that cannot be read are held here. They count as on their way, or each
   * round would bring them again; a thorough one does.
   */
  unreadable(): Iterable<SessionId>;
  isUnreadable(session: SessionId): boolean;
}

/**
 * How many cells will tell what differs where so many partitions do, of `count` sessions in all; 0
 * where lists of those partitions are shorter.
 */
export function cellsFor(differingCount: number, count: number): number {
  // So many sessions thrown at random hit so many partitions: the coupon collector's sum.
  let sessions = 0;
  for (let hit = 0; hit < differingCount; hit++)
    sessions += PARTITION_COUNT / (PARTITION_COUNT - hit);
  const cells = Math.min(CELLS_MAX, Math.ceil(sessions * CELLS_PER_SESSION) + 8);
  const listedBytes = (count * differingCount * ENTRY_BYTES) / PARTITION_COUNT;
  return cells * CELL_BYTES < listedBytes ? cells : 0;
}

/** Everything held in these partitions. */
export function listsOf(
  round: AuditRound,
  partitions: readonly number[],
  port: ListPort,
): ListMessage[] {
  const lists: ListMessage[] = [];
  const unreadable = round.isThorough ? [] : [...port.unreadable()];
  let named: number[] = [];
  let entries: DigestEntry[] = [];
  const take = (): void => {
    if (named.length === 0) return;
    lists.push({
      ...headOf(round),
      partitions: named,
      entries,
      differing: partitions,
      lacking: [],
    });
    named = [];
    entries = [];
  };
  for (const partition of partitions) {
    named.push(partition);
    for (const element of port.elementsOf(partition)) entries.push(entryOf(element, round, port));
    for (const session of unreadable) {
      if (partitionOf(session) === partition) entries.push({ session, a: 0, b: 0 });
    }
    if (entries.length >= LIST_ENTRIES_MAX) take();
  }
  take();
  return lists;
}

/** What is held of these sessions, of which nothing else differs. */
export function listOf(
  round: AuditRound,
  found: ReadonlySet<SessionId>,
  port: ListPort,
): ListMessage {
  const sessions = [...found];
  const entries: DigestEntry[] = [];
  const lacking: SessionId[] = [];
  for (const session of sessions) {
    const element = port.elementOf(session);
    if (element) entries.push(entryOf(element, round, port));
    else if (!round.isThorough && port.isUnreadable(session)) entries.push({ session, a: 0, b: 0 });
    else lacking.push(session);
  }
  const differing = [...new Set(sessions.map(partitionOf))].sort((a, b) => a - b);
  return { ...headOf(round), partitions: [], entries, differing, lacking };
}

function headOf({
  number,
  isThorough,
}: AuditRound): Pick<ListMessage, "type" | "round" | "isThorough"> {
  return { type: "list", round: number, isThorough };
}

function entryOf(element: AuditElement, { isThorough }: AuditRound, port: ListPort): DigestEntry {
  const { session, digest } = element;
  if (!isThorough && port.isFresh(element)) return { session, a: 0, b: 0 };
  return { session, a: digest.a, b: digest.b };
}
