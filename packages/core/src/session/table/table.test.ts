/** The table of sessions: byte counts, limits, merging and expiry. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { DeltaItem } from "../../messages.js";
import { sessionId, START_MS, TableNode } from "../model/table.suite.js";

const S = sessionId(1);
const DAY = 86_400_000;

/** A new node with one session, to which `change` has been applied. */
function nodeWith(change: (value: Record<string, unknown>) => void): TableNode {
  const node = new TableNode(11);
  node.write(S, change);
  return node;
}

describe("bytes", () => {
  test("P14: a write to a hot session counts at once", () => {
    const node = nodeWith((value) => (value["text"] = "x".repeat(100_000)));
    expect(node.table.counts).toMatchObject({ hot: 1, cold: 0 });
    expect(node.table.counts.bytes).toBeGreaterThan(100_000);
  });

  test("P14: shrinking a live document makes room at once, or soon", () => {
    const node = nodeWith((value) => (value["text"] = "x".repeat(100_000)));
    for (let i = 0; i < 1_000; i++) node.write(S, (value) => (value["text"] = "x".repeat(100 + i)));
    expect(node.table.counts.bytes).toBeLessThan(5_000);
  });

  test("P14: an overwritten long value stops counting at once", () => {
    const node = nodeWith((value) => (value["text"] = "x".repeat(100_000)));
    for (const length of [90_000, 95_000, 300, 10]) {
      node.write(S, (value) => (value["text"] = "y".repeat(length)));
      expect(node.table.counts.bytes - length).toBeGreaterThan(0);
      expect(node.table.counts.bytes - length).toBeLessThan(500);
    }
  });

  test("a peer's delta counts before it is folded", () => {
    const [author, node] = [new TableNode(22), new TableNode(33)];
    node.integrate(author.write(S, (value) => (value["text"] = "x".repeat(10_000))));
    expect(node.table.counts).toMatchObject({ hot: 0, cold: 1 });
    expect(node.table.counts.bytes).toBeGreaterThan(10_000);
  });

  test("a session that a peer keeps writing turns hot, within the limit", () => {
    const [author, node] = [new TableNode(22), new TableNode(33, { hotSessionsMax: 2 })];
    for (let i = 0; i < 100; i++) {
      const session = sessionId(i % 4);
      node.integrate(author.write(session, (value) => (value[i % 3] = "x".repeat(100 + i))));
    }
    expect(node.table.counts).toMatchObject({ hot: 2, cold: 2 });
    expect(node.table.counts.bytes).toBeLessThan(4 * 2_500);
  });

  test("a session that turns hot with its first delta is listed", () => {
    const [author, node] = [new TableNode(22), new TableNode(33, { coldDeltasMax: 0 })];
    node.integrate(author.write(S, (value) => (value["n"] = 1)));
    expect(node.table.counts).toMatchObject({ hot: 1, cold: 0 });
    expect([...node.table.ids()]).toEqual([S]);
  });

  test("overwritten values stop counting", () => {
    const node = nodeWith(() => {});
    for (let i = 0; i < 2_000; i++) node.write(S, (value) => (value["at"] = i));
    expect(node.table.counts.bytes).toBeLessThan(120 + 2_500);
  });

  test("evicts hot sessions at hotBytesMax, except the one in use", () => {
    const node = new TableNode(11, { hotBytesMax: 15_000 });
    const fill = (count: number): void => {
      for (let i = 0; i < 20; i++) {
        const attributes = Array.from({ length: count }, (_, at) => [`a${at}`, i]);
        node.write(sessionId(i), (value) => Object.assign(value, Object.fromEntries(attributes)));
      }
    };
    fill(1);
    expect(node.table.counts).toMatchObject({ hot: 6, cold: 14 });
    fill(9);
    expect(node.table.counts).toMatchObject({ hot: 2, cold: 18 });
    expect(node.table.counts.hotBytes).toBeLessThan(15_000);
    fill(50);
    expect(node.table.counts).toMatchObject({ hot: 1, cold: 19 });
    expect(Object.keys(node.read(sessionId(3)) as object)).toHaveLength(50);
  });

  test("counts about the same hot and cold, and 0 for an empty table", () => {
    const node = new TableNode(11, { hotSessionsMax: 3 });
    for (let i = 0; i < 10; i++)
      node.write(sessionId(i), (value) => (value["n"] = "x".repeat(1_000)));
    expect(node.table.counts).toMatchObject({ hot: 3, cold: 7 });
    expect(node.table.counts.bytes).toBeGreaterThan(11_000);
    expect(node.table.counts.bytes).toBeLessThan(13_000);
    for (const stored of node.table.sessions()) node.table.use(stored);
    expect(node.table.counts.bytes).toBeGreaterThan(11_000);
    for (let i = 0; i < 10; i++) node.destroy(sessionId(i));
    expect(node.table.counts).toMatchObject({
      hot: 0,
      hotBytes: 0,
      cold: 0,
      tombstones: 10,
      bytes: 0,
    });
  });
});

