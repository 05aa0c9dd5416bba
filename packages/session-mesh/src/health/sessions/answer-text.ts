/** The answer to a search for sessions, in sentences: what has happened, when, and what to do. */
import type { Millis } from "@session-mesh/core";
import { counted } from "../../messages/amounts.js";
import { duration } from "../../messages/finding.js";
import { type Answer, type Fate, isOlderThanData } from "./answer.js";
import type { Background, Lookup } from "./lookup.js";

const MINUTE_MS: Millis = 60_000;

const WHO_ENDED = "Nothing stored tells who ended it. Look in the application's log for that time.";

/** The first line is the verdict. */
export function textOf(answer: Answer, lookup: Lookup): string[] {
  const { fates, silent, isComplete } = answer;
  const { background, count, sessions } = lookup;
  const writer = new FateText(background, isComplete);
  const liveCount = fates.filter(({ reason }) => reason === "live").length;
  const lines: string[] = [];
  if (count > sessions.length) {
    lines.push(`Found ${count} live sessions. The latest ${sessions.length} follow.`);
  } else if (liveCount > 0) lines.push(`Found ${counted(liveCount, "live session")}.`);
  lines.push(...fates.flatMap((fate) => writer.linesOf(fate)));
  if (liveCount > 0 && background.by === "cookie") {
    lines.push(
      "If the user sees no login, the session lacks it, or the browser sends another cookie. Run `session-mesh status`, and read its warnings.",
    );
  }
  if (!isComplete) {
    lines.push(
      `No answer from: ${silent.join(", ")}. This answer is incomplete, because the user may have been active or logged out there. Run \`session-mesh status\`, and ask again when all nodes answer.`,
    );
  }
  return lines;
}

/** A time in the reader's zone, such as "2026-03-01 14:02:11 UTC". */
export function timeText(atMs: Millis): string {
  // The Swedish format is that of ISO 8601.
  return new Date(atMs).toLocaleString("sv-SE", { timeZoneName: "short" });
}

/** Such as "3 min ago" or "in 28 min". */
export function relativeText(atMs: Millis, nowMs: Millis): string {
  return atMs > nowMs ? `in ${duration(atMs - nowMs)}` : `${duration(nowMs - atMs)} ago`;
}

class FateText {
  readonly #background: Background;
  readonly #isComplete: boolean;

  constructor(background: Background, isComplete: boolean) {
    this.#background = background;
    this.#isComplete = isComplete;
  }

  linesOf(fate: Fate): string[] {
    switch (fate.reason) {
      case "live":
        return this.#live(fate);
      case "expired":
        return this.#expired(fate);
      case "logged-out":
      case "replaced":
      case "ended":
        return [...this.#destroyed(fate), ...stillServed(fate)];
      case "probably-expired":
        return [
          `${this.#issued(fate)}, and its session has probably expired.`,
          `No node has a copy or a logout of it${this.#searched()}. If that was too early, check the session timeout.`,
        ];
      case "lost":
        return this.#lost(fate);
      case "never-issued":
        return this.#neverIssued();
      case "unknown":
        return this.#unknown(fate);
    }
  }

  #live(fate: Fate): string[] {
    const { liveOn, endMs, idleMs, usedMs, mark } = fate;
    const sentences = [`The ${nounOf(fate)} is live on ${liveOn.join(", ")}.`];
    if (usedMs) {
      const slackMs = usedMs[1] - usedMs[0];
      const slack = slackMs < 1_000 ? "" : `, or up to ${duration(slackMs)} later`;
      sentences.push(`It was last used at ${this.#at(usedMs[0])}${slack}.`);
    }
    if (endMs) {
      sentences.push(`It ends at ${this.#at(endMs)}${idleMs ? ", unless it is used again" : ""}.`);
    }
    const provisional =
      "It began empty while a node that may have the user's data was out of reach. The two copies merge when that node is back.";
    return [sentences.join(" "), ...(mark === "provisional" ? [provisional] : [])];
  }

