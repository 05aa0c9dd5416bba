/** Large copies of a session that has forgotten deletions. */
import { describe, expect, test } from "vitest";
import { HLC_ZERO, hlcAfter, type NodeId } from "../ids.js";
import type { StateItem } from "../messages.js";
import { TestNode } from "../model/node.suite.js";
import { DELETIONS_DISCARDED } from "../session/life/deleted-names.js";
import { sessionId, TableNode } from "../session/model/table.suite.js";
import { BUFFERED_PARTS_BYTES_MAX } from "../session/table/held-session.js";
import { NO_REPLY_REQUEST, PartBuffer } from "./replicated-sessions.js";

const S = sessionId(1);
const PEER = "b" as NodeId;
const cartIn = (value: unknown) => (value as { cart: Record<string, number>[] }).cart;
const copyOf = ({ table }: TableNode) => table.toItem(S) as StateItem;

function forget({ table, nowMs, writer }: TableNode): void {
  const session = table.get(S)!;
  table.commit(session, {
    operations: [],
    idleMs: undefined,
    fields: new Map([[DELETIONS_DISCARDED, { join: "max", value: session.hlcMax }]]),
    nowMs,
    stamp: { hlc: hlcAfter(nowMs, HLC_ZERO, session.hlcMax), writer },
  });
}

function nodeWith(copy: StateItem): TestNode {
  const node = new TestNode().meet("b");
  node.hear("b", { type: "sync", request: 1, items: [copy] });
  return node;
}

/** Sends each entry as a part. A heartbeat overtakes the part with the index `heartbeatAt`. */
function sendParts(from: TableNode, to: TestNode, heartbeatAt?: number): void {
  const parts = from.table.toParts(S, 1);
  for (const [i, part] of parts.entries()) {
    if (i === heartbeatAt) to.hear("b", { type: "heartbeat", wallMs: to.nowMs, haveSeq: 0 });
    to.hear("b", {
      type: "sync",
      request: i < parts.length - 1 ? NO_REPLY_REQUEST : 1,
      items: [part],
    });
  }
}

