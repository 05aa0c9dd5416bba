/** One example of each merge rule, and of what no rule can do. Each is a run with a partition. */
import { atomic, type JsonValue } from "@session-mesh/core";
import { secondsText } from "./arrows.js";
import {
  clockText,
  type Copy,
  type Entry,
  entryOf,
  ifEqual,
  textOf,
  writerIdText,
} from "./copy.js";
import type { Partition } from "./partition.js";
import type { Readings, Side, Slide } from "./slide.js";
import { Trio } from "./trio.js";

/** The time between the two sides' requests. */
const APART_MS = 2_000;
const CLOCK_AHEAD_MS = 5_000;

type Run = Pick<Partition, "apart" | "merged">;

/** Cuts n1 off, lets n1 and then n2 act, and heals the network. */
function race(trio: Trio, act: (node: string, isFirst: boolean) => void): Run {
  trio.cut().run(7_000);
  act("n1", true);
  trio.run(APART_MS);
  act("n2", false);
  const apart = trio.run(1_000).copies();
  return { apart, merged: trio.heal().untilEqual().copies() };
}

/** The entry of a field that a side wrote itself. */
function ownEntry({ apart }: Run, node: string, field: string): Entry {
  const copy = apart.find((each) => each.node === node) as Copy;
  return entryOf({ ...copy, entries: copy.entries.filter(({ writer }) => writer === node) }, field);
}

function sideOf({ merged }: Run, entry: Entry, did = `${entry.writer} wrote`): Side {
  return { did, entry, hasLost: !merged[0]?.entries.some(({ id }) => id === entry.id) };
}

function only({ merged }: Run, ...fields: string[]): Copy[] {
  return merged.map((copy) => ({
    ...copy,
    entries: copy.entries.filter(({ field }) => fields.includes(field)),
  }));
}

/** Both sides' entries for one field, and which of them the merged copies show. */
function conflictIn(run: Run, field: string) {
  const [first, second] = [ownEntry(run, "n1", field), ownEntry(run, "n2", field)];
  const winner = entryOf(run.merged[0], field);
  const loser = winner.id === first.id ? second : first;
  const sign = (winner.clock ?? 0) > (loser.clock ?? 0) ? ">" : "≤";
  const figure = {
    kind: "merge",
    sides: [sideOf(run, first, "n1 wrote first"), sideOf(run, second, "n2 wrote later")],
    decidedBy: ["clock"],
    rule: "The same field: keep the higher clock",
    working: `${clockText(winner.clock)} ${sign} ${clockText(loser.clock)}`,
    copies: only(run, field),
  } as const;
  return { winner, loser, figure };
}

export function differentFields(run: Run): Slide {
  const entries = [ownEntry(run, "n1", "theme"), ownEntry(run, "n2", "size")];
  const sides = entries.map((entry) => sideOf(run, entry));
  const kept = sides.flatMap(({ entry, hasLost }) => (hasLost || !entry ? [] : entry.field));
  return {
    says: `A session is merged field by field, so writes to different fields never compete. ${ifEqual(run.merged, `Every node keeps ${kept.join(" and ")}.`)}`,
    figure: {
      kind: "merge",
      sides,
      decidedBy: ["field"],
      rule: "Different fields: keep both",
      working: entries.map(({ field }) => field).join(" ≠ "),
      copies: only(run, ...entries.map(({ field }) => field)),
    },
  };
}

export function sameField(run: Run): Slide {
  const { winner, loser, figure } = conflictIn(run, "city");
  return {
    says: `Of two entries for one field, the *higher clock* wins, and a tie goes to the higher *writer id*, a random number that each node draws when it starts. ${ifEqual(run.merged, `Every node compares the same two clocks, so every node keeps ${winner.value} and discards ${loser.value}.`)}`,
    figure,
  };
}

export function wrongClock(): Slide {
  const trio = new Trio("clocks", { user: "Ada" }).setClock("n1", CLOCK_AHEAD_MS);
  const clocks: Readings[] = [];
  const run = race(trio, (writer, isFirst) => {
    trio.set(writer, { city: isFirst ? "Rome" : "Oslo" });
    clocks.push({
      when: isFirst ? "First" : `${secondsText(APART_MS)} later`,
      entry: entryOf(trio.copyOn(writer), "city"),
      times: ["n1", "n2"].map((node) => ({ node, timeMs: trio.clockOf(node) })),
    });
  });
  const { winner, loser, figure } = conflictIn(run, "city");
  const order = winner.writer === "n1" ? `, although ${loser.value} was written later` : "";
  return {
    says: ifEqual(
      run.merged,
      `Here n1's clock is ${secondsText(CLOCK_AHEAD_MS)} fast, so ${winner.value} wins everywhere${order}. That happens only between writes that have not seen each other, because a node stamps a write higher than the entries that it already holds.`,
    ),
    figure: { ...figure, clocks },
  };
}

export function counter(): Slide {
  const trio = new Trio("counter", { user: "Ada" });
  const run = race(trio, (node, isFirst) => trio.count(node, "views", isFirst ? 2 : 3));
  const entries = ["n1", "n2"].map((node) => ownEntry(run, node, "views"));
  const sum = textOf(run.merged[0]?.value["views"]);
  return {
    says: `A field that the app declares as a counter keeps *one total for each writer*. ${ifEqual(run.merged, `Each node changes only its own total, so no view is lost, and every node adds them up to ${sum} views.`)}`,
    figure: {
      kind: "merge",
      sides: entries.map((entry) => sideOf(run, entry, `${entry.writer} counted views`)),
      decidedBy: ["value"],
      rule: "A counter: add the writers' totals",
      working: `${entries.map(({ value }) => value).join(" + ")} = ${sum}`,
      copies: only(run, "views"),
    },
  };
}

