/**
 * Frames that wait while a transaction uses a session that they change. Later frames of the same
 * link wait behind them, except those that keep the link alive or do not depend on their order.
 * The sender's windows for unconfirmed data bound what waits.
 */
import type { LinkId } from "@session-mesh/core";

const MAY_OVERTAKE: ReadonlySet<string> = new Set([
  "heartbeat",
  "probe",
  "probe-result",
  "ack",
  "integrated",
  "pull",
  "pulled",
  "pulls",
  "pulls-answered",
]);

export class HeldFrames {
  readonly #byLink = new Map<LinkId, Uint8Array[]>();

  get isEmpty(): boolean {
    return this.#byLink.size === 0;
  }

  /** Keeps a frame that `isBlocked` or is behind one that is. Returns whether it did. */
  keep(link: LinkId, frame: Uint8Array, type: string, isBlocked: boolean): boolean {
    const frames = this.#byLink.get(link);
    if (MAY_OVERTAKE.has(type) || (!frames && !isBlocked)) return false;
    const copy = new Uint8Array(frame);
    if (frames) frames.push(copy);
    else this.#byLink.set(link, [copy]);
    return true;
  }

  take(link: LinkId): Uint8Array[] {
    const frames = this.#byLink.get(link) ?? [];
    this.#byLink.delete(link);
    return frames;
  }
}
