/** The library's sessions, records and users on a simulated node, connected as `Mesh` does it. */
import type { EventBody, Outcome, Replica, Ticket } from "@session-mesh/core";
import type { NodeRun } from "@session-mesh/sim";
import type { Mesh } from "../../../packages/session-mesh/src/node/mesh.js";
import {
  rawIdHasher,
  RawIds,
  rawIdKeys,
} from "../../../packages/session-mesh/src/sessions/session-ids.js";
import { PeerFrames } from "../../../packages/session-mesh/src/runtime/peer-frames.js";
import { SessionRecords } from "../../../packages/session-mesh/src/sessions/session-records.js";
import { Sessions } from "../../../packages/session-mesh/src/sessions/sessions.js";
import {
  type RuntimeOutputs,
  SystemRuntime,
  type Waiting,
} from "../../../packages/session-mesh/src/runtime/system-runtime.js";
import { Users } from "../../../packages/session-mesh/src/sessions/users.js";
import type { VirtualProcesses } from "./virtual-process.js";

const ID_KEY = new Uint8Array(32).fill(7);
const RAW_ID_KEYS = rawIdKeys(ID_KEY, []);

const ignore = (): void => {};

/** Passes the library's calls to the replica of a simulated node, which has its own outputs. */
class SimulatedRuntime extends SystemRuntime {
  readonly #run: NodeRun;
  readonly #processes: VirtualProcesses;
  readonly #afterInput: () => void;

  constructor(run: NodeRun, processes: VirtualProcesses, afterInput: () => void) {
    super({} as RuntimeOutputs, run.random, {
      wallMs: () => run.wallMs(),
      elapsedMs: () => run.elapsedMs(),
      after: (delayMs, action) => {
        let isCancelled = false;
        processes.after(run, delayMs, () => isCancelled || action());
        return () => (isCancelled = true);
      },
    });
    this.#run = run;
    this.#processes = processes;
    this.#afterInput = afterInput;
  }

  override run<T>(input: (replica: Replica) => T): T {
    const result = this.#run.input(input);
    this.#afterInput();
    return result;
  }

  override feed(input: (replica: Replica) => void): void {
    this.run(input);
  }

  override request<T extends Outcome>(
    waiting: Waiting<T>,
    input: (replica: Replica, ticket: Ticket) => void,
  ): void {
    const ticket = this.#run.ticket((outcome) => {
      this.#processes.enter(this.#run);
      waiting.resolve(outcome as T);
    });
    this.run((replica) => input(replica, ticket));
  }
}

/**
 * Before a node knows any member, a real mesh reports its silent seeds as missing, so `revoke` is
 * degraded. It reports lost members too. Those are left out here, so that more revokes are checked.
 */
function silentSeedsOf(replica: Replica): string[] {
  const { members, seeds } = replica.health();
  if (members.some(({ isSelf }) => !isSelf)) return [];
  return seeds.filter(({ isEmpty }) => !isEmpty).map(({ address }) => address);
}

/** One process of an app server or a sidecar. */
export class Server {
  /** Has the members of a mesh that sessions use. */
  readonly mesh: Mesh;
  /** The same mesh as it was before the app set `userAttribute`. */
  readonly meshWithoutUsers: Mesh;
  readonly #run: NodeRun;
  readonly #processes: VirtualProcesses;
  readonly #records: SessionRecords;
  readonly #users: Users;
  readonly #events: EventBody[] = [];
  #isDelivering = false;

  constructor(run: NodeRun, processes: VirtualProcesses, acks: number | "all") {
    processes.enter(run);
    const { limits, durability } = run.config;
    const runtime = new SimulatedRuntime(run, processes, () => this.deliverEvents());
    const ids = new RawIds(RAW_ID_KEYS);
    const own = { runtime, idKey: ID_KEY, limits, lifeMsMax: limits.absoluteMs, emit: ignore };
    this.#run = run;
    this.#processes = processes;
    this.#users = new Users({ ...own, path: ["user"], warnOnce: () => {} });
    this.#users.attach(run.replica);
    this.#records = new SessionRecords({ ...own, ids, frames: new PeerFrames(runtime) });
    const context = {
      ...own,
      ids,
      nameOf: rawIdHasher(ID_KEY),
      acks,
      missingNodes: () => silentSeedsOf(run.replica),
      logFailure: ignore,
      warnOnce: ignore,
      isAcksSet: true,
      isStorageAwaited: durability === "disk",
    };
    const meshWith = (users: Users | undefined): Mesh =>
      ({
        node: run.node,
        limits,
        sessions: new Sessions({ ...context, users }),
        records: this.#records,
        problems: { addSource: ignore },
        inspector: { clients: new Map() },
        // There are no HTTP responses for a store to watch.
        closed: Promise.resolve(),
        nowMs: () => run.wallMs(),
        health: () => run.replica.health(),
        note: ignore,
        noteStale: ignore,
        noteStaleLoad: ignore,
        noteCookieSecrets: ignore,
        warn: ignore,
        on: ignore,
      }) as unknown as Mesh;
    this.mesh = meshWith(this.#users);
    this.meshWithoutUsers = meshWith(undefined);
    this.#users.restored(run.replica.held());
  }

  /** The replica emitted an event. Listeners get it after the input, as with `SystemRuntime`. */
  hear(event: EventBody): void {
    this.#events.push(event);
  }

  deliverEvents(): void {
    if (this.#isDelivering || this.#events.length === 0 || !this.#run.isAlive) return;
    this.#isDelivering = true;
    this.#processes.enter(this.#run);
    for (let event = this.#events.shift(); event; event = this.#events.shift()) {
      this.#records.changes.observe(event);
      this.#users.observe(event);
    }
    this.#isDelivering = false;
  }
}
