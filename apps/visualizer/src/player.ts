/** Connects a source to the views: the moment shown, the speed, and one redraw for each frame. */
import type { Millis } from "@session-mesh/core";
import { FIRST_SESSION, type Idea } from "./first-visit.js";
import type { Fact } from "./model/fact.js";
import { isAnswered } from "./model/health.js";
import { History, type Landmark } from "./model/history.js";
import { type ViewModel, withNodesUnknown } from "./model/view-model.js";
import type { DatedAction } from "./simulation/plan.js";
import type { Batch, Action, Source } from "./sources/source.js";
import { Values } from "./sources/values.js";
import { planOf, type Story } from "./stories/story.js";
import type { Theme } from "./theme.js";

/** The shortest interval between text updates. Faster ones are unreadable and slow the page. */
const TELL_MS = 120;
/** After a longer gap between frames, playback resumes where it stopped. */
const FRAME_MS_MAX = 100;

const EVERYTHING = { factsMax: Infinity, factsMin: Infinity };

/** The source and settings of a player. */
export interface Play {
  readonly source: Source;
  /** The source's scripted actions, if known. */
  readonly actions?: readonly DatedAction[];
  readonly story?: Story;
  /** The one thing that the visitor is invited to try. */
  readonly idea?: Idea;
  /** Starts a new run from a moment of this one, with other actions, if the source supports it. */
  readonly fork?: ((atMs: Millis, actions: readonly Action[]) => void) | undefined;
  /** The build that made the run, if known. */
  readonly madeWith?: string | undefined;
  /** The id of the session to show first. */
  readonly session?: string | undefined;
  /** The moment of an earlier run at which the visitor began this one. */
  readonly forkedAtMs?: Millis;
  /** Why this run is shown instead of the one that was asked for. */
  readonly notice?: string | undefined;
}

export class Player {
  readonly source: Source;
  readonly story: Story | undefined;
  readonly idea: Idea | undefined;
  readonly madeWith: string | undefined;
  readonly linkedSession: string | undefined;
  readonly notice: string | undefined;
  readonly values: Values = new Values();
  /** How much of a shared run has been replayed, until its moment is reached. */
  openedShare: number | undefined;
  /** Whether no node of a live cluster answers at the moment shown. */
  isBlind = false;
  /** The id of the session on the page, for links to this run. */
  shownSession = "";
  /** What is shown now. */
  viewModel: ViewModel;
  /** The present state of a live cluster, whichever moment is shown. */
  live: Batch["live"];
  /** Which theme the page has; canvases paint by it. */
  theme: Theme = "light";
  /** The playback speed while it is not paused. */
  pace = 1;
  isPlaying = true;
  readonly #fork: Play["fork"];
  readonly #forkedAtMs: Millis | undefined;
  readonly #actions: DatedAction[];
  readonly #history: History;
  readonly #names = new Map<string, string>();
  readonly #drawings = new Set<() => void>();
  readonly #listeners = new Set<() => void>();
  #refusal: { readonly text: string; readonly atMs: Millis } | undefined;
  #frame = 0;
  #frameAtMs = 0;
  #toldAtMs = 0;
  /** Listeners that have not yet been notified of a text change. */
  #untold: (() => void)[] = [];

  constructor(play: Play) {
    const { source, actions = [], story, idea, fork, madeWith, session } = play;
    this.source = source;
    // A recording is in memory anyway, so all of it is kept.
    this.#history = new History(source.kind === "replay" ? EVERYTHING : {});
    this.story = story;
    this.idea = idea;
    this.madeWith = madeWith;
    this.linkedSession = session;
    this.notice = play.notice;
    this.#fork = fork;
    this.#forkedAtMs = play.forkedAtMs;
    this.#actions = [...actions];
    this.viewModel = this.#history.viewModel();
  }

