/** The bounds of the Redis front door, with their defaults. */

/** Credentials and limits. */
export interface RedisSettings {
  /** The user that AUTH must name. @default "default" */
  readonly user: string;
  /** What AUTH must say; without, everyone is let in. */
  readonly password?: string;
  /** The same password as it was written, with its quotes or its line end. */
  readonly otherPasswords?: readonly string[];
  /** How many namespaces SELECT knows. @default 16 */
  readonly databasesMax: number;
  /** Connections at once; a further one is told so and closed. @default 10_000 */
  readonly clientsMax: number;
  /** The longest value a client may send; beyond, the connection is closed. @default 16 MiB */
  readonly bulkBytesMax: number;
  /** The most arguments of one command; beyond, the connection is closed. @default 1_048_576 */
  readonly argumentsMax: number;
  /** The most keys of one command (DEL, MGET, MSET); beyond, it is refused. @default 1_048_576 */
  readonly keysMax: number;
  /** The most fields of one command (HSET, HDEL); beyond, it is refused. @default 1_048_576 */
  readonly fieldsMax: number;
  /** The most commands, and the most keys, of one transaction. @default 20_000 */
  readonly transactionMax: number;
  /** A script's processor time, without that of its commands; then it is stopped. @default 5_000 */
  readonly scriptDeadlineMs: number;
  /** Replies that a client has not read; beyond, nothing more of it is read. @default 1 MiB */
  readonly replyBacklogBytesMax: number;
  /** Commands of one connection whose replies wait; beyond, no further one starts. @default 1_024 */
  readonly repliesWaitingMax: number;
  /** What all connections hold, in and out; beyond, the largest is closed. @default 256 MiB */
  readonly clientsBytesMax: number;
  /** From connecting to AUTH, where that is needed. @default 5_000 */
  readonly handshakeDeadlineMs: number;
  /** From the first byte of a command to its last. @default 5_000 */
  readonly frameDeadlineMs: number;
}

const MEBIBYTE = 1024 * 1024;

/** What holds where nothing is configured. */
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
