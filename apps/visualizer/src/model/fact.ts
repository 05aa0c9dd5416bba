/** The events that every source emits, stamped with the source's own time. */
import type { Millis } from "@session-mesh/core";
import type { Happening } from "@session-mesh/sim";

export type Fact = { readonly atMs: Millis } & Told;

/** A fact without its time. */
export type Told = Happening | Forgetting;

/** A node that is down will not come back, and is shown no more. */
interface Forgetting {
  readonly type: "node-forgotten";
  readonly node: string;
}
