/** A node on a web page or in a worker: a replica in real time, with links over a transport. */
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import {
  type CommitResult,
  createPrng,
  DEFAULT_LIMITS,
  differenceOf,
  type EventBody,
  type Limits,
  type NodeId,
  readSnapshot,
  Replica,
  type ReplicaStatus,
  SESSION_ID_LENGTH,
  type SessionId,
  type Snapshot,
  type WriterId,
} from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import { deriveNamingKeys, type NamingKeys } from "../transports/naming-keys.js";
import { SystemRuntime } from "../runtime/system-runtime.js";
import { ASSIGNMENTS_ONLY } from "../sessions/together.js";
import { requireOptions } from "../values/required.js";
import { browserCrypto } from "../transports/browser-crypto.js";
import { toBytes, toHex } from "../transports/bytes.js";
import { createCredentials } from "../transports/handshake.js";
import { Links } from "../transports/links.js";
import type { Transport } from "../transports/transport.js";

/**
 * The options of `createBrowserNode`, which mean the same as for `createMesh`. Every visitor of the
 * page can read `secret`, and with it all sessions.
 */
export interface BrowserNodeOptions {
  /** Such as `createWebRtcTransport(…)`. The mesh port of a server refuses web pages. */
  readonly transport: Transport;
  readonly secret: string;
  /** @default "default" */
  readonly cluster?: string;
  readonly idKey?: string;
  /** Default: a random name. */
  readonly node?: string;
  /** Addresses of the transport. */
  readonly seeds?: readonly string[];
  readonly limits?: Partial<Limits>;
  readonly onEvent?: (event: EventBody) => void;
}

const OPTIONS = ["transport", "secret", "cluster", "idKey", "node", "seeds", "limits", "onEvent"];
const SECRET_LENGTH_MIN = 16;

/** A link is closed when this many frames of the largest size wait to be sent on it. */
const SEND_BUFFER_FRAMES_MAX = 4;

/** Starts a node. It resolves when the transport listens; the node then joins in the background. */
export async function createBrowserNode(options: BrowserNodeOptions): Promise<BrowserNode> {
  const node = new BrowserNode(options);
  await node.start();
  return node;
}

/** Reads and writes this node's copies. It waits for no peer: changes spread in the background. */
export class BrowserNode {
  /** The runtime of the replica, for operations that this class does not offer. */
  readonly runtime: SystemRuntime;
  /** Where peers can dial this node, once it has started. */
  address = "";
  readonly #options: BrowserNodeOptions & { readonly cluster: string };
  readonly #limits: Limits;
  readonly #keys: NamingKeys;
  readonly #links: Links;

