/**
 * Three concurrent writes, whose six messages are delivered in any order, twice, or never.
 *
 * A move is `d` (deliver) or `x` (drop) with the numbers of the sender and the receiver, such as
 * `d12`, or `r` to let the nodes run. Moves that are not possible are skipped.
 */
import { DEFAULT_LIMITS } from "@session-mesh/core";
import { arrowOf, repairsSince, secondsText, sentSince } from "./arrows.js";
import { areEqual, clockText, type Copy, type Entry, entryOf, ifEqual, textOf } from "./copy.js";
import type { Exercise, Letter, Orders, Row, Slide } from "./slide.js";
import { type Held, NODES, Trio } from "./trio.js";

export const REPAIR_MOVE = "r";

export function moveOf(
  verb: "deliver" | "drop",
  { from, to }: Pick<Letter, "from" | "to">,
): string {
  return `${verb === "deliver" ? "d" : "x"}${from.slice(1)}${to.slice(1)}`;
}

/** In the order of their clocks. */
const CITIES = { n1: "Rome", n3: "Lima", n2: "Oslo" };

class Attempt {
  readonly trio = new Trio("exercise", { user: "Ada" });
  readonly moves: string[] = [];
  readonly letters: (Held & { state: Letter["state"] })[] = [];
  /** The cities that each node has got, beginning with its own. */
  readonly arrivals = new Map<string, { entry: Entry; isTaken: boolean }[]>();
  /** For each repeated delivery, whether it changed the copy. */
  readonly repeats: boolean[] = [];
  repair: { readonly rows: Row[]; readonly tookMs: number } | undefined;
  /** What the latest move did. */
  latest = "";

  constructor() {
    for (const [node, city] of Object.entries(CITIES)) {
      this.trio.set(node, { city }).count(node, "views", 1);
      const held = this.trio.hold(node);
      this.letters.push(...held.map((each) => ({ ...each, state: "waiting" as const })));
      this.arrivals.set(node, [{ entry: entryOf(this.trio.copyOn(node), "city"), isTaken: true }]);
      this.trio.run(499);
    }
  }

  count(state: Letter["state"]): number {
    return this.letters.filter((letter) => letter.state === state).length;
  }

  isWaiting(entry: Entry, node: string): boolean {
    return this.letters.some(
      ({ to, state, entries }) => to === node && state === "waiting" && entries.includes(entry),
    );
  }

  get needsRepair(): boolean {
    return !this.repair && this.count("waiting") === 0 && !areEqual(this.trio.copies());
  }

  play(move: string): void {
    if (this.repair) return;
    const delivered = this.letters.find((letter) => moveOf("deliver", letter) === move);
    const dropped = this.letters.find((letter) => moveOf("drop", letter) === move);
    if (delivered?.state === "waiting") {
      delivered.state = "delivered";
      this.latest = this.#deliver(delivered);
    } else if (delivered?.state === "delivered") {
      delivered.state = "repeated";
      this.latest = this.#repeat(delivered);
    } else if (dropped?.state === "waiting") {
      dropped.state = "dropped";
      this.latest = `The message from ${dropped.from} is gone, and ${dropped.to} does not know that it existed.`;
    } else if (move === REPAIR_MOVE && this.needsRepair) this.#letRun();
    else return;
    this.moves.push(move);
  }

  #deliver({ to, entries, deliver }: Held): string {
    const before = entryOf(this.trio.copyOn(to), "city");
    const entry = entries.find(({ field }) => field === "city") as Entry;
    deliver();
    const isTaken = entryOf(this.trio.copyOn(to), "city").id === entry.id;
    this.arrivals.get(to)?.push({ entry, isTaken });
    const [kept, other] = isTaken ? [entry, before] : [before, entry];
    const did = isTaken ? `replaces ${other.value} with` : `ignores ${other.value} and keeps`;
    return `${to} ${did} ${kept.value}, because ${clockText(kept.clock)} is higher than ${clockText(other.clock)}.`;
  }

  #repeat({ to, deliver }: Held): string {
    const before = this.trio.copyOn(to);
    deliver();
    const after = this.trio.copyOn(to);
    const isSame = areEqual([before, after]);
    this.repeats.push(!isSame);
    return isSame
      ? `${to} recognizes the entries that it already has, so it still counts ${textOf(after.value["views"])} views.`
      : `The repeated message changed the copy on ${to}, which is a defect.`;
  }

  #letRun(): void {
    const [at, fromMs] = [this.trio.log.length, this.trio.nowMs];
    const tookMs = this.trio.untilEqual().nowMs - fromMs;
    this.repair = { rows: repairsSince(this.trio, at).map(arrowOf), tookMs };
    this.latest = `Within ${secondsText(tookMs)}, the nodes found different checksums, and exchanged whole copies.`;
  }
}

function attempt(moves: readonly string[]): Attempt {
  const played = new Attempt();
  for (const move of moves) played.play(move);
  return played;
}

