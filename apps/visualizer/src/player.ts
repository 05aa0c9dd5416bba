/** Connects a source to the views: the moment shown, the speed, and one redraw for each frame. */
import type { Millis } from "@session-mesh/core";
import type { Fact } from "./model/fact.js";
import { History, type Landmark } from "./model/history.js";
import type { Picture } from "./model/picture.js";
import type { DatedAction } from "./simulation/plan.js";
import type { Batch, Action, Source } from "./sources/source.js";
import type { Story } from "./stories/story.js";
import type { Theme } from "./views/colours.js";

/** Text changes this often at most: faster cannot be read, and would cost the frame's time. */
const TELL_MS = 120;
/** A page that was away for longer goes on where it was. */
const FRAME_MS_MAX = 100;

const EVERYTHING = { factsMax: Infinity, factsMin: Infinity };

/** What a player plays. */
export interface Play {
  readonly source: Source;
  /** The source's scripted actions, if known. */
  readonly actions?: readonly DatedAction[];
  readonly story?: Story;
  /** Begins a new run at a moment of this one, with other actions; where the source can. */
  readonly fork?: ((atMs: Millis, actions: readonly Action[]) => void) | undefined;
  /** The build that made the run, if known. */
  readonly madeWith?: string | undefined;
}

export class Player {
  readonly source: Source;
  readonly story: Story | undefined;
  readonly madeWith: string | undefined;
  /** What is shown now. */
  picture: Picture;
  /** The present state of a live cluster, whichever moment is shown. */
  live: Batch["live"];
  /** Which theme the page has; canvases paint by it. */
  theme: Theme = "light";
  /** How fast time passes when it does. */
  pace = 1;
  isPlaying = true;
  readonly #fork: Play["fork"];
  readonly #actions: DatedAction[];
  readonly #history: History;
  readonly #names = new Map<string, string>();
  readonly #drawings = new Set<() => void>();
  readonly #listeners = new Set<() => void>();
  #frame = 0;
  #frameAtMs = 0;
  #toldAtMs = 0;
  /** Listeners that have not yet been notified of a text change. */
  #untold: (() => void)[] = [];

  constructor({ source, actions = [], story, fork, madeWith }: Play) {
    this.source = source;
    // A recording is held anyway, and one goes to any moment of it.
    this.#history = new History(source.kind === "replay" ? EVERYTHING : {});
    this.story = story;
    this.madeWith = madeWith;
    this.#fork = fork;
    this.#actions = [...actions];
    this.picture = this.#history.picture();
  }

