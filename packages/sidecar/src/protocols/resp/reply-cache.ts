/**
 * Encoded replies to reads, by the bytes of their command. Most requests read a session that has
 * not changed since the last time. The cache takes about 45 MB at most.
 */
import type { Millis } from "session-mesh";
import { RecentMap } from "session-mesh/internal";
import { cacheSize } from "../../runtime/cache-sizes.js";
import type { Keyspace } from "../../keyspace/keyspace.js";
import type { CommandContext } from "./command.js";
import { ReplyEncoder } from "./reply-encoder.js";
import type { Outcome, Protocol } from "../reply.js";

const REPLIES_MAX = cacheSize(32_768);
const REPLY_BYTES_MAX = 1_024;

interface CachedReply {
  readonly commandName: string;
  readonly db: number;
  readonly protocol: Protocol;
  /** The encoded reply, as latin1. */
  readonly text: string;
  /** A clock that is set back can bring an expired key back, so the reply has a start too. */
  readonly fromMs: Millis;
  readonly untilMs: Millis;
  /** The change counters of the key's two sessions, and their sum when it was read. */
  readonly newer: number;
  readonly older: number;
  readonly changeCount: number;
}

export class ReplyCache {
  readonly #keyspace: Keyspace;
  readonly #encoder = new ReplyEncoder();
  readonly #replies = new RecentMap<string, CachedReply>(REPLIES_MAX);

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  find(frame: string, { db, protocol }: CommandContext): CachedReply | undefined {
    const cached = this.#replies.get(frame);
    if (cached?.db !== db || cached.protocol !== protocol) return undefined;
    const { changes } = this.#keyspace.mesh.records;
    // Counters only grow, so an equal sum means that neither has moved.
    const isUnchanged = changes.at(cached.newer) + changes.at(cached.older) === cached.changeCount;
    const nowMs = this.#keyspace.nowMs();
    const isValid = isUnchanged && nowMs >= cached.fromMs && nowMs < cached.untilMs;
    // A node that is behind has not counted the changes that it missed.
    return isValid && !this.#keyspace.isBehind ? cached : undefined;
  }

  /** Caches the reply of the command that has just run, if it was answered at once. */
  keep(
    frame: string,
    { db, protocol }: CommandContext,
    { commandName, outcome }: { readonly commandName: string; readonly outcome: Outcome },
  ): void {
    if (outcome instanceof Promise || outcome.kind === "deferred" || outcome.kind === "error")
      return;
    const validity = this.#keyspace.lastValidity;
    if (!validity) return;
    this.#encoder.write(outcome, protocol);
    const [bytes, more] = this.#encoder.take();
    if (!bytes || more || bytes.length > REPLY_BYTES_MAX) return;
    const { changes } = this.#keyspace.mesh.records;
    const { sessions, fromMs, untilMs } = validity;
    const newer = changes.counterOf(sessions[0]);
    const older = changes.counterOf(sessions[1]);
    const changeCount = changes.at(newer) + changes.at(older);
    const text = bytes.toString("latin1");
    this.#replies.set(frame, {
      commandName,
      db,
      protocol,
      text,
      fromMs,
      untilMs,
      newer,
      older,
      changeCount,
    });
  }
}
