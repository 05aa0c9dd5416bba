/** One host's turn to restart: only while the site can do without it, and over when it serves again. */
import { setTimeout as sleep } from "node:timers/promises";
import { Stop } from "../rollout/progress.js";
import { type Before, findingsAfter, isStarting } from "../rollout/roll-checks.js";
import { PAUSE_SECONDS, type Site } from "../rollout/site-file.js";
import { askHost, type HostState, namesApplication, questionOf } from "../rollout/survey.js";
import { situationAt } from "../rollout/survey.js";
import type { Situation } from "../tomcat/clearance/clearance.js";
import { textOf } from "../tomcat/clearance/obstacles.js";
import { awaitClearance } from "../tomcat/clearance/wait.js";
import { WAIT_SECONDS } from "../tomcat/release/war-replacement.js";

const POLL_MS = 1_000;

export interface TurnRules {
  /** The hosts whose Tomcat has no readiness route now. Only a server error there means that it is down. */
  readonly plain: ReadonlySet<string>;
  /** The load balancer makes a host's users wait for it. */
  readonly holdsRequests: boolean;
}

export const survey = (site: Site): Promise<HostState[]> =>
  Promise.all(site.hosts.map((host) => askHost(host, questionOf(site))));

/** Throws unless the host may go down now. `later` are the hosts whose turn is still to come. */
export async function requireClearance(
  site: Site,
  host: string,
  later: readonly string[],
  rules: TurnRules,
): Promise<Before> {
  let states: HostState[] = [];
  const look = async (): Promise<Situation> => {
    states = (await survey(site)).map((state) => judged(state, rules));
    const unclear = states.find(({ verdict }) => verdict === "unclear");
    if (unclear) throw new Stop(`${unclear.seen}. ${unclear.remedy}`);
    return { ...situationAt(host, states, later), holdsRequests: rules.holdsRequests };
  };
  const [obstacle] = (await awaitClearance({ look })).obstacles;
  const down = states.filter(({ verdict }) => verdict !== "serves").map(({ seen }) => ` ${seen}.`);
  if (obstacle) throw new Stop(textOf(obstacle) + down.join(""));
  return beforeOf(site, host, later, states);
}

function beforeOf(
  site: Site,
  host: string,
  later: readonly string[],
  states: readonly HostState[],
): Before {
  return {
    own: states.find((each) => each.host === host)!,
    ahead: states.filter((each) => later.includes(each.host)),
    hadFailed: new Set(states.flatMap(({ all }) => all.servlets.unloaded)),
    namesApplication: namesApplication(questionOf(site)),
  };
}

/** Throws unless the host serves as it did before. Then it gives the load balancer time to notice. */
export async function awaitReturn(site: Site, before: Before, rules: TurnRules): Promise<void> {
  const ask = async () => judged(await askHost(before.own.host, questionOf(site)), rules);
  const untilMs = performance.now() + (site.wait ?? WAIT_SECONDS) * 1_000;
  let now = await ask();
  while ((now.verdict !== "serves" || isStarting(before, now)) && performance.now() < untilMs)
    now = await sleep(POLL_MS).then(ask);
  const [finding] = findingsAfter(before, now);
  if (finding) throw new Stop(finding.text);
  if (!rules.holdsRequests) await sleep((site.pause ?? PAUSE_SECONDS) * 1_000);
}

/** Throws unless the hosts that an earlier run has changed work as well as those that are `ahead`. */
export async function requireNoSpread(site: Site, ahead: readonly string[]): Promise<void> {
  const states = await survey(site);
  const rules = { plain: new Set<string>(), holdsRequests: true };
  for (const own of states.filter(({ host }) => !ahead.includes(host)))
    await awaitReturn(site, beforeOf(site, own.host, ahead, states), rules);
}

function judged(state: HostState, { plain }: TurnRules): HostState {
  const answers = plain.has(state.host) && (state.status ?? 500) < 500;
  return answers ? { ...state, verdict: "serves" } : state;
}
