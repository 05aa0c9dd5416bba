/**
 * From two names to a data channel:
 *
 *   caller ──offer(call)──▶ signalling ──▶ callee
 *   caller ◀──answer(call)── signalling ◀── callee
 *   caller ◀─────ready, over the data channel── callee
 *
 * Invariants: 1. A call ends once: connected, or failed with a reason. 2. At most `CALLS_MAX` are
 * under way; a further one fails, or is not answered.
 */
import type { Millis } from "@session-mesh/core";
import { after, soon } from "../runtime/timers.js";
import { parseSignal, type Signal } from "./signal.js";
import type { Signalling } from "../transports/signalling.js";
import { type IceServer, SimplePeer } from "./simple-peer.js";

/** How long a call may take: both ends look for candidates, then try the pairs of them. */
const CALL_DEADLINE_MS: Millis = 10_000;

/** How long an end looks for candidates once it has one; a STUN server may never answer. */
const CANDIDATES_DEADLINE_MS: Millis = 2_000;

/**
 * The most unfinished calls, in both directions. Each holds sockets, and memory outside the heap.
 */
const CALLS_MAX = 64;

/**
 * The callee sends this first, because Node's WebRTC loses messages that reach a channel too early.
 */
const READY = new Uint8Array(1);

/** What calls are made with. */
export interface CallSettings {
  readonly signalling: Signalling;
  readonly iceServers: readonly IceServer[];
  readonly wrtc: object | undefined;
}

/** Is told how a call ends. Exactly one method is called, and never synchronously. */
export interface CallObserver {
  connected(peer: SimplePeer): void;
  failed(detail: string): void;
}

/** The calls of one end. */
export class Calls {
  readonly #settings: CallSettings;
  /** The unfinished calls, by the other end's name and the call's id. */
  readonly #underWay = new Map<string, SimplePeer>();
  /** Calls that were answered. Signalling may deliver an offer twice. */
  readonly #answered = new WeakSet<SimplePeer>();
  #accept: ((from: string, peer: SimplePeer) => void) | undefined;
  #stopListening: (() => void) | undefined;

  constructor(settings: CallSettings) {
    this.#settings = settings;
  }

  /** Begins to take calls, and to hear the answers to one's own. */
  listen(accept: (from: string, peer: SimplePeer) => void): void {
    this.#accept = accept;
    this.#stopListening = this.#settings.signalling.listen((from, text) => {
      const signal = parseSignal(text);
      if (signal?.type === "offer") this.#answer(from, signal);
      else if (signal) this.#onAnswer(this.#underWay.get(keyOf(from, signal.call)), signal);
    });
  }

  /** Calls another end by its name. */
  call(to: string, observer: CallObserver): void {
    const [a = 0, b = 0] = crypto.getRandomValues(new Uint32Array(2));
    this.#begin(to, { call: `${a.toString(36)}-${b.toString(36)}`, isCaller: true }, observer);
  }

  /** Takes no more calls, and ends those under way. */
  close(): void {
    this.#stopListening?.();
    this.#accept = undefined;
    for (const peer of this.#underWay.values()) peer.destroy();
  }

  #answer(from: string, offer: Signal): void {
    if (this.#underWay.has(keyOf(from, offer.call))) return;
    const peer = this.#begin(
      from,
      { call: offer.call, isCaller: false },
      {
        connected: (connected) => this.#accept?.(from, connected),
        // The caller hears nothing, and gives up or calls again.
        failed: () => {},
      },
    );
    if (peer) describeTo(peer, offer);
  }

  #onAnswer(peer: SimplePeer | undefined, answer: Signal): void {
    if (!peer || this.#answered.has(peer)) return;
    this.#answered.add(peer);
    describeTo(peer, answer);
  }

  #begin(
    other: string,
    { call, isCaller }: { readonly call: string; readonly isCaller: boolean },
    observer: CallObserver,
  ): SimplePeer | undefined {
    const obstacle = this.#obstacle();
    if (obstacle !== undefined) {
      soon(() => observer.failed(obstacle));
      return undefined;
    }
    let peer: SimplePeer;
    try {
      peer = this.#createPeer(isCaller);
    } catch (error) {
      soon(() => observer.failed(String(error)));
      return undefined;
    }
    const key = keyOf(other, call);
    this.#underWay.set(key, peer);
    let problem = "the other end did not answer";
    const cancelDeadline = after(CALL_DEADLINE_MS, () => peer.destroy());
    const end = (): boolean => {
      cancelDeadline();
      return this.#underWay.delete(key);
    };
    peer.on("signal", ({ type, sdp }) => {
      if (!this.#underWay.has(key) || (type !== "offer" && type !== "answer")) return;
      if (this.#settings.signalling.send(other, JSON.stringify({ call, type, sdp }))) return;
      problem = "nobody passes on the offer";
      peer.destroy();
    });
    peer.on("error", (error) => void (problem = error.message));
    const connected = (): void => {
      if (end()) observer.connected(peer);
    };
    peer.on("connect", () => {
      // Earlier data waits in the stream until a listener is added. Adding it sooner would report
      // the connection before simple-peer can send.
      if (isCaller) {
        peer.once("data", connected);
        return;
      }
      try {
        peer.send(READY);
      } catch (error) {
        // The channel closed while it opened. It refuses messages before it reports that it has
        // closed.
        problem = String(error);
        peer.destroy();
        return;
      }
      connected();
    });
    peer.on("close", () => {
      if (end()) observer.failed(problem);
    });
    return peer;
  }

  #obstacle(): string | undefined {
    if (!this.#accept) return "this end takes no calls, so it would not hear the answer";
    return this.#underWay.size >= CALLS_MAX ? "too many calls are under way" : undefined;
  }

  #createPeer(initiator: boolean): SimplePeer {
    const { iceServers, wrtc } = this.#settings;
    return new SimplePeer({
      initiator,
      trickle: false,
      iceCompleteTimeout: CANDIDATES_DEADLINE_MS,
      config: { iceServers },
      ...(wrtc && { wrtc }),
    });
  }
}

/** simple-peer throws when it has just been destroyed. */
function describeTo(peer: SimplePeer, signal: Signal): void {
  try {
    peer.signal(signal);
  } catch {
    peer.destroy();
  }
}

function keyOf(other: string, call: string): string {
  return `${call} ${other}`;
}
