/** The bounds of the Redis port, with their defaults. */

/** Credentials and limits. */
export interface RedisSettings {
  /** The user that AUTH must name. @default "default" */
  readonly user: string;
  /** The password for AUTH. If it is not set, every client is let in. */
  readonly password?: string;
  /** Other accepted spellings of the password, such as with its quotes or its line end. */
  readonly otherPasswords?: readonly string[];
  /** How many namespaces SELECT knows. @default 16 */
  readonly databasesMax: number;
  /** The most open connections. A further client gets an error and is closed. @default 10_000 */
  readonly clientsMax: number;
  /** The longest value. A client that sends a longer one is disconnected. @default 16 MiB */
  readonly bulkBytesMax: number;
  /**
   * The most arguments of one command. A client that sends more is disconnected.
   * @default 1_048_576
   */
  readonly argumentsMax: number;
  /** A command with more keys (DEL, MGET, MSET) is refused. @default 1_048_576 */
  readonly keysMax: number;
  /** A command with more fields (HSET, HDEL) is refused. @default 1_048_576 */
  readonly fieldsMax: number;
  /** The most commands, and the most keys, of one transaction. @default 20_000 */
  readonly transactionMax: number;
  /**
   * A script is stopped after this much processor time. Its commands do not count.
   * @default 5_000
   */
  readonly scriptDeadlineMs: number;
  /** While a client has this much of unread replies, its input is not read. @default 1 MiB */
  readonly replyBacklogBytesMax: number;
  /** While a connection has this many pending replies, its next command waits. @default 1_024 */
  readonly repliesWaitingMax: number;
  /** If all connections together buffer more than this, the largest is closed. @default 256 MiB */
  readonly clientsBytesMax: number;
  /** How long a new connection may take to send AUTH, if a password is set. @default 5_000 */
  readonly handshakeDeadlineMs: number;
  /** How long a client may take from the first byte of a command to the last. @default 5_000 */
  readonly frameDeadlineMs: number;
}

const MEBIBYTE = 1024 * 1024;

/** The default of each setting. */
export const DEFAULT_REDIS_SETTINGS: RedisSettings = {
  user: "default",
  databasesMax: 16,
  clientsMax: 10_000,
  bulkBytesMax: 16 * MEBIBYTE,
  argumentsMax: 1_048_576,
  keysMax: 1_048_576,
  fieldsMax: 1_048_576,
  transactionMax: 20_000,
  scriptDeadlineMs: 5_000,
  replyBacklogBytesMax: MEBIBYTE,
  repliesWaitingMax: 1_024,
  clientsBytesMax: 256 * MEBIBYTE,
  handshakeDeadlineMs: 5_000,
  frameDeadlineMs: 5_000,
};
