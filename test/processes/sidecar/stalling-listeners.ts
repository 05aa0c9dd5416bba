/** Redis ports of three nodes in this process, with a link that can stall in one direction. */
import { setTimeout as sleep } from "node:timers/promises";
import { createMemoryNetwork, createMesh, type Transport } from "session-mesh";
import { type TestListener, openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { untilJoined } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";
import { encodeCommand, valueOf } from "../../kit/sidecars/resp-frame.js";
import { tapped } from "../../kit/transports/tap.js";

type Send = (...lines: string[]) => Promise<unknown>;

/** Counted in turns of the event loop, so that a busy machine gets as far as an idle one. */
const BRIEF_STALL_TURNS = 120;

export class StallingListeners {
  readonly listeners: TestListener[] = [];
  readonly #network = createMemoryNetwork();
  #stalled: string | undefined;
  #held: (() => void)[] = [];

  async start(suspectFloorMs: number): Promise<void> {
    for (const node of ["a", "b", "c"]) {
      const mesh = await createMesh({
        node,
        transport: this.#transport(node),
        seeds: this.listeners.map((listener) => listener.mesh.address),
        idKey: "the same deciders in every run of this test",
        ackDeadlineMs: 5,
        limits: { suspectFloorMs, heartbeatIntervalMs: 100 },
        log: () => {},
      });
      this.listeners.push(await openListenerOn(mesh, { keys: { exclusive: ["listed:*"] } }));
    }
    await untilJoined(...this.listeners.map(({ mesh }) => mesh));
  }

  /** `ab` holds back what a sends to b. */
  stall(link: string): void {
    this.#stalled = link;
  }

  /** Stalls until whatever does not wait for the link is done, and then heals. */
  async stallBriefly(link: string): Promise<void> {
    this.stall(link);
    for (let turn = 0; turn < BRIEF_STALL_TURNS; turn++) await sleep(1);
    this.heal();
  }

  heal(): void {
    this.#stalled = undefined;
    for (const deliver of this.#held.splice(0)) deliver();
  }

  async stop(): Promise<void> {
    this.heal();
    await Promise.all(this.listeners.map((listener) => listener.close()));
  }

  /** A client that pipelines lines, and returns the last reply. */
  async client(machine: number, key: string): Promise<Send> {
    const connection = await connectTo(this.listeners[machine] as TestListener);
    return async (...lines) => {
      const commands = lines.map((line) => encodeCommand(line.replaceAll("#", key).split(" ")));
      return (await connection.send(Buffer.concat(commands), lines.length)).map(valueOf).at(-1);
    };
  }

  #transport(node: string): Transport {
    return tapped(this.#network.transport(node), (frame, pass, remote) => {
      if (this.#stalled !== `${remote.at(-1)}${node}`) pass(frame);
      else this.#held.push(() => pass(frame));
    });
  }
}
