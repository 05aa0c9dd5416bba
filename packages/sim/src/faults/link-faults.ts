/**
 * Faults of single links: resets, half-open links and damaged frames.
 *
 * On a sealed link the transport finds the damage and closes the link. Otherwise the replica must
 * reject the frame.
 */
import type { Fault, FaultContext, InjectedFault } from "./fault.js";
import type { LinkEnd, Packet } from "../world/link-end.js";

/** The number on the wire of the message by which pushes are acknowledged. */
const ACK_CODE = 8;

/** One end of a random open link. */
function pickEnd({ cluster, network, random }: FaultContext): LinkEnd | undefined {
  const ends = cluster.runs().flatMap((run) => network.endsOf(run));
  const open = ends.filter((end) => !end.isClosing && !end.peer.isClosing);
  return open.length > 0 ? random.pick(open) : undefined;
}

const victimsOf = ({ owner, peer }: LinkEnd): string => `${owner.machine} ${peer.owner.machine}`;

/** Builds a fault that affects one link. */
function ofLink(
  name: string,
  inject: (context: FaultContext, end: LinkEnd) => Omit<InjectedFault, "targets"> | undefined,
): Fault {
  return {
    name,
    inject: (context) => {
      const end = pickEnd(context);
      const injected = end && inject(context, end);
      return end && injected && { targets: victimsOf(end), ...injected };
    },
  };
}

/** Damages the next frame from `end`. The fault counts once that frame is sent. */
function damage(
  context: FaultContext,
  end: LinkEnd,
  how: { name: string; corrupt: Damage },
): Partial<InjectedFault> {
  end.damageNext = (frame) => {
    context.happened(how.name);
    return how.corrupt(frame);
  };
  return { isCountedLater: true };
}

type Damage = (frame: Uint8Array) => Packet;

const badSeal: Damage = () => ({ kind: "broken", reason: "a frame that its seal does not fit" });

const oversized: Damage = () => ({ kind: "broken", reason: "Max payload size exceeded" });

const truncated: Damage = (frame) => ({ kind: "frame", frame: frame.slice(0, frame.length >> 1) });

/** How long to wait for an acknowledgement that the fault can drop. */
const ACK_WAIT_MS = 1_000;

/**
 * Delivers one end's frames, drops the acknowledgement, and resets the link, so that everything is
 * sent again.
 */
function resetUnheard(context: FaultContext, end: LinkEnd): Partial<InjectedFault> {
  const { network, simulator } = context;
  network.stall(end.peer, true);
  const untilMs = simulator.nowMs + ACK_WAIT_MS;
  const wait = (): void => {
    const isOver = !context.isRunning() || end.isClosing || end.peer.isClosing;
    const isAcked = end.peer.frames.some((frame) => frame[1] === ACK_CODE);
    if (isOver || simulator.nowMs > untilMs) network.stall(end.peer, false);
    else if (!isAcked) simulator.after(5, wait);
    else {
      network.flush(end);
      context.happened("unheard-reset");
      for (const each of [end, end.peer]) network.breakOff(each, "connection reset");
    }
  };
  simulator.after(5, wait);
  return { isCountedLater: true };
}

/** Resets all links of a cluster, several times in a row. */
function storm(context: FaultContext): InjectedFault | undefined {
  const { cluster, network, random, simulator } = context;
  const waves = random.range(2, 7);
  let resets = 0;
  const wave = (left: number): void => {
    if (!context.isRunning() || left === 0) return;
    const { names } = cluster;
    for (const a of names) for (const b of names) if (a < b) resets += network.reset(a, b);
    if (left === 1 && resets >= names.length) context.happened("reconnect-storm");
    simulator.after(random.range(20, 600), () => wave(left - 1));
  };
  wave(waves);
  return { targets: `all, ${waves} times`, isCountedLater: true };
}

export const LINK_FAULTS: readonly Fault[] = [
  ofLink("reset", ({ network }, { owner, peer }) =>
    network.reset(owner.machine, peer.owner.machine) > 0 ? {} : undefined,
  ),
  ofLink("unheard-reset", resetUnheard),
  { name: "reconnect-storm", inject: storm },
  ofLink("half-open", ({ network }, end) => {
    network.breakOff(end, "timed out");
    return {};
  }),
  ofLink("stall", ({ network }, end) => {
    for (const each of [end, end.peer]) network.stall(each, true);
    return { undo: () => [end, end.peer].forEach((each) => network.stall(each, false)) };
  }),
  ofLink("corruption", (context, end) =>
    context.bounds.isSealed
      ? damage(context, end, { name: "corruption", corrupt: badSeal })
      : undefined,
  ),
  ofLink("truncation", (context, end) => {
    const corrupt = context.bounds.isSealed ? badSeal : truncated;
    return damage(context, end, { name: "truncation", corrupt });
  }),
  ofLink("oversize", (context, end) =>
    damage(context, end, { name: "oversize", corrupt: oversized }),
  ),
];
