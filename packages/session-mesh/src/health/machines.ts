/**
 * The list of the machines that belong to the cluster, for views and alarms. The protocol gives a
 * silent member up after `goneAfterMs`, but a machine stays on this list until it is retired.
 *
 *   running ──stops in order──▶ stopped ──`forget`──▶ retired ◀──`leave`, `forget`── running
 *
 * Only a machine itself says that it runs, and it corrects a list that says otherwise. Nodes send
 * their lists when they link and their changes at once, and the later version of an entry wins.
 * Other nodes, such as pods and workers, are listed only while they are away, because a seed may
 * name them.
 */
import { type MemberStatus, type Millis, SIGNAL_LENGTH_MAX } from "@session-mesh/core";
import type { Signalling } from "../transports/signalling.js";

/** Leaves space for a signal's topic and envelope. */
const LIST_LENGTH_MAX = SIGNAL_LENGTH_MAX - 128;

/** Of two entries with one version, the later of these states wins. */
const STATES = ["running", "stopped", "retired"] as const;

/** An entry of the list. */
export interface Machine {
  readonly node: string;
  readonly address: string;
  /** Identifies its latest process. */
  readonly writer: number;
  /** False for a node that may come and go. */
  readonly isMachine: boolean;
  /** A node that crashed, or that is cut off, is still `running`. */
  readonly state: (typeof STATES)[number];
  /** The time of the change, or one more than the version before. */
  readonly version: number;
  /** When it was last reached, in milliseconds since 1970. */
  readonly seenAtMs: Millis;
}

/** A node that is away, as `/status` describes it. */
export interface Absence {
  readonly node: string;
  readonly address: string;
  readonly writer: number;
  /** When it was last reached, in milliseconds since 1970. */
  readonly sinceMs: Millis;
  /** It stopped in order, or was retired. */
  readonly isExcused: boolean;
}

/** What the list needs of its node. */
export interface ListedNode {
  signalling(topic: string): Signalling;
  readonly countMax: number;
  nowMs(): Millis;
  members(): readonly MemberStatus[];
}

/** The process of a machine, which has a disk for the list. */
export interface MachineKeeper {
  /** Stores the list as it is now. Never rejects. */
  store(): Promise<void>;
  /** Ends the process of a machine that has left. */
  stop(): void;
}

/** One node's copy of the list. */
export class Machines {
  readonly #node: ListedNode;
  readonly #signalling: Signalling;
  readonly #entries = new Map<string, Machine>();
  #role: "none" | "starting" | "running" | "retired" = "none";
  #keeper: MachineKeeper | undefined;

