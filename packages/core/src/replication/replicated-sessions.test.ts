/** Updates from peers: each verdict, the resulting notifications, and clocks too far ahead. */
import { describe, expect, test } from "vitest";
import type { EventBody } from "../events.js";
import { type Hlc, hlcFromMillis, type NodeId, type WriterId } from "../ids.js";
import type { DeltaItem, Item, StateItem } from "../messages.js";
import { TestRuntime } from "../model/node.suite.js";
import { sessionId, START_MS, TableNode } from "../session/model/table.suite.js";

const PEER = "peer" as NodeId;
const S = sessionId(1);
const DAY = 86_400_000;

function bench() {
  const limits = { absoluteMs: 30 * DAY };
  const node = new TableNode(11, limits);
  const runtime = new TestRuntime("a", { writer: node.writer, limits });
  runtime.wallMs = () => node.nowMs;
  runtime.elapsedMs = () => node.nowMs - START_MS;
  const { sessions } = runtime.components();
  Object.assign(node, { table: sessions.table });
  const { events } = runtime;
  const take = (item: Item): string => sessions.merge(PEER, item, "push");
  const audit = (item: Item): string => sessions.merge(PEER, item, "audit");
  return { node, sessions, events, take, audit };
}

test("M2: a node follows a clock within the margin, and none that is further ahead", () => {
  const { sessions, node } = bench();
  const edgeMs = START_MS + node.limits.clockMarginMs;
  for (const ms of [edgeMs, edgeMs + 1, START_MS]) sessions.observeHlc(hlcFromMillis(ms));
  expect(sessions.hlc).toBe(hlcFromMillis(edgeMs));
});

/** A session that another node has just created, with a clock that is `aheadMs` ahead. */
function birth(aheadMs = 0): { author: TableNode; item: DeltaItem; whole: StateItem } {
  const author = new TableNode(22);
  author.nowMs += aheadMs;
  const item = author.write(S, (value) => (value["n"] = 1));
  return { author, item, whole: author.table.toItem(S) as StateItem };
}

const told = (events: readonly EventBody[]): string[] => events.map(({ type }) => type);

