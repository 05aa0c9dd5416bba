/** A simulated cluster: the page's side of the worker that runs it. */
import type { Millis } from "@session-mesh/core";
import { type DatedAction, JOINED_MS, type Plan } from "./plan.js";
import { BUILD } from "../build.js";
import { addressOf } from "./run-address.js";
import type { Answer, Ask } from "./messages.js";
import type { Batch, CopyLook, Action, LookBack, Source } from "../sources/source.js";

const ACTIONS: readonly Action["do"][] = [
  ...([
    "cut",
    "mend",
    "part",
    "heal",
    "add",
    "kill",
    "start",
    "pause",
    "resume",
    "deploy",
  ] as const),
  ...(["write", "push", "log-out", "network", "clock", "users"] as const),
];

/** After a longer gap between frames, the run resumes where it stopped. */
const FRAME_MS_MAX: Millis = 100;

/** Runs `plan` from its start. `failed` is called if the run cannot go on. */
export function simulated(plan: Plan, atMs: Millis, failed: (reason: string) => void): Source {
  const earliestMs = plan.suite?.untilMs ?? JOINED_MS;
  return new Simulated(plan, Math.max(earliestMs, Math.floor(atMs)), failed);
}

class Simulated implements Source {
  readonly kind = "simulated";
  readonly actions: ReadonlySet<Action["do"]> = new Set(ACTIONS);
  readonly #plan: Plan;
  readonly #atMs: Millis;
  readonly #failed: (reason: string) => void;
  readonly #looks = new Map<number, (looked: LookBack) => void>();
  #worker: Worker | undefined;
  #receive: (batch: Batch) => void = () => undefined;
  #pace = 1;
  #frame = 0;
  #lookCount = 0;
  /** When the latest frame was requested. Only one request is pending at a time. */
  #askedAtMs: Millis = 0;
  #isWaiting = false;
  #done: readonly DatedAction[];

  constructor(plan: Plan, atMs: Millis, failed: (reason: string) => void) {
    this.#failed = failed;
    this.#plan = plan;
    this.#atMs = atMs;
    this.#done = plan.actions;
  }

  start(receive: (batch: Batch) => void): void {
    this.#receive = receive;
    this.#worker = new Worker(new URL("./worker.ts", import.meta.url), {
      type: "module",
    });
    this.#worker.addEventListener("message", ({ data }: MessageEvent<Answer>) => this.#on(data));
    this.#worker.addEventListener("error", ({ message }) => this.#failed(message));
    this.#isWaiting = true;
    this.#ask({ ask: "open", plan: this.#plan, atMs: this.#atMs });
    this.#next();
  }

  act(action: Action): void {
    this.#ask({ ask: "act", action });
  }

  setPace(pace: number): void {
    this.#pace = pace;
  }

  async look(session: string): Promise<readonly CopyLook[]> {
    return (await this.#look({ session })).copies;
  }

  lookBack(session: string, atMs: Millis): Promise<LookBack> {
    return this.#look({ session, atMs: Math.floor(atMs) });
  }

  #look(wanted: { session: string; atMs?: Millis }): Promise<LookBack> {
    this.#lookCount += 1;
    const number = this.#lookCount;
    this.#ask({ ask: "look", number, ...wanted });
    return new Promise((resolve) => this.#looks.set(number, resolve));
  }

  readonly address = (atMs: Millis): string =>
    addressOf({ ...this.#plan, actions: this.#done }, { atMs, build: BUILD });

  stop(): void {
    cancelAnimationFrame(this.#frame);
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #ask(ask: Ask): void {
    this.#worker?.postMessage(ask);
  }

  #on(answer: Answer): void {
    if (answer.answer === "look") {
      this.#looks.get(answer.number)?.(answer);
      this.#looks.delete(answer.number);
      return;
    }
    if (answer.answer !== "frame") return;
    this.#isWaiting = false;
    this.#done = answer.actions ?? this.#done;
    this.#receive(answer.batch);
  }

  #next(): void {
    this.#frame = requestAnimationFrame((atMs) => {
      this.#next();
      if (this.#isWaiting) return;
      const passedMs = Math.min(FRAME_MS_MAX, atMs - this.#askedAtMs);
      this.#askedAtMs = atMs;
      this.#isWaiting = true;
      this.#ask({ ask: "frame", passMs: passedMs * this.#pace });
    });
  }
}
