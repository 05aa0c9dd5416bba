/** The option `webRtc` of `createMesh`: links over WebRTC beside those over WebSockets. */
import type { Transport } from "../transports/transport.js";
import type { Signalling } from "../transports/signalling.js";
import { createWebRtcTransport, type WebRtcOptions } from "./webrtc-transport.js";

/** Creates a node's WebRTC transport from its signalling. */
export type WebRtc = (
  signalling: Signalling,
  limits: { readonly frameBytesMax: number },
) => Transport;

/**
 * For `createMesh({ webRtc: webRtc({ wrtc }) })`. Other nodes then reach this node by its name, as
 * long as they have a peer in common with it. `iceServers` tell nodes behind NAT their public
 * addresses.
 */
export function webRtc(options: Pick<WebRtcOptions, "wrtc" | "iceServers">): WebRtc {
  return (signalling, { frameBytesMax }) =>
    createWebRtcTransport({ ...options, signalling, frameBytesMax });
}
