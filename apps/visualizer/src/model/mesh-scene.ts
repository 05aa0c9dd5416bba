/**
 * Derives nodes and links from facts. A node without a source of its own is shown as its peers see
 * it. Member ids change at each restart, so a view model uses machine names.
 */
import type { EventBody, MemberState, Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import type { LinkViewModel, NodeViewModel } from "./view-model.js";
import { causeOf, withConfirmation, withMessage } from "./session-messages.js";

/** How long a frame's animation lasts. */
export const FRAME_SHOWN_MS: Millis = 1_000;

/** The most frames drawn on a link. The latest are kept. */
const FRAMES_MAX = 64;

/** How many earlier processes of a node are remembered, to attribute their writes. */
const WRITERS_MAX = 16;

interface NodeRecord extends NodeViewModel {
  id: string;
  state: NodeViewModel["state"];
  readonly seenBy: Map<string, MemberState>;
  incarnation: number;
  writers: readonly number[];
  version: string;
  known: NodeViewModel["known"];
  sessionCount?: number | undefined;
  isSilent?: boolean;
  hasLeft?: boolean;
  isAsked?: boolean;
  isLoading?: boolean;
  deployWaitsFor?: readonly string[] | undefined;
  startedAtMs?: Millis;
}

interface LinkRecord extends LinkViewModel {
  isOpen: boolean;
  readonly isCut: [boolean, boolean];
  cutAtMs?: Millis;
  frames: LinkViewModel["frames"][number][];
  messages: LinkViewModel["messages"];
  /** Connections open at each end. */
  readonly opened: [number, number];
}

/** A checkpoint of nodes and links. */
export interface SavedMesh {
  readonly nodes: readonly NodeRecord[];
  readonly links: readonly LinkRecord[];
  readonly names: ReadonlyMap<string, string>;
}

export class MeshScene {
  readonly nodes: Map<string, NodeRecord> = new Map();
  readonly links: LinkRecord[] = [];
  /** The names of the running nodes. A change replaces the list. */
  up: readonly string[] = [];
  /** Links by both names, `a` first. */
  readonly #byEnds = new Map<string, Map<string, LinkRecord>>();
  /** Machines by the ids of their nodes. */
  readonly #names = new Map<string, string>();

  receive(fact: Fact): void {
    switch (fact.type) {
      case "node-started":
        this.#node(fact.node).startedAtMs = fact.atMs;
        return this.#start(fact.node, fact.as, fact.version);
      case "node-crashed":
        this.#end(fact.node);
        this.#node(fact.node).hasLeft = false;
        return;
      case "node-ended":
        return this.#end(fact.node);
      case "node-unread":
        return this.#lose(fact.node);
      case "node-forgotten":
        return this.#forget(fact.node);
      case "node-unlisted":
        return this.#know(fact.node, "changed");
      case "node-counted":
        this.#node(fact.node).sessionCount = fact.sessionCount;
        return;
      case "copies-compared":
        return this.#answered(fact.peers);
      case "node-draining":
        return this.#setState(fact.node, "draining");
      case "node-paused":
        return this.#setState(fact.node, "paused");
      case "node-resumed":
        return this.#setState(fact.node, "running");
      case "path-cut":
        this.#link(fact.from, fact.to).cutAtMs = fact.atMs;
        return this.#cut(fact.from, fact.to, true);
      case "path-mended":
        if (fact.from !== undefined && fact.to !== undefined) {
          return this.#cut(fact.from, fact.to, false);
        }
        for (const { isCut } of this.links) isCut.fill(false);
        return;
      case "frame-sent":
        return this.#flow(fact);
      case "node-loading":
        return this.#load(fact.node, fact.isLoading);
      case "deploy-waits":
        this.#node(fact.node).deployWaitsFor = fact.waitsFor;
        return;
      case "event":
        this.#explain(fact);
        return this.#emit(fact.node, fact.event);
    }
  }

  /** The machine on which a node of this id runs, or ran. */
  nameOf(id: string): string {
    return this.#names.get(id) ?? id;
  }

  /** Forgets frames that have long arrived. */
  sweep(nowMs: Millis): void {
    const fromMs = nowMs - FRAME_SHOWN_MS;
    for (const link of this.links) {
      const isAnyOld = (link.frames[0]?.atMs ?? Infinity) <= fromMs;
      if (isAnyOld) link.frames = link.frames.filter(({ atMs }) => atMs > fromMs);
    }
  }

  /** The running nodes, in groups that reach one another. Without a cut there is one group. */
  sides(): readonly (readonly string[])[] {
    const left = new Set(this.up);
    const sides: string[][] = [];
    for (const first of left) {
      left.delete(first);
      const side = [first];
      // Follow the links of each node that is found.
      for (const name of side) {
        for (const other of left) {
          if (this.#areParted(name, other)) continue;
          left.delete(other);
          side.push(other);
        }
      }
      sides.push(side);
    }
    return sides;
  }

  save(): SavedMesh {
    return {
      nodes: [...this.nodes.values()].map(copyOfNode),
      // Frames are restored by replaying the previous second's facts.
      links: this.links.map((link) => copyOfLink(link)),
      names: new Map(this.#names),
    };
  }

  restore({ nodes, links, names }: SavedMesh): void {
    this.nodes.clear();
    this.links.length = 0;
    this.#byEnds.clear();
    this.#names.clear();
    for (const node of nodes) this.nodes.set(node.name, copyOfNode(node));
    for (const link of links) this.#add(copyOfLink(link));
    for (const [id, name] of names) this.#names.set(id, name);
    this.#countUp();
  }

  #emit(name: string, event: EventBody): void {
    const node = this.#node(name);
    if (node.known === "none") this.#know(name, "all");
    switch (event.type) {
      case "started":
        node.id = event.node;
        node.writers = [...node.writers.slice(1 - WRITERS_MAX), event.writer];
        this.#names.set(event.node, name);
        return;
      case "stopped":
        return this.#end(name);
      case "drain-started":
        return this.#setState(name, "draining");
      case "join-started":
      case "join-finished":
        return this.#load(name, event.type === "join-started");
      case "link-opened":
      case "link-closed":
        this.#count(name, this.nameOf(event.peer), event.type === "link-opened" ? 1 : -1);
        return this.#judge(this.nameOf(event.peer));
      case "refuted":
        node.incarnation = Math.max(node.incarnation, event.incarnation);
        return;
      case "member-changed":
        return this.#see(name, event);
    }
  }

  #explain({ atMs, node, event }: Extract<Fact, { type: "event" }>): void {
    const cause = causeOf(event);
    // A logout names the node itself as its origin.
    if (!cause || this.nameOf(cause.peer) === node) return;
    const { peer, session, label } = cause;
    const link = this.#link(this.nameOf(peer), node);
    link.messages = withMessage(link.messages, { atMs, isFromA: link.b === node, session, label });
  }

  #load(name: string, isLoading: boolean): void {
    this.#node(name).isLoading = isLoading;
    this.#countUp();
  }

  /** Records one node's view of a member. */
  #see(by: string, event: Extract<EventBody, { type: "member-changed" }>): void {
    const member = this.#node(this.nameOf(event.member));
    // Ignore events about an earlier process of this machine.
    if (member.id !== event.member) return;
    member.seenBy.set(by, event.to);
    member.incarnation = Math.max(member.incarnation, event.incarnation);
    this.#judge(member.name, event.draining);
  }

  /** A node that the page does not read is up while a peer has a link to it and sees it alive. */
  #judge(name: string, isDraining?: boolean): void {
    const node = this.nodes.get(name);
    if (node?.known !== "none") return;
    const views = [...node.seenBy];
    const isUp = views.some(([by, seen]) => seen === "alive" && this.#link(by, name).isOpen);
    const upState = (isDraining ?? node.state === "draining") ? "draining" : "running";
    this.#setState(name, isUp ? upState : "down");
    const end = views.find(([, seen]) => seen === "left" || seen === "down")?.[1];
    if (!isUp && end) node.hasLeft = end === "left";
  }

  /** Drops all that a node has said itself. What its peers say of it stays. */
  #lose(name: string): void {
    const node = this.#node(name);
    this.#forgetViewsOf(name);
    for (const link of this.links.filter(({ a, b }) => a === name || b === name)) {
      // The peers of a node that has said goodbye are about to close their ends.
      if (node.hasLeft) link.opened.fill(0);
      link.isOpen = link.opened[0] + link.opened[1] > 0;
    }
    node.isSilent = true;
    node.sessionCount = undefined;
    node.isAsked = false;
    node.isLoading = false;
    this.#know(name, "none");
    // Other nodes may have been known only through this one.
    for (const each of this.nodes.keys()) this.#judge(each);
  }

  #start(name: string, id: string, version: string | undefined): void {
    const node = this.#node(name);
    this.#forgetViewsOf(name);
    this.#names.set(id, name);
    this.#know(name, "all");
    node.id = id;
    node.isLoading = false;
    node.isSilent = false;
    node.version = version ?? node.version;
    this.#setState(name, "running");
    this.#countUp();
  }

  #end(name: string): void {
    this.#forgetViewsOf(name);
    this.#setState(name, "down");
  }

  #forget(name: string): void {
    this.nodes.delete(name);
    this.#byEnds.delete(name);
    for (const ends of this.#byEnds.values()) ends.delete(name);
    this.links.splice(0, Infinity, ...this.links.filter(({ a, b }) => a !== name && b !== name));
    for (const [id, each] of this.#names) if (each === name) this.#names.delete(id);
    this.#countUp();
  }

  #setState(name: string, state: NodeViewModel["state"]): void {
    const node = this.#node(name);
    if (node.state === state) return;
    node.hasLeft = node.state === "draining" && state === "down";
    node.state = state;
    this.#countUp();
  }

  #know(name: string, known: NodeViewModel["known"]): void {
    const node = this.#node(name);
    if (node.known === known) return;
    node.known = known;
    this.#countUp();
  }

  #answered(peers: readonly string[]): void {
    for (const node of this.nodes.values()) node.isAsked = peers.includes(node.name);
  }

  #countUp(): void {
    const up = [...this.nodes.values()].filter(({ state }) => state !== "down");
    this.up = up.map(({ name }) => name);
  }

  /** A process that has just started or ended has no links and no views. */
  #forgetViewsOf(name: string): void {
    for (const { seenBy } of this.nodes.values()) seenBy.delete(name);
    for (const link of this.links) {
      if (link.a !== name && link.b !== name) continue;
      link.opened[link.a === name ? 0 : 1] = 0;
      link.isOpen = false;
    }
  }

  #count(from: string, to: string, change: 1 | -1): void {
    const link = this.#link(from, to);
    const end = link.a === from ? 0 : 1;
    link.opened[end] = Math.max(0, link.opened[end] + change);
    link.isOpen = link.opened[0] + link.opened[1] > 0;
  }

  #cut(from: string, to: string, isCut: boolean): void {
    const link = this.#link(from, to);
    link.isCut[link.a === from ? 0 : 1] = isCut;
  }

  #flow({ atMs, from, to, bytes, code }: Extract<Fact, { type: "frame-sent" }>): void {
    const link = this.#link(from, to);
    link.frames.push({ atMs, isFromA: link.a === from, bytes });
    link.messages = withConfirmation(link.messages, { atMs, isFromA: link.a === from, code });
    // Drop half at a time, so that a busy link does not shift its list for every frame.
    if (link.frames.length > FRAMES_MAX * 2) link.frames = link.frames.slice(-FRAMES_MAX);
  }

  /** Whether the link is cut in both directions. */
  #areParted(one: string, other: string): boolean {
    const [a, b] = one < other ? [one, other] : [other, one];
    const isCut = this.#byEnds.get(a)?.get(b)?.isCut;
    return isCut !== undefined && isCut[0] && isCut[1];
  }

  #node(name: string): NodeRecord {
    const known = this.nodes.get(name);
    if (known) return known;
    const node: NodeRecord = {
      name,
      id: name,
      state: "running",
      seenBy: new Map(),
      incarnation: 0,
      writers: [],
      version: "",
      known: "none",
    };
    // Sort the nodes, so that the order of arrival does not matter.
    const others = [...this.nodes.values()];
    const after = others.filter((other) => byName.compare(other.name, name) > 0);
    for (const other of after) this.nodes.delete(other.name);
    for (const each of [node, ...after]) this.nodes.set(each.name, each);
    this.#countUp();
    return node;
  }

  #link(one: string, other: string): LinkRecord {
    const [a, b] = one < other ? [one, other] : [other, one];
    const known = this.#byEnds.get(a)?.get(b);
    if (known) return known;
    const link: LinkRecord = {
      a,
      b,
      isOpen: false,
      isCut: [false, false],
      frames: [],
      messages: [],
      opened: [0, 0],
    };
    return this.#add(link);
  }

  #add(link: LinkRecord): LinkRecord {
    const others = this.#byEnds.get(link.a) ?? new Map<string, LinkRecord>();
    this.#byEnds.set(link.a, others.set(link.b, link));
    this.links.push(link);
    return link;
  }
}

/** `n10` comes after `n9`. */
const byName = new Intl.Collator("en", { numeric: true });

function copyOfNode(node: NodeRecord): NodeRecord {
  return { ...node, seenBy: new Map(node.seenBy) };
}

function copyOfLink(link: LinkRecord): LinkRecord {
  return { ...link, frames: [], isCut: [...link.isCut], opened: [...link.opened] };
}
