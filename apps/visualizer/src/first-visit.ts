/** The default scene: one session, and a few users whose requests go to random nodes. */
import type { DatedAction } from "./simulation/plan.js";

/** What a visitor can try on this scene, one at a time, with the title of its tab. */
export const IDEAS = {
  crash: "A server crashes",
  deploy: "A deploy",
  cut: "The network fails",
} as const;

/** Its name in a URL. */
export type Idea = keyof typeof IDEAS;

/** When the visitor arrives, in virtual time. */
export const VISIT_AT_MS = 3_000;

/** The session that the scene follows. */
export const FIRST_SESSION = "ada";

export const FIRST_VISIT: readonly DatedAction[] = [
  {
    atMs: 2_000,
    action: { do: "write", node: "n1", session: "ada", patch: { user: "Ada", city: "Paris" } },
  },
  { atMs: 2_200, action: { do: "push", node: "n2", session: "ada", list: "cart", item: "coffee" } },
  { atMs: 2_400, action: { do: "users", count: 8 } },
];
