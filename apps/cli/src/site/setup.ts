/**
 * `session-mesh setup`: from plain Tomcats to a connected site. It keeps no record of its progress.
 * Each run looks at the hosts and does what is missing, so it also completes an interrupted run.
 */
import type { Given } from "../commands/table.js";
import { configError, errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { SITE_FILE, TOKEN_FILE } from "../host/layout.js";
import { ask, canAsk } from "../machine/input.js";
import { loadSite, type Site } from "../rollout/site-file.js";
import { askWebServer, type HostState, questionOf } from "../rollout/web-probe.js";
import { amount } from "../tomcat/keep/adoption.js";
import { awaitChecks, type Check, checkText, holdText, uncheckedHosts } from "./balancer.js";
import { type Hosts, withHosts } from "./hosts.js";
import { findAddresses } from "./network.js";
import { savedHosts, saveSite } from "./saved-site.js";
import { applicationProblems, checkOf, mainApps } from "./setup-checks.js";
import { waysToAsk } from "./setup-checks.js";
import type { HostFacts, TomcatToConnect } from "./steps/inspect.js";

type Flags = Given<"setup">;

const NO_HOLD =
  "No session needs a hold. Other requests can fail in a restart, unless HAProxy has a health check and `option redispatch`.";

/** A host that has passed all checks. */
interface Host extends HostFacts {
  readonly name: string;
  readonly address: string;
  readonly tomcat: TomcatToConnect;
}

interface Plan {
  readonly site: Site;
  readonly check: Check;
  /** A host whose sidecar is configured comes first. */
  readonly all: readonly Host[];
}

export function setUpSite(flags: Flags): Promise<void> {
  if (flags.held && !flags.hold) throw configError("SM_SITE_HOLD_FLAGS", {});
  const names = [...savedHosts(), ...flags.machines].join(" ");
  const { app, site: name, port, tomcat, wait } = flags;
  const given = names && loadSite(SITE_FILE, { hosts: names, app, site: name, port, tomcat, wait });
  if (!given || given.hosts.length < 2) throw configError("SM_SITE_TWO_HOSTS", {});
  return withHosts("setup", given.hosts, async (hosts) => {
    const plan = await checkEverything(hosts, given, flags);
    sayPlan(plan);
    const hasUsers = !flags.discardSessions && plan.all.some(({ tomcat }) => tomcat.hasUsers);
    const hasRestart = plan.all.some(({ tomcat }) => !tomcat.isConnected);
    if (hasRestart && !hasUsers && !flags.held) say(NO_HOLD);
    if (flags.dryRun) return sayLines(plan, hasUsers);
    const isHeld = flags.held || (hasUsers && flags.hold && (await confirmHold(hosts)));
    await startSidecars(hosts, plan);
    await connectTomcats(hosts, plan, flags, isHeld);
    const laterFlags = saveSite(plan.site);
    if ((await uncheckedHosts(hosts, plan.site)).length > 0) {
      say(
        `\nAll Tomcats are connected.\n${checkText(plan.site, plan.check)}\nThen reload HAProxy.`,
      );
      await awaitChecks(hosts, plan.site);
    }
    for (const [host, seconds] of await hosts.check((each) => hosts.ask(each, "slowChecks", null)))
      if (seconds) hosts.addProblem(host, errorMessage("SM_SITE_SLOW_CHECKS", { seconds }));
    hosts.requireNoProblem();
    say(`Done. Keep a safe copy of ${plan.all[0]!.name}:${TOKEN_FILE} off these machines.`);
    say(`Deploy with: session-mesh deploy${laterFlags} FILE.war`);
  });
}

async function checkEverything(hosts: Hosts, given: Site, flags: Flags): Promise<Plan> {
  const acceptsLosses = flags.keepSessions === true;
  const question = { site: given, acceptsLosses, discardsSessions: flags.discardSessions === true };
  const machines = await hosts.describe();
  const facts = await hosts.check((host) => hosts.ask(host, "inspect", question));
  for (const [host, { problems }] of facts)
    for (const text of problems) hosts.addProblem(host, text);
  for (const [host, { installed, node }] of machines) {
    const values = { installed: installed ?? "", version: hosts.own.version };
    if (node && installed && installed !== hosts.own.version)
      hosts.addProblem(host, errorMessage("SM_SITE_OTHER_VERSION", values));
  }
  const addresses = await findAddresses(hosts, machines);

  const choices = given.app ? [given.app] : mainApps(facts);
  const [app = "/"] = choices;
  if (choices.length > 1)
    hosts.addProblem(undefined, errorMessage("SM_SITE_WHICH_APP", { names: choices.join(" ") }));
  const { check, problems } = checkOf(facts, given);
  for (const each of [...applicationProblems(facts, app), ...problems]) hosts.addProblem(...each);
  const { page: _page, ...named } = { ...given, app, sudo: hosts.needsSudo };
  const site = await withWayToAsk(hosts, named, facts);
  hosts.requireNoProblem();
  const all = [...facts]
    .map(([name, each]) => ({ ...each, name, address: addresses.get(name)!, tomcat: each.tomcat! }))
    .sort((a, b) => Number(b.isInCluster) - Number(a.isInCluster));
  return { site, check, all };
}

const askApaches = ({ names }: Hosts, site: Site): Promise<HostState[]> =>
  Promise.all(names.map((host) => askWebServer(host, questionOf(site))));

/** Later commands ask each host from this machine, so one way must lead to all of them. */
async function withWayToAsk(
  hosts: Hosts,
  site: Site,
  facts: ReadonlyMap<string, HostFacts>,
): Promise<Site> {
  const found = waysToAsk(facts);
  const isSettled =
    site.site ?? site.port ?? [...facts.values()].some((it) => it.tomcat?.isChecked);
  let silent: HostState[] | undefined;
  for (const way of isSettled || found.length === 0 ? [{}] : found) {
    const states = await askApaches(hosts, { ...site, ...way });
    const unanswered = states.filter(({ status }) => status === undefined);
    if (unanswered.length === 0) return { ...site, ...way };
    silent ??= unanswered;
  }
  for (const { host, seen } of silent ?? []) {
    // Another problem has named the cause.
    if (facts.get(host)?.problems.length === 0)
      hosts.addProblem(host, errorMessage("SM_SITE_CANNOT_ASK", { seen }));
  }
  return site;
}

function sayPlan({ site, all }: Plan): void {
  say(`No problem found. The main application is ${site.app}.`);
  for (const [at, host] of all.entries()) {
    const { version, base, isConnected, sessions } = host.tomcat;
    const steps = [
      host.lacksPackage && "install the package",
      !host.isInCluster && `${at === 0 ? "create" : "join"} the cluster at ${host.address}`,
      host.ports && "give Apache the readiness route",
      !isConnected && `restart Tomcat ${version} in ${base}, which has ${amount(sessions)}`,
    ].filter(Boolean);
    say(`${host.name}: ${steps.length > 0 ? `will ${steps.join(", ")}` : "is set up already"}.`);
    for (const warning of host.warnings) say(`${host.name}: Warning: ${warning}`);
  }
  if (all.some(({ tomcat }) => !tomcat.isConnected))
    say("During a host's restart, its Apache is stopped too, with all its other sites.");
}

function sayLines({ site, check }: Plan, hasUsers: boolean): void {
  if (hasUsers) say(`\nBefore the restarts:\n${holdText()}`);
  say(`${hasUsers ? "" : "\n"}Only after the restarts:\n${checkText(site, check)}`);
  say("Nothing was changed.");
}

/** No command can see whether HAProxy holds requests. Throws unless the administrator says so. */
async function confirmHold(hosts: Hosts): Promise<true> {
  say(`\nUsers must wait for their own Tomcat while it restarts, or they are logged out.`);
  say(holdText());
  const question = "Reload HAProxy. Does it run with these lines now? [yes/no] ";
  if (!canAsk() || !/^y(es)?$/i.test(await ask(question)))
    hosts.addProblem(undefined, errorMessage("SM_SITE_HOLD", {}));
  hosts.requireNoProblem();
  return true;
}

async function startSidecars(hosts: Hosts, { site, all }: Plan): Promise<void> {
  const byName = new Map(all.map((host) => [host.name, host]));
  await hosts.check(async (name) => {
    const { lacksPackage, ports, tomcat } = byName.get(name)!;
    if (lacksPackage) await hosts.change(name, "install", null);
    if (ports) await hosts.change(name, "route", tomcat.base);
  });
  hosts.requireNoProblem();
  for (const { host, status, seen } of await askApaches(hosts, site)) {
    const tried = byName.get(host)!.ports?.flatMap(({ statuses }) => statuses) ?? [];
    const isOpen = [200, ...tried].some((each) => each === status);
    if (!isOpen) hosts.addProblem(host, errorMessage("SM_SITE_CANNOT_ASK", { seen }));
  }
  hosts.requireNoProblem();
  let token: string | undefined;
  for (const { name, address } of all) {
    const sidecar = await hosts.change(name, "sidecar", { address, token });
    token ??= sidecar.token;
  }
}

async function connectTomcats(
  hosts: Hosts,
  { site, all }: Plan,
  flags: Flags,
  isHeld: boolean,
): Promise<void> {
  const turns = all.filter(({ tomcat }) => !tomcat.isConnected);
  const plain = new Set(turns.map(({ name }) => name));
  const rules = { plain, holdsRequests: isHeld };
  await hosts.turns(site, rules).run([...plain], async ({ name }) => {
    const { tomcat } = turns.find((each) => each.name === name)!;
    await hosts.change(name, "connect", {
      base: tomcat.base,
      machines: all.length,
      mayHaveUsers: isHeld || !flags.hold,
      keepSessions: flags.keepSessions === true,
      discardSessions: flags.discardSessions === true,
      wait: site.wait,
    });
    plain.delete(name);
  });
}
