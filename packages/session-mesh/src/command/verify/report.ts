/** Counts what users have noticed, and puts it into words. */
import type { Millis } from "@session-mesh/core";
import { EXIT, type Outcome } from "../output.js";
import type { Site } from "./site.js";
import type { Anomaly } from "./users.js";

/** Later incidents are counted, but not listed. */
const INCIDENTS_MAX = 100;

/** Equal anomalies that are no further apart than this share a line. */
const INCIDENT_GAP_MS: Millis = 2_000;

const ONLY_GET =
  "Only GET was sent. If your balancer repeats a failed GET, forms can have failed unseen: see docs/reference/CLI.md#forms";

interface Incident extends Anomaly {
  readonly from: Date;
  to: Date;
  count: number;
}

/** How a run has ended. */
export interface Ending {
  /** Why the run cannot vouch for the deploy. */
  readonly doubts: readonly string[];
  readonly hasBegun: boolean;
  /** Absent unless the command has exited. */
  readonly commandExitCode?: number | undefined;
}

export class Report {
  /** What the sessions are judged by. Without any, they are not tested. */
  signs: readonly string[] = [];
  isLoginTested = false;
  readonly #site: Site;
  readonly #counts = { failed: 0, lost: 0 };
  readonly #incidents: Incident[] = [];
  #unlisted = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  get hasAnomaly(): boolean {
    return this.#incidents.length > 0;
  }

  get hasLoss(): boolean {
    return this.#counts.lost > 0;
  }

  add(anomaly: Anomaly): void {
    const now = new Date();
    this.#counts[anomaly.kind] += 1;
    const same = this.#incidents.find(
      ({ reason, to }) => reason === anomaly.reason && Number(now) - Number(to) <= INCIDENT_GAP_MS,
    );
    if (same) {
      same.to = now;
      same.count += 1;
    } else if (this.#incidents.length < INCIDENTS_MAX) {
      this.#incidents.push({ ...anomaly, from: now, to: now, count: 1 });
    } else this.#unlisted += 1;
  }

  summary(): string {
    const { failed, lost } = this.#counts;
    return [
      amount(this.#site.requests, "request"),
      `${failed.toLocaleString("en")} failed`,
      this.signs.length > 0 ? `${amount(lost, "session")} lost` : "sessions not tested",
      `longest wait ${(this.#site.longestWaitMs / 1_000).toFixed(1)} s`,
    ].join(", ");
  }

  outcome({ doubts, hasBegun, commandExitCode }: Ending): Outcome {
    const codeIfClean = doubts.length > 0 ? EXIT.unconfirmed : EXIT.ok;
    const lines = [this.summary(), ...this.#incidents.map(lineOf)];
    if (this.#unlisted > 0) lines.push(`  and ${this.#unlisted} more`);
    if (hasBegun && this.signs.length > 0) {
      const gap = this.isLoginTested ? "" : " No login was tested: see --cookie-file.";
      lines.push(`Sessions were judged by ${this.signs.join(" and ")}.${gap}`);
    }
    if (hasBegun && this.#counts.failed === 0) lines.push(ONLY_GET);
    return {
      code: hasBegun && this.hasAnomaly ? EXIT.problem : codeIfClean,
      lines: [...lines, ...doubts],
      json: {
        headline: this.summary(),
        requests: this.#site.requests,
        failed: this.#counts.failed,
        sessionsLost: this.signs.length > 0 ? this.#counts.lost : null,
        isLoginTested: hasBegun && this.isLoginTested,
        longestWaitMs: this.#site.longestWaitMs,
        commandExitCode: commandExitCode ?? null,
        incidents: this.#incidents,
        doubts,
      },
    };
  }
}

function lineOf({ kind, reason, from, to, count }: Incident): string {
  const time = [...new Set([from, to].map(timeOf))].join(" to ");
  return `  ${time}  ${amount(count, kind === "lost" ? "session" : "request")} ${kind}: ${reason}`;
}

/** In local time, as in the servers' logs. */
export function timeOf(date: Date): string {
  return date.toTimeString().slice(0, 8);
}

function amount(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}
