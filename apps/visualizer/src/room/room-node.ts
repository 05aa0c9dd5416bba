/** One tab's node: a replica in real time, with links over the page's transport. */
import {
  createPrng,
  DEFAULT_LIMITS,
  type EventBody,
  type Limits,
  type NodeId,
  Replica,
  type WriterId,
} from "@session-mesh/core";
import {
  browserCrypto,
  type Connection,
  type ConnectionListener,
  createCredentials,
  deriveNamingKeys,
  type Dial,
  Links,
  SystemRuntime,
  type Transport,
} from "session-mesh/browser";
import type { Pass } from "./pass.js";

/** Short time-outs, because tabs open and close often. */
const LIMITS: Limits = {
  ...DEFAULT_LIMITS,
  goneAfterMs: 30_000,
  redialDelayMsMax: 1_000,
  auditIntervalMs: 3_000,
  sessionsMax: 1_000,
  tombstonesMax: 10_000,
  sessionBytesMax: 16_384,
  frameBytesMax: 1_048_576,
};

/** The bytes that sealing adds to a frame. */
const SEND_BUFFER_BYTES_MAX = 4 * LIMITS.frameBytesMax;

/** Callbacks for the node's events. */
export interface RoomNodeListener {
  emit(event: EventBody): void;
  /** Whether the tab at this address has closed, or is cut off by a visitor. */
  isCut(address: string): boolean;
}

export class RoomNode {
  readonly name: string;
  readonly runtime: SystemRuntime;
  readonly #links: Links;
  readonly #transport: CutTransport;
  readonly #cluster: string;

  constructor(name: string, pass: Pass, transport: Transport, listener: RoomNodeListener) {
    this.name = name;
    this.#cluster = pass.cluster;
    const emit = (event: EventBody): void => listener.emit(event);
    const [seed = 1] = crypto.getRandomValues(new Uint32Array(1));
    const runtime = new SystemRuntime(
      {
        send: (link, frame) => this.#links.send(link, frame),
        closeLink: (link, reason) => this.#links.close(link, reason),
        dial: (address) => this.#links.dial(address),
        emit,
        persist: () => runtime.feed((replica) => replica.persisted()),
        failed: (error) => {
          throw error;
        },
      },
      createPrng(seed),
    );
    this.runtime = runtime;
    this.#transport = new CutTransport(transport, (address) => listener.isCut(address));
    const credentials = createCredentials(pass.cluster, [pass.secret], browserCrypto);
    this.#links = new Links(this.#transport, credentials, {
      limits: { sendBufferBytesMax: SEND_BUFFER_BYTES_MAX },
      observer: {
        opened: (link, address) => runtime.feed((replica) => replica.linkOpened(link, { address })),
        received: (link, frame) => runtime.feed((replica) => replica.receive(link, frame)),
        closed: (link, reason) => runtime.feed((replica) => replica.linkClosed(link, reason)),
        dialFailed: (address, failure) =>
          runtime.feed((replica) => replica.dialFailed(address, failure)),
        refused: ({ remote: address, ...refusal }) =>
          emit({ type: "peer-refused", address, ...refusal }),
        misbehaved: (remote, reason) =>
          emit({ type: "frame-rejected", peer: undefined, reason: `${remote}: ${reason}` }),
      },
    });
  }

  /** Starts the node without peers. */
  async start(): Promise<void> {
    const address = await this.#links.listen();
    const { digestKey } = deriveNamingKeys(this.#cluster, undefined, browserCrypto);
    const [a = 0, b = 1] = crypto.getRandomValues(new Uint32Array(2));
    const config = {
      cluster: this.#cluster,
      node: this.name as NodeId,
      address,
      digestKey,
      // 53 random bits: two equal ones would lose data.
      writer: ((a & 0x1fffff) * 2 ** 32 + b) as WriterId,
      seeds: [],
      limits: LIMITS,
    };
    this.runtime.attach(new Replica(config, this.runtime));
    this.runtime.run((replica) => replica.start());
  }

  /** Closes the connections that are now cut. */
  reviewCuts(): void {
    this.#transport.review();
  }
}

/** Closes and refuses connections to the nodes that the visitor has cut off. */
class CutTransport implements Transport {
  readonly isLoopback = false;
  readonly #transport: Transport;
  readonly #isCut: (address: string) => boolean;
  readonly #open = new Set<Connection>();

  constructor(transport: Transport, isCut: (address: string) => boolean) {
    this.#transport = transport;
    this.#isCut = isCut;
  }

  listen(accepted: (connection: Connection) => ConnectionListener): Promise<string> {
    return this.#transport.listen((connection) => this.#keep(connection, accepted));
  }

  dial(address: string, dial: Dial): void {
    if (this.#isCut(address)) {
      setTimeout(() => dial.failed("cut by hand"), 0);
      return;
    }
    this.#transport.dial(address, {
      opened: (connection) => this.#keep(connection, (kept) => dial.opened(kept)),
      failed: (detail) => dial.failed(detail),
    });
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  review(): void {
    for (const connection of this.#open) {
      if (this.#isCut(connection.remote)) connection.close("cut by hand");
    }
  }

  #keep(
    connection: Connection,
    opened: (connection: Connection) => ConnectionListener,
  ): ConnectionListener {
    const listener = opened(connection);
    this.#open.add(connection);
    if (this.#isCut(connection.remote)) connection.close("cut by hand");
    return {
      received: (frame) => listener.received(frame),
      closed: (closing) => {
        this.#open.delete(connection);
        listener.closed(closing);
      },
    };
  }
}
