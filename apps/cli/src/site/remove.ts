/** `session-mesh remove`: from a connected site back to plain Tomcats. */
import type { Given } from "../commands/table.js";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { CONFIG_FILE, KEY_FOLDER, SITE_FILE, STATE_FOLDER } from "../host/layout.js";
import { loadSite } from "../rollout/site-file.js";
import { awaitNoChecks, holdText } from "./balancer.js";
import { withHosts } from "./hosts.js";
import { forgetSite } from "./saved-site.js";
import { unlistedNodes } from "./setup-checks.js";
import { machineId } from "./steps/machine-facts.js";

export function removeFromSite(flags: Given<"remove">): Promise<void> {
  const site = loadSite(SITE_FILE, { ...flags, hosts: flags.hosts?.join(" ") });
  const discardSessions = flags.discardSessions === true;
  say("The removal logs all users out, because a plain Tomcat cannot read the shared sessions.");
  return withHosts("remove", site.hosts, async (hosts) => {
    const machines = await hosts.describe();
    const facts = await hosts.check((host) => hosts.ask(host, "inspectRemoval", discardSessions));
    const unlisted = unlistedNodes(machines);
    if (unlisted && machines.size === site.hosts.length)
      hosts.addProblem(undefined, errorMessage("SM_SITE_UNLISTED", { nodes: unlisted }));
    hosts.requireNoProblem();

    const turns = site.hosts.filter((host) => facts.get(host)!.isConnected);
    const isHere = (host: string): boolean => machines.get(host)!.id === machineId();
    say("No problem found.");
    for (const host of site.hosts) {
      const restart = turns.includes(host) ? "restart Tomcat and Apache, " : "";
      const rest = isHere(host) ? "and stop the sidecar" : "and remove the package";
      say(`${host}: will ${restart}remove the readiness route, ${rest}.`);
    }
    if (turns.length > 0) {
      say(`\nA plain Tomcat has no readiness route, so the health checks must end first.`);
      say(`${holdText()}\nThen reload HAProxy.`);
    }
    if (flags.dryRun) return say("Nothing was changed.");

    await awaitNoChecks(hosts, site);
    const plain = new Set(site.hosts.filter((host) => !turns.includes(host)));
    const rules = { plain, holdsRequests: true, mayStayDown: true };
    await hosts.turns(site, rules).run(turns, async ({ name }) => {
      await hosts.change(name, "disconnect", { discardSessions, port: site.port, wait: site.wait });
      plain.add(name);
    });
    for (const host of site.hosts) await hosts.change(host, "uninstall", !isHere(host));
    forgetSite();
    say("\nDone. Give HAProxy the backend that it had before the setup, with its sticky sessions.");
    say(
      `Keys and sessions stay on each host in ${KEY_FOLDER}, ${CONFIG_FILE} and ${STATE_FOLDER}.`,
    );
    say("`apt remove session-mesh` removes this command from this machine.");
  });
}
