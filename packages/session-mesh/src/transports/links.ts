/**
 * Turns connections into links. On every transport, the peer proves the secret before its first
 * frame reaches the replica.
 *
 *   connection ──handshake──▶ link ──frames──▶ replica
 *        └─ refused, malformed, too slow or too many: closed and reported
 *
 * Invariants:
 * 1. The observer learns of a link only after the proof, and of its end exactly once.
 * 2. At most `UNPROVEN_MAX` connections await their proof. The oldest is closed first, so idle
 * strangers cannot keep members out.
 * 3. At most `LINKS_MAX` links are open.
 * 4. With a secret, every later frame is sealed, and one that does not open ends its link.
 */
import type { DialFailure, LinkId, Millis, RefusalCode } from "@session-mesh/core";
import { after } from "../runtime/timers.js";
import { type Credentials, Handshake, type HandshakeStep, type Role } from "./handshake.js";
import { Seal } from "./seal.js";
import type { Closing, Connection, ConnectionListener, Transport } from "./transport.js";

/** Accepted connections that may wait for their proof at once: above the size of a mesh. */
const UNPROVEN_MAX = 256;

/** The most open links: two for each member that a node remembers by default, and a margin. */
const LINKS_MAX = 1_024;

/** The reason for closing a link whose frame was altered, repeated, reordered or dropped. */
const UNFIT = "a frame that its seal does not fit";

/** A peer that was refused, or that refused us, on a connection that it had opened. */
export interface Refusal {
  readonly remote: string;
  readonly code: RefusalCode;
  readonly byPeer: boolean;
  readonly detail: string;
}

/** Receives link events. Never called from inside a call on {@link Links}. */
export interface LinksObserver {
  opened(link: LinkId, dialled: string | undefined): void;
  received(link: LinkId, frame: Uint8Array): void;
  closed(link: LinkId, reason: string): void;
  dialFailed(address: string, failure: DialFailure): void;
  /** An incoming connection was refused. */
  refused(refusal: Refusal): void;
  /** The remote end violated the protocol. */
  misbehaved(remote: string, reason: string): void;
  /** A handshake did not finish in time. Either end may have been slow. */
  timedOut?(remote: string): void;
}

/** The bounds that depend on the node's limits. */
export interface LinksLimits {
  /** Bytes that may wait on one link; a peer so far behind is cut off and catches up later. */
  readonly sendBufferBytesMax: number;
}

/** An authenticated connection, and the seal for its frames. Without a secret there is no seal. */
interface OpenLink {
  readonly connection: Connection;
  readonly seal: Seal | undefined;
}

/** Opens, authenticates and encrypts all links of a node. */
export class Links {
  readonly #transport: Transport;
  readonly #credentials: Credentials;
  readonly #observer: LinksObserver;
  readonly #limits: LinksLimits;
  readonly #links = new Map<LinkId, OpenLink>();
  /** The oldest first. */
  readonly #unproven = new Set<Connection>();
  #idLast = 0;

  constructor(
    transport: Transport,
    credentials: Credentials,
    options: { readonly observer: LinksObserver; readonly limits: LinksLimits },
  ) {
    this.#transport = transport;
    this.#credentials = credentials;
    this.#observer = options.observer;
    this.#limits = options.limits;
  }

