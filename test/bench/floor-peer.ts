/** Merges and acknowledges the pushes of floor.ts. Sends its port when it is ready. */
import type { AddressInfo } from "node:net";
import { WebSocketServer } from "ws";
import type { Item } from "../../packages/core/src/messages.js";
import { parseUpdate, rawClock } from "../../packages/core/src/session/codec.js";
import { decodeFrame, encodeMessage } from "../../packages/core/src/wire.js";

const sessions = new Map<string, { readonly entries: Map<unknown, unknown>; clock: number }>();

function merge(item: Item): void {
  const update = item.kind === "delta" ? item.commit?.update : undefined;
  const range = update && parseUpdate(update, 1)?.[0];
  let session = sessions.get(item.session);
  if (!session) sessions.set(item.session, (session = { entries: new Map(), clock: 0 }));
  if (range?.fromInclusive !== session.clock) throw new Error("an update is malformed or missing");
  session.clock = range.toExclusive;
  for (const { raw } of range.entries) {
    const [key] = raw as unknown[];
    if (rawClock(raw) > rawClock(session.entries.get(key))) session.entries.set(key, raw);
  }
}

const server = new WebSocketServer({ port: 0, host: "127.0.0.1", perMessageDeflate: false });
server.on("connection", (socket) =>
  socket.on("message", (frame: Buffer) => {
    const push = decodeFrame(frame);
    if (push.type !== "push") throw new Error(`expected a push, got ${push.type}`);
    push.items.forEach(merge);
    socket.send(encodeMessage({ type: "ack", seq: push.toSeqInclusive }));
  }),
);
server.on("listening", () => process.send?.((server.address() as AddressInfo).port));
process.on("disconnect", () => process.exit(0));
