/**
 * WebSockets and WebRTC as one transport. The scheme of an address selects which of them dials it.
 */
import type { Connection, ConnectionListener, Dial, Transport } from "./transport.js";

/** The two transports to combine. */
export interface TwoTransports {
  readonly webSockets: Transport;
  readonly webRtc: Transport;
}

/** The scheme of WebRTC addresses. */
const WEBRTC_SCHEME = "webrtc:";

/**
 * Accepts on both transports. Peers are told the WebRTC address, since it works from everywhere.
 */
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