describe("limits", () => {
  test("P14: merging continues at every limit", () => {
    const limits = { sessionsMax: 1, sessionsBytesMax: 1, tombstonesMax: 1, hotSessionsMax: 1 };
    const [node, other] = [new TableNode(11, limits), new TableNode(22)];
    node.write(S, (value) => (value["n"] = 1));
    for (let i = 2; i < 8; i++) {
      const item = other.write(sessionId(i), (value) => (value["n"] = i));
      const whole = other.table.toItem(sessionId(i));
      expect(node.integrate(i % 2 === 0 || !whole ? item : whole)).toBe("applied");
      expect(node.integrate(other.write(sessionId(i), (value) => (value["more"] = i)))).toBe(
        "applied",
      );
    }
    for (let i = 2; i < 8; i++) expect(node.integrate(other.destroy(sessionId(i)))).toBe("applied");
    expect(node.table.counts).toMatchObject({ tombstones: 6 });
  });
});

describe("merging", () => {
  test("a birth that is malformed leaves nothing behind", () => {
    const item = nodeWith((value) => (value["n"] = 1));
    const birth = new TableNode(22).write(S, (value) => (value["n"] = 1));
    const broken = { ...birth, commit: { ...birth.commit, update: Uint8Array.of(1, 2, 3) } };
    const node = new TableNode(33);
    expect(node.integrate(broken as DeltaItem)).toBe("rejected");
    expect(node.table.get(S)).toBeUndefined();
    expect(node.sums.count).toBe(0);
    expect(node.table.counts.bytes).toBe(0);
    expect(item.sums.count).toBe(1);
    expect(node.integrate(birth)).toBe("applied");
    expect(node.read(S)).toEqual({ n: 1 });
  });

  test("a delta for an unknown session is a gap, unless it creates the session", () => {
    const author = new TableNode(22);
    const birth = author.write(S, (value) => (value["n"] = 1));
    const second = author.write(S, (value) => (value["m"] = 2));
    const node = new TableNode(33);
    expect(node.integrate(second)).toBe("gap");
    author.nowMs += DAY / 2;
    const stored = author.table.get(S);
    expect(node.integrate((stored && author.table.touch(stored, author.nowMs)) as DeltaItem)).toBe(
      "gap",
    );
    expect(node.table.get(S)).toBeUndefined();
    expect(node.integrate(birth)).toBe("applied");
    expect(node.integrate(birth)).toBe("known");
    expect(node.integrate(second)).toBe("applied");
    expect(node.read(S)).toEqual({ n: 1, m: 2 });
  });

  test("a delta is a gap if its author saw a revision that is missing here", () => {
    const [first, second, node] = [new TableNode(22), new TableNode(33), new TableNode(44)];
    const birth = first.write(S, (value) => (value["cart"] = { items: [1] }));
    const push = first.write(S, (value) => (value["cart"] as { items: number[] }).items.push(2));
    for (const item of [birth, push]) second.integrate(item);
    const late = second.write(S, (value) => (value["total"] = 2));
    expect([birth, late].map((item) => node.integrate(item))).toEqual(["applied", "gap"]);
    expect(node.read(S)).toEqual({ cart: { items: [1] } });
    expect([push, late].map((item) => node.integrate(item))).toEqual(["applied", "applied"]);
    expect(node.read(S)).toEqual({ cart: { items: [1, 2] }, total: 2 });
  });

  test("M11: a session merges the same hot and cold, and goes hot and cold without a change", () => {
    const step = fc.record({ who: fc.nat(1), key: fc.nat(3), whole: fc.boolean() });
    const property = fc.property(
      fc.array(step, { minLength: 1, size: "max", maxLength: 30 }),
      (steps) => {
        const authors = [new TableNode(22), new TableNode(33)] as const;
        const hot = new TableNode(44);
        const cold = new TableNode(55, { coldDeltasMax: 3, hotSessionsMax: 1 });
        const elsewhere = authors[0].write(sessionId(2), (value) => (value["n"] = 1));
        for (const node of [hot, cold]) node.integrate(elsewhere);
        steps.forEach(({ who, key, whole }, i) => {
          const [author, other] = who === 0 ? authors : ([authors[1], authors[0]] as const);
          const item = author.write(S, (value) => (value[`k${key}`] = i));
          const news = (whole && author.table.toItem(S)) || item;
          const verdicts = [hot, cold].map((node) => node.integrate(news));
          expect(verdicts[0]).toBe(verdicts[1]);
          if (key === 0) other.syncFrom(author);
          const stored = hot.table.get(S);
          if (stored) hot.table.use(stored);
          const used = cold.table.get(sessionId(2));
          if (used) cold.table.use(used);
          expect(cold.table.get(S)?.isHot).toBe(false);
          expect(hot.sums.toArray()).toEqual(cold.sums.toArray());
        });
        expect(hot.read(S)).toEqual(cold.read(S));
      },
    );
    fc.assert(property, { numRuns: 30 });
  });
});

