/**
 * A finished run, from a file or the suite. All facts are emitted at once, so the visitor can seek.
 */
import type { Millis } from "@session-mesh/core";
import type { Recording } from "./recording.js";
import type { Source } from "./source.js";
import { suiteAddress } from "./suite-address.js";

/** By default, playback starts this long before the violation. */
const LEAD_IN_MS: Millis = 3_000;

/** Shows a run from `atMs` on; by default from shortly before its violation, or its beginning. */
export function replay({ facts, run }: Recording, atMs?: Millis): Source {
  const violation = facts.findLast(({ type }) => type === "violation");
  const showFromMs = atMs ?? Math.max(0, (violation?.atMs ?? 0) - LEAD_IN_MS);
  return {
    kind: "replay",
    actions: new Set(),
    start: (receive) => receive({ nowMs: facts.at(-1)?.atMs ?? 0, facts, showFromMs }),
    act: () => undefined,
    setPace: () => undefined,
    // A recording holds fingerprints, not values.
    look: () => Promise.resolve([]),
    address: (shownAtMs) => run && suiteAddress({ ...run, atMs: shownAtMs }),
    stop: () => undefined,
  };
}
