/** Holds requests back, so that they overlap whatever the machine's speed. */
import { createServer } from "node:http";
import { listenOnLoopback, until } from "@session-mesh/rig";

export class Gate {
  readonly #waiting: (() => void)[] = [];

  /** How many wait. */
  get count(): number {
    return this.#waiting.length;
  }

  wait(): Promise<void> {
    return new Promise((go) => void this.#waiting.push(go));
  }

  /** Lets only the latest one pass. */
  openLast(): void {
    this.#waiting.pop()?.();
  }

  open(): void {
    for (const go of this.#waiting.splice(0)) go();
  }
}

/** A gate for apps in other processes: they fetch `url`, which answers once the gate is open. */
export async function startGate() {
  const gate = new Gate();
  let isOpen = false;
  const server = createServer(async (_request, response) => {
    if (!isOpen) await gate.wait();
    response.end("through");
  });
  return {
    url: `http://127.0.0.1:${await listenOnLoopback(server)}/`,
    arrived: (count: number) =>
      until(`${count} requests reach the gate`, () => gate.count >= count),
    open() {
      isOpen = true;
      gate.open();
    },
    close: async () => server.close().closeAllConnections(),
  };
}
