/** Finds the release that a site goes back to, from what each host has. No I/O. */
import type { History, Release } from "../tomcat/release/history.js";
import { Stop } from "./progress.js";

/** A host, and its history of the application. Undefined if it has no WAR there. */
export type HostHistory = readonly [host: string, history: History | undefined];

/** The way back. The hosts that it does not name have the release `to` already. */
export interface RollbackPlan {
  readonly from: Release;
  readonly to: Release;
  readonly hosts: readonly { readonly host: string; readonly app: string; readonly file: string }[];
}

/** The application whose deploy was the last, on any host. */
export function lastDeployed(histories: readonly History[]): string | undefined {
  const deployed = histories.filter(({ changedAtMs }) => changedAtMs > 0);
  return deployed.toSorted((a, b) => b.changedAtMs - a.changedAtMs)[0]?.name;
}

/**
 * After a deploy that has failed and changed nothing, the way back from the deploy before it. A
 * rollback does not take it unasked, because a job may run one after every failure.
 */
export function planEarlier(site: readonly HostHistory[]): RollbackPlan | undefined {
  const undone = site.find(([, each]) => each?.isUndone)?.[1];
  if (!undone?.previous) return undefined;
  const { current: from, previous: to } = undone;
  const changed = site.filter(([, each]) => each?.current.sha256 !== to.sha256);
  // After a rollback, the previous WAR is the later release.
  if (!changed.some(([, each]) => !each?.isUndone || each.isPreviousEarlier)) return undefined;
  const hosts = changed.flatMap(([host, each]) =>
    each?.current.sha256 === from.sha256 && each.previous?.sha256 === to.sha256
      ? { host, app: each.app, file: each.previous.file }
      : [],
  );
  return hosts.length === changed.length ? { from, to, hosts } : undefined;
}

/**
 * A deploy leaves each host with the new release and the old one as its previous, or, if it stopped
 * before that host, with the old one. Throws unless exactly one pair of releases explains all hosts.
 */
export function planRollback(name: string, site: readonly HostHistory[]): RollbackPlan {
  const plans = new Map<string, RollbackPlan>();
  for (const [, history] of site) {
    if (!history?.previous || history.isUndone) continue;
    const { current: from, previous: to } = history;
    const changed = site.filter(([, each]) => each?.current.sha256 !== to.sha256);
    const hosts = changed.flatMap(([host, each]) =>
      each?.current.sha256 === from.sha256 && each.previous?.sha256 === to.sha256 && !each.isUndone
        ? { host, app: each.app, file: each.previous.file }
        : [],
    );
    if (hosts.length > 0 && hosts.length === changed.length)
      plans.set(to.sha256, { from, to, hosts });
  }
  const [plan] = plans.values();
  if (plan && plans.size === 1) return plan;
  const currents = new Set(site.map(([, each]) => each?.current.sha256));
  const instead = "Deploy the WAR that you want with session-mesh deploy.";
  if (currents.size === 1 && site.some(([, each]) => each?.isUndone)) {
    const [host, keeper] = site.find(([, each]) => each?.previous && !each.isUndone) ?? [];
    const previous = keeper?.previous;
    const where = previous ? ` ${host} keeps ${previous.name} as ${previous.file}.` : "";
    throw new Stop(
      `the last deploy of ${name} has been undone already, and all hosts have the release before it. To go further back, deploy an older WAR.${where}`,
    );
  }
  const lines = site.map(([host, each]) => `${host} has ${describe(each)}. `).join("");
  throw new Stop(`the hosts give no single release of ${name} to go back to. ${lines}${instead}`);
}

function describe(history: History | undefined): string {
  if (!history) return "no WAR of it";
  const { current, previous, isUndone } = history;
  if (isUndone) return `${current.name}, after a deploy that was undone`;
  return `${current.name}, and ${previous ? `had ${previous.name} before` : "no known earlier release"}`;
}
