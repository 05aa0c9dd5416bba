/**
 * The attributes in which one application may have lost changes. They outlast its Tomcat's
 * restart, because a slow request overlaps just before its Tomcat stops.
 */
import type { Millis } from "session-mesh";
import type { Overlap } from "session-mesh/internal";

const KEPT_MS: Millis = 3_600_000;
const NAMES_MAX = 8;

export class RecentOverlaps {
  #latest: readonly { readonly name: string; readonly atMs: Millis }[] = [];

  hear(overlaps: readonly Overlap[]): void {
    const nowMs = performance.now();
    const told = overlaps.map(({ name, agoMs }) => ({ name, atMs: nowMs - agoMs }));
    this.#latest = [...told, ...this.#latest]
      .sort((a, b) => b.atMs - a.atMs)
      .filter(({ name }, at, all) => all.findIndex((each) => each.name === name) === at)
      .slice(0, NAMES_MAX);
  }

  /** The latest first. */
  list(): Overlap[] {
    return this.#latest
      .map(({ name, atMs }) => ({ name, agoMs: Math.round(performance.now() - atMs) }))
      .filter(({ agoMs }) => agoMs < KEPT_MS);
  }
}
