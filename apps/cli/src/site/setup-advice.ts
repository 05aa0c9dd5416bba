/** The end of `setup`: what deploys are like on this site, and the optional edit that improves them. */
import { say } from "../host/changes.js";
import { SITE_FILE } from "../host/layout.js";
import { canAsk, confirms } from "../machine/input.js";
import { hasChecks } from "../tomcat/clearance/traffic.js";
import { checkText, nginxText } from "./balancer.js";
import type { Hosts } from "./hosts.js";
import { checkOf, frontProxyOf } from "./setup-checks.js";
import type { Plan } from "./setup-plan.js";
import type { ApacheRoute } from "./steps/apache-probe.js";

type Routes = ReadonlyMap<string, ApacheRoute>;

const WITH_CHECKS =
  "The load balancer checks every host, so a deploy moves users to the other hosts first.";
const WITHOUT_CHECKS =
  "No health check reaches the readiness route, so a deploy works in place: users stay logged in, and their requests wait while the release starts.";
const OPTIONAL = "Optional: with this health check, users move to another host and do not wait.";
const AFTER_HOLD =
  "Now remove the hold from HAProxy, because it can repeat a POST. Restore the old lines, or better use this health check.";

/** Returns whether health checks reach all hosts. */
export async function sayDeploys(
  hosts: Hosts,
  plan: Plan,
  routes: Routes,
  isHeld: boolean,
): Promise<boolean> {
  const states = await hosts.askAll(plan.site);
  const unchecked = states.filter(({ main }) => !hasChecks(main)).map(({ host }) => host);
  if (unchecked.length === 0) say(WITH_CHECKS);
  else if (unchecked.length < states.length)
    say(
      `Add ${unchecked.join(" ")} to the load balancer, with the health check of the other hosts.`,
    );
  else {
    say(`${WITHOUT_CHECKS}\n\n${isHeld ? AFTER_HOLD : OPTIONAL}`);
    sayOptionalEdit(plan, routes);
  }
  const { hidden } = checkOf(plan.site, routes);
  for (const { host, port, obstacle, file } of hidden) {
    const place = file ? `the <VirtualHost> at ${file}` : "Apache's configuration";
    say(
      `${host}: On port ${port}, ${obstacle} hides the route. To check that port, put the lines below into ${place}.`,
    );
  }
  for (const lines of new Set(hidden.map(({ host }) => routes.get(host)!.lines)))
    say(`\n${lines}\n`);
  return unchecked.length === 0;
}

export function sayOptionalEdit({ site, all }: Plan, routes: Routes): void {
  say(checkText(site, checkOf(site, routes).check));
  say(nginxText(all.find(({ needsRoute }) => !needsRoute)?.tomcat.connector));
}

/** Returns the unit that the administrator wants in the site file. */
export async function offerProxy({ all }: Plan): Promise<string | undefined> {
  const front = frontProxyOf(all.map(({ proxies }) => proxies));
  if (front?.leads !== "here") return undefined;
  const { unit } = front;
  say(
    `Without health checks, ${unit} answers with errors while its Tomcat restarts, so \`roll\` and \`upgrade\` must stop it too, with all its other sites. A deploy does not.`,
  );
  if (await confirms(`Allow that, with the line proxy=${unit} in ${SITE_FILE}?`)) return unit;
  say(`To allow that${canAsk() ? " later" : ""}, add the line proxy=${unit} to ${SITE_FILE}.`);
  return undefined;
}
