/** Reconstructs a session's latest request from the nodes' events. */
import { ADAPTIVE_DEADLINE_MS_MAX, type Millis } from "@session-mesh/core";
import type { Fact } from "./fact.js";
import type { SessionViewModel } from "./view-model.js";

/** A write reaches the nodes that it can reach within this time. */
export const SETTLED_MS: Millis = 1_000;

/** Every request is answered within this time of its write, even on a slow network. */
export const ANSWERED_MS: Millis = ADAPTIVE_DEADLINE_MS_MAX + SETTLED_MS;

/** One request that changed a session. */
export interface Request {
  readonly atMs: Millis;
  readonly server: string;
  /** The server of the request before, if that was another. */
  readonly formerServer: string | undefined;
  /** The other servers that received the change, in that order. */
  readonly copiedTo: readonly string[];
  /** Undefined while the response waits. */
  readonly answer: { readonly waitedMs: Millis; readonly isConfirmed: boolean } | undefined;
}

type Trail = (count: number, isWanted: (fact: Fact) => boolean) => readonly Fact[];

/** A write reaches at most this many other nodes, and is answered once. */
const FACTS_MAX = 32;

/** `trail` returns the latest wanted facts, oldest first. */
export function requestOf({ id, writes }: SessionViewModel, trail: Trail): Request | undefined {
  const [write, former] = [writes.at(-1), writes.at(-2)];
  if (!write) return undefined;
  const { atMs, node: server } = write;
  const events = trail(FACTS_MAX, (fact) => {
    if (fact.type !== "event" || fact.atMs < atMs || fact.atMs > atMs + ANSWERED_MS) return false;
    const { event } = fact;
    if (event.type === "session-integrated") {
      return event.session === id && fact.atMs <= atMs + SETTLED_MS;
    }
    // The event names no session, but its wait began with this write.
    return (
      event.type === "acks-settled" &&
      fact.node === server &&
      Math.abs(fact.atMs - event.waitedMs - atMs) < 1
    );
  }).flatMap((fact) => (fact.type === "event" ? fact : []));
  const [answer] = events.flatMap(({ event }) =>
    event.type === "acks-settled" ? { waitedMs: event.waitedMs, isConfirmed: event.got > 0 } : [],
  );
  return {
    atMs,
    server,
    formerServer: former?.node === server ? undefined : former?.node,
    copiedTo: events.flatMap(({ node }) => (node === server ? [] : node)),
    answer,
  };
}
