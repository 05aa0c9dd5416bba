/**
 * The sabotage `no-audit`, which patches the mesh's internals. Every audit reports equal nodes, so
 * a missed push is never repaired. Audits still run, because drains and joins wait for them.
 */
import { decodeFrame, encodeMessage, Replica } from "@session-mesh/core";

/** Patches the audits of this process. It cannot be undone. */
export function blindAudits(): void {
  const receive: Replica["receive"] = Replica.prototype.receive;
  Replica.prototype.receive = function blind(link, frame): void {
    const message = decodeFrame(frame);
    const isAnswer = message.type === "partitions";
    // An answer without sums means that all are equal.
    receive.call(this, link, isAnswer ? encodeMessage({ ...message, sums: [] }) : frame);
  };
}
