/** Local reads, commits, touches and logouts, and their results. */
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type Limits } from "../config.js";
import { hlcFromMillis } from "../ids.js";
import type { LocalCommit } from "./local-sessions.js";
import { type SessionState, toReadResult } from "./session-state.js";
import type { DeltaItem, StateItem } from "../messages.js";
import { TestRuntime } from "../model/node.suite.js";
import { diff } from "../session/document/diff.js";
import { sessionId, START_MS, TableNode } from "../session/model/table.suite.js";

const S = sessionId(1);
const OTHER = sessionId(2);
const DAY = 86_400_000;

function bench(limits: Partial<Limits> = {}) {
  const node = new TableNode(11, limits);
  const runtime = new TestRuntime("a", { writer: node.writer, limits });
  runtime.wallMs = () => node.nowMs;
  runtime.elapsedMs = () => node.nowMs - START_MS;
  const { sessions, local, pusher } = runtime.components();
  Object.assign(node, { table: sessions.table });
  const { events } = runtime;
  const pushed = () =>
    Array.from({ length: pusher.log.headSeq }, (_, i) => pusher.log.itemAt(i + 1));
  /** Commits `change` as a request does. */
  const write = (
    change: (value: Record<string, unknown>) => void,
    more: Partial<LocalCommit> = {},
  ) => {
    const read = toReadResult(local.get(S, "live"));
    const { value, base } = read.status === "found" ? read : local.blank();
    change(value as Record<string, unknown>);
    const operations = diff(base, value, { bytesMax: 1e6 });
    return local.commit(S, { operations, birth: {}, ...more });
  };
  return { local, node, pushed, events, write, clock: () => sessions.hlc };
}

describe("reading a session", () => {
  test("returns the session, or the reason why it is missing", () => {
    const { local, node, write } = bench();
    expect(toReadResult(local.get(S, "live"))).toEqual({ status: "absent" });
    expect(local.blank().value).toEqual({});
    write((value) => (value["n"] = 1));
    const read = toReadResult(local.get(S, "live"));
    expect(read).toMatchObject({ status: "found", value: { n: 1 }, createdAtMs: START_MS });
    node.nowMs += DEFAULT_LIMITS.idleMs * 1.05;
    expect(toReadResult(local.get(S, "live"))).toEqual({ status: "expired" });
    local.destroy(S, {});
    expect(toReadResult(local.get(S, "live"))).toEqual({ status: "destroyed", regeneratedAtMs: 0 });
    local.destroy(OTHER, { regenerated: true });
    expect(toReadResult(local.get(OTHER, "live"))).toEqual({
      status: "destroyed",
      regeneratedAtMs: node.nowMs,
    });
  });

  test("P4: finds an idle-expired session again after a touch on any node", () => {
    const { local, node, write } = bench({ idleMs: 60_000 });
    write((value) => (value["n"] = 1));
    node.nowMs += 100_000;
    expect(toReadResult(local.get(S, "live")).status).toBe("expired");
    expect(local.touch(S)).toMatchObject({ status: "committed" });
    expect(toReadResult(local.get(S, "live")).status).toBe("found");
    node.nowMs += 31 * DAY;
    expect([toReadResult(local.get(S, "live")).status, local.touch(S).status]).toEqual([
      "expired",
      "gone",
    ]);
  });
});