  /** Starts the source. */
  start(): void {
    this.source.start((batch) => this.#receive(batch));
  }

  stop(): void {
    cancelAnimationFrame(this.#frame);
    this.source.stop();
  }

  /** The oldest moment that can still be shown, and the newest. */
  get span(): readonly [fromMs: Millis, toMs: Millis] {
    return this.#history.span;
  }

  /** Whether the source runs in real time. */
  get isLive(): boolean {
    return this.source.kind === "live" || this.source.kind === "room";
  }

  /** Whether a moment of the past is shown, rather than the newest. */
  get isPast(): boolean {
    return !this.#history.isFollowing;
  }

  /** Why the visitor's latest change was not made. */
  get refusal(): string | undefined {
    const refusal = this.#refusal;
    return refusal && refusal.atMs <= this.viewModel.nowMs ? refusal.text : undefined;
  }

  /** A link to the moment shown. */
  get address(): string | undefined {
    const address = this.source.address(this.viewModel.nowMs);
    const scene = this.story ? `story=${this.story.id}` : this.idea && `idea=${this.idea}`;
    const session = this.shownSession && `session=${encodeURIComponent(this.shownSession)}`;
    const view = [scene, session].flatMap((part) => (part ? `${part}&` : []));
    return address?.replace("?", `?${view.join("")}`);
  }

  /** Whether a story has reached its end. It runs on if the visitor has interfered. */
  get isStoryOver(): boolean {
    const { story, viewModel } = this;
    if (!story || viewModel.nowMs < story.endsAtMs) return false;
    return this.#actions.length === planOf(story).actions.length;
  }

  /** Whether the visitor's latest action has begun this run, from a moment of another. */
  get isJustForked(): boolean {
    const atMs = this.#forkedAtMs ?? Infinity;
    return this.viewModel.nowMs >= atMs && this.done.every((each) => each.atMs <= atMs);
  }

  /** The name of the session that the story or the idea is about. */
  get subject(): string | undefined {
    return this.story?.session ?? (this.idea && FIRST_SESSION);
  }

  /** Whether the run has ended, and the visitor can take over at any moment of it. */
  get canBeTakenOver(): boolean {
    return this.source.kind === "replay" && this.#fork !== undefined;
  }

  /** Lets the visitor take over at the shown moment. */
  takeOver(): void {
    this.#fork?.(this.viewModel.nowMs, []);
  }

  /** The readable name of a session's or a path's hash. */
  nameOf(hash: string): string {
    return this.#names.get(hash) ?? hash.slice(0, 8);
  }

  /** The hash for a readable name, or undefined if the name is unknown. */
  hashOf(name: string): string | undefined {
    return [...this.#names].find(([, each]) => each === name)?.[0];
  }

  /** The actions until the shown moment, oldest first. */
  get done(): readonly DatedAction[] {
    return this.#actions.filter(({ atMs }) => atMs <= this.viewModel.nowMs);
  }

  /** The requests to a session until the shown moment, oldest first. */
  requestsTo(session: string): readonly DatedAction[] {
    const names = [session, this.nameOf(session)];
    return this.done.filter(({ action }) => "session" in action && names.includes(action.session));
  }

  /** The last action of a kind before the shown moment. Sliders show its value. */
  lastAction<Name extends Action["do"]>(name: Name): Extract<Action, { do: Name }> | undefined {
    const done = ({ atMs, action }: DatedAction): boolean =>
      action.do === name && atMs <= this.viewModel.nowMs;
    return this.#actions.findLast(done)?.action as Extract<Action, { do: Name }> | undefined;
  }

  /** How far a node's clock is ahead at a moment. */
  clockAheadMs(node: string, whenMs: Millis = this.viewModel.nowMs): Millis {
    const set = this.#actions.flatMap(({ atMs, action }) =>
      action.do === "clock" && action.node === node && atMs <= whenMs ? action.aheadMs : [],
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

  /** Applies an action. If the run's future is already decided, it starts a new run from here. */
  act(...actions: readonly Action[]): void {
    const { nowMs } = this.viewModel;
    if (actions.length === 0 || this.openedShare !== undefined) return;
    if ((this.isPast || this.#hasSendersActions) && this.#fork) return this.#fork(nowMs, actions);
    // The action happens in the present, and so does its result.
    if (this.isLive) this.#history.follow();
    this.#refusal = undefined;
    this.#actions.push(...actions.map((action) => ({ atMs: nowMs, action })));
    this.#actions.sort((a, b) => a.atMs - b.atMs);
    for (const action of actions) this.source.act(action);
    this.play();
  }

  setTheme(theme: Theme): void {
    this.theme = theme;
    this.tellSoon();
  }

  play(): void {
    if (this.isStoryOver) this.#history.seek(this.story?.steps[0]?.atMs ?? 0);
    this.isPlaying = true;
    this.#passTime();
  }

  /** Playing would never catch up with a live source. */
  returnToPresent(): void {
    this.#history.follow();
    this.play();
  }

  /** Pauses the view. A live source keeps running. */
  pause(): void {
    this.isPlaying = false;
    if (this.isLive) this.#history.hold();
    this.#passTime();
  }

  setPace(pace: number): void {
    this.pace = pace;
    this.#passTime();
  }

  /** Steps to the next or the previous event. */
  step(direction: 1 | -1): void {
    this.pause();
    this.#history.step(direction);
    this.#passTime();
  }

  /** Shows a moment. A future moment shows the newest. */
  seek(atMs: Millis): void {
    this.#history.seek(atMs);
    this.#passTime();
  }

  /** Jumps to the next landmark of a kind and pauses. It wraps around after the last. */
  jump(to: Landmark): void {
    this.pause();
    if (!this.#history.jump(to)) {
      const { nowMs } = this.#history;
      this.#history.seek(this.span[0]);
      if (!this.#history.jump(to)) this.#history.seek(nowMs);
    }
    this.#passTime();
  }

  /** Calls `draw` in each frame with changes. Returns a function that unsubscribes. */
  onFrame(draw: () => void): () => void {
    this.#drawings.add(draw);
    return () => void this.#drawings.delete(draw);
  }

  /** Calls the listener when text should update. Returns a function that unsubscribes. */
  onTell(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Requests a frame, unless one is pending. */
  redraw(): void {
    this.#frame ||= requestAnimationFrame((nowMs) => this.#draw(nowMs));
  }

  /** Requests a frame that also updates all text. */
  tellSoon(): void {
    this.#toldAtMs = 0;
    this.redraw();
  }

  /** Whether actions of a shared link are still to come, other than those of its story. */
  get #hasSendersActions(): boolean {
    const isLater = ({ atMs }: DatedAction): boolean => atMs > this.viewModel.nowMs;
    const written = this.story ? planOf(this.story).actions : [];
    return this.#actions.filter(isLater).length > written.filter(isLater).length;
  }

  #receive(batch: Batch): void {
    for (const [hash, name] of Object.entries(batch.names ?? {})) this.#names.set(hash, name);
    this.#history.receive(batch);
    // No batch follows that would bring the text up to date.
    if (batch.isLast) this.tellSoon();
    this.live = batch.live;
    if (batch.refusal) this.#refusal = { text: batch.refusal, atMs: batch.nowMs };
    this.openedShare = batch.openedShare;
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
    this.viewModel = this.#history.viewModel(this.#isKept);
    if (this.live) this.#showLive(this.live);
    if (this.isPlaying && this.isStoryOver) this.pause();
    for (const draw of this.#drawings) draw();
    this.#emit(frameAtMs);
  }

  /** A session on the page stays there after its end. A room goes on to its next session. */
  readonly #isKept = (id: string): boolean =>
    this.source.kind !== "room" &&
    (id === this.shownSession || id === this.linkedSession || this.nameOf(id) === this.subject);

  #showLive({ health, marks }: NonNullable<Batch["live"]>): void {
    const { viewModel } = this;
    const nodes = [...viewModel.nodes.values()];
    this.isBlind =
      !nodes.some(({ known, state }) => known !== "none" && state !== "down") ||
      (!this.isPast && !isAnswered(health));
    this.viewModel = { ...(this.isBlind ? withNodesUnknown(viewModel) : viewModel), marks };
  }

  /** Notify one listener per frame to keep frames short, but all at once after a visitor's action. */
  #emit(frameAtMs: number): void {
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
