/**
 * The checker that sees only what users see: requests, responses and the schedule of faults. It
 * knows nothing of what a node holds or believes, so a wrong rule in core cannot agree with it.
 *
 * Each anomaly has a list of circumstances in which the contract allows it. There it is counted,
 * and anywhere else it ends the run.
 */
import { type Millis, VERSION_COOKIE_LIFE_MS } from "@session-mesh/core";
import { type FaultSchedule, type Process, SETTLED_MS } from "../model/fault-schedule.js";
import type { Subject } from "../trace/evidence.js";
import type { Circumstance } from "./circumstances.js";

/** The time of a run, simulated or real, and where a broken promise is reported. */
interface Timeline {
  readonly nowMs: Millis;
  checked?(subject: Subject): void;
  fail(anomaly: string, detail: string): void;
}

export interface AppRequest {
  readonly action: "login" | "view" | "write" | "logout" | "regenerate" | "revoke";
  readonly machine: string;
  readonly browser: number;
  readonly user: string;
  /** The session in its cookie; undefined for a login. */
  readonly id: string | undefined;
  /** What a login or a write adds to the session. */
  readonly mark: string;
}

export interface AppResponse {
  /** Undefined if the app was given a new session in place of the cookie's. */
  readonly id: string | undefined;
  /** What the session had when the request read it. */
  readonly marks: readonly string[];
  readonly isStale: boolean;
  /** What the session had when the request read it again, at that time. */
  readonly reloaded?: { readonly atMs: Millis; readonly marks: readonly string[] } | undefined;
  /** Whether the response sets the session cookie, if the integration decides that. */
  readonly setsCookie?: boolean;
  /** Whether the session was among those of its user, if the integration has such a list. */
  readonly isListed?: boolean;
  /** The server of a login had no `userAttribute`, so the login counts from the session's creation. */
  readonly isUndated?: boolean;
  /** What the app was told of its write or logout. */
  readonly confirmed?: { readonly acks: number; readonly degraded: boolean } | undefined;
}

/** What the contract promises through an integration. */
export interface IntegrationPromises {
  readonly marksStale: boolean;
  readonly keepsId: boolean;
  /** A request that only reads restarts the idle time too. */
  readonly renewsOnRead: boolean;
  /** A write stores the whole session, so one that comes after a logout brings it back. */
  readonly isRecreatedByLateWrite: boolean;
  /** A version cookie that is set during a cut lasts for `goneAfterMs`, and not only a minute. */
  readonly hasLastingCookies: boolean;
}

interface Terms extends IntegrationPromises {
  readonly idleMs: Millis;
  readonly goneAfterMs: Millis;
  readonly regenerateGraceMs: Millis;
  /** The integration has version cookies, or its replies wait for all nodes in reach. */
  readonly waitsForAll: boolean;
  /** Acknowledged writes are on disk (P10). */
  readonly isDurable: boolean;
  /** The budget of tombstones is so small that the run exceeds it. */
  readonly forgetsLogouts: boolean;
}

/** A request and its response. */
interface Exchange extends AppRequest {
  readonly server: Process;
  readonly sentAtMs: Millis;
  /** Infinite without a response. */
  answeredAtMs: Millis;
  response: AppResponse | undefined;
}

/** A session as its users know it. */
interface History {
  readonly login: Exchange;
  readonly exchanges: Exchange[];
  /** When its browser was first shown each mark. */
  readonly seenAtMs: Map<string, Millis>;
}

/** A name, and whether that circumstance applies. */
type Circumstances = Readonly<Partial<Record<Circumstance, () => boolean>>>;

/** How long a write that did not wait for all nodes may take to reach them. */
const SPREAD_MS: Millis = 1_000;

/** After a cut, the latest heartbeat can be this old, and the cluster's time lags by as much. */
const HEARTBEAT_MS: Millis = 1_000;

