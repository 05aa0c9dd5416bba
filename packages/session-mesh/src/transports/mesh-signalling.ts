/** Signalling over the links that a node already has, from the time when its replica runs. */
import type { NodeId } from "@session-mesh/core";
import type { SystemRuntime } from "../runtime/system-runtime.js";
import type { Signalling } from "./signalling.js";

type Received = (from: string, signal: string) => void;

/** A signal that does not open a link of the mesh begins with its topic. */
const TOPIC = /^[a-z]+(?= )/;

/** What the runtime of a node and its transport over WebRTC say to each other. */
export class MeshSignalling implements Signalling {
  readonly name: string;
  #runtime: SystemRuntime | undefined;
  /** By topic; links of the mesh have none. */
  readonly #received = new Map<string, Received>();

  constructor(node: string) {
    this.name = node;
  }

  /** For `Mesh`: signals can be sent as soon as a replica runs there. */
  attach(runtime: SystemRuntime): this {
    this.#runtime = runtime;
    return this;
  }

  /** Signals for another use than links of the mesh. */
  about(topic: string): Signalling {
    return {
      name: this.name,
      send: (to, signal) => this.send(to, `${topic} ${signal}`),
      listen: (received) => this.#listen(topic, received),
    };
  }

  /** A signal arrived. */
  receive(from: string, signal: string): void {
    const topic = TOPIC.exec(signal)?.[0];
    if (topic === undefined) this.#received.get("")?.(from, signal);
    else this.#received.get(topic)?.(from, signal.slice(topic.length + 1));
  }

  send(to: string, signal: string): boolean {
    let isSent = false;
    this.#runtime?.feed((replica) => void (isSent = replica.signal(to as NodeId, signal)));
    return isSent;
  }

  listen(received: Received): () => void {
    return this.#listen("", received);
  }

  #listen(topic: string, received: Received): () => void {
    this.#received.set(topic, received);
    return () => void this.#received.delete(topic);
  }
}
