/**
 * Serves a session's document to y-websocket's provider. Each socket has its own `Y.Doc`, so a bad
 * update harms no other. Each update is committed at once, so a socket has nothing unsaved.
 */
import type { Bytes, Millis } from "@session-mesh/core";
import * as Y from "yjs";
import { logLine } from "../messages/log-lines.js";
import type { Mesh } from "../node/mesh.js";
import { requireMesh } from "../node/require-mesh.js";
import { after } from "../runtime/timers.js";
import type { SessionValue } from "../sessions/baseline.js";
import type { SessionHandle } from "../sessions/session-handle.js";
import type { WatchEvent } from "../sessions/session-watchers.js";
import { requireOptions } from "../values/required.js";
import { DocError, orMalformed } from "./doc-error.js";
import { DocLog, UPDATE_BYTES_MAX } from "./doc-log.js";
import { RecordList } from "./records.js";
import { accessTo, bytesOf } from "./session-doc.js";

/** What `serveDoc` uses of a `WebSocket` of the package `ws`. */
export interface DocSocket {
  readonly readyState: number;
  readonly bufferedAmount: number;
  send(data: Uint8Array): void;
  close(code: number, reason: string): void;
  terminate(): void;
  on(event: "message" | "close" | "error", listener: (data: unknown) => void): unknown;
}

/** The options of {@link serveDoc}. */
export interface ServeDocOptions<Value extends object = SessionValue> {
  readonly mesh: Mesh;
  /** The id of the session that the upgrade request has brought. */
  readonly id: string;
  /** The document's name. */
  readonly name: string;
  /** The room that the browser has asked for: the last part of the socket's path. */
  readonly room: string;
  /** Gets the session's attributes at every change, and must return true for the socket to stay. */
  readonly allow?: (attributes: Value) => boolean;
}

/** The first byte of a message of y-protocols, and the second byte of a sync message. */
const [SYNC, AWARENESS, KIND_MAX] = [0, 1, 3];
const [STATE_VECTOR, ANSWER, UPDATE] = [0, 1, 2];

const OPEN = 1;
const SERVICE_RESTART = 1012;
/** The provider does not reconnect after a code from 4400 to 4499. */
const REFUSED = 4000;

/** A client that does not confirm a close is dropped, or it would hold the app's `server.close`. */
const CLOSE_MS_MAX: Millis = 500;

/** A client that reads more slowly is dropped. It catches up when it reconnects. */
const BUFFERED_BYTES_MAX: Bytes = 4 * UPDATE_BYTES_MAX;

/**
 * Keeps a browser's document and the session's in step, on any node. Call it as soon as the socket
 * is open. After a refusal, the socket closes with 4000 plus the status of the DocError.
 */
export function serveDoc<Value extends object = SessionValue>(
  socket: DocSocket,
  options: ServeDocOptions<Value>,
): void {
  requireOptions(options, ["mesh", "id", "name", "room", "allow"], "serveDoc");
  requireMesh(options.mesh, "serveDoc");
  new DocConnection(socket, options as ServeDocOptions).start();
}

class DocConnection {
  readonly #socket: DocSocket;
  readonly #options: ServeDocOptions;
  #log: DocLog | undefined;
  #unwatch: (() => void) | undefined;

  constructor(socket: DocSocket, options: ServeDocOptions) {
    this.#socket = socket;
    this.#options = options;
  }

