/** What the keyspace returns for a command. `R` is the reply in the protocol of the caller. */

/** Replies of every protocol say what kind they are. */
export interface AnyReply {
  readonly kind: string;
}

/** A write that was refused, or not confirmed. `text` begins with a code, such as `OOM`. */
export interface Failure {
  readonly kind: "error";
  readonly text: string;
  /** Set if a limit refused the write. */
  readonly refusal?: "bound";
}

/** A command whose effect has happened on this node, and whose reply waits for something else. */
export interface Deferred<R> {
  readonly kind: "deferred";
  readonly reply: Promise<R | Failure>;
  /** The reply if the peers confirm the write. A script continues with it. */
  readonly unconfirmed?: R | Failure;
}

/** A command that has taken effect, or has failed. */
export type Done<R> = R | Failure | Deferred<R>;

/**
 * The result of a command, which decides when the next one of its connection starts.
 *
 *   a reply    it is done
 *   Deferred   it has taken effect and its reply waits for acknowledgements; the next one starts
 *   Promise    it waits for peers before it can take effect; the next one waits too
 */
export type Outcome<R> = Done<R> | Promise<Done<R>>;