describe("collecting", () => {
  const limits = { idleMs: 60_000, absoluteMs: 10 * DAY, clockMarginMs: 60_000 };
  const everywhere = (): boolean => true;
  const nowhere = (): boolean => false;

  function aged(ageMs: number): TableNode {
    const node = new TableNode(11, limits);
    node.write(S, (value) => (value["n"] = 1));
    node.nowMs += ageMs;
    return node;
  }

  test("P4: an idle-expired session stays until no member can revive it", () => {
    const node = aged(DAY);
    node.sweeper.collect(node.nowMs, nowhere);
    expect(node.table.get(S)).toBeDefined();
    node.sweeper.collect(node.nowMs, everywhere);
    expect(node.table.get(S)).toBeUndefined();
    expect(node.sums.count).toBe(0);
    const collected = { type: "session-collected", session: S, reason: "idle" };
    expect(node.events).toContainEqual(collected);
  });

  test("P4: keeps an idle session until the clock margin has passed too", () => {
    const lifeMs = 60_000 + limits.clockMarginMs;
    const node = aged(lifeMs - 1);
    node.sweeper.collect(node.nowMs, everywhere);
    expect(node.table.get(S)).toBeDefined();
    // Touches are rounded up to a quantum of 3 s.
    node.sweeper.collect(node.nowMs + 3_001, everywhere);
    expect(node.table.get(S)).toBeUndefined();
  });

  test("P4: drops a session one margin after its absolute lifetime, even if touched", () => {
    const node = aged(10 * DAY);
    const stored = node.table.get(S);
    if (stored) node.table.touch(stored, node.nowMs);
    node.sweeper.collect(node.nowMs + limits.clockMarginMs - 1, nowhere);
    expect(node.table.get(S)).toBeDefined();
    node.sweeper.collect(node.nowMs + limits.clockMarginMs, nowhere);
    expect(node.table.get(S)).toBeUndefined();
    const collected = { type: "session-collected", session: S, reason: "absolute" };
    expect(node.events).toContainEqual(collected);
  });

  test("P3: a tombstone goes twice the margin after the absolute lifetime, when all copies are dead", () => {
    const node = aged(1_000);
    const copy = node.table.toItem(S);
    node.destroy(S);
    const endMs = START_MS + 10 * DAY;
    node.sweeper.collect(endMs + 2 * limits.clockMarginMs - 1, everywhere);
    expect(node.table.counts.tombstones).toBe(1);
    node.sweeper.collect(endMs + 2 * limits.clockMarginMs, everywhere);
    expect(node.table.counts.tombstones).toBe(0);
    expect(node.sums.count).toBe(0);
    expect(node.sums.root()).toEqual(new TableNode(1).sums.root());
    // A copy that arrives now has already expired, so it needs no tombstone.
    if (copy) node.integrate(copy);
    node.sweeper.collect(endMs + 2 * limits.clockMarginMs, nowhere);
    expect(node.table.get(S)).toBeUndefined();
  });

  test("P3: a tombstone outlives copies that its author did not know", () => {
    const node = new TableNode(11, { ...limits, absoluteMs: DAY });
    const other = new TableNode(22, limits);
    other.write(S, (value) => (value["n"] = 1));
    other.integrate(node.destroy(S));
    expect(other.table.tombstone(S)?.absoluteExpiresAtMs).toBe(START_MS + 10 * DAY);
    node.syncFrom(other);
    expect(node.sums.toArray()).toEqual(other.sums.toArray());
  });
});
