/**
 * Opens one source at a time: a simulation, a story, a recording, a live cluster.
 */
import type { Millis } from "@session-mesh/core";
import { FIRST_VISIT, type Idea, VISIT_AT_MS } from "./first-visit.js";
import type { Room } from "./room/pass.js";
import { forked, type Plan } from "./simulation/plan.js";
import { planIn } from "./simulation/run-address.js";
import { live } from "./sources/live.js";
import type { LiveAddress } from "./sources/live-address.js";
import { readRecording, type Recording } from "./sources/recording.js";
import { replay } from "./sources/replay.js";
import { simulated } from "./simulation/simulated-source.js";
import { suiteRecording } from "./simulation/suite-replay.js";
import type { SuiteRun } from "./sources/suite-address.js";
import { type Play, Player } from "./player.js";
import { planOf, type Story } from "./stories/story.js";
import { themeOfPage } from "./theme.js";

export class Launcher {
  readonly #show: (player: Player | undefined) => void;
  #player: Player | undefined;
  /** Tells a source that took a while to load whether the visitor has gone elsewhere. */
  #closeCount = 0;
  isInLesson = false;

  /** `show` replaces the page's player. The lesson has none. */
  constructor(show: (player: Player | undefined) => void) {
    this.#show = show;
  }

  /** Undefined in the lesson. */
  get player(): Player | undefined {
    return this.#player;
  }

  /** Stops the source, and drops one that is still loading. */
  close(): void {
    this.#closeCount += 1;
    this.#player?.stop();
    this.#player = undefined;
    this.isInLesson = false;
  }

  open(play: Play): void {
    this.close();
    this.#player = new Player(play);
    this.#player.setTheme(themeOfPage());
    this.#player.start();
    this.#show(this.#player);
  }

  /** The default scene, for a first visit. */
  visit(plan: Omit<Plan, "actions">, idea: Idea, atMs: Millis = VISIT_AT_MS): void {
    this.simulate({ ...plan, actions: FIRST_VISIT }, Math.max(VISIT_AT_MS, atMs), { idea });
  }

  /** Says what has failed, above the first scene. */
  fallBack(what: string, reason: string): void {
    const notice = `${what}: ${reason.replace(/\.$/, "")}. The first story is shown instead.`;
    const plan = { nodes: 4, seed: 1, actions: FIRST_VISIT };
    this.simulate(plan, VISIT_AT_MS, { idea: "crash", notice });
  }

  /** Shows the step of the lesson that the page's address names. */
  openLesson(): void {
    this.close();
    this.isInLesson = true;
    this.#show(undefined);
  }

  openStory(story: Story): void {
    this.simulate(planOf(story), 0, { story });
  }

  simulate(
    plan: Plan,
    atMs: Millis,
    told: Pick<Play, "story" | "idea" | "madeWith" | "session" | "forkedAtMs" | "notice"> = {},
  ): void {
    const source = simulated(plan, atMs, (reason) => {
      // If the first scene fails too, another attempt would not help.
      if (!told.notice) this.fallBack("The run has stopped", reason || "its code did not load");
    });
    this.open({
      source,
      actions: plan.actions,
      ...told,
      fork: (fromMs, actions) => {
        const atMs = Math.floor(fromMs);
        const done = planIn(new URL(source.address(0) ?? "", window.location.href)).plan;
        this.simulate(forked(done, atMs, actions), atMs, {
          ...(told.idea && { idea: told.idea }),
          session: this.#player?.shownSession,
          forkedAtMs: atMs,
        });
      },
    });
  }

  /** Follows a live cluster. */
  watch(address: LiveAddress): void {
    this.open({ source: live(address, (draw) => requestAnimationFrame(draw)) });
  }

  /** Joins a room, with this tab as a node. */
  async enter(room: Room): Promise<void> {
    const closeCount = this.#closeCount;
    // Load the WebRTC code only when the visitor enters a room.
    const { enterRoom } = await import("./room/room-source.js");
    if (closeCount === this.#closeCount) this.open({ source: enterRoom(room) });
  }

  /** Shows a recorded run. Rejects with a readable message if the file is not a recording. */
  async replay(file: Blob): Promise<void> {
    this.#play(await readRecording(file));
  }

  /** Replays a seed of the simulator's suite, and shows the run. */
  async rerun(run: SuiteRun, session?: string): Promise<void> {
    const closeCount = this.#closeCount;
    const recording = await suiteRecording(run).catch((error: Error) => error);
    if (closeCount !== this.#closeCount) return;
    if (recording instanceof Error) throw recording;
    this.#play(recording, { atMs: run.atMs, madeWith: run.build, session });
  }

  /** `madeWith` is only for replays. A recording does not depend on the build. */
  #play(
    recording: Recording,
    rerun: Pick<Play, "madeWith" | "session"> & { atMs?: Millis | undefined } = {},
  ): void {
    const { run, facts } = recording;
    const brokenAtMs = facts.findLast(({ type }) => type === "violation")?.atMs ?? Infinity;
    this.open({
      source: replay(recording, rerun.atMs),
      madeWith: rerun.madeWith,
      session: rerun.session,
      // A violation ends a run, so the visitor takes over just before it.
      fork:
        run &&
        ((fromMs) => {
          const untilMs = Math.floor(Math.min(fromMs, brokenAtMs - 1));
          const { seed, override, build } = run;
          const plan = { nodes: 0, seed, suite: { override, untilMs }, actions: [] };
          this.simulate(plan, untilMs, { madeWith: build, forkedAtMs: untilMs });
        }),
    });
  }

  /** Redraws after a change of the theme. */
  repaint(): void {
    this.#player?.setTheme(themeOfPage());
  }
}
