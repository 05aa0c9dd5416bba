/**
 * WebSockets and WebRTC as one transport. The scheme of an address selects which of them dials it.
 */
import type { Connection, ConnectionListener, Dial, Transport } from "./transport.js";

/** What is composed. */
export interface TwoTransports {
  readonly webSockets: Transport;
  readonly webRtc: Transport;
}

/** What addresses begin with that lead by WebRTC. */
const WEBRTC_SCHEME = "webrtc:";

/** Accepts by both. Peers are told the address of WebRTC, since it is good everywhere. */
export function composeTransports({ webSockets, webRtc }: TwoTransports): Transport {
  return {
    isLoopback: false,
    async listen(accepted: (connection: Connection) => ConnectionListener): Promise<string> {
      await webSockets.listen(accepted);
      return webRtc.listen(accepted);
    },
    dial(address: string, dial: Dial): void {
      (address.startsWith(WEBRTC_SCHEME) ? webRtc : webSockets).dial(address, dial);
    },
    async close(): Promise<void> {
      await Promise.all([webRtc.close(), webSockets.close()]);
    },
  };
}
