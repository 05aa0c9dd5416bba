/** Turns the few events on which an operator must act into log lines, at a bounded rate. */
import type { DialFailure, EventBody, Millis } from "@session-mesh/core";
import { logLine, REFUSAL_REMEDIES } from "./log-lines.js";

/** How many addresses the line about a node that is alone names. */
const ADDRESSES_SHOWN_MAX = 3;

/** The number of peers for which differing cookie secrets are logged. */
const PEERS_MAX = 256;

/** Characters that end a line or steer a terminal. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu;

/** Reasons can come from the remote end, so their length is bounded. */
const REASON_LENGTH_MAX = 200;

/** Writes a node's lines. */
export class OperatorLog {
  readonly #node: string;
  readonly #write: (line: string) => void;
  readonly #logRefusal: ReturnType<typeof createRefusalLog>;
  readonly #troubles: PeerTroubleLog;
  /** Why each address did not answer. Dropped at the first link, or once it is logged. */
  #unreached: Map<string, string> | undefined = new Map();
  #isClockSafe = true;
  #hasFailingListener = false;
  readonly #strangeSecrets = new Set<string>();

  constructor(node: string, write: (line: string) => void) {
    this.#node = node;
    this.#write = write;
    this.#logRefusal = createRefusalLog(this.say, () => performance.now());
    this.#troubles = new PeerTroubleLog(this.say, () => performance.now());
  }

  /** Writes one line: texts of users and peers stay within it. */
  readonly say = (line: string): void => {
    this.#write(`[session-mesh] ${this.#node}: ${line.replace(UNPRINTABLE, " ")}`);
  };

  /** Writes what was thrown, with its trace. */
  failed(what: string, error: unknown): void {
    const trace = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#write(`[session-mesh] ${this.#node}: ${what}\n${trace}`);
  }

