/**
 * A run that is over, from a file or from the suite: told at once, so that one can go anywhere in it.
 */
import type { Millis } from "@session-mesh/core";
import type { Recording } from "./recording.js";
import type { Source } from "./source.js";
import { suiteAddress } from "./suite-address.js";

/** So long before the broken promise one begins to watch, unless told otherwise. */
const LEAD_IN_MS: Millis = 3_000;

/** Shows a run from `atMs` on; by default from shortly before its violation, or its beginning. */
export function replay({ facts, run }: Recording, atMs?: Millis): Source {
  const violation = facts.findLast(({ type }) => type === "violation");
  const showFromMs = atMs ?? Math.max(0, (violation?.atMs ?? 0) - LEAD_IN_MS);
  return {
    kind: "replay",
    actions: new Set(),
    start: (hear) => hear({ nowMs: facts.at(-1)?.atMs ?? 0, facts, showFromMs }),
    act: () => undefined,
    setPace: () => undefined,
    // A recording holds fingerprints, not values.
    look: () => Promise.resolve([]),
    address: (shownAtMs) => run && suiteAddress({ ...run, atMs: shownAtMs }),
    stop: () => undefined,
  };
}