  constructor(node: ListedNode) {
    this.#node = node;
    this.#signalling = node.signalling("machines");
    this.#signalling.listen((_from, text) => {
      const news = parseMachines(jsonOf(text)).filter((entry) => this.#merge(entry));
      // The operator may have asked a node that does not reach all others.
      const retired = news.filter(({ isMachine, state }) => isMachine && state === "retired");
      if (retired.length > 0) this.#tellAll(retired);
    });
  }

  get all(): Machine[] {
    return [...this.#entries.values()];
  }

  get(node: string): Machine | undefined {
    return this.#entries.get(node);
  }

  /** Whether this node is a machine. */
  get isKept(): boolean {
    return this.#role !== "none";
  }

  get hasLeft(): boolean {
    return this.#role === "retired";
  }

  /** Makes this node a machine. `stored` is the list from its disk. */
  keep(stored: readonly Machine[], keeper: MachineKeeper): void {
    for (const entry of stored) this.#merge(entry);
    this.#role = "starting";
    this.#keeper = keeper;
  }

  /**
   * Lists this machine as running. A start that fails before this call does not count as its
   * return.
   */
  enrol(): void {
    this.#role = "running";
    this.correctOwnEntry();
  }

  /** Retires this machine, which will not return. */
  async leave(): Promise<void> {
    this.#role = "retired";
    this.correctOwnEntry();
    await this.#keeper?.store();
    this.#keeper?.stop();
  }

  /** Retires another node or a seed, which will not return. */
  retire({ node, address, writer }: Pick<Machine, "node" | "address" | "writer">): void {
    const { isMachine = false, seenAtMs = this.#node.nowMs() } = this.get(node) ?? {};
    this.#change({ node, address, writer, isMachine, seenAtMs, state: "retired" });
  }

  /**
   * Corrects this node's entry. This does not run on every review, because two nodes with one name
   * would correct each other endlessly.
   */
  correctOwnEntry(): void {
    const self = this.#node.members().find(({ isSelf }) => isSelf);
    if (!self || this.#role === "starting") return;
    const known = this.get(self.node);
    if (this.#role === "none" && !known?.isMachine) return;
    const state = this.#role === "running" ? "running" : "retired";
    const isTrue = known?.state === state && (state === "retired" || known.writer === self.writer);
    // A node that was mistaken for a machine goes on, so its process must not count as retired.
    const writer = this.isKept ? self.writer : 0;
    if (!isTrue) this.#change({ ...this.#entryOf(self), writer, isMachine: true, state });
  }

  linkOpened(peer: string): void {
    this.#tell(peer, this.all);
  }

  /** Updates the list from the protocol's members. */
  update(members: readonly MemberStatus[]): void {
    for (const member of members) this.#observe(member);
    const alive = members.filter(({ state }) => state === "alive");
    const here = alive.filter(({ isSelf, isLinked }) => isSelf || isLinked);
    const names = new Set<string>(alive.map(({ node }) => node));
    const addresses = new Set(here.map(({ address }) => address).filter(Boolean));
    for (const entry of this.#entries.values()) {
      const { node, address, isMachine, state } = entry;
      if (!isMachine && (addresses.has(address) || here.some((each) => each.node === node))) {
        this.#entries.delete(node);
      } else if (isMachine && state !== "retired" && !names.has(node) && addresses.has(address)) {
        // It was set up again, under a new name.
        this.retire(entry);
      }
    }
  }

  #observe(member: MemberStatus): void {
    const known = this.get(member.node);
    if (!known?.isMachine) {
      const state = member.state === "left" ? "stopped" : "running";
      if (member.state === "left" || member.state === "down")
        this.#merge({ ...this.#entryOf(member), state });
    } else if (known.state === "running" && known.writer === member.writer) {
      const seen = { ...known, seenAtMs: this.#node.nowMs() };
      if (member.state === "alive") this.#entries.set(known.node, seen);
      else if (member.state === "left") this.#change({ ...seen, state: "stopped" });
    }
  }

  #entryOf({ node, address, writer, unlinkedForMs = 0 }: MemberStatus): Omit<Machine, "state"> {
    const seenAtMs = Math.round(this.#node.nowMs() - unlinkedForMs);
    return { node, address, writer, isMachine: false, version: seenAtMs, seenAtMs };
  }

  #change(entry: Omit<Machine, "version">): void {
    const version = Math.max(this.#node.nowMs(), (this.get(entry.node)?.version ?? 0) + 1);
    const changed = { ...entry, version };
    this.#merge(changed);
    this.#tellAll([changed]);
  }

  /** Returns whether the entry is news. */
  #merge(heard: Machine): boolean {
    const entry = { ...heard, seenAtMs: Math.min(heard.seenAtMs, this.#node.nowMs()) };
    const known = this.get(entry.node);
    if (known && !supersedes(entry, known)) {
      if (entry.version === known.version && entry.seenAtMs > known.seenAtMs)
        this.#entries.set(known.node, { ...known, seenAtMs: entry.seenAtMs });
      return false;
    }
    if (!entry.isMachine && !this.#takeAddress(entry)) return false;
    this.#entries.set(entry.node, entry);
    if (this.#entries.size > this.#node.countMax) this.#dropLeastNeeded();
    if (entry.isMachine || entry.state === "retired") void this.#keeper?.store();
    return this.#entries.has(entry.node);
  }

  /** Of the nodes that came and went at one address, only the latest is listed. */
  #takeAddress({ node, address, version }: Machine): boolean {
    const other = this.all.find(
      (each) => !each.isMachine && each.address === address && each.node !== node,
    );
    if (other && other.version >= version) return false;
    if (other) this.#entries.delete(other.node);
    return true;
  }

  #dropLeastNeeded(): void {
    const need = ({ isMachine, state }: Machine): number =>
      isMachine ? (state === "retired" ? 2 : 3) : Number(state !== "stopped");
    const [spare] = this.all.sort((a, b) => need(a) - need(b) || a.version - b.version);
    if (spare) this.#entries.delete(spare.node);
  }

  #tellAll(entries: readonly Machine[]): void {
    for (const { node, isSelf, state } of this.#node.members()) {
      if (!isSelf && state === "alive") this.#tell(node, entries);
    }
  }

  #tell(peer: string, entries: readonly Machine[]): void {
    for (const text of inSignals(entries)) this.#signalling.send(peer, text);
  }
}

/** Converts an entry to the format of `/status`. */
export function absenceOf({ node, address, writer, seenAtMs, state }: Machine): Absence {
  return { node, address, writer, sinceMs: seenAtMs, isExcused: state !== "running" };
}

/** The addresses of retired machines, unless another machine uses them now. */
export function retiredAddresses(machines: readonly Machine[]): string[] {
  const isInUse = (address: string): boolean =>
    machines.some((each) => each.address === address && each.state !== "retired");
  return machines.map(({ address }) => address).filter((address) => !isInUse(address));
}

function supersedes(entry: Machine, known: Machine): boolean {
  if (entry.isMachine !== known.isMachine) return entry.isMachine;
  const isOneEnd = !entry.isMachine && entry.writer === known.writer;
  if (!isOneEnd && entry.version !== known.version) return entry.version > known.version;
  return STATES.indexOf(entry.state) > STATES.indexOf(known.state);
}

function inSignals(list: readonly object[]): string[] {
  const text = JSON.stringify(list);
  if (text.length <= LIST_LENGTH_MAX || list.length === 1) return [text];
  const half = list.length >> 1;
  return [...inSignals(list.slice(0, half)), ...inSignals(list.slice(half))];
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return [];
  }
}

/** Reads a list from a peer or a disk, and skips the entries that this version cannot read. */
export function parseMachines(list: unknown): Machine[] {
  return (Array.isArray(list) ? list : []).flatMap((each: Machine | null) => {
    if (!each) return [];
    const { node, address, writer, isMachine, state, version, seenAtMs } = each;
    const isWhole =
      [node, address].every((text) => typeof text === "string") &&
      [writer, version, seenAtMs].every(Number.isFinite) &&
      STATES.includes(state);
    return isWhole
      ? { node, address, writer, isMachine: isMachine === true, state, version, seenAtMs }
      : [];
  });
}
