/**
 * Shows the present, or replays from any moment in the buffer of facts.
 *
 * Facts must arrive in order of time. Marks and series always cover the whole run.
 */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import { FactRing, type NumberedCheckpoint, type RingBounds } from "./fact-ring.js";
import { FRAME_SHOWN_MS } from "./mesh-scene.js";
import { Painter } from "./painter.js";
import type { ViewModel } from "./view-model.js";
import { Scene } from "./scene.js";
import type { IsKept } from "./session-scene.js";

/**
 * At 170 bytes a fact: 34 MB at most, which is half a minute of twenty busy nodes. A page that has been
 * open for two minutes grows by no more than the least that is kept, 4 MB.
 */
const BOUNDS: RingBounds = { factsMax: 200_000, factsMin: 24_000, ageMsMax: 100_000 };

/** Frequent events that change nothing visible. Stepping skips them. */
const QUIET_EVENTS: ReadonlySet<string> = new Set([
  ...["session-created", "session-evicted", "persisted", "acks-settled", "audit-finished"],
  ...["clock-offset", "tombstones-collected", "join-progress", "pull-finished"],
]);

/** How many facts a trail searches. That takes a few milliseconds. */
const TRAIL_SEARCHED = 50_000;

/** A target for jumps on the timeline. */
export type Landmark = "divergence" | "violation";

export class History {
  readonly #painter = new Painter();
  readonly #ring: FactRing;
  /** The position in the past: the state after all facts before number `next`. */
  #past: { scene: Scene; next: number; nowMs: Millis } | undefined;

  constructor(bounds: Partial<RingBounds> = {}) {
    this.#ring = new FactRing({ ...BOUNDS, ...bounds });
  }

  /** Whether the present is shown. */
  get isFollowing(): boolean {
    return this.#past === undefined;
  }

  /** The moment that is shown. */
  get nowMs(): Millis {
    return this.#past?.nowMs ?? this.#painter.nowMs;
  }

  /** The earliest moment that can be shown, and the present. */
  get span(): readonly [fromMs: Millis, toMs: Millis] {
    const { nowMs } = this.#painter;
    return [this.#ring.at(this.#ring.first)?.atMs ?? nowMs, nowMs];
  }

  /** Appends a batch, without moving the moment shown. */
  receive({ nowMs, facts }: { readonly nowMs: Millis; readonly facts: readonly Fact[] }): void {
    for (const fact of facts) {
      this.#ring.push(fact, () => this.#painter.save());
      this.#painter.receive(fact);
    }
    this.#painter.pass(nowMs);
  }

  /** The view model to be drawn now. */
  viewModel(isKept?: IsKept): ViewModel {
    const present = this.#painter.paint(this.#painter.nowMs, isKept);
    return this.#past
      ? { ...present, ...this.#past.scene.show(this.#past.nowMs, isKept) }
      : present;
  }

  /** The last facts of a kind until the moment shown, oldest first. */
  trail(count: number, isWanted: (fact: Fact) => boolean = matters): readonly Fact[] {
    const facts: Fact[] = [];
    const earliest = Math.max(this.#ring.first, this.#next - TRAIL_SEARCHED);
    for (let number = this.#next - 1; number >= earliest && facts.length < count; number--) {
      const fact = this.#ring.at(number);
      if (fact && isWanted(fact)) facts.push(fact);
    }
    return facts.reverse();
  }

  /** Back to the present. */
  follow(): void {
    this.#past = undefined;
  }

  /** Freezes the view. New facts are still recorded. */
  hold(): void {
    if (!this.#past) this.#goTo(this.#ring.end, this.#painter.nowMs);
  }

  /** Shows a moment. A future moment shows the present. */
  seek(atMs: Millis): void {
    const [fromMs, toMs] = this.span;
    if (atMs >= toMs) return this.follow();
    const nowMs = Math.max(atMs, fromMs);
    this.#goTo(this.#ring.after(nowMs), nowMs);
  }

  /** Advances the replay, up to the present. */
  play(elapsedMs: Millis): void {
    if (this.#past) this.seek(this.#past.nowMs + elapsedMs);
  }

  /** Steps to the next or the previous visible fact. */
  step(direction: 1 | -1): void {
    if (direction === 1) {
      let number = this.#next;
      while (number < this.#ring.end && !matters(this.#ring.at(number))) number += 1;
      return this.#standAfter(number);
    }
    this.#standAfter(this.#findBefore(this.#findBefore(this.#next)));
  }

  /** Moves to the next or previous landmark. Returns false if there is none. */
  jump(to: Landmark, direction: 1 | -1 = 1): boolean {
    const { nowMs } = this;
    const [fromMs] = this.span;
    const all =
      to === "divergence"
        ? this.#painter.divergedAtMs
        : this.#painter.timeline.marks.flatMap(({ kind, atMs }) => (kind === to ? [atMs] : []));
    const atMs =
      direction === 1
        ? all.find((each) => each > nowMs)
        : all.findLast((each) => each < nowMs && each >= fromMs);
    if (atMs === undefined) return false;
    this.seek(atMs);
    return true;
  }

  /** The number of the first fact that is not in the view model yet. */
  get #next(): number {
    return this.#past?.next ?? this.#ring.end;
  }

  /** The number of the last visible fact before this one, or one below the first if there is none. */
  #findBefore(number: number): number {
    let found = number - 1;
    while (found >= this.#ring.first && !matters(this.#ring.at(found))) found -= 1;
    return Math.max(found, this.#ring.first - 1);
  }

  #standAfter(number: number): void {
    const fact = this.#ring.at(Math.max(number, this.#ring.first));
    if (fact) this.#goTo(Math.max(number, this.#ring.first) + 1, fact.atMs);
    else this.follow();
  }

  #goTo(next: number, nowMs: Millis): void {
    const checkpoint = this.#ring.checkpointBefore(next);
    let past = this.#past;
    const isAhead = past && past.next <= next && past.nowMs <= nowMs;
    if (!past || !isAhead || past.next < (checkpoint?.next ?? 0)) {
      const scene = checkpoint ? this.#sceneAt(checkpoint, nowMs) : new Scene();
      past = { scene, next: checkpoint?.next ?? 0, nowMs };
    }
    for (; past.next < next; past.next++) {
      const fact = this.#ring.at(past.next);
      if (fact) past.scene.receive(fact);
    }
    past.nowMs = nowMs;
    this.#past = past;
  }

  /** What a checkpoint holds, and the frames before it that are still drawn at `nowMs`. */
  #sceneAt({ from, next }: NumberedCheckpoint, nowMs: Millis): Scene {
    const scene = new Scene();
    scene.restore(from);
    for (let number = this.#ring.after(nowMs - FRAME_SHOWN_MS); number < next; number++) {
      const fact = this.#ring.at(number);
      if (fact?.type === "frame-sent") scene.mesh.receive(fact);
    }
    return scene;
  }
}

/** Whether a fact is worth a step. */
function matters(fact: Fact | undefined): boolean {
  if (fact === undefined || fact.type === "frame-sent") return false;
  if (fact.type === "note") return fact.node === "-";
  return fact.type !== "event" || !QUIET_EVENTS.has(fact.event.type);
}
