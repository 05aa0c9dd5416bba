/**
 * The sockets on the mesh's own port that have not asked for a WebSocket yet. At the limit the
 * oldest is closed, so that idle sockets cannot lock a member out.
 */
import type { Server, Socket } from "node:net";

/** How many sockets may be open without having sent their request. */
const PENDING_MAX = 1_024;

type FarEnd = Pick<Socket, "remoteAddress" | "remotePort">;

/** The pending connections of one server. */
export class PendingConnections {
  /**
   * The oldest first. The key is the remote address, because TLS wraps a socket in another object.
   */
  readonly #sockets = new Map<string, Socket>();

  /** Watches what `server` accepts. */
  watch(server: Server): void {
    server.on("connection", (socket) => this.#admit(socket));
  }

  /** Stops watching a socket that has asked for a WebSocket. */
  leave(farEnd: FarEnd): void {
    this.#sockets.delete(keyOf(farEnd));
  }

  #admit(socket: Socket): void {
    const key = keyOf(socket);
    this.#sockets.set(key, socket);
    socket.once("close", () => {
      if (this.#sockets.get(key) === socket) this.#sockets.delete(key);
    });
    if (this.#sockets.size <= PENDING_MAX) return;
    for (const [oldestKey, oldest] of this.#sockets) {
      this.#sockets.delete(oldestKey);
      oldest.destroy();
      return;
    }
  }
}

function keyOf({ remoteAddress = "?", remotePort = 0 }: FarEnd): string {
  return `${remoteAddress} ${remotePort}`;
}