describe("an update from a peer", () => {
  test("is merged and reported once, and advances the local clock", () => {
    const { take, events, sessions, node } = bench();
    const { item } = birth();
    node.nowMs += 40;
    expect([take(item), take(item)]).toEqual(["ok", "ok"]);
    const digest = node.table.syncEntryOf(S)?.digest;
    const lag = { session: S, digest, origin: PEER, path: "push", lagMs: 40 };
    expect(events).toEqual([{ type: "session-integrated", ...lag }]);
    expect(sessions.hlc).toBe(item.commit?.hlc);
    expect(node.read(S)).toEqual({ n: 1 });
  });

  test("M2: is reported as a merge when it meets changes that its author had not seen", () => {
    const { take, node, events } = bench();
    const { author, item } = birth();
    take(item);
    const mine = node.write(S, (value) => (value["n"] = 2));
    author.nowMs += 5;
    take(author.write(S, (value) => (value["n"] = 3)));
    expect(events).toContainEqual(
      expect.objectContaining({ type: "merged", law: "M2", session: S }),
    );
    expect(node.read(S)).toEqual({ n: 3 });
    expect(author.integrate(mine)).toBe("applied");
    expect(author.read(S)).toEqual({ n: 3 });
  });

  test("P9: is kept undecoded when it is a first copy, and reads and replicates the same", () => {
    const { take, node } = bench();
    const { author, whole } = birth();
    expect(take(whole)).toBe("ok");
    expect(node.table.counts).toMatchObject({ hot: 0, cold: 1 });
    expect(node.table.get(S)?.isHot).toBe(false);
    expect(node.table.get(S)?.digest).toEqual(author.table.get(S)?.digest);
    expect((node.table.toItem(S) as StateItem).update).toEqual(whole.update);
    expect(node.read(S)).toEqual({ n: 1 });
    take(author.write(S, (value) => (value["m"] = 2)));
    expect(node.read(S)).toEqual({ n: 1, m: 2 });
  });

  test("is refused when it is a first copy with invalid bytes or a hidden later clock", () => {
    const { take, node, events } = bench();
    const { whole } = birth();
    take({ ...whole, update: Uint8Array.of(1, 2, 3) });
    take({ ...whole, hlcMax: 1 as Hlc });
    expect(node.table.get(S)).toBeUndefined();
    expect(told(events)).toEqual(["update-refused", "update-refused"]);
  });

  test("is not read again when every revision is held, unless an audit found a difference", () => {
    const { take, audit, events } = bench();
    const { whole } = birth();
    take(whole);
    const broken = { ...whole, update: Uint8Array.of(1, 2, 3) };
    expect(take(broken)).toBe("ok");
    expect(told(events)).toEqual(["session-integrated"]);
    audit(broken);
    expect(told(events)).toEqual(["session-integrated", "update-refused"]);
  });

  test("is a gap when it builds on a missing revision", () => {
    const { take, events } = bench();
    const { author } = birth();
    expect(take(author.write(S, (value) => (value["m"] = 1)))).toBe("gap");
    expect(events).toEqual([]);
  });

  test("P12: is refused when malformed: a change becomes a gap, and a copy is kept", () => {
    const { take, events, node } = bench();
    const { item, whole } = birth();
    const update = Uint8Array.of(9, 9, 9);
    expect(take({ ...item, commit: { ...item.commit, update } } as DeltaItem)).toBe("gap");
    expect(take({ ...whole, update })).toBe("ok");
    expect(told(events)).toEqual(["update-refused", "update-refused"]);
    expect(node.table.get(S)).toBeUndefined();
  });

  test("P3: is answered with the tombstone when the session is destroyed", () => {
    const { take, node, events } = bench();
    const { item, whole } = birth();
    node.destroy(S);
    expect([take(item), take(whole)]).toEqual(["tombstoned", "tombstoned"]);
    expect(node.read(S)).toBe("destroyed");
    expect(told(events)).toEqual([]);
  });

  test("M9, M13: is final when it is a logout, and is reported once", () => {
    const { take, events, node } = bench();
    take(birth().item);
    const tombstone = { kind: "tombstone", session: S, absoluteExpiresAtMs: 1 } as const;
    take({ ...tombstone, regeneratedAtMs: 0 });
    take({ ...tombstone, regeneratedAtMs: 0 });
    take({ ...tombstone, regeneratedAtMs: 5 });
    const destroyed = { type: "session-destroyed", session: S, origin: PEER };
    expect(events.slice(1)).toEqual([
      { ...destroyed, law: "M9" },
      { ...destroyed, law: "M13" },
    ]);
    expect(node.table.tombstone(S)?.absoluteExpiresAtMs).toBe(START_MS + 30 * DAY);
  });

  test.each(["whole", "item"] as const)(
    "P3, P4: is dropped when the session has ended for every clock within the margin: %s",
    (kind) => {
      const { take, node } = bench();
      const { [kind]: late } = birth();
      node.nowMs += 30 * DAY + node.limits.clockMarginMs;
      expect(take(late)).toBe("ok");
      expect(node.table.get(S)).toBeUndefined();
      node.nowMs -= 1;
      expect(take(late)).toBe("ok");
      expect(node.table.get(S)).toBeDefined();
    },
  );
});

