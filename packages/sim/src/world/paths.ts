/**
 * The paths between machines: which are cut, in one direction each, and which are slow.
 *
 * A path that several faults cut stays cut until all of them are over.
 */
import type { Millis, Prng } from "@session-mesh/core";

/** How fast frames travel. */
export interface PathSpeed {
  readonly latencyMs: Millis;
  /** Up to this much is added to each frame. */
  readonly jitterMs: Millis;
  readonly bytesPerMs: number;
  /** How likely a frame is lost on the way, so that it is sent again and comes late. @default 0 */
  readonly lossRate?: number;
}

/** The delay before a lost packet is sent again. It doubles with each further loss. */
const RESEND_MS: Millis = 200;
const RESENDS_MAX = 6;

/** The delay of a frame whose lost packets are sent again, as on TCP. */
export function resendingMs({ lossRate = 0 }: PathSpeed, random: Prng): Millis {
  let delayMs = 0;
  if (lossRate === 0) return delayMs;
  for (let i = 0; i < RESENDS_MAX && random.chance(lossRate); i++) delayMs += RESEND_MS * 2 ** i;
  return delayMs;
}

export class Paths {
  readonly #cuts = new Map<string, number>();
  readonly #speeds = new Map<string, PathSpeed[]>();

  cut(from: string, to: string): void {
    const path = keyOf(from, to);
    this.#cuts.set(path, (this.#cuts.get(path) ?? 0) + 1);
  }

  /** Undoes one cut of a path. */
  heal(from: string, to: string): void {
    const path = keyOf(from, to);
    const cuts = this.#cuts.get(path) ?? 0;
    if (cuts > 1) this.#cuts.set(path, cuts - 1);
    else this.#cuts.delete(path);
  }

  healAll(): void {
    this.#cuts.clear();
    this.#speeds.clear();
  }

  get isAnyCut(): boolean {
    return this.#cuts.size > 0;
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(keyOf(from, to));
  }

  /** Gives a path a speed of its own until the returned function is called. */
  setSpeed(from: string, to: string, speed: PathSpeed): () => void {
    const path = keyOf(from, to);
    this.#speeds.set(path, [...(this.#speeds.get(path) ?? []), speed]);
    return () => {
      const left = (this.#speeds.get(path) ?? []).filter((each) => each !== speed);
      if (left.length > 0) this.#speeds.set(path, left);
      else this.#speeds.delete(path);
    };
  }

  /** The speed of a path, where it has one of its own: the latest it was given. */
  speedOf(from: string, to: string): PathSpeed | undefined {
    return this.#speeds.size > 0 ? this.#speeds.get(keyOf(from, to))?.at(-1) : undefined;
  }
}

const keyOf = (from: string, to: string): string => `${from}>${to}`;