export function list(): Slide {
  const trio = new Trio("list", { cart: ["coffee"] });
  const run = race(trio, (node, isFirst) =>
    trio.change(node, ({ cart }) => (cart as JsonValue[]).push(isFirst ? "tea" : "bread")),
  );
  const [tea, bread] = [ownEntry(run, "n1", "cart"), ownEntry(run, "n2", "cart")];
  const [first = tea, second = bread] = run.merged[0]?.entries.slice(-2) ?? [];
  const isTie = first.position === second.position;
  const reason = isTie
    ? "Both sides took the same position, so the lower writer id goes first"
    : "The lower position goes first";
  const surprise = first.id === bread.id ? `, although ${tea.value} was added first` : "";
  return {
    says: `Each list item is an entry of its own, so both additions stay, and each has a *position*: a short key such as ${first.position}, by which the list is sorted. ${ifEqual(run.merged, `${reason}: ${first.value} precedes ${second.value} on every node${surprise}.`)}`,
    figure: {
      kind: "merge",
      sides: [sideOf(run, tea, "n1 added first"), sideOf(run, bread, "n2 added later")],
      decidedBy: ["position", "id"],
      rule: "A list: sort by position, then by writer id",
      working: `${first.position} ${isTie ? "=" : "<"} ${second.position}, and ${writerIdText(first.writerId)} ${first.writerId < second.writerId ? "<" : ">"} ${writerIdText(second.writerId)}`,
      copies: run.merged,
      key: "A tie always sorts the higher writer id last. A field shows only its last entry, so in step 9 the higher id wins a tie. A list shows all its entries, so here the higher id comes last.",
    },
  };
}

export function logout(): Slide {
  const trio = new Trio("logout", { user: "Ada" });
  const run = race(trio, (node, isFirst) =>
    isFirst ? trio.logOut(node) : trio.set(node, { theme: "dark" }),
  );
  const count = run.merged.filter(({ isLoggedOut }) => isLoggedOut).length;
  return {
    says: `A logout replaces the session with a *tombstone*, a marker that beats every entry, whatever its clock. A forgotten tab wrote ${secondsText(APART_MS)} after the logout, yet Ada is logged out on ${count} of ${run.merged.length} nodes.`,
    figure: {
      kind: "merge",
      sides: [
        { did: "n1 logged Ada out", left: "tombstone", hasLost: count === 0 },
        sideOf(run, ownEntry(run, "n2", "theme"), "n2 wrote later"),
      ],
      decidedBy: [],
      rule: "A logout: keep the tombstone",
      working: "no clock is compared",
      copies: run.merged,
    },
  };
}

/** Tomcat stores an attribute as serialized bytes. An atomic value merges by the same rule. */
export function attribute(): Slide {
  const trio = new Trio("attribute", { cart: atomic(["coffee"]) });
  const run = race(trio, (node, isFirst) =>
    trio.change(node, ({ cart }) => (cart as JsonValue[]).push(isFirst ? "tea" : "bread")),
  );
  const { figure } = conflictIn(run, "cart");
  const itemsOf = ({ value }: Copy): JsonValue[] => value["cart"] as JsonValue[];
  const kept = run.merged.flatMap(itemsOf);
  const lost = run.apart.flatMap(itemsOf).filter((item) => !kept.includes(item));
  return {
    says: `*Tomcat*, a server for Java apps, stores a whole cart object in one field, called an *attribute*, and a merge cannot look inside it. ${ifEqual(run.merged, `The copies agree, but the higher clock wins the whole cart, and ${lost.join(" and ") || "nothing"} is lost.`)}`,
    figure: { ...figure, rule: "One value: keep the higher clock" },
    links: [
      {
        text: "Remedy: use a Java collection that merges",
        page: "tomcat-application",
        anchor: "a-collection-that-merges",
      },
    ],
  };
}

export function oneTimeCode(): Slide {
  const trio = new Trio("code", { user: "Ada", code: "4711" });
  const sides: Side[] = [];
  const redeem = (node: string, session: Record<string, JsonValue>): void => {
    const did = `${node} found the code ${textOf(session["code"])}`;
    if ("code" in session) sides.push({ did, left: "accepted, and deleted", hasLost: false });
    delete session["code"];
  };
  const run = race(trio, (node) => trio.change(node, (session) => redeem(node, session)));
  return {
    says: `A merge makes the copies equal afterwards, but it cannot undo what a node has already answered. While the sides could not ask each other, this *one-time code* was accepted ${sides.length} times: once on each side.`,
    figure: {
      kind: "merge",
      sides,
      decidedBy: [],
      rule: "Both sides deleted it: it stays deleted",
      working: `but it was used ${sides.length} times`,
      copies: run.merged,
    },
    links: [
      {
        text: "Remedy: redeem such codes in your database",
        page: "promises",
        anchor: "p6-any-node-can-read-and-write-alone",
      },
    ],
  };
}
