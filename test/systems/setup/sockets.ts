/** Users who each have a session, and keep a WebSocket open on which they expect an echo. */
import { once } from "node:events";
import { WebSocket } from "ws";
import { think } from "../../kit/sites/thinking.js";

const THINKING_MS = 300;

export class Sockets {
  readonly #faults: string[] = [];
  readonly #loops: Promise<void>[];
  #isOver = false;

  constructor(url: string, count: number) {
    const noteFault = (error: unknown): void => void this.#faults.push(String(error));
    this.#loops = Array.from({ length: count }, () => this.#talk(url).catch(noteFault));
  }

  /** Returns what went wrong. Each socket must answer once more. */
  async leave(): Promise<string[]> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    return this.#faults;
  }

  async #talk(url: string): Promise<void> {
    const { headers } = await fetch(`${url}/shop/cart`, { method: "POST" });
    const cookie = headers.getSetCookie().map((each) => each.split(";")[0]);
    const socket = new WebSocket(`${url}/shop/echo`, { headers: { cookie: cookie.join("; ") } });
    const closed = once(socket, "close").then(([code]) => `closed with ${code}`, String);
    await once(socket, "open");
    try {
      for (let [count, isLast] = [0, false]; !isLast; count++) {
        isLast = this.#isOver;
        socket.send(String(count));
        const answer = await Promise.race([
          once(socket, "message").then(([data]) => String(data)),
          closed,
        ]);
        if (answer !== String(count)) throw new Error(`message ${count}: ${answer}`);
        await think(THINKING_MS);
      }
    } finally {
      socket.close();
    }
  }
}