export class UserView {
  /** What was checked, and how many sessions suffered each anomaly in each circumstance. */
  readonly counts: Record<string, number> = {};
  readonly #simulator: Timeline;
  readonly #schedule: FaultSchedule;
  readonly #terms: Terms;
  readonly #sessions = new Map<string, History>();
  /** An anomaly counts once for each session. */
  readonly #counted = new Set<string>();
  readonly #revokes: Exchange[] = [];
  readonly #unanswered = new Set<Exchange>();

  constructor(simulator: Timeline, schedule: FaultSchedule, terms: Terms) {
    this.#simulator = simulator;
    this.#schedule = schedule;
    this.#terms = terms;
  }

  /** A browser sent a request. Call the result with the response, even if the user has left. */
  sent(request: AppRequest): (response: AppResponse, how: { isReceived: boolean }) => void {
    const exchange: Exchange = {
      ...request,
      server: this.#schedule.processOn(request.machine),
      sentAtMs: this.#simulator.nowMs,
      answeredAtMs: Infinity,
      response: undefined,
    };
    const history = request.id === undefined ? undefined : this.#sessions.get(request.id);
    history?.exchanges.push(exchange);
    if (request.action === "revoke") this.#revokes.push(exchange);
    this.#unanswered.add(exchange);
    return (response, { isReceived }) => {
      this.#unanswered.delete(exchange);
      exchange.answeredAtMs = this.#simulator.nowMs;
      exchange.response = response;
      if (history) this.#check(history, exchange, response);
      if (isReceived) this.#remember(history, exchange, response);
    };
  }

  /** At the end of a run, only requests that died with their servers are without a response. */
  checkAnswered(): void {
    for (const exchange of this.#unanswered) {
      if (exchange.server.endedAtMs === Infinity)
        this.#noteAnomaly("a request hangs", exchange, {});
    }
    this.#simulator.checked?.("health");
  }

