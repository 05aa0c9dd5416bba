/** The laws of the search, and the error by which a broken one ends it. */

export const LAWS = {
  digests: "equal digests mean equal values",
  agreement: "an exchange of copies ends in equal digests",
  invented: "a node shows only values that a request wrote, and each once",
  lost: "a value stays unless a request removed it or competed with it",
  removed: "a value that a request saw and removed stays removed",
  expired: "a value stays gone after its session has expired on every node",
  logout: "a logout is final",
  own: "a node shows what its request has just written",
  storage: "packing or a restart changes neither the value nor the digest",
  idempotent: "merging a copy with itself changes nothing",
  order: "the result of merging does not depend on the order",
  parts: "a copy in parts has the effect of the whole copy",
  interrupted: "a copy whose parts are interrupted does not change what the nodes agree on",
  throws: "core neither throws nor refuses a peer's update",
} as const;

export type Law = keyof typeof LAWS;

export class Violation extends Error {
  constructor(
    readonly law: Law,
    detail: string,
  ) {
    super(detail);
  }
}
