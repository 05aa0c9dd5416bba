/**
 * Relays WebRTC offers and answers between browsers in a visualizer room. Each text sent to
 * /rooms/PLACE goes to all other clients there. The relay neither reads nor stores texts, and has
 * no access to the mesh.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Bytes, Millis } from "@session-mesh/core";
import { type WebSocket, WebSocketServer } from "ws";
import { refuseUpgrade } from "../transports/refuse-upgrade.js";
import { orTerminate } from "../transports/ws-connection.js";

/** A place is a hash of the room's name and key, which only its visitors have. */
const PLACE = /^\/rooms\/([0-9a-f]{32})$/;

/**
 * Guests in all rooms together: half of the admin port's connections, so that probes still get
 * through.
 */
const GUESTS_MAX = 32;

/** The most guests in one room, where each connects to all others. */
const GUESTS_IN_ROOM_MAX = 12;

/** An offer with the candidates of a machine with a few dozen addresses, quoted. */
const TEXT_BYTES_MAX: Bytes = 24_576;

/** A guest's burst limit. Entering a full room takes a fifth of it. */
const BUDGET_BYTES_MAX: Bytes = 262_144;

/** How fast the budget comes back. */
const BUDGET_BYTES_A_SECOND: Bytes = 16_384;

/** The minimum cost of one text. */
const TEXT_COST: Bytes = 256;

/** How much may wait for a guest that does not read. */
const WAITING_BYTES_MAX: Bytes = 1_048_576;

/** A guest that answers no ping within this time is disconnected. */
const PING_MS: Millis = 20_000;

interface Guest {
  readonly socket: WebSocket;
  budgetBytes: Bytes;
  spentAtMs: Millis;
  hasAnswered: boolean;
}

/** Relays WebRTC signals between the tabs of a room. */
export class RoomRelay {
  readonly #nowMs: () => Millis;
  readonly #rooms = new Map<string, Set<Guest>>();
  readonly #webSocketServer = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: TEXT_BYTES_MAX,
  });
  #pinging: ReturnType<typeof setInterval> | undefined;

  /** `nowMs` may start anywhere, and only grows. */
  constructor(nowMs: () => Millis = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Admits a client unless the relay is full. Access has already been checked. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const place = PLACE.exec(request.url ?? "")?.[1];
    if (place === undefined) return refuseUpgrade(socket, "404 Not Found");
    const isFull = (this.#rooms.get(place)?.size ?? 0) >= GUESTS_IN_ROOM_MAX;
    if (isFull || this.#guests().length >= GUESTS_MAX) {
      return refuseUpgrade(socket, "503 Service Unavailable");
    }
    try {
      this.#webSocketServer.handleUpgrade(request, socket, head, (guest) =>
        this.#admit(place, guest),
      );
    } catch {
      socket.destroy();
    }
  }

  /** Disconnects all clients. */
  close(): void {
    clearInterval(this.#pinging);
    for (const { socket } of this.#guests()) socket.terminate();
  }

  #admit(place: string, socket: WebSocket): void {
    const guest: Guest = {
      socket,
      hasAnswered: true,
      budgetBytes: BUDGET_BYTES_MAX,
      spentAtMs: this.#nowMs(),
    };
    const room = this.#rooms.get(place) ?? new Set();
    this.#rooms.set(place, room.add(guest));
    if (this.#pinging === undefined)
      this.#pinging = setInterval(() => this.#ping(), PING_MS).unref();
    socket.on("error", () => socket.terminate());
    socket.on("pong", () => void (guest.hasAnswered = true));
    socket.on("message", (text, isBinary) => {
      const bytes = text as Buffer;
      if (isBinary || !this.#spend(guest, bytes.length + TEXT_COST)) return socket.terminate();
      for (const other of room) if (other !== guest) pass(bytes, other.socket);
    });
    socket.on("close", () => {
      room.delete(guest);
      if (room.size === 0 && this.#rooms.get(place) === room) this.#rooms.delete(place);
      if (this.#rooms.size > 0) return;
      clearInterval(this.#pinging);
      this.#pinging = undefined;
    });
  }

  #spend(guest: Guest, bytes: Bytes): boolean {
    const nowMs = this.#nowMs();
    const earned = ((nowMs - guest.spentAtMs) / 1_000) * BUDGET_BYTES_A_SECOND;
    guest.spentAtMs = nowMs;
    guest.budgetBytes = Math.min(BUDGET_BYTES_MAX, guest.budgetBytes + earned) - bytes;
    return guest.budgetBytes >= 0;
  }

  #ping(): void {
    for (const guest of this.#guests()) {
      if (!guest.hasAnswered) guest.socket.terminate();
      guest.hasAnswered = false;
      orTerminate(guest.socket, () => guest.socket.ping());
    }
  }

  #guests(): Guest[] {
    return [...this.#rooms.values()].flatMap((room) => [...room]);
  }
}

function pass(text: Buffer, to: WebSocket): void {
  if (to.bufferedAmount > WAITING_BYTES_MAX) to.terminate();
  else if (to.readyState === to.OPEN) orTerminate(to, () => to.send(text, { binary: false }));
}