  /** Opens nothing before `start`. Throws a MeshError when an option is wrong. */
  constructor(options: BrowserNodeOptions) {
    checkOptions(options);
    const { transport, secret, cluster = "default", idKey, onEvent: emit = () => {} } = options;
    this.#options = { ...options, cluster };
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#keys = deriveNamingKeys(cluster, idKey, browserCrypto);
    const [seed = 1] = crypto.getRandomValues(new Uint32Array(1));
    const runtime = new SystemRuntime(
      {
        send: (link, frame) => this.#links.send(link, frame),
        closeLink: (link, reason) => this.#links.close(link, reason),
        dial: (address) => this.#links.dial(address),
        emit: (event) => emit(event),
        persist: () => runtime.feed((replica) => replica.onPersisted()),
        failed: (error) => {
          throw error;
        },
      },
      createPrng(seed),
    );
    this.runtime = runtime;
    this.#links = new Links(transport, createCredentials(cluster, [secret], browserCrypto), {
      limits: { sendBufferBytesMax: SEND_BUFFER_FRAMES_MAX * this.#limits.frameBytesMax },
      observer: {
        opened: (link, address) => runtime.feed((replica) => replica.linkOpened(link, { address })),
        received: (link, frame) => runtime.feed((replica) => replica.receive(link, frame)),
        closed: (link, reason) => runtime.feed((replica) => replica.linkClosed(link, reason)),
        dialFailed: (address, failure) =>
          runtime.feed((replica) => replica.dialFailed(address, failure)),
        refused: ({ remote: address, ...refusal }) =>
          emit({ type: "peer-refused", address, ...refusal }),
        misbehaved: (remote, reason) =>
          emit({ type: "frame-rejected", peer: undefined, reason: `${remote}: ${reason}` }),
      },
    });
  }

  async start(): Promise<void> {
    const { cluster, node = toHex(browserCrypto.randomBytes(6)), seeds = [] } = this.#options;
    this.address = await this.#links.listen();
    const [high = 0, low = 1] = crypto.getRandomValues(new Uint32Array(2));
    const config = {
      cluster,
      node: node as NodeId,
      address: this.address,
      digestKey: this.#keys.digestKey,
      idKeyHashes: this.#keys.idKeyHashes,
      // 53 random bits, because two nodes with the same writer id would lose data.
      writer: ((high & 0x1fffff) * 2 ** 32 + low) as WriterId,
      seeds: seeds.filter((seed) => seed !== this.address),
      limits: this.#limits,
    };
    this.runtime.attach(new Replica(config, this.runtime));
    this.runtime.run((replica) => replica.start());
  }

  status(): ReplicaStatus {
    return this.runtime.run((replica) => replica.status());
  }

  /** The attributes of a live session, or undefined if this node holds none under that id. */
  read(id: string): Record<string, unknown> | undefined {
    return this.#snapshotOf(this.#nameOf(id))?.value;
  }

  /** Lets `change` edit the attributes, and writes the difference. Creates a session that is absent. */
  update(id: string, change: (attributes: Record<string, unknown>) => void): CommitResult {
    const name = this.#nameOf(id);
    const stored = this.#snapshotOf(name);
    const { base, value } = stored ?? this.runtime.run((replica) => replica.blank());
    change(value);
    const { sessionBytesMax: bytesMax, sessionEntriesMax: entriesMax } = this.#limits;
    const limits = { bytesMax, entriesMax, rules: ASSIGNMENTS_ONLY };
    const { operations, isGrowth } = differenceOf(base, value, limits);
    // A peer may hold the session, or it may have expired here.
    const birth = stored ? undefined : { isProvisional: true };
    return this.runtime.run((replica) =>
      replica.commit(name, { operations, birth, isShrinking: !isGrowth }),
    );
  }

  /** Ends a session for good on every node (M9). */
  destroy(id: string): CommitResult {
    return this.runtime.run((replica) => replica.destroy(this.#nameOf(id)));
  }

  /** Leaves the cluster and closes the transport. */
  async close(): Promise<void> {
    this.runtime.feed((replica) => replica.stop());
    this.runtime.end(meshError("SM_MESH_CLOSED", {}));
    await this.#links.closeAll("the node leaves");
  }

  #snapshotOf(name: SessionId): Snapshot | undefined {
    const copy = this.runtime.run((replica) => replica.get(name, "live"));
    return copy.status === "held" && copy.lifetime === "live" ? readSnapshot(copy.root) : undefined;
  }

  /** The same name as `mesh.sessions.nameOf` gives. */
  #nameOf(id: string): SessionId {
    const base64 = btoa(String.fromCharCode(...hmac(sha256, this.#keys.idKey, toBytes(id))));
    return base64
      .slice(0, SESSION_ID_LENGTH)
      .replaceAll("+", "-")
      .replaceAll("/", "_") as SessionId;
  }
}

function checkOptions(options: BrowserNodeOptions): void {
  requireOptions(options, OPTIONS, "createBrowserNode");
  const { transport, secret } = options;
  if (typeof transport?.dial !== "function") {
    const problem = "must be a transport, such as one from createWebRtcTransport()";
    throw meshError("SM_INVALID_OPTION", { option: "transport", problem });
  }
  if (typeof secret !== "string" || secret.length < SECRET_LENGTH_MIN) {
    const problem = `must have at least ${SECRET_LENGTH_MIN} characters`;
    throw meshError("SM_INVALID_OPTION", { option: "secret", problem });
  }
}
