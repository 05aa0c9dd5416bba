/** Signals reach members without a link by a neighbour, and nobody can make others send for him. */
import { beforeEach, describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "./config.js";
import type { LinkId, NodeId, WriterId } from "./ids.js";
import { createPrng } from "./prng.js";
import { Replica } from "./replica.js";
import { DIGEST_VERSION } from "./session/digests.js";
import { encodeMessage } from "./wire/codec.js";
import { type Message, SIGNAL_LENGTH_MAX } from "./wire/messages.js";
import { decodeFrame } from "./wire/validate.js";

const A = "a" as NodeId;
const B = "b" as NodeId;
const C = "c" as NodeId;
const OFFER: Message = { type: "signal", from: A, to: C, signal: "an offer" };

/** What a replica did, and the links by which it has peers: `a` by 1, `c` by 2. */
let sent: { link: LinkId; message: unknown }[];
let heard: string[];
let elapsedMs: number;
let replica: Replica;

const LINKS = new Map([
  [A, 1 as LinkId],
  [C, 2 as LinkId],
]);
const linkTo = (node: NodeId): LinkId => LINKS.get(node) as LinkId;
const from = (node: NodeId, message: Message): void =>
  replica.receive(linkTo(node), encodeMessage(message));
const signals = () => sent.filter(({ message }) => (message as Message).type === "signal");

beforeEach(() => {
  [sent, heard, elapsedMs] = [[], [], 0];
  const nothing = (): void => {};
  replica = new Replica(
    {
      ...{ cluster: "shop", node: B, writer: 7 as WriterId, address: "", seeds: [] },
      ...{ digestKey: [1, 2] as const, limits: DEFAULT_LIMITS },
    },
    {
      ...{ wallMs: () => 1_800_000_000_000, elapsedMs: () => elapsedMs, random: createPrng(1) },
      ...{ closeLink: nothing, dial: nothing, schedule: nothing, settle: nothing, emit: nothing },
      persist: nothing,
      send: (link, frame) => void sent.push({ link, message: decodeFrame(frame) }),
      signalled: (author, signal) => void heard.push(`${author}: ${signal}`),
    },
  );
  replica.start();
  for (const [node, link] of LINKS) {
    replica.linkOpened(link, { address: undefined });
    const fact = { node, incarnation: 0, state: "alive", draining: false, address: "" } as const;
    from(node, {
      ...{
        type: "hello",
        protocolMin: 1,
        protocolMax: 1,
        digestVersion: DIGEST_VERSION,
        cluster: "shop",
      },
      ...{ member: { ...fact, writer: linkTo(node) as unknown as WriterId } },
      ...{ wallMs: 1_800_000_000_000, hlc: 0 },
    } as Message);
  }
});

describe("a signal", () => {
  test("is passed on, unchanged, to the peer that it is for", () => {
    from(A, OFFER);
    expect(signals()).toEqual([{ link: linkTo(C), message: OFFER }]);
    expect(heard).toEqual([]);
  });

  test("is heard by the node that it is for, whoever passed it on", () => {
    from(C, { ...OFFER, to: B } as Message);
    expect(heard).toEqual(["a: an offer"]);
    expect(signals()).toEqual([]);
  });

  test("is passed on for its author alone, and to nobody unknown", () => {
    from(C, { ...OFFER, to: C } as Message);
    from(A, { ...OFFER, to: "nobody" as NodeId } as Message);
    expect(signals()).toEqual([]);
  });

  test("is one of 64 a second that a peer may send", () => {
    for (let i = 0; i < 100; i++) from(A, OFFER);
    expect(signals()).toHaveLength(64);
    elapsedMs += 1_000;
    from(A, OFFER);
    expect(signals()).toHaveLength(65);
  });

  test("of one's own goes to the neighbours, or not at all when it is too long", () => {
    expect(replica.signal("far" as NodeId, "hello?")).toBe(true);
    expect(
      signals()
        .map(({ link }) => link)
        .sort(),
    ).toEqual([1, 2]);
    expect(replica.signal("far" as NodeId, "x".repeat(SIGNAL_LENGTH_MAX + 1))).toBe(false);
  });
});
