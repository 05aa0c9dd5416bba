/** A user's WebSocket, on which the application answers the nth message with n. */
import { once } from "node:events";
import { WebSocket } from "ws";
import type { Browser } from "session-mesh/testing";
import type { Crowd } from "./crowd.js";

/** Calls `pause` after each answer. The socket must answer once more after the crowd has left. */
export async function chat(
  crowd: Crowd,
  browser: Browser,
  url: string,
  pause: (count: number) => Promise<unknown>,
): Promise<void> {
  const socket = new WebSocket(url, { headers: { cookie: browser.cookieHeader } });
  const closed = once(socket, "close").then(([code]) => `closed with ${code}`, String);
  await once(socket, "open");
  try {
    for (let [count, isLast] = [1, false]; !isLast; count++) {
      isLast = crowd.isOver;
      socket.send(String(count));
      const reply = once(socket, "message").then(([data]) => String(data));
      const answer = await crowd.timed(Promise.race([reply, closed]));
      if (answer !== String(count)) throw new Error(`message ${count}: ${answer}`);
      await pause(count);
    }
  } finally {
    socket.close();
  }
}