describe("P4: an id that is reused after its session expired", () => {
  const HOUR = 3_600_000;

  /**
   * Two successive sessions that one process created with the same id: their deltas and full
   * copies.
   */
  function twoLives(): Record<"former" | "latter", { item: DeltaItem; whole: StateItem }> {
    const author = new TableNode(22, { idleMs: HOUR, absoluteMs: 30 * DAY });
    const live = (name: string): { item: DeltaItem; whole: StateItem } => {
      const item = author.write(S, (value) => (value[name] = 1));
      return { item, whole: author.table.toItem(S) as StateItem };
    };
    const former = live("former");
    author.table.drop(S, "idle");
    author.nowMs += 2 * HOUR;
    return { former, latter: live("latter") };
  }

  test.each(["item", "whole"] as const)("shows nothing of the earlier session: %s", (kind) => {
    const { audit, node, events } = bench();
    const { former, latter } = twoLives();
    audit(former.item);
    node.nowMs += 2 * HOUR;
    expect([audit(latter[kind]), node.read(S)]).toEqual(["ok", { latter: 1 }]);
    expect([audit(former.item), audit(former.whole)]).toEqual(["ok", "ok"]);
    expect([audit(latter.whole), node.read(S)]).toEqual(["ok", { latter: 1 }]);
    expect(told(events)).toEqual(["session-integrated", "session-collected", "session-integrated"]);
  });

  test("applies no change to the expired copy until a whole copy arrives", () => {
    const { take, node } = bench();
    const { former, latter } = twoLives();
    take(former.item);
    node.nowMs += 2 * HOUR;
    const touch = { ...latter.item, fields: { touchedAtMs: node.nowMs }, commit: undefined };
    expect([take(touch), node.read(S)]).toEqual(["gap", { former: 1 }]);
  });

  test("merges with a copy that is still live by the local clock", () => {
    const { audit, node } = bench();
    const [former, latter] = [22, 33].map((writer) => {
      const author = new TableNode(writer, { idleMs: HOUR, absoluteMs: 30 * DAY });
      author.nowMs += writer === 33 ? 2 * HOUR : 0;
      author.write(S, (value) => (value[writer] = 1));
      return author.table.toItem(S) as StateItem;
    });
    for (const whole of [former, latter]) audit(whole as StateItem);
    expect(node.read(S)).toEqual({ 22: 1, 33: 1 });
  });
});

describe("a clock more than 24 h ahead", () => {
  const farAhead = hlcFromMillis(START_MS + DAY + 1_000);
  const latest = (Number.MAX_SAFE_INTEGER - 1) as Hlc;

  test("is refused, and nothing is merged", () => {
    const { take, sessions, events, node } = bench();
    const { item, whole } = birth(DAY + 5_000);
    expect([take(item), take(whole)]).toEqual(["clock-ahead", "clock-ahead"]);
    expect(told(events)).toEqual(["update-refused", "update-refused"]);
    expect(sessions.hlc).toBe(0);
    expect(node.table.get(S)).toBeUndefined();
    expect(take(birth(DAY - 1).item)).toBe("ok");
  });

  test.each([farAhead, latest])("is refused in any part of an update: %i", (hlc) => {
    const { item, whole } = birth();
    const idleStamp = { hlc, writer: 22 as WriterId };
    const { take } = bench();
    expect(take({ ...whole, hlcMax: hlc })).toBe("clock-ahead");
    expect(take({ ...whole, envelope: { ...whole.envelope, idleStamp } })).toBe("clock-ahead");
    expect(take({ ...item, fields: { ...item.fields, idleStamp } })).toBe("clock-ahead");
    expect(take({ ...item, commit: undefined, fields: { idleMs: 5, idleStamp } })).toBe(
      "clock-ahead",
    );
    const named = new Map([["user", { join: "last", value: 1, stamp: idleStamp }]] as const);
    expect(take({ ...item, fields: { ...item.fields, named } })).toBe("clock-ahead");
  });

  test("P12: cannot enter a session through a copy that declares a lower clock", () => {
    const { take, node, events } = bench();
    const { whole } = birth(365 * DAY);
    const says = hlcFromMillis(START_MS);
    const idleStamp = { hlc: says, writer: 22 as WriterId };
    take({ ...whole, hlcMax: says, envelope: { ...whole.envelope, idleStamp } });
    expect(told(events)).toEqual(["update-refused"]);
    expect(node.table.get(S)).toBeUndefined();
    const { commit } = node.write(S, (value) => (value["mine"] = 1));
    expect(commit?.hlc).toBeLessThan(hlcFromMillis(START_MS + 1_000));
  });
});
