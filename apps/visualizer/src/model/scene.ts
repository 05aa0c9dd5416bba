/** Applies facts to the nodes and sessions, and saves and restores checkpoints. */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import { MeshScene, type SavedMesh } from "./mesh-scene.js";
import type { NodeViewModel, Partition, ViewModel } from "./view-model.js";
import { type IsKept, type SavedSessions, SessionScene } from "./session-scene.js";
import { sidesOf } from "./sides.js";

/** A checkpoint. */
export interface Checkpoint {
  readonly nowMs: Millis;
  readonly mesh: SavedMesh;
  readonly sessions: SavedSessions;
  readonly violation: ViewModel["violation"];
  readonly outage: ViewModel["outage"];
  readonly parted: Parted | undefined;
  readonly healed: Partition | undefined;
}

/** The sides of the current partition, and when they last changed. */
interface Parted {
  readonly sides: Partition["sides"];
  readonly sinceMs: Millis;
}

export class Scene {
  readonly mesh: MeshScene = new MeshScene();
  readonly sessions: SessionScene = new SessionScene();
  #up: readonly string[] = this.mesh.up;
  #violation: ViewModel["violation"];
  #outage: ViewModel["outage"];
  #parted: Parted | undefined;
  #healed: Partition | undefined;
  #nowMs: Millis = 0;

  get nowMs(): Millis {
    return this.#nowMs;
  }

  pass(nowMs: Millis): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs);
  }

  receive(fact: Fact): void {
    this.pass(fact.atMs);
    if (fact.type === "violation") {
      const { atMs, checker, detail, values } = fact;
      this.#violation ??= { atMs, checker, detail, ...(values && { values }) };
    }
    const linkCount = this.mesh.links.length;
    this.mesh.receive(fact);
    const isOfNetwork = fact.type === "path-cut" || fact.type === "path-mended";
    if (isOfNetwork) this.#followOutage(fact.atMs);
    const isReshaped = this.#up !== this.mesh.up || linkCount !== this.mesh.links.length;
    if (isOfNetwork || isReshaped) this.#followSides(fact.atMs);
    if (fact.type === "node-started") this.sessions.empty(fact.atMs, fact.node);
    if (fact.type === "node-forgotten" || fact.type === "node-unread")
      this.sessions.forget(fact.node);
    if (this.#up !== this.mesh.up) {
      this.#up = this.mesh.up;
      this.sessions.compareOn(this.#nowMs, this.#running());
    }
    if (fact.type === "copies-compared") this.sessions.compared(fact, this.mesh.nodes);
    if (fact.type === "copies-found") this.sessions.found(fact);
    if (fact.type !== "event") return;
    const { atMs, node, event } = fact;
    this.sessions.receive(atMs, node, event);
    if (event.type !== "audit-finished" || event.outcome !== "equal") return;
    // Where two processes shared a name, it may stand for the one that has ended.
    const peer = this.mesh.nameOf(event.peer);
    if (this.#up.includes(peer)) this.sessions.equal(atMs, node, peer);
  }

  /** The view model at `nowMs`. All earlier facts must have been applied. */
  show(nowMs: Millis, isKept?: IsKept): Omit<ViewModel, "marks" | "series"> {
    this.pass(nowMs);
    this.mesh.sweep(this.#nowMs);
    this.sessions.sweep(this.#nowMs, isKept);
    return {
      nowMs: this.#nowMs,
      nodes: this.mesh.nodes,
      links: this.mesh.links,
      sessions: this.sessions.sessions,
      divergedCount: this.sessions.diverged.size,
      divergedSinceMs: this.sessions.diverged.values().next().value,
      violation: this.#violation,
      outage: this.#outage,
      partition: this.#parted
        ? { sides: this.#parted.sides, sessions: this.sessions.sessions }
        : this.#healed,
    };
  }

  save(): Checkpoint {
    return {
      nowMs: this.#nowMs,
      mesh: this.mesh.save(),
      sessions: this.sessions.save(),
      violation: this.#violation,
      outage: this.#outage,
      parted: this.#parted,
      healed: this.#healed,
    };
  }

  restore({ nowMs, mesh, sessions, violation, outage, parted, healed }: Checkpoint): void {
    this.#nowMs = nowMs;
    this.mesh.restore(mesh);
    this.#up = this.mesh.up;
    this.sessions.restore(sessions, this.#running());
    this.#violation = violation;
    this.#outage = outage;
    this.#parted = parted;
    this.#healed = healed;
  }

  /** A heal mends several links in one moment. The sides in between do not count. */
  #followSides(atMs: Millis): void {
    const last = this.#parted;
    const isCut = this.#outage !== undefined && this.#outage.untilMs === undefined;
    const sides = isCut ? sidesOf(this.mesh) : [];
    if (last && last.sinceMs < atMs) {
      this.#healed = { sides: last.sides, sessions: this.sessions.divergedNow(), untilMs: atMs };
    }
    this.#parted = sides.length > 1 ? { sides, sinceMs: atMs } : undefined;
  }

  /** A cut continues the last outage if the nodes have not yet repaired that. */
  #followOutage(atMs: Millis): void {
    const last = this.#outage;
    if (!this.mesh.links.some(({ isCut }) => isCut.includes(true))) {
      this.#outage = last && { untilMs: atMs, ...last };
      return;
    }
    const [divergedAtMs = Infinity] = this.sessions.diverged.values();
    const isSame = last && divergedAtMs <= (last.untilMs ?? Infinity);
    this.#outage = { fromMs: isSame ? last.fromMs : atMs };
  }

  #running(): NodeViewModel[] {
    return [...this.mesh.nodes.values()].filter(({ state }) => state !== "down");
  }
}