  start(): void {
    const { mesh, id } = this.#options;
    // ws has sent its own code already, such as 1009, which the client must still be able to read.
    this.#socket.on("error", () => this.#close(REFUSED + 400, "malformed"));
    this.#socket.on("close", () => this.#unwatch?.());
    this.#attempt(() => {
      if (mesh.sessions.open(id).status === "unknown") return void this.#refuseUnknown();
      this.#socket.on("message", (data) => this.#attempt(() => this.#onMessage(bytesOf(data))));
      const { log } = this.#read();
      this.#unwatch = mesh.sessions.watch(id, (event) => this.#onEvent(event));
      log.doc.on("update", (update: Uint8Array, origin: unknown) => {
        if (origin !== this) this.#sendSync(UPDATE, update);
      });
      this.#sendSync(STATE_VECTOR, Y.encodeStateVector(log.doc));
    });
  }

  /** Only the peers can tell that a session does not exist, as for a tab without its cookie. */
  async #refuseUnknown(): Promise<void> {
    const { mesh, id } = this.#options;
    const mayLive = await mesh.sessions.load(id).then(
      ({ status }) => status === "found" || status === "unknown",
      () => true,
    );
    this.#refuse(new DocError(mayLive ? "unavailable" : "gone"));
  }

  /** Checks that the socket may go on, and brings its document up to date. */
  #read(): { session: SessionHandle; list: RecordList; log: DocLog } {
    const { mesh, id, name, room, allow } = this.#options;
    const opened = mesh.sessions.open(id);
    if (opened.status === "unknown") throw new DocError("unavailable");
    if (opened.status !== "found") throw new DocError("gone");
    const { session } = opened;
    const list = new RecordList(accessTo(session).baseline, name);
    const log = (this.#log ??= new DocLog(room, list.generationOfRoom(room)));
    if (allow) {
      const verdict: unknown = allow(session.value);
      // The promise of an async function would allow everyone.
      if (!verdict || verdict instanceof Promise) throw new DocError("forbidden");
    }
    log.read(list);
    return { session, list, log };
  }

  #onEvent(event: WatchEvent): void {
    if (event === "changed") this.#attempt(() => void this.#read());
    else if (event === "ended") this.#refuse(new DocError("gone"));
    else this.#close(SERVICE_RESTART, "stopping");
  }

  #onMessage(message: Uint8Array): void {
    const [kind = Infinity, step = Infinity] = message;
    if (message.length > UPDATE_BYTES_MAX) throw new DocError("too-large");
    if (kind > KIND_MAX || (kind === SYNC && step > UPDATE)) throw new DocError("malformed");
    // The provider reconnects after 30 s of silence, and relies on the echo of its own awareness.
    if (kind === AWARENESS) this.#send(message);
    if (kind !== SYNC) return;
    const body = bodyOf(message);
    const { session, list, log } = this.#read();
    const missing = (): Uint8Array => Y.encodeStateAsUpdate(log.doc, body);
    if (step === STATE_VECTOR) return this.#sendSync(ANSWER, orMalformed(missing));
    const isWhole = log.applyUntrusted(body, this);
    if (log.isDirty) {
      log.write(list);
      // The protocol has no confirmations. A tab sends what is missing when it reconnects.
      const { status } = session.write({ touch: true, acks: 0 });
      if (status === "gone") throw new DocError("gone");
      if (status === "full") throw new DocError("unavailable");
    }
    if (!isWhole && step === UPDATE) this.#sendSync(STATE_VECTOR, Y.encodeStateVector(log.doc));
  }

  #attempt(work: () => void): void {
    if (this.#socket.readyState !== OPEN) return;
    try {
      work();
    } catch (error) {
      if (error instanceof DocError) return this.#refuse(error);
      const line = logLine("SM_DOC_SOCKET_FAILED", { reason: String(error) });
      this.#options.mesh.sessions.context.warnOnce("SM_DOC_SOCKET_FAILED", line);
      this.#refuse(new DocError("unavailable"));
    }
  }

  #refuse({ status, reason }: DocError): void {
    this.#close(REFUSED + status, reason);
  }

  #close(code: number, reason: string): void {
    this.#unwatch?.();
    this.#socket.close(code, reason);
    after(CLOSE_MS_MAX, () => this.#socket.terminate());
  }

  /** The body follows its length, which has seven bits in each byte. */
  #sendSync(step: number, body: Uint8Array): void {
    const head = [SYNC, step];
    let rest = body.length;
    for (; rest > 127; rest >>>= 7) head.push((rest & 127) | 128);
    this.#send(Buffer.concat([Uint8Array.from([...head, rest]), body]));
  }

  #send(message: Uint8Array): void {
    if (this.#socket.bufferedAmount > BUFFERED_BYTES_MAX) this.#socket.terminate();
    else this.#socket.send(message);
  }
}

function bodyOf(message: Uint8Array): Uint8Array {
  let length = 0;
  for (const [index, byte] of message.subarray(2, 6).entries()) {
    length += (byte & 127) * 128 ** index;
    if (byte < 128 && message.length === 3 + index + length) return message.subarray(3 + index);
    if (byte < 128) break;
  }
  throw new DocError("malformed");
}
