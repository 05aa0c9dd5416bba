/** session-mesh/webrtc: links over WebRTC's data channels, in Node and in browsers. */
export type { Signalling } from "../transports/signalling.js";
export type { IceServer } from "./simple-peer.js";
export { type WebRtc, webRtc } from "./mesh-links.js";
export { observe, type ObserveOptions, type ObserverListener } from "./observe.js";
export { createWebRtcTransport, type WebRtcOptions } from "./webrtc-transport.js";
