/**
 * The part of simple-peer that is used here: one data channel between two ends. Its browser build
 * is loaded everywhere, because that runs in Node too, while its sources need modules of Node.
 */
// @ts-expect-error reason: this build has no types, and those of its sources need Node's.
import constructor from "simple-peer/simplepeer.min.js";

/** A STUN or TURN server, as `RTCPeerConnection` takes it. */
export interface IceServer {
  readonly urls: string | readonly string[];
  readonly username?: string;
  readonly credential?: string;
}

/** What one end tells the other about itself before they can connect. */
export interface Description {
  readonly type: "offer" | "answer";
  readonly sdp: string;
}

/** One end of a data channel. */
export interface SimplePeer {
  /** Whether the channel is open. */
  readonly connected: boolean;
  /** Bytes that the channel holds. */
  readonly bufferSize: number;
  signal(description: Description): void;
  /** Throws when the channel is not open. */
  send(bytes: Uint8Array): void;
  destroy(): void;
  on(event: "signal", listener: (description: Description) => void): this;
  on(event: "connect" | "close", listener: () => void): this;
  on(event: "data", listener: (bytes: Uint8Array) => void): this;
  once(event: "data", listener: () => void): this;
  on(event: "error", listener: (error: Error) => void): this;
}

/** How an end is made. */
export interface SimplePeerOptions {
  readonly initiator: boolean;
  /** Off: all candidates travel with the description, so one offer and one answer are enough. */
  readonly trickle: false;
  /** How long to look for candidates once there is one, in milliseconds. */
  readonly iceCompleteTimeout: number;
  readonly config: { readonly iceServers: readonly IceServer[] };
  /** WebRTC for Node; browsers have their own. */
  readonly wrtc?: object;
}

/** Makes one end. Throws where there is no WebRTC. */
export const SimplePeer: new (options: SimplePeerOptions) => SimplePeer = constructor;
