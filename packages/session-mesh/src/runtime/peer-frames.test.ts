import { decodeFrame, encodeMessage, type LinkId, type Message } from "@session-mesh/core";
import { describe, expect, it } from "vitest";
import { sessionId, TableNode } from "../../../core/src/session/model/table.suite.js";
import { PeerFrames } from "./peer-frames.js";
import type { SystemRuntime } from "./system-runtime.js";

const LINK = 1 as LinkId;
const [USED, OTHER] = [sessionId(1), sessionId(2)];

const peer = new TableNode(11);
for (const session of [USED, OTHER])
  peer.write(session, (value) => Object.assign(value, { a: 1, b: 2 }));
const [firstPart, lastPart] = peer.table.toParts(USED, 1);

/** Receives messages during a transaction on `USED`. Returns their request numbers as merged. */
async function mergeOrderOf(messages: Message[]) {
  const merged: unknown[] = [];
  const replica = {
    get: () => ({ status: "absent" }),
    receive: (_: LinkId, frame: Uint8Array) =>
      merged.push((decodeFrame(frame) as { request: number }).request),
  };
  const runtime = { feed: (use: (fed: unknown) => void) => use(replica) };
  const frames = new PeerFrames(runtime as unknown as SystemRuntime);
  const transaction = Promise.resolve();
  frames.beforeMerge = (session) => (session === USED ? transaction : undefined);
  for (const message of messages) frames.receive(LINK, encodeMessage(message));
  const during = merged.splice(0);
  frames.beforeMerge = undefined;
  await transaction;
  return { during, after: merged };
}

describe("the answer to a read, during a transaction", () => {
  const whole = peer.table.toItem(USED)!;

  it("overtakes a waiting change, because the transaction may need it", async () => {
    const order = await mergeOrderOf([
      { type: "sync", request: 1, items: [whole] },
      { type: "pulled", request: 2, item: whole },
    ]);
    expect(order).toEqual({ during: [2], after: [1] });
  });

  it("waits behind its own parts, without which it would lack list elements", async () => {
    const order = await mergeOrderOf([
      { type: "sync", request: 0, items: [firstPart!] },
      { type: "pulled", request: 1, item: lastPart },
      { type: "pulled", request: 2, item: peer.table.toItem(OTHER) },
    ]);
    expect(order).toEqual({ during: [2], after: [0, 1] });
  });
});
