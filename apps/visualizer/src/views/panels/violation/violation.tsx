/** Shows a violation: the promise, the checker's finding, and the events before it. */
import { hlcToMillis, type Stamp } from "@session-mesh/core";
import type { Fact } from "../../../model/fact.js";
import { failurePlace } from "../../../model/failure-place.js";
import type { Mark } from "../../../model/view-model.js";
import type { Player } from "../../../player.js";
import { compare } from "./comparison.js";
import { factText } from "./fact-text.js";
import { promiseOf } from "./promises.js";
import { clockText, exactSecondsOf, secondsOf } from "../../parts/time.js";
import { writesNamed } from "../../parts/writers.js";

/** The number of preceding events shown. */
const TRAIL_SHOWN = 7;
/** The number of events searched. Only the first of simultaneous ones is shown. */
const TRAIL_SEARCHED = 60;

/** Events that concern a session but do not change it. */
const DULL_EVENTS: ReadonlySet<string> = new Set([
  ...["session-touched", "session-evicted", "acks-settled", "persisted"],
]);

/** The run's violation, regardless of the shown moment. */
export function violationOf(player: Player): Mark | undefined {
  return player.viewModel.marks.find(({ kind }) => kind === "violation");
}

/** Renders nothing if the run keeps its promises. */
export function Violation({ player }: { readonly player: Player }): preact.JSX.Element | null {
  const violation = violationOf(player);
  if (!violation) return null;
  const checker = violation.text.split(":", 1)[0] ?? "";
  const { values } = violation;
  const promise = promiseOf(checker);
  const detail = violation.text.slice(checker.length + 2);
  return (
    <section class="violation" aria-label="A broken promise">
      <div role="alert">
        <strong>
          A promise was broken: {checker}, at {secondsOf(violation.atMs)}
        </strong>
        <dl>
          {promise && <dt>Promised</dt>}
          {promise && <dd>{promise}</dd>}
          <dt>{values ? "Report" : "Seen"}</dt>
          <dd>{readable(detail, player)}</dd>
        </dl>
        {values && (
          <div class="comparison">
            <Compared title="Expected" text={values.expected} other={values.seen} />
            <Compared title="Seen" text={values.seen} other={values.expected} />
          </div>
        )}
        <button type="button" onClick={() => player.jump("violation")}>
          Go there
        </button>
      </div>
      <Trail player={player} session={failurePlace({ detail }).session} />
    </section>
  );
}

function Compared({
  title,
  text,
  other,
}: Record<"title" | "text" | "other", string>): preact.JSX.Element {
  return (
    <figure>
      <figcaption>{title}</figcaption>
      <code>
        {compare(text, other).map((token, index) =>
          token.isOdd ? <mark key={index}>{token.text}</mark> : token.text,
        )}
      </code>
    </figure>
  );
}

/** Events before this moment. */
function Trail(properties: {
  readonly player: Player;
  readonly session: string | undefined;
}): preact.JSX.Element {
  const { player, session } = properties;
  const facts = player.trail(TRAIL_SEARCHED, (fact) => isAbout(fact, session));
  const nodes = [...player.viewModel.nodes.values()];
  const naming = {
    machineOf: (node: string) => nodes.find(({ id }) => id === node)?.name ?? node,
    nameOf: (id: string) => player.nameOf(id),
  };
  return (
    <ol aria-label="Events before this moment">
      {gathered(facts)
        .slice(-TRAIL_SHOWN)
        .map(({ first, more }, index) => (
          <li key={index}>
            <span class="when">{exactSecondsOf(first.atMs)}</span>
            <span>
              {factText(first, naming)}
              {more > 0 && <span class="quiet">, and {more} more</span>}
            </span>
          </li>
        ))}
    </ol>
  );
}

/** Faults matter to every session. */
function isAbout(fact: Fact, session: string | undefined): boolean {
  if (fact.type === "violation" || fact.type === "frame-sent" || fact.type === "phase")
    return false;
  if (fact.type === "note") return fact.node === "-";
  if (fact.type !== "event") return true;
  const { event } = fact;
  if (!("session" in event) || DULL_EVENTS.has(event.type)) return false;
  return session === undefined || event.session === session;
}

/** Simultaneous network events of one kind are shown as one. */
function gathered(facts: readonly Fact[]): readonly { first: Fact; more: number }[] {
  const groups: { first: Fact; more: number }[] = [];
  for (const fact of facts) {
    const last = groups.at(-1);
    const isSame = last?.first.type === fact.type && last.first.atMs === fact.atMs;
    if (last && isSame && fact.type !== "event" && fact.type !== "note") last.more += 1;
    else groups.push({ first: fact, more: 0 });
  }
  return groups;
}

/** A checker's message, with readable names for writes, clocks and sessions. */
function readable(text: string, player: Player): string {
  return writesNamed(text, player.viewModel.nodes)
    .replace(/\b\d{15,16}\b/g, (hlc) => clockText(hlcToMillis(Number(hlc) as Stamp["hlc"])))
    .replace(/(?<![\w-])[\w-]{22}(?![\w-])/g, (id) => player.nameOf(id));
}
