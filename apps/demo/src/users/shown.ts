/** The session data on a shop's page, for any framework. */

/** What the shop shows of a session. */
export interface Shown {
  /** Which process answered. */
  readonly node: string;
  readonly user: string | null;
  readonly cart: readonly string[];
  readonly likes: Readonly<Record<string, true>>;
  readonly note: string | null;
  readonly views: number;
}