  #expired(fate: Fate): string[] {
    const { endMs, idleMs, usedMs } = fate;
    const subject = this.#isComplete ? "The" : "On the nodes that answer, the";
    const when = endMs ? ` at ${this.#at(endMs)}` : "";
    const byLifetime = usedMs ? ", at the end of its lifetime" : "";
    return [
      `${subject} ${nounOf(fate)} expired${when}${idleMs ? `, after ${idleText(idleMs)}` : byLifetime}.`,
      `The user has to log in again. If that was too early, raise the session ${idleMs ? "timeout" : "lifetime"}.`,
    ];
  }

  #destroyed(fate: Fate): string[] {
    const { reason, keeper, mark, endMs } = fate;
    const noun = nounOf(fate);
    // A Node app also ends the id of a session that no longer exists.
    const earlier =
      keeper === "adapter" || keeper === "store" ? " It may have timed out before that." : "";
    if (reason === "replaced") {
      const cause =
        keeper === "adapter" || keeper === "store"
          ? ". Applications do that at a login or a logout, and Passport does it at both"
          : ", as at a login";
      return [
        `The id of this ${noun} was replaced by a new id${endMs ? ` at ${this.#at(endMs)}` : ""}${cause}.${earlier}`,
        "Ask the user for the current cookie. If the browser still sends this one, it has missed the response with the new id.",
      ];
    }
    if (mark === "revoked") {
      return [`The ${noun} was logged out with all sessions of its user.`, WHO_ENDED];
    }
    if (reason === "logged-out") {
      return [
        `The ${noun} was logged out${this.#dated(fate)}.${earlier}`,
        `${WHO_ENDED} Some applications also end the old session at a login.`,
      ];
    }
    const limit = `${keeper === "store" ? "MeshStore stores" : "The stored data is"} the same for both${endMs ? "" : ", and has no time"}.`;
    return [
      `The ${noun} was ended by a logout or by a change of its id${this.#dated(fate)}.${earlier}`,
      `${limit} Nothing stored tells who ended it. Look in the application's log.`,
    ];
  }

  /**
   * A tombstone is postdated for any node that is not proven to be in sync, even one that is up.
   * Once its date has passed, nothing shows that it was postdated.
   */
  #dated({ endMs, earliestEndMs }: Fate): string {
    if (endMs === undefined) return "";
    if (earliestEndMs === undefined)
      return ` at ${this.#at(endMs)}, or earlier if the nodes were not in sync then`;
    return ` between about ${this.#at(earliestEndMs)} and now. The exact time is not stored`;
  }

  #lost(fate: Fate): string[] {
    return [
      `${this.#issued(fate)}, but no node has its session${this.#searched()}.`,
      "A session that had timed out would still be stored, so this one was never saved, or was lost. Run `session-mesh status`, and look in the application's log for that time.",
    ];
  }

  #neverIssued(): string[] {
    const { applications, hasOwnForm } = this.#background;
    const causes = applications
      ? "a Tomcat that is not connected to session-mesh, the cookie of another site, or an incomplete copy. An id that Tomcat made before session-mesh, or with a generator of its own, also leaves no trace after its timeout"
      : "a server that does not use session-mesh, the cookie of another site, or an incomplete copy";
    return [
      `This cluster never issued this id${hasOwnForm ? ", unless it has changed its secret since" : ""}.`,
      `The usual causes are ${causes}. Run \`session-mesh doctor\` on each machine.`,
    ];
  }

  #unknown(fate: Fate): string[] {
    const background = this.#background;
    const none = this.#isComplete ? "No node has" : "No node that answers has";
    if (background.by === "name") return [`${none} this session.`];
    if (background.by === "user") {
      return [
        "No live session found.",
        "Check the name with `session-mesh sessions --users`. To learn why a session has ended, search for its cookie.",
      ];
    }
    if (fate.issuedAtMs === undefined) {
      const verdict = "No session was found for this id, and this cluster has not signed it.";
      if (!this.#isComplete) return [verdict];
      const inSidecar =
        "A Tomcat that is not connected to session-mesh makes such ids too. If a Redis client has a key prefix of its own, give the whole key.";
      return [
        verdict,
        "Some sessions here have such ids, so it may have expired, or may never have existed. Check that the cookie is complete, and is of this site.",
        ...(background.applications ? [inSidecar] : []),
      ];
    }
    const verdict = `${this.#issued(fate)}. ${none} its session.`;
    if (!this.#isComplete) return [verdict];
    if (isOlderThanData(fate.issuedAtMs, background)) {
      return [
        `${this.#issued(fate)}, but the nodes have no data from before their start at ${this.#at(background.beganAtMs)}.`,
        "Unless the session had ended by then, it was lost in that restart. Give the nodes storage, or restart them one at a time.",
      ];
    }
    return [
      verdict,
      background.applications?.length === 0
        ? "No Tomcat has reported its applications, so a logout cannot be found. Start Tomcat, and ask again."
        : "It has probably expired, but a logout from that long ago may be forgotten too. The user has to log in again.",
    ];
  }

  #issued({ issuedAtMs = 0, mayBeOlder }: Fate): string {
    return `This cluster issued the id at ${this.#at(issuedAtMs)}${mayBeOlder ? " or earlier" : ""}`;
  }

  #searched(): string {
    const applications = this.#background.applications;
    return applications ? ` in ${applications.join(", ")}` : "";
  }

  #at(atMs: Millis): string {
    return `${timeText(atMs)} (${relativeText(atMs, this.#background.nowMs)})`;
  }
}

function nounOf({ keeper, application }: Fate): string {
  if (keeper === "sign-on") return "single sign-on";
  return application === undefined ? "session" : `session of ${application}`;
}

function idleText(idleMs: Millis): string {
  return idleMs % MINUTE_MS === 0
    ? counted(idleMs / MINUTE_MS, "idle minute")
    : counted(Math.round(idleMs / 1_000), "idle second");
}

function stillServed({ liveOn }: Fate): string[] {
  if (liveOn.length === 0) return [];
  return [
    `It is still live on ${liveOn.join(", ")}, until the nodes have exchanged their changes.`,
  ];
}