  /** A listener of the app threw: said once, for it may hear thousands of events a second. */
  listenerFailed(error: unknown): void {
    if (this.#hasFailingListener) return;
    this.#hasFailingListener = true;
    this.failed(logLine("SM_LISTENER_FAILED", {}), error);
  }

  /** Writes a line if the event is one on which someone must act. */
  hear(event: EventBody): void {
    if (event.type === "link-opened") this.#unreached = undefined;
    this.#troubles.hear(event);
    if (event.type === "peer-refused" || event.type === "node-name-taken") this.#logRefusal(event);
    if (event.type === "cookie-secrets-differ") this.#secretsDiffer(event.peer);
    if (event.type !== "clock-offset" || event.safe === this.#isClockSafe) return;
    this.#isClockSafe = event.safe;
    const offsetMs = Math.round(Math.abs(event.offsetMs));
    const again = "The clock agrees with the other nodes' clocks again.";
    this.say(event.safe ? again : logLine("SM_CLOCK_OFF", { offsetMs }));
  }

  #secretsDiffer(peer: string): void {
    if (this.#strangeSecrets.has(peer) || this.#strangeSecrets.size >= PEERS_MAX) return;
    this.#strangeSecrets.add(peer);
    this.say(logLine("SM_COOKIE_SECRETS_DIFFER", { peer }));
  }

  /** Remembers why someone could not be dialled, for {@link OperatorLog.lookForPeers}. */
  dialFailed(address: string, { code, detail }: DialFailure): void {
    if (code !== "unreachable") return;
    const line = detail.replace(/[^\x20-\x7e]+/g, " ").trim();
    this.#unreached?.set(address, line.slice(0, REASON_LENGTH_MAX));
  }

  /**
   * Logs once if no seed was reached. Otherwise a wrong address would go unnoticed until the node
   * stops.
   */
  lookForPeers(afterMs: Millis, isLeaving: () => boolean): void {
    const look = (): void => {
      const failures = [...(this.#unreached ?? [])];
      this.#unreached = undefined;
      if (failures.length === 0 || isLeaving()) return;
      const shown = failures.slice(0, ADDRESSES_SHOWN_MAX).map((failure) => failure.join(": "));
      this.say(logLine("SM_NO_SEED_REACHED", { failures: shown.join("; ") }));
    };
    setTimeout(look, afterMs).unref();
  }
}

const TROUBLE_REPEAT_MS: Millis = 600_000;

/** How many troubles are remembered: a few for each member of a large cluster. */
const TROUBLES_MAX = 1_024;

/** Reasons from peers are cut to this length. */
const PEER_REASON_LENGTH_MAX = 120;

interface Trouble {
  readonly saidAtMs: Millis;
  isOver: boolean;
}

/** Logs when replication to a peer stops and when it resumes, at most every ten minutes. */
export class PeerTroubleLog {
  readonly #say: (line: string) => void;
  readonly #nowMs: () => Millis;
  readonly #troubles = new Map<string, Trouble>();

  constructor(say: (line: string) => void, nowMs: () => Millis) {
    this.#say = say;
    this.#nowMs = nowMs;
  }

  /** Writes a line if the event is such a trouble, or its end. */
  hear(event: EventBody): void {
    switch (event.type) {
      case "member-changed": {
        const { member, to } = event;
        if (to === "down") {
          this.#begin(`down ${member}`, logLine("SM_NODE_DOWN", { peer: member }));
        } else if (to !== "suspect") {
          this.#end(`down ${member}`, to === "alive" ? `${member} is back.` : undefined);
        }
        return;
      }
      case "peer-behind": {
        const { peer, changes } = event;
        const line = logLine("SM_NODE_BEHIND", { peer, changes });
        if (event.isBehind) this.#begin(`behind ${peer}`, line);
        else this.#end(`behind ${peer}`, `${peer} accepts changes again.`);
        return;
      }
      case "frame-rejected": {
        const { peer, reason } = event;
        if (peer === undefined) return;
        const line = logLine("SM_INVALID_MESSAGE", { peer, reason: short(reason) });
        this.#begin(`frame ${peer}`, line);
        return;
      }
      case "update-refused": {
        const { peer, reason } = event;
        const line = logLine("SM_UNREADABLE_SESSION", { peer, reason: short(reason) });
        this.#begin(`session ${peer}`, line);
        return;
      }
      default:
        return;
    }
  }

  #begin(key: string, line: string): void {
    const nowMs = this.#nowMs();
    const known = this.#troubles.get(key);
    if (known && nowMs - known.saidAtMs < TROUBLE_REPEAT_MS) return;
    if (!known && this.#troubles.size >= TROUBLES_MAX) this.#forget(nowMs);
    if (!known && this.#troubles.size >= TROUBLES_MAX) return;
    this.#troubles.set(key, { saidAtMs: nowMs, isOver: false });
    this.#say(line);
  }

  /** Logs the end of a problem, if its start was logged and `line` is given. */
  #end(key: string, line: string | undefined): void {
    const trouble = this.#troubles.get(key);
    if (!trouble || trouble.isOver) return;
    trouble.isOver = true;
    if (line !== undefined) this.#say(line);
  }

  #forget(nowMs: Millis): void {
    for (const [key, { saidAtMs }] of this.#troubles) {
      if (nowMs - saidAtMs >= TROUBLE_REPEAT_MS) this.#troubles.delete(key);
    }
  }
}

const short = (reason: string): string => reason.slice(0, PEER_REASON_LENGTH_MAX);

const REFUSAL_REPEAT_MS: Millis = 10_000;

/** Distinct refusals logged in one interval. Unauthenticated clients could cause any number. */
const REFUSALS_MAX = 64;

/** A refusal, or two live nodes with the same name. */
export type RefusalEvent = Extract<EventBody, { type: "peer-refused" | "node-name-taken" }>;

/** Creates what turns refusals into lines, at a bounded rate. */
export function createRefusalLog(
  log: (line: string) => void,
  nowMs: () => Millis,
): (event: RefusalEvent) => void {
  const quietUntilMs = new Map<string, Millis>();
  return (event) => {
    const key = keyOf(event);
    const now = nowMs();
    if (now < (quietUntilMs.get(key) ?? 0)) return;
    for (const [other, untilMs] of quietUntilMs) if (untilMs <= now) quietUntilMs.delete(other);
    if (quietUntilMs.size >= REFUSALS_MAX) return;
    quietUntilMs.set(key, now + REFUSAL_REPEAT_MS);
    log(lineOf(event));
  };
}

function keyOf(event: RefusalEvent): string {
  if (event.type === "node-name-taken") return event.member;
  // An incoming connection has a different port every time.
  return `${event.code} ${event.byPeer} ${event.address.replace(/:\d+$/, "")}`;
}

function lineOf(event: RefusalEvent): string {
  if (event.type === "node-name-taken") {
    return logLine("SM_NODE_NAME_TAKEN", { name: event.member, address: event.address });
  }
  const { address, code, byPeer, detail } = event;
  const peer = address === "" ? "a peer" : address;
  const id = byPeer ? "SM_REFUSED_BY_PEER" : "SM_PEER_REFUSED";
  return logLine(id, { peer, code, detail, remedy: REFUSAL_REMEDIES[code] });
}
