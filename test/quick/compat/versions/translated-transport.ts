/**
 * WebSockets on which a node of the made-up next version speaks: its frames are translated once the
 * proof of the secret is over.
 *
 * Only for nodes on loopback without a secret: sealed frames cannot be translated on their way.
 */
import type { Dialect } from "@session-mesh/sim";
import type { Transport } from "session-mesh";
import { createWebSocketTransport } from "../../../../packages/session-mesh/src/transports/ws.js";
import { tapped } from "../../../kit/transports/tap.js";

/** A transport on 127.0.0.1 for a node that speaks so. */
export function createTranslatedTransport(port: number, dialect: Dialect): Transport {
  const inner = createWebSocketTransport({ host: "127.0.0.1", port }, { frameBytesMax: 1 << 24 });
  return tapped(
    inner,
    (frame, pass) => pass(isMessage(frame) ? dialect.heard(frame) : frame),
    (frame, pass) => {
      for (const said of isMessage(frame) ? dialect.said(frame) : [frame]) pass(said);
    },
  );
}

/** Frames of the proof begin with their kind, a small number; messages are arrays. */
function isMessage(frame: Uint8Array): boolean {
  return Number(frame[0]) >= 0x80;
}
