/**
 * `session-mesh setup`: from plain Tomcats to a connected site. It keeps no record of its progress.
 * Each run looks at the hosts and does what is missing, so it also completes an interrupted run.
 */
import type { Given } from "../commands/table.js";
import { configError } from "../errors.js";
import { say } from "../host/changes.js";
import { SITE_FILE, TOKEN_FILE } from "../host/layout.js";
import { loadSite, type Site } from "../rollout/site-file.js";
import { type Hosts, withHosts } from "./hosts.js";
import { savedHosts, saveSite } from "./saved-site.js";
import { offerProxy, sayDeploys, sayOptionalEdit } from "./setup-advice.js";
import { wayToAsk } from "./setup-checks.js";
import { makePlan, type Plan, sayPlan } from "./setup-plan.js";
import { prepareRestarts } from "./setup-restart.js";
import type { ApacheRoute } from "./steps/apache-probe.js";

const SEVERAL_APPS =
  "The site has several applications. `roll` needs the main one, so pass `--app` to it or to `setup`.";

export function setUpSite(flags: Given<"setup">): Promise<void> {
  if (flags.held && !flags.hold) throw configError("SM_SITE_HOLD_FLAGS", {});
  const names = [...savedHosts(), ...flags.machines].join(" ");
  const { app, site: name, port, proxy, tomcat, wait } = flags;
  const settings = { hosts: names, app, site: name, port, proxy, tomcat, wait };
  const given = names && loadSite(SITE_FILE, settings);
  if (!given || given.hosts.length < 2) throw configError("SM_SITE_TWO_HOSTS", {});
  return withHosts("setup", given.hosts, async (hosts) => {
    const plan = await makePlan(hosts, given, flags);
    sayPlan(plan);
    const restarts = await prepareRestarts(hosts, plan, flags);
    if (flags.dryRun) {
      if (plan.all.some(({ tomcat: each }) => !each.isChecked)) {
        say("\nOnly after the setup, because a plain Tomcat fails this check:");
        sayOptionalEdit(plan, new Map());
      }
      return say("Nothing was changed.");
    }
    await startSidecars(hosts, plan);
    await connectLive(hosts, plan);
    const routed = await writeRoutes(hosts, plan);
    await restarts?.run();

    const routes = await probeRoutes(hosts, plan, routed);
    const site: Site = { ...plan.site, ...restarts?.settings, ...wayToAskOf(plan, routes) };
    let laterFlags = saveSite(site);
    say(`\nAll ${plan.all.length} hosts share their sessions.`);
    const isHeld = restarts?.isHeld ?? flags.held === true;
    const hasChecks = await sayDeploys(hosts, { ...plan, site }, routes, isHeld);
    if (!site.app) say(SEVERAL_APPS);
    say(`Keep a safe copy of ${plan.all[0]!.name}:${TOKEN_FILE} off these machines.`);
    const proxyUnit = hasChecks || site.proxy ? undefined : await offerProxy(plan);
    if (proxyUnit) laterFlags = saveSite({ ...site, proxy: proxyUnit });
    say(restarts?.harm ? `Done, but ${restarts.harm}.` : "Done.");
    say(`Deploy with: session-mesh deploy${laterFlags} FILE.war`);
  });
}

async function startSidecars(hosts: Hosts, { all }: Plan): Promise<void> {
  const lacking = all.filter(({ lacksPackage }) => lacksPackage).map(({ name }) => name);
  await hosts.check((name) => hosts.change(name, "install", null), lacking);
  hosts.requireNoProblem();
  let token: string | undefined;
  for (const { name, address } of all) {
    const sidecar = await hosts.change(name, "sidecar", { address, token });
    token ??= sidecar.token;
  }
}

/** No port closes, so no host needs another to take its users. */
async function connectLive(hosts: Hosts, { site, all }: Plan): Promise<void> {
  for (const { name, tomcat } of all) {
    if (tomcat.isConnected || tomcat.whyRestart) continue;
    const connection = { base: tomcat.base, machines: all.length, wait: site.wait };
    await hosts.change(name, "connectLive", connection);
  }
}

/** Returns the hosts whose Apache has taken the file. */
async function writeRoutes(hosts: Hosts, { all }: Plan): Promise<string[]> {
  const routed: string[] = [];
  for (const { name, needsRoute, tomcat } of all)
    if (needsRoute && (await hosts.change(name, "route", tomcat.base))) routed.push(name);
  return routed;
}

async function probeRoutes(
  hosts: Hosts,
  { site, all }: Plan,
  routed: readonly string[],
): Promise<Map<string, ApacheRoute>> {
  const name = site.site?.replace(/^https?:\/\/|:\d+$/g, "");
  const baseOf = (host: string): string => all.find((each) => each.name === host)!.tomcat.base;
  const probe = (host: string) => hosts.ask(host, "probeRoute", { base: baseOf(host), name });
  const routes = await hosts.check(probe, routed);
  hosts.requireNoProblem();
  return routes;
}

/** Later commands also ask each Apache, to see whether it is down. */
function wayToAskOf({ site, all }: Plan, routes: ReadonlyMap<string, ApacheRoute>) {
  const isSettled = site.site ?? site.port ?? routes.size < all.length;
  return isSettled ? {} : wayToAsk([...routes.values()]);
}