describe("a commit", () => {
  test("is numbered and pushed; the first one brings the whole envelope", () => {
    const { pushed, write } = bench();
    expect(write((value) => (value["n"] = 1))).toEqual({ status: "committed", seq: 1, rev: 1 });
    expect(write((value) => (value["n"] = 2))).toEqual({ status: "committed", seq: 2, rev: 2 });
    expect(pushed()[0]).toMatchObject({ kind: "delta", fields: { createdAtMs: START_MS } });
    expect(pushed()[1]).toMatchObject({ kind: "delta", fields: {}, commit: { rev: 2 } });
  });

  test("without changes is a touch, which is replicated only in a new quantum", () => {
    const { pushed, write, node } = bench({ idleMs: 60_000 });
    write((value) => (value["n"] = 1));
    expect(write(() => {})).toEqual({ status: "unchanged" });
    node.nowMs += 3_000;
    expect(write(() => {})).toEqual({ status: "committed", seq: 2, rev: 0 });
    expect(pushed()[1]).toMatchObject({ fields: { touchedAtMs: node.nowMs }, commit: undefined });
    expect(write(() => {}, { idleMs: 90_000 })).toMatchObject({ status: "committed", rev: 2 });
    expect(write(() => {}, { idleMs: 90_000 }).status).not.toBe("gone");
  });

  test("M2: has a higher clock than the previous one, even if that wrote only envelope fields", () => {
    const { local, node, write } = bench();
    write((value) => (value["n"] = 1));
    const clocks = ["ada", "bob", "eve"].map((value) => {
      const fields = new Map([["user", { join: "last", value }]] as const);
      expect(local.commit(S, { operations: [], fields }).status).toBe("committed");
      return (local.get(S, "envelope") as SessionState).fields.get("user")?.stamp.hlc ?? 0;
    });
    expect(node.table.get(S)?.hlcMax).toBe(clocks[2]);
    expect(new Set(clocks).size).toBe(3);
  });

  test.each([
    ["nothing", new Map()],
    ["only an envelope field", new Map([["user", { join: "last", value: "ada" }]] as const)],
  ])("M2: is above one that wrote %s while the wall clock was an hour ahead", (_name, fields) => {
    const { local, node, write, pushed } = bench();
    write((value) => (value["n"] = 1));
    node.nowMs += 3_600_000;
    local.commit(S, { operations: [], fields });
    node.nowMs = START_MS;
    write((value) => (value["n"] = 2));
    const [, ahead, next] = pushed().map((item) => (item as DeltaItem).commit!.hlc);
    expect(next).toBeGreaterThan(ahead!);
  });

  test("M9: to a missing or ended session reports gone and pushes nothing", () => {
    const { local, pushed, node, write } = bench();
    expect(local.commit(S, { operations: [] })).toEqual({ status: "gone" });
    write((value) => (value["n"] = 1));
    local.destroy(S, {});
    expect(write((value) => (value["n"] = 2))).toEqual({ status: "gone" });
    expect(local.touch(S)).toEqual({ status: "gone" });
    expect(local.destroy(S, {})).toEqual({ status: "gone" });
    expect(pushed()).toHaveLength(2);
    local.commit(OTHER, { operations: [], birth: { absoluteMs: 1_000 } });
    node.nowMs += 1_000;
    expect(local.commit(OTHER, { operations: [], idleMs: 5, birth: {} })).toEqual({
      status: "gone",
    });
  });

  test("M2: is above the wall clock, the node's clock, and every clock in the session", () => {
    const { node, write, pushed, clock } = bench();
    const ahead = new TableNode(22);
    ahead.nowMs += DAY / 2;
    node.integrate(ahead.write(S, (value) => (value["n"] = "ahead")));
    write((value) => (value["n"] = "mine"));
    expect(node.read(S)).toEqual({ n: "mine" });
    const [item] = pushed();
    const hlc = item?.kind === "delta" ? (item.commit?.hlc ?? 0) : 0;
    expect(hlc).toBeGreaterThan(hlcFromMillis(START_MS + DAY / 2));
    expect(clock()).toBeLessThan(hlcFromMillis(START_MS + DAY / 2));
  });
});

describe("limits", () => {
  test("P14: at the limit of bytes growth is refused, shrinking and logging out are not", () => {
    const { local, write, events } = bench({ sessionsBytesMax: 5_000 });
    write((value) => (value["text"] = "x".repeat(6_000)));
    const full = { status: "full", limit: "sessionsBytesMax" };
    expect(write((value) => (value["more"] = 1))).toEqual(full);
    expect(local.commit(OTHER, { operations: [], birth: {} })).toEqual(full);
    expect(events).toContainEqual(
      expect.objectContaining({ type: "limit-refused", limit: "sessionsBytesMax" }),
    );
    expect(local.touch(S).status).toBe("unchanged");
    const shrink = { isShrinking: true };
    expect(write((value) => (value["text"] = "x"), shrink)).toMatchObject({ status: "committed" });
    for (let i = 0; i < 200; i++) write((value) => (value["text"] = `${i}`), shrink);
    expect(write((value) => (value["more"] = 1))).toMatchObject({ status: "committed" });
    expect(local.destroy(S, {})).toMatchObject({ status: "committed" });
  });

  test("P14: at the session limit, creating fails and existing sessions keep working", () => {
    const { local, write } = bench({ sessionsMax: 1 });
    write((value) => (value["n"] = 1));
    const full = { status: "full", limit: "sessionsMax" };
    expect(local.commit(OTHER, { operations: [], birth: {} })).toEqual(full);
    expect(toReadResult(local.get(OTHER, "live"))).toEqual({ status: "absent" });
    expect(write((value) => (value["n"] = 2))).toMatchObject({ status: "committed" });
    local.destroy(S, {});
    expect(local.commit(OTHER, { operations: [], birth: {} })).toMatchObject({
      status: "committed",
    });
  });

  test("P14: growth is refused when the session and byte limits are both reached", () => {
    const { write, events } = bench({ sessionsMax: 1, sessionsBytesMax: 5_000 });
    write((value) => (value["text"] = "x".repeat(6_000)));
    const full = { status: "full", limit: "sessionsBytesMax" };
    expect(write((value) => (value["more"] = 1))).toEqual(full);
    expect(events.map((event) => event.type)).toContain("limit-refused");
  });

  test("P14: a refusal reports the limit and the current amount", () => {
    const { local, events, write } = bench({ sessionsMax: 1 });
    write((value) => (value["n"] = 1));
    local.commit(OTHER, { operations: [], birth: {} });
    const refused = { type: "limit-refused", limit: "sessionsMax", value: 1 };
    expect(events).toContainEqual(refused);
  });

  test("P14: tombstones refuse neither a logout nor a login", () => {
    const { local } = bench({ tombstonesMax: 1 });
    for (const session of [S, OTHER]) expect(local.destroy(session, {}).status).toBe("committed");
    expect(local.commit(sessionId(3), { operations: [], birth: {} }).status).toBe("committed");
  });
});