  /** Starts to accept; resolves with the address where peers can dial this node. */
  listen(): Promise<string> {
    return this.#transport.listen((connection) => {
      this.#admit(connection);
      return this.#prove(connection, undefined);
    });
  }

  /** Tries to open a link; the observer hears `opened` or `dialFailed`. */
  dial(address: string): void {
    this.#transport.dial(address, {
      opened: (connection) => this.#prove(connection, address),
      failed: (detail, isNobodyThere = false) => {
        this.#observer.dialFailed(address, { code: "unreachable", detail, isNobodyThere });
      },
    });
  }

  /** Queues a frame; without effect when the link is gone. */
  send(link: LinkId, frame: Uint8Array): void {
    const open = this.#links.get(link);
    if (!open) return;
    const { connection, seal } = open;
    connection.send(seal ? seal.seal(frame) : frame);
    if (connection.bufferedBytes > this.#limits.sendBufferBytesMax) {
      connection.close("the peer does not keep up");
    }
  }

  receivedBytes(link: LinkId): number | undefined {
    return this.#links.get(link)?.connection.receivedBytes;
  }

  /** Flushes and closes; the observer hears `closed`. */
  close(link: LinkId, reason: string): void {
    this.#links.get(link)?.connection.close(reason);
  }

  /** Closes everything and stops accepting. */
  async closeAll(reason: string): Promise<void> {
    for (const { connection } of this.#links.values()) connection.close(reason);
    await this.#transport.close();
  }

  #admit(connection: Connection): void {
    this.#unproven.add(connection);
    if (this.#unproven.size <= UNPROVEN_MAX) return;
    for (const oldest of this.#unproven) {
      this.#unproven.delete(oldest);
      oldest.close("too many connections without a proof of the secret");
      return;
    }
  }

  #prove(connection: Connection, dialled: string | undefined): ConnectionListener {
    const role: Role = dialled === undefined ? "acceptor" : "dialer";
    const credentials = this.#credentials;
    const identity = { role, credentials };
    return proveConnection(connection, identity, {
      proved: (keyMaterial) => {
        this.#unproven.delete(connection);
        const seal = credentials.isSealed
          ? new Seal(role, keyMaterial, credentials.crypto)
          : undefined;
        return this.#link({ connection, seal }, dialled);
      },
      failed: (failure) => {
        this.#unproven.delete(connection);
        if (dialled === undefined) this.#acceptFailed(connection.remote, failure);
        else this.#dialFailed(dialled, failure);
      },
    });
  }

  #link(open: OpenLink, dialled: string | undefined): ConnectionListener {
    const observer = this.#observer;
    const { connection, seal } = open;
    this.#idLast += 1;
    const link = this.#idLast as LinkId;
    this.#links.set(link, open);
    observer.opened(link, dialled);
    if (this.#links.size > LINKS_MAX) connection.close("too many links");
    return {
      received: (sealed) => {
        const frame = seal ? seal.open(sealed) : sealed;
        if (frame) {
          observer.received(link, frame);
          return;
        }
        observer.misbehaved(connection.remote, UNFIT);
        connection.close(UNFIT);
      },
      closed: ({ reason, isPeerFault }) => {
        this.#links.delete(link);
        if (isPeerFault) observer.misbehaved(connection.remote, reason);
        observer.closed(link, reason);
      },
    };
  }

  #acceptFailed(remote: string, failure: ProvingFailure): void {
    if (failure.kind === "refused") {
      const { code, byPeer, detail } = failure;
      this.#observer.refused({ remote, code, byPeer, detail });
    } else if (failure.kind === "misbehaved") {
      this.#observer.misbehaved(remote, failure.detail);
    } else if (failure.kind === "timed-out") {
      this.#observer.timedOut?.(remote);
    }
  }

  #dialFailed(address: string, failure: ProvingFailure): void {
    const { kind, detail } = failure;
    if (kind === "misbehaved") this.#observer.misbehaved(address, detail);
    if (kind === "timed-out") this.#observer.timedOut?.(address);
    if (kind !== "refused") {
      this.#observer.dialFailed(address, { code: "unreachable", detail });
      return;
    }
    const { code, byPeer } = failure;
    this.#observer.dialFailed(address, { code, byPeer, detail });
  }
}

/** How long a handshake may take. */
const HANDSHAKE_DEADLINE_MS: Millis = 3_000;

/** Why a connection did not become a link. */
type ProvingFailure =
  | {
      readonly kind: "refused";
      readonly code: RefusalCode;
      readonly byPeer: boolean;
      readonly detail: string;
    }
  | { readonly kind: "misbehaved"; readonly detail: string }
  | { readonly kind: "timed-out"; readonly detail: string }
  | { readonly kind: "lost"; readonly detail: string };

/** Runs the handshake on a new connection, then hands its frames to the listener from `proved`. */
export function proveConnection(
  connection: Connection,
  identity: { readonly role: Role; readonly credentials: Credentials },
  observer: {
    proved(keyMaterial: Uint8Array): ConnectionListener;
    failed(failure: ProvingFailure): void;
  },
): ConnectionListener {
  // Undefined once it is over: a link lives long, and its key share must not live as long.
  let handshake: Handshake | undefined = new Handshake(identity.role, identity.credentials);
  let next: ConnectionListener | undefined;

  const end = (): void => {
    handshake = undefined;
    cancelDeadline();
  };
  const fail = (failure: ProvingFailure): void => {
    end();
    connection.close(failure.detail);
    observer.failed(failure);
  };
  const cancelDeadline = after(HANDSHAKE_DEADLINE_MS, () => {
    fail({ kind: "timed-out", detail: "the handshake has timed out" });
  });

  const onStep = (step: HandshakeStep): void => {
    if (step.status === "malformed") {
      fail({ kind: "misbehaved", detail: step.reason });
      return;
    }
    if (step.reply) connection.send(step.reply);
    if (step.status === "refused") {
      const { code, byPeer, detail } = step;
      fail({ kind: "refused", code, byPeer, detail });
    } else if (step.status === "proved") {
      end();
      connection.trust();
      next = observer.proved(step.keyMaterial);
    }
  };

  const first = handshake.start();
  if (first) connection.send(first);
  return {
    received(frame) {
      if (next) next.received(frame);
      else if (handshake) onStep(handshake.receive(frame));
    },
    closed(closing) {
      if (next) next.closed(closing);
      else if (handshake) fail(toFailure(closing));
    },
  };
}

function toFailure({ reason, isPeerFault }: Closing): ProvingFailure {
  return { kind: isPeerFault ? "misbehaved" : "lost", detail: reason };
}
