/** What a host asks of the replica besides reads and writes. */
import { describe, expect, test } from "vitest";
import { PARTITION_COUNT } from "./ids.js";
import { sessionId, TestNode } from "./model/node.suite.js";
import { S } from "./model/trio.suite.js";

const MINUTE = 60_000;

test("P13: a peer that asks for a revoked session gets its tombstone", () => {
  const node = new TestNode().meet("b");
  for (const n of [1, 2]) node.write(n);
  node.replica.isRevoked = (session) => session === S;
  for (const n of [1, 2]) node.hear("b", { type: "pull", request: n, session: sessionId(n) });
  expect(node.take("b", "pulled").map(({ item }) => item?.kind)).toEqual(["tombstone", "state"]);
});

describe("P4: an expired session", () => {
  function expired(): TestNode {
    const node = new TestNode().meet("b");
    node.replica.watchExpiries(() => {});
    node.write(1, { seat: 7 }, { idleMs: MINUTE });
    expect(node.replica.takeExpiryOf(S)).toBeUndefined();
    node.pass(1.1 * MINUTE);
    return node;
  }

  test("is reported once, and a late request then cannot revive it", () => {
    const { replica } = expired();
    expect(replica.takeExpiryOf(S)).toMatchObject({ session: S });
    expect(replica.takeExpiryOf(S)).toBeUndefined();
    expect(replica.touch(S)).toEqual({ status: "gone" });
    expect(replica.commit(S, { operations: [], idleMs: MINUTE })).toEqual({ status: "gone" });
  });

  test("is not reported while a member is out of reach", () => {
    const node = expired();
    node.lose("b");
    expect(node.replica.takeExpiryOf(S)).toBeUndefined();
  });

  test("is reported by the sweep", () => {
    const node = new TestNode();
    let calls = 0;
    node.replica.watchExpiries(() => (calls += 1));
    node.write(1, { seat: 7 }, { idleMs: MINUTE });
    node.pass(5 * MINUTE);
    expect([calls, node.replica.takeExpiry()?.session]).toEqual([1, S]);
    node.pass(2 * MINUTE);
    expect(node.replica.heldCount).toBe(0);
  });
});

test.each<[string, (node: TestNode) => void]>([
  ["stop", ({ replica }) => replica.stop()],
  ["drain", (node) => node.wait((ticket) => node.replica.drain(ticket, MINUTE))],
  ["last flush", (node) => node.wait((ticket) => node.replica.store(ticket))],
])("P7: a renewal that waits is committed before the %s", (_, leave) => {
  const node = new TestNode().meet("b");
  const seq = node.write(1, { n: 1 }, { idleMs: 30 * MINUTE });
  node.pass(MINUTE + 1_000);
  node.replica.touch(S);
  expect(node.replica.seq).toBe(seq);
  leave(node);
  expect(node.replica.seq).toBe(seq + 1);
});

test("a backup is restored as far as there is room", () => {
  const node = new TestNode();
  for (const n of [1, 2]) node.write(n);
  const records = Array.from({ length: PARTITION_COUNT }, (_, at) => node.replica.backUp(at));
  const small = new TestNode("z", { limits: { sessionsMax: 1 } });
  const verdicts = records.flat().map((record) => small.replica.restoreBackup(record));
  expect([verdicts, small.read(1)]).toEqual([["merged", "full"], { n: 1 }]);
});

test("cookie secrets are compared with each linked peer, and with no former one", () => {
  const node = new TestNode().meet("b");
  node.hear("b", { type: "cookie-secrets", hashes: ["theirs"] });
  node.lose("b");
  node.replica.addCookieSecrets(["ours"]);
  node.meet("c");
  expect(node.take("c", "cookie-secrets")).toMatchObject([{ hashes: ["ours"] }]);
  node.hear("c", { type: "cookie-secrets", hashes: ["theirs"] });
  expect(node.eventsOf("cookie-secrets-differ")).toMatchObject([{ peer: "c" }]);
});

test("a stopped node sends no signal", () => {
  const { replica } = new TestNode().meet("b");
  const peer = replica.members[1]!.node;
  expect(replica.signal(peer, "offer")).toBe(true);
  replica.stop();
  expect(replica.signal(peer, "offer")).toBe(false);
});
