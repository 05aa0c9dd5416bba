/** Refuses a WebSocket upgrade. */
import type { Duplex } from "node:stream";

/** Answers with a status, such as `403 Forbidden`, and ends the socket. */
export function refuseUpgrade(socket: Duplex, status: string): void {
  socket.on("error", () => {});
  // Node leaves the other half open until the far end closes, which a stranger need not do.
  socket.once("finish", () => socket.destroy());
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
}
