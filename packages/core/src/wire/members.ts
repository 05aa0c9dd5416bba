/** Encodes and decodes members and the cluster's history, for messages and the disk. */
import type { MemberState } from "../events.js";
import type { ClusterHistory, MemberInfo } from "../messages.js";
import {
  Malformed,
  readArray,
  readCount,
  readNode,
  readText,
  readTime,
  readWriter,
  type Wire,
  withoutTrailingNulls,
} from "./fields.js";

/** The order in which member states are numbered on the wire. */
const MEMBER_STATES: readonly MemberState[] = ["alive", "suspect", "down", "left", "gone"];

export function historyToWire(history: ClusterHistory): Wire {
  const { horizonMs, deletionHorizonMs, beganAtMs, contacts, vanished } = history;
  return [
    horizonMs,
    deletionHorizonMs,
    beganAtMs,
    contacts.map(({ writer, atMs }) => [writer, atMs]),
    vanished.map(({ node, address, sinceMs, goneAtMs, hasLeft }) =>
      withoutTrailingNulls([node, address, sinceMs, goneAtMs, hasLeft || null]),
    ),
  ];
}

export function memberToWire(member: MemberInfo): Wire {
  const state = MEMBER_STATES.indexOf(member.state);
  const { node, incarnation, draining, writer, address } = member;
  return [node, incarnation, state, draining, writer, address];
}

export function readHistory(value: unknown): ClusterHistory {
  const [horizon, deletionHorizon, beganAt, contacts, vanished] = readArray(value, "history");
  return {
    horizonMs: readTime(horizon, "horizonMs"),
    deletionHorizonMs: readTime(deletionHorizon, "deletionHorizonMs"),
    beganAtMs: readTime(beganAt, "beganAtMs"),
    contacts: readArray(contacts, "contacts").map((contact) => {
      const [writer, at] = readArray(contact, "contact");
      return { writer: readWriter(writer), atMs: readTime(at, "atMs") };
    }),
    vanished: readArray(vanished, "vanished").map((member) => {
      const [node, address, since, goneAt, hasLeft] = readArray(member, "vanished member");
      return {
        node: readNode(node),
        address: readText(address, "address"),
        sinceMs: readTime(since, "sinceMs"),
        goneAtMs: readTime(goneAt, "goneAtMs"),
        ...(hasLeft === true && { hasLeft }),
      };
    }),
  };
}

export function readMemberInfo(value: unknown): MemberInfo {
  const w = readArray(value, "member");
  const state = MEMBER_STATES[readCount(w[2], "state")];
  if (!state) throw new Malformed("unknown member state");
  return {
    node: readNode(w[0]),
    incarnation: readCount(w[1], "incarnation"),
    state,
    draining: w[3] === true,
    writer: readWriter(w[4]),
    address: readText(w[5], "address"),
  };
}