test("M13: a session that is not held can be destroyed for as long as it could have lived", () => {
  const { local, pushed, events } = bench();
  expect(local.destroy(S, { regenerated: true })).toEqual({ status: "committed", seq: 1, rev: 0 });
  const absoluteExpiresAtMs = START_MS + DEFAULT_LIMITS.absoluteMs;
  expect(pushed()).toEqual([
    {
      kind: "tombstone",
      session: S,
      absoluteExpiresAtMs,
      regeneratedAtMs: START_MS,
      destroyedAtMs: START_MS,
    },
  ]);
  expect(events).toEqual([{ type: "session-destroyed", session: S, origin: "a", law: "M13" }]);
});

describe("looking up a session", () => {
  test("returns the local copy by reference with its agreed expiry, even if expired", () => {
    const { local, node, write } = bench();
    expect(local.get(S, "content")).toEqual({ status: "absent" });
    const absoluteExpiresAtMs = START_MS + 50 * DAY;
    write((value) => (value["n"] = 1), { birth: { absoluteExpiresAtMs, idleMs: DAY } });
    const look = local.get(S, "content");
    expect(look).toMatchObject({ status: "held", lifetime: "live", absoluteExpiresAtMs });
    node.nowMs += 2 * DAY;
    const later = local.get(S, "content");
    expect(later).toMatchObject({ status: "held", lifetime: "idle-expired" });
    const roots = [look, later].map((each) => (each.status === "held" ? each.root : undefined));
    expect(roots[0]?.fields.get("n")?.own).toEqual({ kind: "scalar", value: 1 });
    expect(roots[1]).toBe(roots[0]);
    local.destroy(S, {});
    expect(local.get(S, "content")).toEqual({ status: "destroyed", regeneratedAtMs: 0 });
  });

  test("P3: shows a session destroyed without a copy as destroyed for its stated lifetime", () => {
    const { local, pushed } = bench();
    const absoluteExpiresAtMs = START_MS + 60 * DAY;
    local.destroy(S, { absoluteExpiresAtMs });
    expect(pushed()).toMatchObject([{ kind: "tombstone", absoluteExpiresAtMs }]);
  });
});

describe("a provisional session for a locally expired session", () => {
  const provisional = { birth: { isProvisional: true } };
  const count = (by: number): Partial<LocalCommit> => ({
    operations: [{ kind: "increment", key: "/n", by }],
  });
  const shown = ({ local }: ReturnType<typeof bench>): unknown => {
    const read = toReadResult(local.get(S, "live"));
    return read.status === "found" && read.value;
  };

  test("starts its counters at zero", () => {
    const it = bench();
    it.write(() => {}, count(4));
    it.node.nowMs += DEFAULT_LIMITS.idleMs * 1.05;
    it.write(() => {}, { ...count(1), ...provisional });
    it.write(() => {}, count(1));
    expect(shown(it)).toEqual({ n: 2 });
  });

  test("hides the expired increments when a node with a slower clock adds to them", () => {
    const [slow, it] = [new TableNode(12), bench()];
    const add = (by: number): void => {
      const stamp = { hlc: hlcFromMillis(it.node.nowMs + 1), writer: slow.writer };
      const change = { operations: count(by).operations ?? [], nowMs: START_MS, stamp };
      slow.table.commit(slow.table.get(S)!, { ...change, idleMs: undefined, fields: undefined });
      it.node.table.mergeState(slow.table.toItem(S) as StateItem, 0);
    };
    slow.write(S, (value) => (value["user"] = "ada"));
    add(4);
    it.node.nowMs += DEFAULT_LIMITS.idleMs * 2;
    it.write(() => {}, { ...count(1), ...provisional });
    add(2);
    expect(shown(it)).toEqual({ n: 1 });
  });

  test("counts on from the whole sum when a touch shows that nothing had expired", () => {
    const it = bench();
    it.write(() => {}, count(4));
    const endsAtMs = (it.node.nowMs += DEFAULT_LIMITS.idleMs * 1.05);
    it.write(() => {}, { ...count(1), ...provisional });
    const touch = { kind: "delta", session: S, commit: undefined } as const;
    it.node.table.mergeDelta({ ...touch, fields: { touchedAtMs: endsAtMs } }, 0);
    it.write(() => {}, count(2));
    expect(shown(it)).toEqual({ n: 7 });
  });

  test("may begin before the rounded expiry when the caller knows the exact one", () => {
    const it = bench();
    it.write((value) => (value["old"] = 1));
    it.node.nowMs += DEFAULT_LIMITS.idleMs;
    expect(shown(it)).toEqual({ old: 1 });
    const operations = diff(it.local.blank().base, { young: 1 }, { bytesMax: 1e6 });
    it.local.commit(S, { operations, birth: { isProvisional: true, hasEnded: true } });
    expect(shown(it)).toEqual({ young: 1 });
  });
});
