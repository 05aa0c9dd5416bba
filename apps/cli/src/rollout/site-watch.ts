/** Judges the site around each restart: whether a host may go down, and whether it is back. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Obstacle, Situation } from "../tomcat/clearance/clearance.js";
import { textOf } from "../tomcat/clearance/obstacles.js";
import { awaitClearance } from "../tomcat/clearance/wait.js";
import { WAIT_SECONDS } from "../tomcat/release/war-replacement.js";
import { isAtTerminal, Stop, warn } from "./progress.js";
import { type Before, type Finding, findingsAfter, isDownByFailure } from "./roll-checks.js";
import { isStarting, whatBroke } from "./roll-checks.js";
import type { Site } from "./site-file.js";
import { situationAt, type SiteProbe } from "./site-probe.js";
import { type HostState, namesApplication } from "./web-probe.js";

const COUNTDOWN_SECONDS = 20;

/** Tomcat may try a repaired application again because of a file that the jar does not watch. */
const FAILED_TRIES_MAX = 15;

export interface LoopRules {
  /**
   * - `roll`: the user's own command, which may be a repair, and so has `--force`.
   * - `restart`: one of our steps, which stops at every finding.
   * - `deploy`: `tomcat deploy`, which judges the site by itself, and ends when its host serves.
   */
  readonly work: "roll" | "restart" | "deploy" | "deploy with restart";
  readonly isForced?: boolean;
  /** How the user goes on in spite of a doubt. It continues "To go on anyway,". */
  readonly override?: string;
  readonly reboots?: boolean;
  /** The hosts whose Tomcat has no readiness route now. Only a server error there means that it is down. */
  readonly plain?: ReadonlySet<string>;
  /** The load balancer makes a host's users wait for it. */
  readonly holdsRequests?: boolean;
  /** A host that did not serve before the work on it need not serve after it. */
  readonly mayStayDown?: boolean;
}

/** Tries once a second. Without `seconds`, the time that the tries take does not count. */
export async function retry(isDone: () => Promise<boolean>, seconds?: number): Promise<boolean> {
  const untilMs = performance.now() + (seconds ?? Infinity) * 1_000;
  for (let tries = 1; !(await isDone()); tries++) {
    if (tries > (seconds ?? WAIT_SECONDS) || performance.now() >= untilMs) return false;
    await sleep(1_000);
  }
  return true;
}

export class SiteWatch {
  readonly #probe: SiteProbe;
  readonly #site: Site;
  readonly #rules: LoopRules;
  /** What was known before the work on each host that the loop has reached. */
  readonly #finished = new Map<string, Before>();
  readonly #hadFailed = new Set<string>();
  readonly #warned = new Set<string>();
  #hasCountedDown = false;