  #remember(known: History | undefined, exchange: Exchange, { id, marks }: AppResponse): void {
    if (id === undefined) return;
    const history = known ?? { login: exchange, exchanges: [exchange], seenAtMs: new Map() };
    this.#sessions.set(id, history);
    for (const mark of isWritten(exchange) ? [...marks, exchange.mark] : marks) {
      if (!history.seenAtMs.has(mark)) history.seenAtMs.set(mark, exchange.answeredAtMs);
    }
  }

  #check(history: History, read: Exchange, response: AppResponse): void {
    this.#count("responses");
    if (response.isStale) this.#count("stale responses");
    const logouts = this.#logoutsOf(history);
    const isShown = response.marks.includes(history.login.mark);
    if (this.#isIdle(history, read)) this.#simulator.checked?.("P4");
    if (isShown) this.#checkExpiry(history.exchanges, read);
    else if (response.id !== undefined && this.#isCalm(read)) this.#checkLastUse(history, read);
    if (response.isStale) this.#checkStaleMark(read, logouts);
    if (response.id === undefined) this.#checkCookie(read, logouts);
    if (logouts.length > 0) return this.#checkLogout(history, read, logouts);
    if (isShown && response.isListed === false) {
      this.#noteAnomaly("a session is missing from its user's list", read, {});
    }
    if (this.#mayHaveExpired(history, read)) return;
    if (!this.#isCalm(read)) this.#simulator.checked?.("P9");
    if (response.id === undefined && this.#mayBeRevoked(history.login)) {
      const allowed = { "a revoke just before a login without `userAttribute`": () => true };
      return this.#noteAnomaly("a live session gets a new id", read, allowed);
    }
    if (response.id === undefined) this.#checkNewId(history, read);
    if (this.#isCalm(read)) this.#checkWrites(history, read, response);
    if (response.id !== undefined && !response.isStale) this.#checkOlder(history, read, response);
  }

  #checkWrites(history: History, read: Exchange, { marks }: AppResponse): void {
    this.#count("reads compared with all writes");
    const owed = history.exchanges.filter(
      (each) => isWritten(each) && each.answeredAtMs + SPREAD_MS <= read.sentAtMs,
    );
    if (owed.length > 0) this.#simulator.checked?.("P1");
    for (const write of owed) {
      if (marks.includes(write.mark)) continue;
      this.#noteAnomaly(
        "a write is lost",
        read,
        {
          "all nodes that confirmed it may have crashed": () => this.#mayBeLost(write),
        },
        write,
      );
    }
  }

  #checkLogout({ login, exchanges }: History, read: Exchange, logouts: readonly Exchange[]): void {
    const { id, reloaded, marks } = read.response as AppResponse;
    const last = reloaded ?? { atMs: read.sentAtMs, marks };
    const logout = logouts.find(({ sentAtMs, answeredAtMs, response }) => {
      const isConfirmed = response?.confirmed?.degraded === false;
      return isConfirmed && sentAtMs > login.answeredAtMs && answeredAtMs < last.atMs;
    });
    if (!logout) return;
    this.#count("reads after a logout");
    this.#simulator.checked?.(logout.action === "revoke" ? "P13" : "P3");
    const { marksStale, keepsId } = this.#terms;
    const isIdKept = keepsId && id !== undefined && !reloaded && logout.action !== "revoke";
    if (!last.marks.includes(login.mark) && !(isIdKept && this.#isCalm(read))) return;
    const of = [logout.machine, read.machine];
    this.#noteAnomaly(
      "a session is read after its logout",
      read,
      {
        "a cut": () => this.#isTroubled(read, { kinds: ["cut"], of }),
        "a node that stalled without any peer, and has not reconnected yet": () =>
          this.#schedule.wasPausedAlone(read.machine, read.sentAtMs - SPREAD_MS, read.sentAtMs),
        "no peer in reach, and marked as stale": () =>
          read.response?.isStale === true && !this.#couldAskAnyone(read),
        "all nodes that confirmed it may have crashed": () => this.#mayBeLost(logout),
        "no peer in reach, through an integration without the stale mark": () =>
          (!marksStale || reloaded !== undefined) && !this.#couldAskAnyone(read),
        "a late write, through an integration where that recreates it": () =>
          this.#terms.isRecreatedByLateWrite && exchanges.some((each) => isLate(each, logout)),
        "an empty session under an id whose logout is forgotten": () =>
          this.#terms.forgetsLogouts && !last.marks.includes(login.mark),
      },
      logout,
    );
  }

  #checkOlder(history: History, read: Exchange, { marks }: AppResponse): void {
    const { exchanges, seenAtMs } = history;
    this.#count("unmarked reads compared with what the user has seen");
    const seen = [...seenAtMs].filter(([, atMs]) => atMs < read.sentAtMs);
    if (seen.length > 0) this.#simulator.checked?.("P5");
    for (const [mark, atMs] of seen) {
      if (marks.includes(mark)) continue;
      const write = exchanges.find((each) => each.mark === mark) as Exchange;
      this.#noteAnomaly(
        "an unmarked read is older than its cookies",
        read,
        {
          "all nodes that confirmed it may have crashed": () => this.#mayBeLost(write),
          "its writer out of reach, through an integration without the stale mark": () =>
            !this.#terms.marksStale && !this.#isCalm(read) && !this.#isReached(read, write.server),
          "still being written, through an integration without cookies": () =>
            !this.#terms.marksStale && write.answeredAtMs >= read.sentAtMs,
          "still on its way, with replies that do not wait for all nodes": () =>
            !this.#terms.waitsForAll && write.answeredAtMs + SPREAD_MS > read.sentAtMs,
          "still on its way to a node that was paused, and reported as degraded": () =>
            !this.#terms.marksStale && this.#hasSkipped(write, read),
          "a cookie of a minute has run out in a cut": () => this.#hasRunOut(atMs, read),
          "a holder that started during a fault": () => this.#isUnheardOf(write.server),
          "beyond the fault model": () => this.#isBeyondModel(),
        },
        write,
      );
    }
  }

  #checkNewId({ login, exchanges }: History, read: Exchange): void {
    const holders = exchanges
      .filter((each) => isWritten(each) && each.answeredAtMs < read.sentAtMs)
      .map(({ server }) => server)
      .filter(({ endedAtMs }) => endedAtMs === Infinity);
    const isReached = (holder: Process): boolean => this.#isReached(read, holder);
    const lastUsers = exchanges
      .filter((each) => each !== read && endOf(each) + this.#terms.idleMs > read.sentAtMs)
      .map(({ server }) => server);
    this.#noteAnomaly("a live session gets a new id", read, {
      "its holders may have crashed": () => holders.length === 0 && this.#mayBeLost(login),
      "no holder in reach, through an integration that cannot keep ids": () =>
        !this.#terms.keepsId && !this.#isCalm(read) && !holders.some(isReached),
      "a holder that started during a fault": () =>
        !this.#isCalm(read) && holders.every((holder) => this.#isUnheardOf(holder)),
      "beyond the fault model": () => this.#isBeyondModel(),
      "kept alive only by a node that started during a fault": () =>
        !this.#isCalm(read) &&
        lastUsers.length > 0 &&
        lastUsers.every((server) => server !== read.server && this.#isUnheardOf(server)),
    });
  }

  /**
   * A request with a replaced id must not overwrite the cookie of the new one (M13). Every other
   * visitor without a session gets one.
   */
  #checkCookie(read: Exchange, logouts: readonly Exchange[]): void {
    const { setsCookie } = read.response ?? {};
    if (setsCookie === undefined || !(read.action === "view" || read.action === "write")) return;
    const { regenerateGraceMs } = this.#terms;
    const [only, ...others] = logouts;
    const mayBeInGrace = (each: Exchange): boolean =>
      each.action === "regenerate" && read.sentAtMs < endOf(each) + regenerateGraceMs + SPREAD_MS;
    if (!setsCookie) {
      if (!logouts.some(mayBeInGrace)) this.#noteAnomaly("a visitor is given no session", read, {});
      return;
    }
    if (only?.action !== "regenerate" || others.length > 0 || only.response?.id === undefined)
      return;
    const graceEndMs = only.sentAtMs + regenerateGraceMs - SPREAD_MS / 4;
    if (read.sentAtMs <= only.answeredAtMs || read.answeredAtMs >= graceEndMs) return;
    this.#noteAnomaly(
      "a late request overwrites the cookie of a new id",
      read,
      {
        "a fault since the id was replaced": () =>
          this.#schedule.hasFault(only.sentAtMs - SETTLED_MS, read.answeredAtMs),
      },
      only,
    );
  }

  /** A node that never asks and always marks would pass the other checks. */
  #checkStaleMark(read: Exchange, logouts: readonly Exchange[]): void {
    if (!this.#isCalm(read)) return;
    this.#noteAnomaly("a healthy cluster marks a response as stale", read, {
      "a write may have died with its node": () => this.#schedule.endedSince(0).length > 0,
      "version cookies have outlived a forgotten logout": () =>
        this.#terms.forgetsLogouts && logouts.length > 0,
    });
  }

  /** Data that was written before a pause of more than the idle time must never show again. */
  #checkExpiry(exchanges: readonly Exchange[], read: Exchange): void {
    let lastUseMs: Millis | undefined;
    for (const use of exchanges.slice(0, exchanges.indexOf(read) + 1)) {
      const sinceMs = lastUseMs ?? use.sentAtMs;
      const isLagging = (): boolean =>
        !this.#isExpiredBy(use, sinceMs + HEARTBEAT_MS) &&
        this.#schedule.hasFault(use.sentAtMs - SETTLED_MS, use.sentAtMs, { kinds: ["cut"] });
      if (this.#isExpiredBy(use, sinceMs)) {
        const allowed = { "a cut has delayed the heartbeats that tell the time": isLagging };
        this.#noteAnomaly("a session is read after its idle time", read, allowed, use);
      }
      lastUseMs = Math.max(lastUseMs ?? 0, endOf(use));
    }
  }

  /** Without faults, an id that has expired is not kept for an empty session either. */
  #checkLastUse(history: History, read: Exchange): void {
    if (this.#isIdle(history, read))
      this.#noteAnomaly("a session is read after its idle time", read, {});
  }

  /** Whether a request came after the session's idle time. */
  #isIdle({ exchanges }: History, read: Exchange): boolean {
    const lastUseMs = Math.max(...exchanges.filter((each) => each !== read).map(endOf));
    return this.#isExpiredBy(read, lastUseMs);
  }

  #isExpiredBy({ sentAtMs }: Exchange, lastUseMs: Millis): boolean {
    return sentAtMs - lastUseMs >= this.#terms.idleMs * 1.05 + SPREAD_MS / 4;
  }

  /** The logouts of a session, and those of its user that its login may have preceded. */
  #logoutsOf({ login, exchanges }: History): Exchange[] {
    const isLater = (revoke: Exchange): boolean =>
      revoke.user === login.user && endOf(revoke) >= login.sentAtMs;
    return [
      ...exchanges.filter(({ action }) => action === "logout" || action === "regenerate"),
      ...this.#revokes.filter(isLater),
    ];
  }

  /**
   * A revoke is dated by its node's clock, and a session's creation by the cluster's time. That lags
   * by the network's delay, and by more after a fault (P13).
   */
  #mayBeRevoked({ user, sentAtMs, answeredAtMs, response }: Exchange): boolean {
    if (!response?.isUndated) return false;
    const kinds = ["cut", "pause"] as const;
    const isDelayed = this.#schedule.hasFault(sentAtMs - SETTLED_MS, answeredAtMs, { kinds });
    const lagMs = isDelayed ? HEARTBEAT_MS : SPREAD_MS / 4;
    return this.#revokes.some((each) => each.user === user && endOf(each) + lagMs >= sentAtMs);
  }

  /**
   * Whether the session was idle for longer than its idle time, counting only the requests that
   * certainly touched it.
   */
  #mayHaveExpired({ login, exchanges }: History, read: Exchange): boolean {
    const { idleMs } = this.#terms;
    if (read.answeredAtMs - login.sentAtMs < idleMs) return false;
    let endsAtMs = login.sentAtMs + idleMs;
    for (const use of exchanges) {
      const isInTime = use.answeredAtMs < Math.min(endsAtMs, read.sentAtMs);
      if (isInTime && this.#hasRenewed(use)) endsAtMs = Math.max(endsAtMs, use.sentAtMs + idleMs);
    }
    return read.answeredAtMs >= endsAtMs;
  }

  #hasRenewed(use: Exchange): boolean {
    if (isWritten(use)) return !this.#mayBeLost(use);
    if (!this.#terms.renewsOnRead || use.response?.id === undefined) return false;
    // No response waits for a touch, so a fault just after the read can lose it.
    return !this.#schedule.hasFault(use.sentAtMs - SETTLED_MS, use.answeredAtMs + SPREAD_MS);
  }

  /**
   * A change that k peers confirmed survives k crashes, and any number of orderly stops (P1, P7).
   * Once the cluster has been whole, all nodes have it, and all must crash before it is whole again.
   */
  #mayBeLost({ server, sentAtMs, answeredAtMs, response }: Exchange): boolean {
    const { acks = 0, degraded = true } = response?.confirmed ?? {};
    if (server.endedAtMs === Infinity || (this.#terms.isDurable && !degraded)) return false;
    // A real server finishes its requests before it drains. A simulated one does not wait.
    const isLate = (server.drainedFromMs ?? Infinity) <= answeredAtMs;
    return this.#schedule.spells(this.#simulator.nowMs).some(({ fromMs, untilMs }) => {
      const ended = this.#schedule
        .endedSince(Math.max(sentAtMs, fromMs))
        .filter(({ endedAtMs }) => endedAtMs <= untilMs);
      const hasSpread = fromMs > answeredAtMs + SPREAD_MS;
      const holders = hasSpread ? this.#schedule.machines.length : acks + 1;
      return ended.length >= holders && (isLate || !ended.every(({ hasDrained }) => hasDrained));
    });
  }

  /** Without version cookies, P5 holds on the nodes that confirmed. A paused one is not awaited. */
  #hasSkipped({ answeredAtMs, response }: Exchange, read: Exchange): boolean {
    const filter = { kinds: ["pause"], of: [read.machine] } as const;
    return (
      response?.confirmed?.degraded === true &&
      read.sentAtMs < answeredAtMs + SPREAD_MS / 4 &&
      this.#schedule.hasFault(answeredAtMs - SPREAD_MS / 4, answeredAtMs, filter)
    );
  }

  /** Whether the cookie of a response at that time may be gone. A cut takes a while to be noticed. */
  #hasRunOut(setAtMs: Millis, read: Exchange): boolean {
    if (read.sentAtMs < setAtMs + VERSION_COOKIE_LIFE_MS - SPREAD_MS || this.#isCalm(read))
      return false;
    const wasCut = this.#schedule.hasFault(setAtMs - SETTLED_MS, setAtMs - SETTLED_MS);
    return !this.#terms.hasLastingCookies || !wasCut;
  }

  /** Whether a process started when it could not meet all others. */
  #isUnheardOf({ machine, startedAtMs }: Process): boolean {
    const of = this.#schedule.machines.filter((each) => each !== machine);
    return (
      startedAtMs > 0 &&
      this.#schedule.hasFault(startedAtMs - SETTLED_MS, startedAtMs + SPREAD_MS, { of })
    );
  }

  /** Whether the reading node could ask this machine, even just after its restart or pause. */
  #couldAsk(read: Exchange, machine: string): boolean {
    const of = [read.machine];
    const isCutOff = this.#isTroubled(read, { kinds: ["cut"], of });
    const isPaused = this.#schedule.hasFault(read.sentAtMs + 1, read.answeredAtMs, {
      kinds: ["pause"],
      of,
    });
    return !isCutOff && !isPaused && !this.#isTroubled(read, { of: [machine] });
  }

  #isReached(read: Exchange, { machine, endedAtMs }: Process): boolean {
    return endedAtMs === Infinity && this.#couldAsk(read, machine);
  }

  #couldAskAnyone(read: Exchange): boolean {
    return this.#schedule.machines.some((machine) => this.#couldAsk(read, machine));
  }

  #isTroubled(read: Exchange, filter: Parameters<FaultSchedule["hasFault"]>[2]): boolean {
    return this.#schedule.hasFault(read.sentAtMs - SETTLED_MS, read.answeredAtMs, filter);
  }

  #isCalm(read: Exchange): boolean {
    return !this.#isTroubled(read, {});
  }

  #isBeyondModel(): boolean {
    return this.#schedule.longestOutageMs(this.#simulator.nowMs) >= this.#terms.goneAfterMs;
  }

  #noteAnomaly(anomaly: string, read: Exchange, allowed: Circumstances, cause?: Exchange): void {
    const circumstance = Object.entries(allowed).find(([, applies]) => applies())?.[0];
    if (circumstance !== undefined) {
      const name = `${anomaly}: ${circumstance}`;
      if (!this.#counted.has(`${name} ${read.id}`)) this.#count(name);
      this.#counted.add(`${name} ${read.id}`);
      return;
    }
    const text = ({ action, mark, machine }: Exchange): string => `${action} ${mark} on ${machine}`;
    const detail = `${text(read)} of ${read.id}${cause ? `, after ${text(cause)}` : ""}`;
    this.#simulator.fail(anomaly, detail);
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}

function isWritten({ action, response }: Exchange): boolean {
  return (action === "login" || action === "write") && response?.confirmed !== undefined;
}

/** Whether a request may have read its session before a logout, and written it afterwards. */
function isLate(write: Exchange, logout: Exchange): boolean {
  const hasRead = write.response === undefined || write.response.id !== undefined;
  return write.action === "write" && hasRead && endOf(write) >= logout.sentAtMs;
}

/** The last moment at which a request may have done something. */
function endOf({ answeredAtMs, server }: Exchange): Millis {
  return Math.min(answeredAtMs, server.endedAtMs);
}