describe.each([
  ["before", 11, 22],
  ["after", 22, 11],
])("M6: with the insertion in a part %s the move", (_, inserterId, moverId) => {
  function moved() {
    const [inserter, mover] = [new TableNode(inserterId), new TableNode(moverId)];
    const cart = [1, 2].map((id) => ({ id, count: 1 }));
    inserter.write(S, (value) => Object.assign(value, { cart, a: 1, z: 1 }));
    forget(inserter);
    mover.integrate(copyOf(inserter));
    const move = mover.write(S, (value) => cartIn(value).reverse());
    return { inserter, mover, move };
  }

  test("a removed element stays removed on both sides", () => {
    const { inserter, mover } = moved();
    inserter.write(S, (value) => delete value["cart"]);
    forget(inserter);
    for (const [from, to] of [
      [inserter, mover],
      [mover, inserter],
    ] as const) {
      const node = nodeWith(copyOf(to));
      sendParts(from, node);
      expect(node.read(1)).toEqual({ a: 1, z: 1 });
    }
  });

  test("a live element stays, wherever the parts are interrupted", () => {
    const { inserter, mover } = moved();
    const earlier = [copyOf(inserter), copyOf(mover)];
    mover.write(S, (value) => {
      for (const item of cartIn(value)) Object.assign(item, { id: item["id"]! + 10, count: 2 });
    });
    for (const copy of earlier) {
      for (const heartbeatAt of mover.table.toParts(S, 1).keys()) {
        const node = nodeWith(copy);
        sendParts(mover, node, heartbeatAt);
        expect(node.read(1)).toEqual(mover.read(S));
      }
    }
  });

  /** The receiver has the move, and a field whose deletion the mover has forgotten. */
  function withForgottenField() {
    const { mover } = moved();
    mover.write(S, (value) => cartIn(value).forEach((item) => (item["count"] = 2)));
    // The mover's parts outnumber the inserter's, so a buffer can overflow exactly between them.
    mover.write(S, (value) => Object.assign(value, { b: 1, c: 1, d: 1, e: 1 }));
    const earlier = copyOf(mover);
    mover.write(S, (value) => cartIn(value).forEach((item) => delete item["id"]));
    forget(mover);
    return { mover, earlier, parts: mover.table.toParts(S, 1) };
  }

  test("a live element stays if a heartbeat overtakes the parts of its fields", () => {
    const { mover, earlier, parts } = withForgottenField();
    for (const heartbeatAt of parts.keys()) {
      const node = nodeWith(earlier);
      sendParts(mover, node, heartbeatAt);
      expect(cartIn(node.read(1))).toHaveLength(2);
    }
  });

  test("a node that hears a heartbeat has no half copy to pass on", () => {
    const { mover, earlier, parts } = withForgottenField();
    const node = new TestNode().meet("b");
    node.hear("b", { type: "sync", request: NO_REPLY_REQUEST, items: [parts[0]!] });
    node.hear("b", { type: "heartbeat", wallMs: node.nowMs, haveSeq: 0 });
    expect(node.replica.heldCount).toBe(0);
    node.hear("b", { type: "sync", request: 1, items: [earlier] });
    expect(cartIn(node.read(1))).toHaveLength(cartIn(mover.read(S)).length);
  });

  test("a live element stays, wherever the parts overflow the buffer", () => {
    const { mover, earlier } = withForgottenField();
    for (let bytesMax = 400; bytesMax < 4_000; bytesMax += 100) {
      const node = new TableNode(33);
      node.integrate(earlier);
      const buffer = new PartBuffer(node.table, bytesMax);
      const parts = mover.table.toParts(S, 1);
      for (const part of parts) {
        const request = part === parts.at(-1) ? 1 : NO_REPLY_REQUEST;
        const message = { type: "sync", request, items: [part] } as const;
        if (buffer.keep(PEER, message)) continue;
        for (const item of [...(buffer.take(PEER, message) ?? []), part]) node.integrate(item);
      }
      expect(cartIn(node.read(S)), `${bytesMax} bytes`).toHaveLength(2);
    }
  });

  test("a live element stays if a node with half of the parts talks to others", () => {
    const { inserter, mover, move } = moved();
    const afterMove = copyOf(mover);
    mover.write(S, (value) => cartIn(value).forEach((item) => (item["count"] = 2)));
    const parts = mover.table.toParts(S, 1);
    for (const count of parts.keys()) {
      const [half, third] = [new TableNode(33), new TableNode(44)];
      half.integrate(copyOf(inserter));
      for (const part of parts.slice(0, count)) half.integrate({ ...part, isPart: true });
      third.integrate(afterMove);
      third.integrate(copyOf(half));
      half.integrate(move);
      for (const node of [half, third]) {
        node.integrate(copyOf(mover));
        expect(node.read(S)).toEqual(mover.read(S));
      }
    }
  });
});

test("a moved element stays if half of a copy above the buffer's size meets a third node", () => {
  const [inserter, mover] = [new TableNode(11), new TableNode(22)];
  inserter.write(S, (value) => (value["cart"] = [{ id: 1 }, { id: 2 }]));
  forget(inserter);
  mover.integrate(copyOf(inserter));
  mover.write(S, (value) => cartIn(value).reverse());
  const afterMove = copyOf(mover);
  mover.write(S, (value) => cartIn(value).forEach((item) => (item["id"]! += 10)));
  const parts = mover.table.toParts(S, 1);
  for (const count of parts.keys()) {
    const [half, third] = [new TableNode(33), new TableNode(44)];
    for (const part of parts.slice(0, count + 1)) half.integrate({ ...part, isPart: true });
    third.integrate(afterMove);
    // Really filling the buffer would take seconds and gigabytes for each count.
    for (const { table } of [half, third])
      Object.defineProperty(table.get(S), "packedBytes", { value: BUFFERED_PARTS_BYTES_MAX });
    third.integrate(copyOf(half));
    half.integrate(afterMove);
    for (const node of [half, third]) {
      node.integrate(copyOf(mover));
      expect(node.read(S)).toEqual(mover.read(S));
    }
  }
});