  /** Begins to hear the source. */
  start(): void {
    this.source.start((batch) => this.#hear(batch));
  }

  stop(): void {
    cancelAnimationFrame(this.#frame);
    this.source.stop();
  }

  /** The oldest moment that can still be shown, and the newest. */
  get span(): readonly [fromMs: Millis, toMs: Millis] {
    return this.#history.span;
  }

  /** Whether it happens by itself, in real time. */
  get isLive(): boolean {
    return this.source.kind === "live" || this.source.kind === "room";
  }

  /** Whether a moment of the past is shown, rather than the newest. */
  get isPast(): boolean {
    return !this.#history.isFollowing;
  }

  /** A link to the moment shown. */
  get address(): string | undefined {
    return this.source.address(this.picture.nowMs);
  }

  /** Whether this run is over, and can be gone on with by hand from any of its moments. */
  get canBeTakenOver(): boolean {
    return this.source.kind === "replay" && this.#fork !== undefined;
  }

  /** Goes on by hand from the shown moment. */
  takeOver(): void {
    this.#fork?.(this.picture.nowMs, []);
  }

  /** The readable name of a session's or a path's hash. */
  nameOf(hash: string): string {
    return this.#names.get(hash) ?? hash.slice(0, 8);
  }

  /** The hash of what people call so; undefined where nothing has that name yet. */
  hashOf(name: string): string | undefined {
    return [...this.#names].find(([, each]) => each === name)?.[0];
  }

  /** The last action of a kind before the shown moment: how a slider stands. */
  lastAction<Name extends Action["do"]>(name: Name): Extract<Action, { do: Name }> | undefined {
    const done = ({ atMs, action }: DatedAction): boolean =>
      action.do === name && atMs <= this.picture.nowMs;
    return this.#actions.findLast(done)?.action as Extract<Action, { do: Name }> | undefined;
  }

  /** How far a node's clock is ahead at the shown moment. */
  clockAheadMs(node: string): Millis {
    const set = this.#actions.flatMap(({ atMs, action }) =>
      action.do === "clock" && action.node === node && atMs <= this.picture.nowMs
        ? action.aheadMs
        : [],
    );
    return set.at(-1) ?? 0;
  }

  /** Whether a clock is set wrong at some time in this run. */
  get hasWrongClock(): boolean {
    return this.#actions.some(({ action }) => action.do === "clock");
  }

  /** Events before this moment, oldest first. */
  trail(count: number, isWanted: (fact: Fact) => boolean): readonly Fact[] {
    return this.#history.trail(count, isWanted);
  }

  /** Does something to the cluster. In the past, that begins another present there. */
  act(...actions: readonly Action[]): void {
    const { nowMs } = this.picture;
    if (this.isPast && this.#fork) return this.#fork(nowMs, actions);
    this.#actions.push(...actions.map((action) => ({ atMs: nowMs, action })));
    for (const action of actions) this.source.act(action);
    this.play();
  }

  setTheme(theme: Theme): void {
    this.theme = theme;
    this.tellSoon();
  }

  play(): void {
    this.isPlaying = true;
    this.#passTime();
  }

  /** Time stands still; what is live goes on behind the page. */
  pause(): void {
    this.isPlaying = false;
    if (this.isLive) this.#history.hold();
    this.#passTime();
  }

  setPace(pace: number): void {
    this.pace = pace;
    this.#passTime();
  }

  /** To the next thing that happened, or to the one before. */
  step(direction: 1 | -1): void {
    this.pause();
    this.#history.step(direction);
    this.#passTime();
  }

  /** Shows a moment; one that is not yet there is the newest. */
  seek(atMs: Millis): void {
    this.#history.seek(atMs);
    this.#passTime();
  }

  /** Goes to the next moment of a kind and stands there; from the last one, to the first. */
  jump(to: Landmark): void {
    this.pause();
    if (!this.#history.jump(to)) {
      const { nowMs } = this.#history;
      this.#history.seek(this.span[0]);
      if (!this.#history.jump(to)) this.#history.seek(nowMs);
    }
    this.#passTime();
  }

  /** Draws in every frame in which something changed. Returns how to stop that. */
  onFrame(draw: () => void): () => void {
    this.#drawings.add(draw);
    return () => void this.#drawings.delete(draw);
  }

  /** Hears when text should change. Returns how to stop that. */
  onTell(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Asks for a frame, where none is on its way. */
  redraw(): void {
    this.#frame ||= requestAnimationFrame((nowMs) => this.#draw(nowMs));
  }

  /** Asks for a frame in which all text changes too. */
  tellSoon(): void {
    this.#toldAtMs = 0;
    this.redraw();
  }

  #hear(batch: Batch): void {
    for (const [hash, name] of Object.entries(batch.names ?? {})) this.#names.set(hash, name);
    this.#history.hear(batch);
    this.live = batch.live;
    if (batch.showFromMs !== undefined) this.#history.seek(batch.showFromMs);
    this.redraw();
  }

  #draw(frameAtMs: number): void {
    this.#frame = 0;
    const elapsedMs = Math.min(FRAME_MS_MAX, frameAtMs - this.#frameAtMs);
    this.#frameAtMs = frameAtMs;
    if (this.isPast && this.isPlaying) {
      this.#history.play(elapsedMs * this.pace);
      if (this.isPast) this.redraw();
      else this.#passTime();
    }
    this.picture = this.#history.picture();
    if (this.live) this.picture = { ...this.picture, marks: this.live.marks };
    for (const draw of this.#drawings) draw();
    this.#tell(frameAtMs);
  }

  /** One listener a frame, since all of them would take too much of one; but all at once for a visitor. */
  #tell(frameAtMs: number): void {
    const isForVisitor = this.#toldAtMs === 0;
    if (isForVisitor || (this.#untold.length === 0 && frameAtMs - this.#toldAtMs >= TELL_MS)) {
      this.#toldAtMs = frameAtMs;
      this.#untold = [...this.#listeners];
    }
    for (const listener of this.#untold.splice(0, isForVisitor ? Infinity : 1)) {
      if (this.#listeners.has(listener)) listener();
    }
    if (this.#untold.length > 0) this.redraw();
  }

  /** The source's time passes only while its newest moment is shown. */
  #passTime(): void {
    this.source.setPace(this.isPlaying && !this.isPast ? this.pace : 0);
    this.tellSoon();
  }
}