export function exercise(moves: string): Slide {
  const played = attempt(moves.split("."));
  const copies = played.trio.copies();
  const figure: Exercise = {
    kind: "exercise",
    moves: played.moves,
    letters: played.letters,
    needsRepair: played.needsRepair,
    repair: played.repair?.rows,
    copies: copies.map((copy) => ({
      ...copy,
      entries: copy.entries.filter(({ field }) => field !== "user"),
      // The waiting messages show the rest.
      lacks: copy.lacks.filter((entry) => !played.isWaiting(entry, copy.node)),
    })),
    findings: findingsOf(played, copies),
  };
  const says =
    played.moves.length === 0
      ? "Each node has set the city and counted one view, and you are the network. Try to make the copies end up different: deliver the messages in any order, deliver one twice, or drop one."
      : `${played.latest} ${standingOf(played, copies)}`;
  return { says, figure };
}

function standingOf(played: Attempt, copies: readonly Copy[]): string {
  const waiting = played.count("waiting");
  if (waiting > 0)
    return waiting === 1 ? "One message still waits." : `${waiting} messages still wait.`;
  if (played.needsRepair) return "No message is left and the copies differ, so let the nodes run.";
  const { city, views } = copies[0]?.value ?? {};
  return ifEqual(
    copies,
    `*All three copies are equal*: ${textOf(city)}, and ${textOf(views)} views.`,
  );
}

function findingsOf(played: Attempt, copies: readonly Copy[]): Exercise["findings"] {
  const { repeats, repair, arrivals } = played;
  const isOver = played.count("waiting") === 0 && areEqual(copies);
  // A node that missed a message owes its result to the repair, and says nothing about order.
  const complete = [...arrivals.values()].filter((all) => all.length === NODES.length);
  const orders = new Set(complete.map((all) => all.map(({ entry }) => entry.id).join()));
  const dropped = played.count("dropped");
  const messages = (count: number): string => (count === 1 ? "1 message" : `${count} messages`);
  const order = `${orders.size} orders gave one result: merging is *commutative*.`;
  const twice = `${messages(repeats.length)} came twice and changed nothing: merging is *idempotent*.`;
  const lost = `${messages(dropped)} never came: comparing checksums repaired that in ${secondsText(repair?.tookMs ?? 0)}. That is called *anti-entropy*.`;
  return [
    { attempt: "Any order", result: isOver && orders.size > 1 ? order : undefined },
    { attempt: "Twice", result: repeats.length > 0 && !repeats.includes(true) ? twice : undefined },
    { attempt: "Dropped", result: isOver && repair ? lost : undefined },
  ];
}

/** A node's own write comes first, so three nodes in two runs see all six orders. */
export function everyOrder(): Slide {
  const all = NODES.flatMap((to) =>
    NODES.filter((from) => from !== to).map((from) => moveOf("deliver", { from, to })),
  );
  const runs = [attempt(all), attempt(all.toReversed())];
  const orders: Orders["orders"] = NODES.flatMap((node) =>
    runs.map(({ arrivals, trio }) => ({
      node,
      arrivals: arrivals.get(node) ?? [],
      result: entryOf(trio.copyOn(node), "city"),
    })),
  );
  const results = [...new Set(orders.map(({ result }) => result.value))].join(" or ");
  return {
    says: `Keeping the higher clock means taking a *maximum*, and a maximum is the same in any order, even with repeats. These are all ${orders.length} orders in which the three cities can arrive, and each ends with ${results}.`,
    figure: { kind: "orders", orders },
  };
}

export function lostMessage(): Slide {
  const trio = new Trio("repair", { user: "Ada" });
  const [at, fromMs] = [trio.log.length, trio.nowMs];
  const [lost, delivered] = trio.set("n1", { city: "Rome" }).hold("n1");
  delivered?.deliver();
  const pushes = sentSince(trio, at, "push").map((sent) => ({
    ...arrowOf(sent),
    isLost: sent.to === lost?.to,
  }));
  const notes = trio
    .copies()
    .map(({ node, checksum }) => [node, `checksum ${checksum.slice(0, 4)}`]);
  const copies = trio.untilEqual().copies();
  const repairs = repairsSince(trio, at);
  const donor = repairs.find(({ to, message }) => to === lost?.to && message.type === "sync")?.from;
  const rows = [...pushes, { notes: Object.fromEntries(notes) }, ...repairs.map(arrowOf)];
  return {
    says: `About every ${secondsText(DEFAULT_LIMITS.auditIntervalMs)}, each node compares a *checksum* of its data with another node, and if they differ, the two merge their whole copies. ${ifEqual(copies, `This is *anti-entropy*: ${lost?.to} never got the message from ${lost?.from}, but got ${entryOf(copies[1], "city").value} from ${donor} after ${secondsText(trio.nowMs - fromMs)}.`)}`,
    figure: { kind: "exchange", rows, copies },
  };
}
