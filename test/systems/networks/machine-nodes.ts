/**
 * App servers on the machines of a network of namespaces: processes of their own, reached by their
 * users over a socket in a directory, whatever becomes of the network between them.
 */
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ChildNode, type Host, nextMessage, startChild, stopChild } from "@session-mesh/rig";
import type { ComparedNode, ComparedReplica } from "@session-mesh/sim";
import type { MeshOptions, ReplicaStatus, SessionId } from "session-mesh";
import { ask, type Place } from "../../kit/blackbox/browser.js";
import type { Server } from "../../kit/blackbox/crowd.js";

/** Everything that a node holds, in plain data. */
interface Snapshot {
  readonly status: ReplicaStatus;
  /** What can be read, by session. */
  readonly sessions: Readonly<Record<string, unknown>>;
}

/** What differs from node to node, and from test to test. */
export interface NodeSettings extends Pick<MeshOptions, "ackDeadlineMs" | "acks" | "limits"> {
  /** Where peers reach it, if not at its machine. */
  readonly advertise?: string;
  readonly seeds?: readonly string[];
  /** A planted defect: each write is reported with so many acknowledgements. */
  readonly claimedAcks?: number;
}

/** Links that leave loopback must be sealed with a secret. */
export const SECRET = "of the tests in networks of their own";
/** Where each node listens for peers. */
export const MESH_PORT = 7_946;
/** No session expires during a test. */
export const IDLE_MS = 3_600_000;
const PROJECT = fileURLToPath(new URL("../../..", import.meta.url));

/** Runs the processes of one test file; its directory goes with them. */
export class MachineNodes {
  /** For files of the processes; it goes with them. */
  readonly directory: string = mkdtempSync(join(tmpdir(), "sm-"));
  readonly #children = new Set<ChildProcess>();
  #socketCount = 0;

  /** Starts an app server; resolves when it listens. */
  async start(machine: Host, settings: NodeSettings): Promise<MachineNode> {
    const { claimedAcks, ...mesh } = settings;
    const socketPath = join(this.directory, `${(this.#socketCount += 1)}`);
    const listen = { host: machine.address, port: MESH_PORT };
    const options = {
      project: PROJECT,
      place: { path: socketPath },
      idleMs: IDLE_MS,
      claimedAcks,
      mesh: { ...mesh, listen, secret: SECRET },
    };
    const child = await this.run(machine, "../../kit/blackbox/app.js", options);
    const seed = mesh.advertise ?? `ws://${machine.address}:${MESH_PORT}`;
    return new MachineNode(machine, child, seed, { socketPath });
  }

  /** Runs a script on a machine; resolves when it says that it is up. */
  async run({ namespace }: Host, script: string, options: object): Promise<ChildProcess> {
    const path = fileURLToPath(new URL(script, import.meta.url));
    const child = startChild(path, options, {
      execPath: "ip",
      execArgv: ["netns", "exec", namespace, process.execPath],
    });
    this.#children.add(child);
    await nextMessage(child);
    return child;
  }

  /** Kills every process, stopped ones too. */
  async close(): Promise<void> {
    for (const child of this.#children) await stopChild(child);
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A running app server. */
export class MachineNode extends ChildNode implements Server {
  readonly name: string;
  /** Where peers dial it. */
  readonly seed: string;
  readonly place: Place;
  /** False from the moment at which it is killed. */
  isListening = true;
  #wasPaused = false;

  constructor(machine: Host, child: ChildProcess, seed: string, place: Place) {
    super(child);
    this.name = machine.address;
    this.seed = seed;
    this.place = place;
  }

  get isReady(): boolean {
    return this.isListening;
  }

  mayDrop(): boolean {
    return !this.isListening || this.#wasPaused;
  }

  override async kill(): Promise<void> {
    this.isListening = false;
    await super.kill();
  }

  /** Lets it stand still, or go on. */
  override signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#wasPaused = true;
    super.signal(name);
  }

  /** All that it holds, as the simulator's comparison looks at a replica. */
  async snapshot(): Promise<ComparedNode & { readonly sessions: readonly SessionId[] }> {
    const { status, sessions } = JSON.parse((await ask(this.place, "/snapshot")).text) as Snapshot;
    const read = (session: string): unknown => sessions[session] ?? { status: "absent" };
    const replica = { status: () => status, read } as ComparedReplica;
    const ids = Object.keys(sessions) as SessionId[];
    return {
      machine: this.name,
      node: status.node,
      replica,
      input: (look) => look(replica),
      sessions: ids,
    };
  }
}