  constructor(probe: SiteProbe, site: Site, rules: LoopRules) {
    [this.#probe, this.#site, this.#rules] = [probe, site, rules];
  }

  get hasWarned(): boolean {
    return this.#warned.size > 0;
  }

  /** Stops unless the host may be taken out now. `later` are the hosts that the loop has yet to reach. */
  async requireClearance(host: string, later: readonly string[]): Promise<HostState[]> {
    let states: HostState[] = [];
    const { isForced = false, holdsRequests = false } = this.#rules;
    const look = async (): Promise<Situation> => {
      states = await this.#askAll();
      return { ...situationAt(host, states, later), holdsRequests };
    };
    const idOf = ({ kind, causes }: Obstacle): string =>
      kind === "servlet" ? `failed:${causes.at(-1)}` : kind;
    const isAwaited = (obstacle: Obstacle): boolean => !this.#warned.has(idOf(obstacle));
    const { action, obstacles } = await awaitClearance({ look, isAwaited, isForced });

    const down = states.filter(({ verdict }) => verdict !== "serves");
    const reasons = down.map(({ seen }) => ` ${seen}.`).join("");
    if (this.#rules.work !== "roll") {
      const [first] = obstacles;
      const isDoubt = first?.kind === "idle" || first?.kind === "slow";
      if (first) throw new Stop(textOf(first) + reasons + (isDoubt ? this.#override() : ""));
      return states;
    }
    if (states.length === 1) {
      warn(
        `Only ${host} is in hosts. If it is the last host that serves, its users are interrupted.`,
      );
    } else if (down.length === states.length) {
      throw new Stop(
        `no host serves.${reasons} Check app, site and port. If all are down, list one at a time in hosts.`,
      );
    }
    const last = obstacles.find(({ kind }) => kind === "last");
    if (last) {
      throw new Stop(
        `${textOf(last)}${reasons} Repair another host first, or list only ${host} in hosts to interrupt its users.`,
      );
    }
    const weight = action === "warn" ? "warning" : "risk";
    for (const each of obstacles) this.report({ weight, id: idOf(each), text: textOf(each) });
    return states;
  }

  /** Stops unless the host serves as it did in `states`. One that starts may answer anything. */
  async awaitReturn(
    host: string,
    later: readonly string[],
    states: readonly HostState[],
  ): Promise<HostState> {
    const before: Before = {
      own: states.find((each) => each.host === host)!,
      ahead: states.filter((each) => later.includes(each.host)),
      hadFailed: this.#hadFailed,
      namesApplication: namesApplication(this.#probe.question),
    };
    this.#finished.set(host, before);
    if (this.#rules.mayStayDown && before.own.verdict !== "serves") return before.own;
    let now!: HostState;
    let failedTries = 0;
    const isSettled = async (): Promise<boolean> => {
      now = this.#judged(await this.#probe.ask(host));
      if (now.verdict === "serves") return !isStarting(before, now);
      failedTries = isDownByFailure(before, now) ? failedTries + 1 : 0;
      return failedTries >= FAILED_TRIES_MAX;
    };
    await retry(isSettled, this.#site.wait);
    for (const finding of findingsAfter(before, now)) this.report(finding);
    return now;
  }

  /** Stops unless the hosts that an earlier run has changed work as well as those that are `ahead`. */
  async requireNoSpread(ahead: readonly string[]): Promise<void> {
    const states = await this.#askAll();
    for (const { host } of states.filter((each) => !ahead.includes(each.host)))
      await this.awaitReturn(host, ahead, states);
  }

  /** Stops if something has failed on a host since the work on it. */
  requireUnbroken(now: HostState): void {
    const broken = whatBroke(this.#finished.get(now.host)!, now);
    if (broken) throw new Stop(broken);
  }

  /** Stops or warns, by the finding's weight. */
  report({ weight, id, text }: Finding): void {
    const { work, isForced } = this.#rules;
    if (weight === "fault" || work === "restart") throw new Stop(text);
    if (weight === "risk" && !isForced) throw new Stop(text + this.#override());
    if (!this.#warned.has(id)) warn(`Warning: ${text}`);
    this.#warned.add(id);
  }

  /** Gives a user at a terminal time for Ctrl-C after the first warning. Returns whether it did. */
  async countDown(): Promise<boolean> {
    if (!this.hasWarned || !isAtTerminal() || this.#hasCountedDown) return false;
    this.#hasCountedDown = true;
    for (let left = COUNTDOWN_SECONDS; left > 0; left--) {
      process.stderr.write(`\rGoing on in ${left} s. Press Ctrl-C to stop. `);
      await sleep(1_000);
    }
    warn("");
    return true;
  }

  #override(): string {
    const { override } = this.#rules;
    return override ? ` To go on anyway, ${override}.` : "";
  }

  async #askAll(): Promise<HostState[]> {
    const states = (await this.#probe.askAll()).map((state) => this.#judged(state));
    for (const state of states) {
      if (state.verdict === "unclear") throw new Stop(`${state.seen}. ${state.remedy}`);
      if (this.#finished.has(state.host)) this.requireUnbroken(state);
      else for (const servlet of state.all.servlets.unloaded) this.#hadFailed.add(servlet);
    }
    return states;
  }

  #judged(state: HostState): HostState {
    const answers = this.#rules.plain?.has(state.host) && (state.status ?? 500) < 500;
    return answers ? { ...state, verdict: "serves" } : state;
  }
}
