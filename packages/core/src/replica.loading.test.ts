/** A node that serves while it still reads its disk. */
import { describe, expect, test } from "vitest";
import type { StoredRecord } from "./context.js";
import { sessionId, TestNode } from "./model/node.suite.js";
import { copyAt, S } from "./model/trio.suite.js";

/** Its disk has session 1, and the tombstone of session 2. Nothing has been read yet. */
function restarted(): TestNode {
  const former = new TestNode("a", { durability: "disk" });
  former.write(1, { cart: "tea" });
  former.write(2);
  former.replica.destroy(sessionId(2));
  former.pass(0);
  const disk = new Map<string, StoredRecord>();
  for (let batch; (batch = former.batches.shift()); former.replica.onPersisted()) {
    for (const record of batch.puts) disk.set(record.session, record);
  }
  const records = [...disk.keys()].toSorted().map((name) => disk.get(name)!);
  return new TestNode("a", { durability: "disk" }, records);
}

describe("P10: a stored session that is not loaded yet", () => {
  test("is read for a request, and so is a logout", () => {
    const node = restarted();
    expect([node.replica.isLoading, node.replica.heldCount]).toEqual([true, 0]);
    expect([node.read(1), node.read(2)]).toEqual([{ cart: "tea" }, "destroyed"]);
  });

  test("is merged with a peer's copy, not replaced by it", () => {
    const node = restarted().meet("b");
    node.hear("b", { type: "sync", request: 1, items: [copyAt(1)] });
    expect(node.read(1)).toEqual({ cart: "tea", n: 1 });
  });

  test("is sent to a peer that asks for it", () => {
    const node = restarted().meet("b");
    node.hear("b", { type: "pull", request: 1, session: S });
    expect(node.take("b", "pulled")).toMatchObject([{ item: { kind: "state", session: S } }]);
  });

  test("is listed", () => {
    expect(restarted().replica.held()).toEqual([S]);
    const { replica } = restarted();
    replica.loadAll();
    expect(replica.heldCount).toBe(1);
  });

  test("is read in the background, and only then compared with the peers", () => {
    const node = restarted();
    node.open("b");
    node.hello("b");
    expect(node.take("b", "audit")).toEqual([]);
    node.pass(1_000);
    expect([node.replica.isLoading, node.replica.heldCount]).toEqual([false, 1]);
    expect(node.take("b", "audit")).toHaveLength(1);
  });
});
