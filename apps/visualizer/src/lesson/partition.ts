/** The lesson's first run: a write, a network failure, writes on both sides, and the heal. */
import { arrowOf, secondsText, sentSince } from "./arrows.js";
import { type Copy, entryOf, entryText, ifEqual } from "./copy.js";
import type { Notes, Slide } from "./slide.js";
import { NODES, type Opinion, type Sent, Trio } from "./trio.js";

export interface Partition {
  readonly slides: Readonly<
    Record<"copies" | "entry" | "push" | "gossip" | "apart" | "compare" | "catch-up", Slide>
  >;
  /** The copies just before the heal, and after it. */
  readonly apart: readonly Copy[];
  readonly merged: readonly Copy[];
}

export function playPartition(): Partition {
  const trio = new Trio("partition", { user: "Ada", cart: ["coffee"] });
  const before = { copies: start(trio), entry: write(trio), push: push(trio), gossip: fail(trio) };
  const apart = writeApart(trio);
  const copies = trio.copies();
  return { slides: { ...before, apart, ...heal(trio) }, apart: copies, merged: trio.copies() };
}

function start(trio: Trio): Slide {
  return {
    says: "Three servers, or *nodes*, each hold a copy of Ada's session, and each may change it without asking the others. The copies still end up equal, because the session is a *CRDT*: a conflict-free replicated data type.",
    figure: {
      kind: "exchange",
      rows: [],
      copies: trio.copies(),
      key: "A value has the colour of the node that wrote it. A checksum is a fingerprint of which writes a copy has received.",
    },
  };
}

function write(trio: Trio): Slide {
  const copies = trio.set("n1", { city: "Paris" }).copies();
  const explained = entryOf(copies[0], "city");
  return {
    says: `Ada sets her city to ${explained.value}, and ${explained.writer} handles the request. It stores the write as an *entry*: the field and its value, with the *writer* and the time on the writer's *clock*.`,
    figure: { kind: "exchange", rows: [], copies, explained },
  };
}

function push(trio: Trio): Slide {
  const at = trio.log.length;
  const copies = trio.run(1_000).copies();
  const sent = sentSince(trio, at, "push", "ack");
  const confirmed = sent.filter(({ message }) => message.type === "ack").map(({ from }) => from);
  return {
    says: `n1 numbers each *change* that it makes, and sends only the new entry, in ${sent[0]?.bytes} bytes, and not the whole session. ${ifEqual(copies, `${confirmed.join(" and ")} add the entry to their copies and confirm the number.`)}`,
    figure: {
      kind: "exchange",
      rows: sent.map(arrowOf),
      copies,
      key: "Time runs downwards. Routine messages are left out.",
    },
  };
}

function fail(trio: Trio): Slide {
  const [at, cutAtMs] = [trio.log.length, trio.nowMs];
  trio.cut().run(7_000);
  const opinions = trio.log.slice(at).filter((each): each is Opinion => "state" in each);
  const delayOf = (state: Opinion["state"]): string =>
    secondsText((opinions.find((each) => each.state === state)?.atMs ?? Number.NaN) - cutAtMs);
  const notesOf = (state: Opinion["state"]): Notes => {
    const notes = opinions.map(({ node }) => {
      const members = opinions.filter((each) => each.node === node && each.state === state);
      return [node, `${members.map(({ member }) => member).join(", ")}: ${state}`];
    });
    return { notes: Object.fromEntries(notes) };
  };
  const sent = (type: Sent["message"]["type"], from: string, to: string) =>
    sentSince(trio, at, type)
      .filter((each) => each.from === from && each.to === to)
      .map(arrowOf);
  const first: typeof sent = (...which) => sent(...which).slice(0, 1);
  const rows = [
    ...first("heartbeat", "n3", "n2"),
    ...first("heartbeat", "n1", "n2"),
    notesOf("suspect"),
    ...first("probe", "n2", "n3"),
    ...first("probe-result", "n3", "n2"),
    notesOf("down"),
    ...sent("members", "n2", "n3").slice(-1),
  ];
  return {
    says: `The network cuts n1 off, so its *heartbeats* stop arriving, and after ${delayOf("suspect")} the others suspect it. No leader decides: each node asks its peers, counts the other side as down after ${delayOf("down")}, and spreads that news as *gossip*.`,
    figure: { kind: "exchange", rows, copies: trio.copies(), isCut: true },
  };
}

function writeApart(trio: Trio): Slide {
  const writes = [
    ["n1", "theme", "dark"],
    ["n2", "size", "M"],
    ["n1", "city", "Rome"],
    ["n2", "city", "Oslo"],
  ] as const;
  const rows = writes.flatMap(([node, field, value]) => {
    const at = trio.log.length;
    const entry = entryOf(trio.set(node, { [field]: value }).copyOn(node), field);
    const pushes = sentSince(trio.run(1_000), at, "push").map(arrowOf);
    return [{ notes: { [node]: `writes ${entryText(entry)}` } }, ...pushes];
  });
  const copies = trio.copies();
  const [here, there] = copies.map((copy) => entryOf(copy, "city").value);
  return {
    says: `Ada's requests reach both sides, and neither side waits for the other. Each copy now lacks the other side's entries, and her city is ${here} on one side and ${there} on the other.`,
    figure: { kind: "exchange", rows, copies, isCut: true },
  };
}

function changesText(count: number): string {
  return count === 1 ? "1 change" : `${count} changes`;
}

function heal(trio: Trio): Record<"compare" | "catch-up", Slide> {
  const [at, apart] = [trio.log.length, trio.copies()];
  const made = NODES.map((node) => [node, `has made ${changesText(trio.changesOf(node))}`]);
  const copies = trio.heal().untilEqual().run(100).copies();
  const resumes = sentSince(trio, at, "resume").filter(
    ({ from, to }) => from === "n1" || to === "n1",
  );
  const pushes = sentSince(trio, at, "push");
  const own = pushes.find(({ from }) => from === "n1")?.message;
  const counts =
    own?.type === "push"
      ? `n1 has made ${own.toSeqInclusive} changes, and hears that the others have only ${own.fromSeqExclusive}`
      : "n1 hears that nothing is missing";
  const count = new Set(pushes.flatMap(({ entries }) => entries)).size;
  return {
    compare: {
      says: `The network returns, and the nodes tell each other which changes they already have. ${counts}, so it knows exactly what to send.`,
      figure: {
        kind: "exchange",
        rows: [{ notes: Object.fromEntries(made) }, ...resumes.map(arrowOf)],
        copies: apart,
      },
    },
    "catch-up": {
      says: `The nodes send the ${count} missing entries, and each node merges them by itself. ${ifEqual(copies, `All three now say ${entryOf(copies[0], "city").value} without any vote, because they follow the same rules.`)}`,
      figure: { kind: "exchange", rows: pushes.map(arrowOf), copies },
    },
  };
}
