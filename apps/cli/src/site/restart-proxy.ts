/** Chooses the local proxy that stops while `setup` or `remove` restarts a Tomcat. */
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { confirms } from "../machine/input.js";
import type { Site } from "../rollout/site-file.js";
import type { Hosts } from "./hosts.js";
import { frontProxyOf } from "./setup-checks.js";
import type { LocalProxy } from "./steps/local-proxy.js";

/**
 * A proxy that stays up turns Tomcat's closed port into errors. Only Debian's Apache stops unasked,
 * and only if its configuration leads to no other Tomcat. `settings` has the administrator's answer.
 */
export async function proxyForRestart(
  hosts: Hosts,
  site: Site,
  proxies: ReadonlyMap<string, readonly LocalProxy[]>,
  isDryRun: boolean | undefined,
): Promise<{ proxy: string; settings: Pick<Site, "proxy"> }> {
  const front = frontProxyOf([...proxies.values()]);
  const proxy = site.proxy ?? front?.unit ?? "none";
  const isSettled = site.proxy ?? (!front || (front.unit === "apache2" && front.leads === "here"));
  const question = `May ${proxy} stop while its host's Tomcat restarts, with all its other sites?`;
  if (!isSettled && (isDryRun || !(await confirms(question))))
    hosts.addProblem(undefined, errorMessage("SM_SITE_WHICH_PROXY", { unit: proxy }));
  hosts.requireNoProblem();
  if (proxy !== "none")
    say(`During a host's restart, ${proxy} stops too, with all its other sites.`);
  return { proxy, settings: isSettled ? {} : { proxy } };
}
