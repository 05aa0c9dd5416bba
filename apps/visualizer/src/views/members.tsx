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
        {alarmsOf(health).map(({ anchor, text, remedy }, index) => (
          <li key={index}>
            <strong>{text}</strong> {remedy}{" "}
            <a href={`monitoring.html#${anchor}`} target="_blank" rel="noreferrer">
              Guide: {anchor}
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

function cellsOf(member: Member): (string | undefined)[] {
  const { status } = member;
  const report = status?.report;
  const limits = report?.limits.map(({ name, share }) => `${name} ${Math.round(share * 100)} %`);
  const lagMs = lagOf(member);
  return [
    stateText(member),
    status?.version,
    report && durationText(report.uptimeMs),
    status && String(status.sessions.hot + status.sessions.cold),
    report && `${Math.round(report.memoryBytes / 2 ** 20)} MiB`,
    // The node reports how far the cluster is ahead of it.
    status &&
      `${status.clockOffsetMs >= 1 ? "−" : "+"}${durationText(Math.abs(status.clockOffsetMs))}`,
    lagMs === undefined ? undefined : durationText(lagMs),
    limits && (limits.join(", ") || "none"),
  ];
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

function oldestText({ members }: Health): string {
  const lags = members
    .filter(({ state }) => state === "running" || state === "draining")
    .map(lagOf);
  const isKnown = lags.length > 0 && !lags.includes(undefined);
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
