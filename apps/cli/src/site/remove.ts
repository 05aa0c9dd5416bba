/**
 * `session-mesh remove`: from a connected site back to plain Tomcats. The first run gives each Tomcat
 * its own Manager back, which takes a session over when its user comes. A later run removes the rest.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Given } from "../commands/table.js";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { CONFIG_FILE, KEY_FOLDER, SITE_FILE, STATE_FOLDER } from "../host/layout.js";
import type { Host } from "../rollout/host.js";
import { loadSite, type Site } from "../rollout/site-file.js";
import { hasChecks, PAUSE_SECONDS } from "../tomcat/clearance/traffic.js";
import { amount } from "../tomcat/keep/adoption.js";
import { type Hosts, withHosts } from "./hosts.js";
import { remainderOf } from "./leaving.js";
import { proxyForRestart } from "./restart-proxy.js";
import { forgetSite } from "./saved-site.js";
import { unlistedNodes } from "./setup-checks.js";
import { ROUTE } from "./stage.js";
import type { Leaving, RemovalFacts } from "./steps/disconnect.js";
import { machineId } from "./steps/machine-facts.js";

const POLL_MS = 1_000;
const WAIT_MINUTES = 10;

/** A Tomcat that has just started needs some health checks to notice them. */
const FIRST_CHECKS_MS = 15_000;

const OLD_CHECK = `If the load balancer checks ${ROUTE}, give it its old health check back now, and keep sticky sessions on.`;

export function removeFromSite(flags: Given<"remove">): Promise<void> {
  const site = loadSite(SITE_FILE, { ...flags, hosts: flags.hosts?.join(" ") });
  const discardSessions = flags.discardSessions === true;
  return withHosts("remove", site.hosts, async (hosts) => {
    const machines = await hosts.describe();
    const facts = await hosts.check((host) => hosts.ask(host, "inspectRemoval", discardSessions));
    const unlisted = unlistedNodes(machines);
    if (unlisted && machines.size === site.hosts.length)
      hosts.addProblem(undefined, errorMessage("SM_SITE_UNLISTED", { nodes: unlisted }));
    hosts.requireNoProblem();

    sayPlan(facts, discardSessions);
    const due = new Map([...facts].filter(([, { whyRestart }]) => whyRestart));
    const proxies = new Map([...due].map(([host, each]) => [host, each.proxies]));
    const { proxy } =
      due.size > 0 ? await proxyForRestart(hosts, site, proxies, flags.dryRun) : site;
    if (flags.dryRun) return say(`${OLD_CHECK}\nNothing was changed.`);

    const isAtOnce = discardSessions || due.size > 0;
    if (isAtOnce) await awaitNoChecks(hosts, site);
    if (proxy && due.size > 0)
      await restartPlain(hosts, { ...site, proxy }, facts, discardSessions);
    const leaving: Leaving[] = [];
    for (const host of site.hosts) leaving.push(await hosts.change(host, "leave", null));
    const remainder = discardSessions ? undefined : remainderOf(leaving);
    if (remainder) return sayUnfinished(remainder.left, remainder.seconds);
    if (!isAtOnce && [...facts.values()].some(({ isPlain }) => !isPlain))
      await awaitNoChecks(hosts, site);

    // A Tomcat needs all sidecars until it has finished.
    for (const host of site.hosts) await hosts.change(host, "finishLeaving", null);
    const keepers = site.hosts.filter((host) => machines.get(host)!.id === machineId());
    for (const host of site.hosts) await hosts.change(host, "uninstall", !keepers.includes(host));
    forgetSite();
    say("\nDone. All Tomcats are plain again, and need sticky sessions.");
    say(
      `Keys and sessions stay on each host in ${KEY_FOLDER}, ${CONFIG_FILE} and ${STATE_FOLDER}.`,
    );
    say("This machine keeps the package. See docs/guides/SIDECAR.md#upgrade-and-remove.");
  });
}

function sayPlan(facts: ReadonlyMap<string, RemovalFacts>, discardSessions: boolean): void {
  say("No problem found.");
  const when = discardSessions ? "" : " when no shared session is left";
  for (const [host, { isConnected, whyRestart }] of facts) {
    const first = whyRestart ? "restart Tomcat, and " : "give Tomcat its own Manager back, and ";
    say(`${host}: will ${isConnected ? first : ""}remove the sidecar${when}.`);
    if (whyRestart) say(`${host}: Tomcat restarts because ${whyRestart}.`);
  }
  if (discardSessions)
    say("Warning: --discard-sessions logs out the users of all shared sessions.");
}

function restartPlain(
  hosts: Hosts,
  site: Site,
  facts: ReadonlyMap<string, RemovalFacts>,
  discardSessions: boolean,
): Promise<void> {
  const plain = new Set(site.hosts.filter((host) => !facts.get(host)!.isConnected));
  const due = site.hosts.filter((host) => facts.get(host)!.whyRestart);
  // The health checks have ended on purpose, so their absence must not count as maintenance.
  const loop = hosts.loop(site, { plain, mayStayDown: true, holdsRequests: true });
  const restart = async ({ name }: Host): Promise<void> => {
    await hosts.change(name, "disconnectByRestart", { discardSessions, wait: site.wait });
    plain.add(name);
  };
  // That rule also drops the loop's own pause.
  const pause = async ({ name }: Host): Promise<void> => {
    if (name !== due[0]) await sleep((site.pause ?? PAUSE_SECONDS) * 1_000);
  };
  return loop.run(due, restart, pause);
}

function sayUnfinished(left: number, seconds: number): void {
  const when = Number.isFinite(seconds)
    ? `in ${Math.ceil(seconds / 60)} min`
    : "when their users have come, because these sessions never expire";
  say(
    `\nEach Tomcat has its own Manager back, and takes a session over when its user comes. The sidecars stay for ${amount(left)}.`,
  );
  say("Do not deploy or restart Tomcat meanwhile, because that can log users out.");
  say(`${OLD_CHECK} The route answers 200 only until a Tomcat restarts, or the removal ends.`);
  say(
    `Not finished: run the same command again ${when}. With --discard-sessions it finishes now, and logs those users out.`,
  );
}

/** A load balancer that still checks the route would drop each Tomcat that has lost it. */
async function awaitNoChecks(hosts: Hosts, site: Site): Promise<void> {
  say(OLD_CHECK);
  const beganAtMs = performance.now();
  for (let shown = ""; ; await sleep(POLL_MS)) {
    const waitedMs = performance.now() - beganAtMs;
    const states = (await hosts.askAll(site)).filter(({ hasFacts }) => hasFacts);
    const checked = states.filter(({ main }) => hasChecks(main)).map(({ host }) => host);
    const isUnsure = waitedMs < FIRST_CHECKS_MS && states.some(({ main }) => !main.checks);
    if (checked.length === 0 && !isUnsure) return;
    const names = checked.join(" ");
    if (waitedMs > WAIT_MINUTES * 60_000) {
      const values = { hosts: names, minutes: WAIT_MINUTES };
      hosts.addProblem(undefined, errorMessage("SM_SITE_STILL_CHECKED", values));
      hosts.requireNoProblem();
    }
    if (names && names !== shown) say(`Waiting for the end of the health checks of ${names}`);
    shown = names;
  }
}
