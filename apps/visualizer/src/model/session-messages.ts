/**
 * Tells from the nodes' events which messages concerned a session. Every source has these events,
 * and none reveals the content of a frame.
 */
import type { EventBody, Millis } from "@session-mesh/core";
import type { LinkViewModel, MessageViewModel } from "./view-model.js";

/** The most messages that a link remembers. */
const MESSAGES_MAX = 64;

/** A request for missed changes belongs to the messages that follow within this time. */
const ANSWER_MS: Millis = 1_000;

/** The codes of `ack` and `synced` on the wire. */
const CONFIRMATION_CODES = [8, 14];

export const CONFIRMED = "confirmed";

const LABELS = {
  push: "change",
  "catch-up": "missed changes",
  audit: "repair",
  pull: "fetched copy",
  join: "first copy",
};

type Messages = readonly MessageViewModel[];

/** The message from a peer that made a node emit this event, if there was one. */
export function causeOf(
  event: EventBody,
): (Pick<MessageViewModel, "label" | "session"> & { readonly peer: string }) | undefined {
  switch (event.type) {
    case "session-integrated":
      return { peer: event.origin, session: event.session, label: LABELS[event.path] };
    case "session-destroyed":
      return event.origin && { peer: event.origin, session: event.session, label: "logout" };
    case "catch-up-started":
      return { peer: event.peer, session: undefined, label: "what did I miss?" };
    default:
      return undefined;
  }
}

/** Adds a message. A session's changes that arrive together are one message. */
export function withMessage(messages: Messages, added: MessageViewModel): Messages {
  const isRepeat = messages.some(
    ({ atMs, isFromA, session, label }) =>
      atMs === added.atMs &&
      isFromA === added.isFromA &&
      session === added.session &&
      label === added.label,
  );
  return isRepeat ? messages : [...messages.slice(1 - MESSAGES_MAX), added];
}

/** If a frame is a confirmation, adds it for the sessions that have just arrived at its sender. */
export function withConfirmation(
  messages: Messages,
  { atMs, isFromA, code }: { atMs: Millis; isFromA: boolean; code: number },
): Messages {
  if (!CONFIRMATION_CODES.includes(code)) return messages;
  return messages
    .filter((each) => each.atMs === atMs && each.isFromA !== isFromA)
    .filter(({ session, label }) => session !== undefined && label !== CONFIRMED)
    .reduce(
      (all, { session }) => withMessage(all, { atMs, isFromA, session, label: CONFIRMED }),
      messages,
    );
}

/** The messages on a link that concern a session. */
export function messagesAbout({ messages }: LinkViewModel, id: string): MessageViewModel[] {
  const isAnswered = (request: MessageViewModel): boolean =>
    messages.some(
      ({ session, label, isFromA, atMs }) =>
        session === id &&
        label !== CONFIRMED &&
        isFromA !== request.isFromA &&
        atMs >= request.atMs &&
        atMs < request.atMs + ANSWER_MS,
    );
  return messages.filter((each) =>
    each.session === undefined ? isAnswered(each) : each.session === id,
  );
}
