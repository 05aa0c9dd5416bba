/** The alarms and the member table of a live cluster. */
import type { Millis } from "@session-mesh/core";
import { alarmsOf, downAlarm } from "../../model/alarms.js";
import {
  type Health,
  isAboutToDrain,
  isAnswered,
  type Member,
  sessionCountOf,
  type Verdict,
} from "../../model/health.js";
import type { Batch } from "../../sources/source.js";
import "../../style/live.css";
import { durationText, secondsOf } from "../parts/time.js";
import { CANNOT_TELL } from "../parts/cannot-tell.js";
import { causesFirst, joinAlike } from "./alarm-lines.js";

/** The order of `session-mesh status`, which vite.config.ts takes from the library. */
declare const __PROBLEM_IDS__: readonly string[];

const COLUMNS = ["NODE", "STATE", "VERSION", "UPTIME", "SESSIONS", "MEMORY", "CLOCK", "LAG"];

/** Always shows the present: the verdict of `status`, or without one what the page reads itself. */
export function Members({
  live,
}: {
  readonly live: NonNullable<Batch["live"]>;
}): preact.JSX.Element {
  const { health, verdict, demo } = live;
  const { problems, table, source } = contentOf(health, verdict);
  const [headings = [], ...rows] = table;
  return (
    <section class="panel members" aria-labelledby="members-title">
      <ul class="alarms" aria-label="Alarms">
        {joinAlike(problems).map(({ id, text, remedy }, index) => (
          <li key={index}>
            <strong>{withCode(text)}</strong>{" "}
            {demo?.planned?.problems.includes(id) ? (
              demo.planned.remark
            ) : (
              <>
                {withCode(remedy)}{" "}
                <a href={`monitoring.html#${id}`} target="_blank" rel="noreferrer">
                  Guide: {id}
                </a>
              </>
            )}
          </li>
        ))}
      </ul>
      <header>
        <h2 id="members-title">Nodes</h2>
        <p class="quiet">{source}</p>
      </header>
      <div class="member-table">
        <table>
          <thead>
            <tr>
              {headings.map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(([name, ...cells]) => (
              <tr key={name} data-blamed={problems.some(({ node }) => node === name)}>
                <th scope="row">{name}</th>
                {headings.slice(1).map((title, index) => (
                  <td key={title} data-title={title}>
                    {cells[index] ?? "-"}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {headings.includes("LAG") && (
        <p class="key">
          CLOCK is the difference from the cluster's time. LAG is the age of the oldest unconfirmed
          change.
        </p>
      )}
    </section>
  );
}

function contentOf(health: Health, verdict: Verdict | "none" | undefined) {
  // If no node answers, the fault may be the page's own: its tunnel, or its token.
  if (verdict === undefined || !isAnswered(health)) {
    const rows = health.members.map(({ name }) => [name, "unknown"]);
    return {
      problems: [],
      table: [COLUMNS.slice(0, 2), ...rows],
      source: isAnswered(health) ? "" : CANNOT_TELL,
    };
  }
  const alarms = causesFirst(alarmsOf(health), __PROBLEM_IDS__);
  if (verdict === "none") {
    const rows = health.members.map((member) => [member.name, ...cellsOf(member)]);
    const source = `Oldest undelivered write: ${oldestText(health)}`;
    return { problems: alarms, table: [COLUMNS, ...rows], source };
  }
  const unlisted = health.members.filter(
    ({ name, isUnlisted }) => isUnlisted && !verdict.table.some(([node]) => node === name),
  );
  // The node takes those behind a partition for dead.
  const problems =
    health.sides.length > 1 ? alarms : [...unlisted.map(downAlarm), ...verdict.problems];
  const stopping = health.members.filter(isAboutToDrain).map(({ name }) => name);
  const table = verdict.table.map((row) =>
    stopping.includes(row[0] ?? "") ? row.with(COLUMNS.indexOf("STATE"), "stopping") : row,
  );
  table.push(...unlisted.map((member) => [member.name, stateText(member)]));
  return { problems, table, source: `as ${verdict.node} saw them a moment ago` };
}

/** Messages put settings and commands in backticks. */
export function withCode(text: string): preact.ComponentChildren {
  return text
    .split("`")
    .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));
}

function cellsOf(member: Member): (string | undefined)[] {
  const { status } = member;
  const report = status?.report;
  const lagMs = lagOf(member);
  return [
    stateText(member),
    status?.version,
    report && durationText(report.uptimeMs),
    status && String(sessionCountOf(status)),
    report && `${Math.round(report.memoryBytes / 2 ** 20)} MiB`,
    status && clockText(status.clockOffsetMs),
    lagMs === undefined ? undefined : durationText(lagMs),
  ];
}

/** A node reports how far the cluster is ahead of it. */
function clockText(offsetMs: Millis): string {
  const size = durationText(Math.abs(offsetMs));
  return offsetMs === 0 ? size : `${size} ${offsetMs < 0 ? "ahead" : "behind"}`;
}

function stateText({ state, status, goneAtMs }: Member): string {
  const words = state === "down" ? "out of reach" : state;
  if (goneAtMs !== undefined) return `${words} since ${secondsOf(goneAtMs)}`;
  return state === "running" && !status ? "running, according to its peers" : words;
}

/** The age of its oldest change that a peer lacks. */
function lagOf({ status }: Member): Millis | undefined {
  const peers = status?.report?.members.filter(({ state }) => state !== "left" && state !== "gone");
  return peers && Math.max(0, ...peers.map(({ lagMs = 0 }) => lagMs));
}

function oldestText({ members, cuts }: Health): string {
  const lags = members
    .filter(({ state }) => state === "running" || state === "draining")
    .map(lagOf);
  // A node stops measuring the lag of a peer that it has given up.
  const isWhole =
    cuts.length === 0 && members.every(({ state }) => state !== "down" && state !== "refused");
  const isKnown = isWhole && lags.length > 0 && !lags.includes(undefined);
  const oldestMs = Math.max(0, ...lags.map((lagMs) => lagMs ?? 0));
  if (oldestMs === 0) return isKnown ? "none" : "unknown";
  return `${isKnown ? "" : "at least "}${durationText(oldestMs)}`;
}
