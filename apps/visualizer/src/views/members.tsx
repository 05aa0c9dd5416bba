/** The alarms and the member table of a live cluster. */
import type { Millis } from "@session-mesh/core";
import { alarmsOf } from "../model/alarms.js";
import type { Health, Member } from "../model/health.js";
import "../style/live.css";
import { secondsOf } from "./time.js";

const COLUMNS = [
  "Node",
  "State",
  "Version",
  "Uptime",
  "Sessions",
  "Memory",
  "Clock",
  "Lag",
  "Limits above 80 %",
];

/** Always shows the present. A dash stands for a figure that the node does not report. */
export function Members(properties: {
  readonly health: Health;
  readonly children: preact.ComponentChildren;
}): preact.JSX.Element {
  const { health, children } = properties;
  return (
    <section class="panel members" aria-labelledby="members-title">
      <header>
        <h2 id="members-title">Members</h2>
        <p class="quiet">Oldest undelivered write: {oldestText(health)}</p>
      </header>
      <ul class="alarms" aria-label="Alarms">
        {alarmsOf(health).map(({ id, text, remedy }, index) => (
          <li key={index}>
            <strong>{withCode(text)}</strong> {withCode(remedy)}{" "}
            <a href={`monitoring.html#${id}`} target="_blank" rel="noreferrer">
              Guide: {id}
            </a>
          </li>
        ))}
      </ul>
      <div class="member-table" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {COLUMNS.map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {health.members.map((member) => (
              <tr key={member.name} data-state={member.state}>
                <th scope="row">{member.name}</th>
                {cellsOf(member).map((text, index) => (
                  <td key={index}>{text ?? "–"}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {children}
    </section>
  );
}

/** Messages put settings and commands in backticks. */
function withCode(text: string): preact.ComponentChildren {
  return text
    .split("`")
    .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));
}

function cellsOf(member: Member): (string | undefined)[] {
  const { status } = member;
  const report = status?.report;
  const limits = report?.limits.map(({ name, share }) => `${name} ${Math.round(share * 100)} %`);
  const lagMs = lagOf(member);
  return [
    stateText(member),
    status?.version,
    report && durationText(report.uptimeMs),
    status && String(report?.sessions ?? status.sessions.hot + status.sessions.cold),
    report && `${Math.round(report.memoryBytes / 2 ** 20)} MiB`,
    status && clockText(status.clockOffsetMs),
    lagMs === undefined ? undefined : durationText(lagMs),
    limits && (limits.join(", ") || "none"),
  ];
}

/** A node reports how far the cluster is ahead of it. */
function clockText(offsetMs: Millis): string {
  const size = durationText(Math.abs(offsetMs));
  return offsetMs === 0 ? size : `${size} ${offsetMs < 0 ? "ahead" : "behind"}`;
}

function stateText({ state, status, goneAtMs }: Member): string {
  if (goneAtMs !== undefined) return `${state} since ${secondsOf(goneAtMs)}`;
  return state === "running" && !status ? "running, according to its peers" : state;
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

function durationText(ms: Millis): string {
  const units = [
    ["d", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
    ["s", 1_000],
  ] as const;
  const [unit, unitMs] = units.find(([, each]) => ms >= 2 * each) ?? ["ms", 1];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
