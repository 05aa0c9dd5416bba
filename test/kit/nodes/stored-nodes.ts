/**
 * Nodes with data directories as processes, for tests that cut their power.
 */
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { ChildNode, nextMessage, startChild } from "@session-mesh/rig";

const STORED_NODE = fileURLToPath(new URL("stored-node.js", import.meta.url));

/** How a node is started. */
export interface StoredNodeOptions {
  readonly dataDir: string;
  readonly node: string;
  readonly seeds?: readonly string[];
  readonly limits?: { readonly journalBytesMax: number; readonly persistBatchBytesMax: number };
  /** By default the system picks one. */
  readonly listen?: { readonly port: number };
}

/** What became of a write. */
export interface WriteAnswer {
  readonly id: string;
  readonly status: string;
  readonly acks: number;
  readonly degraded: boolean;
}

/** A running node. */
export class StoredNode extends ChildNode {
  readonly address: string;
  readonly #asked = new Map<number, (answer: unknown) => void>();
  #asks = 0;

  constructor(child: ChildProcess, address: string) {
    super(child);
    this.address = address;
    child.on("message", ({ ask, answer }: { ask: number; answer: unknown }) => {
      this.#asked.get(ask)?.(answer);
      this.#asked.delete(ask);
    });
  }

  /** Resolves when it is acknowledged; never, where the node is killed before. */
  write(write: { id?: string | undefined; key: string; acks?: number }): Promise<WriteAnswer> {
    return this.#ask(write) as Promise<WriteAnswer>;
  }

  /** Resolves like `write`. */
  destroy(id: string): Promise<{ degraded: boolean }> {
    return this.#ask({ id, isLogout: true }) as Promise<{ degraded: boolean }>;
  }

  /** The keys of a session, or how it ended. */
  read(id: string): Promise<string[] | string> {
    return this.#ask({ id }) as Promise<string[] | string>;
  }

  #ask(question: object): Promise<unknown> {
    this.#asks += 1;
    const ask = this.#asks;
    return new Promise((resolve) => {
      this.#asked.set(ask, resolve);
      this.child.send({ ask, ...question }, () => {});
    });
  }
}

/** Starts a node; says why where it refuses to start. */
export async function startStoredNode(options: StoredNodeOptions): Promise<StoredNode | string> {
  const child = startChild(STORED_NODE, options);
  const { address, refused } = await nextMessage<{ address?: string; refused?: string }>(child);
  return address === undefined ? String(refused) : new StoredNode(child, address);
}
