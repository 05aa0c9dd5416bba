/** The first half of `setup`, which changes nothing: it checks all hosts, and says what it will do. */
import type { Given } from "../commands/table.js";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import type { Site } from "../rollout/site-file.js";
import { amount } from "../tomcat/keep/adoption.js";
import { heapProblem } from "../tomcat/live/inspect.js";
import type { Hosts } from "./hosts.js";
import { findAddresses } from "./network.js";
import { applicationProblems, mainApp } from "./setup-checks.js";
import type { HostFacts, Question, TomcatToConnect } from "./steps/inspect.js";

/** A host that has passed all checks. */
export interface PlannedHost extends HostFacts {
  readonly name: string;
  readonly address: string;
  readonly tomcat: TomcatToConnect;
}

export interface Plan {
  readonly site: Site;
  /** A host whose sidecar is configured comes first. */
  readonly all: readonly PlannedHost[];
}

/** Prints all problems, and stops if there is one. */
export async function makePlan(hosts: Hosts, given: Site, flags: Given<"setup">): Promise<Plan> {
  // These flags have a meaning only for a restart, so they allow one.
  const allowsRestart = flags.held || !flags.hold || flags.keepSessions || flags.discardSessions;
  const question: Question = {
    tomcat: given.tomcat,
    restart: flags.restart ? "always" : allowsRestart ? "if needed" : "never",
    acceptsLosses: flags.keepSessions === true,
    discardsSessions: flags.discardSessions === true,
  };
  const machines = await hosts.describe();
  const facts = await hosts.check((host) => hosts.ask(host, "inspect", question));
  const live = [...facts.values()].flatMap(({ tomcat }) => tomcat?.live ?? []);
  for (const [host, { problems, tomcat }] of facts) {
    const tight = tomcat?.live && !tomcat.whyRestart && heapProblem(tomcat.live, live);
    for (const text of [...problems, ...(tight ? [tight] : [])]) hosts.addProblem(host, text);
  }
  for (const [host, { installed, node }] of machines) {
    const values = { installed: installed ?? "", version: hosts.own.version };
    if (node && installed && installed !== hosts.own.version)
      hosts.addProblem(host, errorMessage("SM_SITE_OTHER_VERSION", values));
  }
  const addresses = await findAddresses(hosts, machines);
  const app = given.app ?? mainApp(facts);
  for (const each of applicationProblems(facts, app)) hosts.addProblem(...each);
  hosts.requireNoProblem();

  const { page: _page, ...site } = { ...given, ...(app && { app }), sudo: hosts.needsSudo };
  const all = [...facts]
    .map(([name, each]) => ({ ...each, name, address: addresses.get(name)!, tomcat: each.tomcat! }))
    .sort((a, b) => Number(b.isInCluster) - Number(a.isInCluster));
  return { site, all };
}

export function sayPlan({ site, all }: Plan): void {
  say(`No problem found.${site.app ? ` The main application is ${site.app}.` : ""}`);
  for (const [at, host] of all.entries()) {
    const { version, base, isConnected, hasBegun, sessions, whyRestart } = host.tomcat;
    const tomcat = `Tomcat ${version} in ${base}, which has ${amount(sessions)}`;
    const live = hasBegun
      ? `finish connecting the Tomcat in ${base}`
      : `connect the running ${tomcat}`;
    const steps = [
      host.lacksPackage && "install the package",
      !host.isInCluster && `${at === 0 ? "create" : "join"} the cluster at ${host.address}`,
      !isConnected && (whyRestart ? `restart ${tomcat}` : live),
      host.needsRoute && !host.hasRoute && "give Apache the readiness route",
    ].filter(Boolean);
    say(`${host.name}: ${steps.length > 0 ? `will ${steps.join(", ")}` : "is set up already"}.`);
    if (whyRestart) say(`${host.name}: Tomcat restarts because ${whyRestart}.`);
    for (const warning of host.warnings) say(`${host.name}: Warning: ${warning}`);
  }
}
