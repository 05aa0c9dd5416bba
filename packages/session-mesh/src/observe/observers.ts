/**
 * session-mesh/observers: the admin server's event stream over WebRTC, for clients that cannot
 * reach a node by HTTP. Needs `simple-peer`. An observer's token grants only the redacted events. A
 * channel that does not keep up is closed.
 */
import { createHash } from "node:crypto";
import type { Bytes, Event, Millis } from "@session-mesh/core";
import type { Mesh } from "../node/mesh.js";
import { meshError } from "../messages/mesh-error.js";
import { requireMesh } from "../node/require-mesh.js";
import { requireOptions } from "../values/required.js";
import { after } from "../runtime/timers.js";
import { toBytes } from "../transports/bytes.js";
import type { Connection, ConnectionListener, Transport } from "../transports/transport.js";
import { createWebRtcTransport, type WebRtcOptions } from "../webrtc/webrtc-transport.js";
import { redactedJson } from "./event-redaction.js";
import { STREAM_BYTES_MAX } from "./event-streams.js";
import { digestsOf } from "./held-sessions.js";
import { OfferRelay } from "./offer-relay.js";
import { createOfferHandler, type OfferHandler } from "./offer-handler.js";
import { VERSION } from "../runtime/version.js";

/** How many channels may be open at once, including those that have not sent a token yet. */
const OBSERVERS_MAX = 16;

/** How long a channel may be open without a token. */
const TOKEN_MS: Millis = 3_000;

/** An observer sends its token, and nothing else. */
const VALUE_BYTES_MAX: Bytes = 256;
const TOKEN = /^[\x21-\x7e]{16,256}$/;

/** Which observers are allowed, and how they are reached. */
export interface ObserversOptions extends Pick<WebRtcOptions, "wrtc" | "iceServers"> {
  /**
   * Each token has at least 16 characters and no spaces, and differs from the secret and the admin
   * token.
   */
  readonly tokens: readonly string[];
  /** How many bytes may wait for one observer before it is cut off. @default 1 MiB */
  readonly streamBytesMax?: Bytes;
}

/**
 * Accepts observers, and forwards their offers to other nodes. Mount `handler` where they can reach
 * it. Without `wrtc` it only forwards. Throws a MeshError for invalid options.
 */
export async function createObservers(mesh: Mesh, options: ObserversOptions): Promise<Observers> {
  requireMesh(mesh, "createObservers");
  const names = ["tokens", "streamBytesMax", "wrtc", "iceServers"];
  requireOptions(options, names, "createObservers");
  const { tokens } = options;
  if (!Array.isArray(tokens) || !tokens.every((token) => TOKEN.test(String(token)))) {
    const problem =
      "must be a list of texts with 16 to 256 characters and no spaces, for example from " +
      "`openssl rand -hex 32`";
    throw meshError("SM_INVALID_OPTION", { option: "tokens", problem });
  }
  const observers = new Observers(mesh, options);
  await observers.listen();
  return observers;
}

/** Streams one node's events to observers over WebRTC. */
export class Observers {
  /** The HTTP handler for observers' offers. In Express, mount it before any body parser. */
  readonly handler: OfferHandler;
  readonly #mesh: Mesh;
  readonly #streamBytesMax: Bytes;
  readonly #relay: OfferRelay;
  readonly #transport: Transport | undefined;
  /** The observers, by the hash of the token that let them in. */
  readonly #readers = new Map<string, Set<Connection>>();
  readonly #connections = new Set<Connection>();
  #idLast = 0;
  #droppedCount = 0;

  /** Applications call `createObservers` instead. */
  constructor(mesh: Mesh, { tokens, streamBytesMax, wrtc, iceServers }: ObserversOptions) {
    this.#mesh = mesh;
    this.#streamBytesMax = streamBytesMax ?? STREAM_BYTES_MAX;
    for (const token of tokens) this.#readers.set(hashOf(token), new Set());
    const signalling = (this.#relay = new OfferRelay(mesh.signalling.about("observe")));
    const settings = { signalling, iceServers, wrtc, frameBytesMax: VALUE_BYTES_MAX };
    this.#transport = wrtc && createWebRtcTransport(settings);
    this.handler = createOfferHandler(this.#relay, (token) => this.#readers.has(hashOf(token)));
    mesh.on("event", this.#hear);
  }

  /** How many observers receive events now. */
  get count(): number {
    return [...this.#readers.values()].reduce((count, readers) => count + readers.size, 0);
  }

  /** Observers that were cut off because they did not keep up. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  /** Starts to accept observers. `createObservers` calls it. */
  async listen(): Promise<void> {
    await this.#transport?.listen((connection) => this.#accept(connection));
  }

  /** Closes every channel that this token opened, and refuses the token from now on. */
  revoke(token: string): void {
    const readers = this.#readers.get(hashOf(token)) ?? [];
    this.#readers.delete(hashOf(token));
    for (const connection of readers) connection.close("the token was revoked");
  }

  /** Disconnects all observers. The mesh keeps running. */
  async close(): Promise<void> {
    this.#mesh.off("event", this.#hear);
    this.#relay.close();
    await this.#transport?.close();
  }

  #accept(connection: Connection): ConnectionListener {
    this.#connections.add(connection);
    if (this.#connections.size > OBSERVERS_MAX) connection.close("too many observe this node");
    const cancel = after(TOKEN_MS, () => connection.close("no token came"));
    let readers: Set<Connection> | undefined;
    return {
      received: (frame) => {
        cancel();
        if (readers) {
          connection.close("an observer only listens");
          return;
        }
        readers = this.#readers.get(hashOf(frame));
        if (readers) this.#begin(connection, readers);
        else connection.close("the token is not known here");
      },
      closed: () => {
        cancel();
        readers?.delete(connection);
        this.#connections.delete(connection);
      },
    };
  }

  #begin(connection: Connection, readers: Set<Connection>): void {
    // The opening message alone must not exceed a stream's limit.
    const held = digestsOf(this.#mesh, this.#streamBytesMax / 2);
    const told = { version: VERSION, held, isRevealing: false };
    const status = { ...this.#mesh.status(), ...told };
    connection.send(toBytes(JSON.stringify({ id: this.#idLast, status })));
    readers.add(connection);
  }

  readonly #hear = (event: Event): void => {
    this.#idLast += 1;
    if (this.#connections.size === 0) return;
    const frame = toBytes(`{"id":${this.#idLast},"event":${redactedJson(event)}}`);
    for (const readers of this.#readers.values()) {
      for (const connection of readers) {
        if (connection.bufferedBytes + frame.length <= this.#streamBytesMax) {
          connection.send(frame);
          continue;
        }
        this.#droppedCount += 1;
        readers.delete(connection);
        connection.close("the observer does not keep up");
      }
    }
  };
}

function hashOf(token: string | Uint8Array): string {
  return createHash("sha256").update(token).digest("hex");
}
