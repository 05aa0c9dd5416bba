/** Sidecars that reach each other through links that can be cut. */
import { freePort, TcpLink } from "@session-mesh/rig";
import { vi } from "vitest";
import { callOnce } from "./resp-connection.js";
import { type Sidecar, type SidecarConfig, startSidecars } from "./sidecars.js";

/** Notices a cut soon, and compares often with the others. */
const LIMITS = { heartbeatIntervalMs: 200, suspectFloorMs: 800, auditIntervalMs: 500 };

/** Long enough for a sidecar to be compared with the others. */
export const COMPARED_MS: number = 4 * LIMITS.auditIntervalMs;

const LINKED_DEADLINE_MS = 20_000;

export class LinkedSidecars {
  readonly #links: TcpLink[] = [];
  readonly #running: Sidecar[] = [];

  /** Starts one more, and waits until all are linked. */
  async start(config: SidecarConfig = {}): Promise<Sidecar> {
    const port = await freePort();
    const link = await TcpLink.open(port);
    const seeds = this.#links.map((each) => `127.0.0.1:${each.port}`);
    this.#links.push(link);
    const place = { listen: { port }, advertise: `127.0.0.1:${link.port}`, seeds };
    const settings = { ackDeadlineMs: 500, limits: LIMITS, ...config };
    const [sidecar] = (await startSidecars(1, { ...place, ...settings })) as [Sidecar];
    this.#running.push(sidecar);
    await this.#linked();
    return sidecar;
  }

  /** Ends one as a power cut does; resolves when the others know. */
  async kill(sidecar: Sidecar): Promise<void> {
    this.#running.splice(this.#running.indexOf(sidecar), 1);
    await sidecar.stop();
    await this.#linked();
  }

  /** Cuts all off from one another; resolves when they know. */
  cut(): Promise<void> {
    for (const link of this.#links) link.cut();
    return this.#linked(0);
  }

  heal(): void {
    for (const link of this.#links) link.heal();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map((each) => each.stop()));
    for (const link of this.#links) link.close();
  }

  #linked(count = this.#running.length - 1): Promise<void> {
    return vi.waitFor(async () => {
      for (const sidecar of this.#running) {
        const peers = (await ask(sidecar, "MESH.INFO")).at(-1);
        if (peers !== count) throw new Error(`${String(peers)} peers`);
      }
    }, LINKED_DEADLINE_MS);
  }
}

/** One command, on a connection of its own. */
export function ask(sidecar: Sidecar, ...command: string[]): Promise<unknown[]> {
  return callOnce(sidecar.address, command) as Promise<unknown[]>;
}
