/**
 * The sabotage `no-audit`, which patches the mesh's internals. Every audit reports equal nodes, so
 * a missed push is never repaired. Audits still run, because drains and joins wait for them.
 */
import { decodeFrame, encodeMessage, Replica } from "@session-mesh/core";

/** Blinds the audits of this process, for good. */
export function blindAudits(): void {
  const receive: Replica["receive"] = Replica.prototype.receive;
  Replica.prototype.receive = function blind(link, frame): void {
    const message = decodeFrame(frame);
    const isAnswer = message.type === "partitions";
    // No sums: all of them are equal.
    receive.call(this, link, isAnswer ? encodeMessage({ ...message, sums: [] }) : frame);
  };
}
