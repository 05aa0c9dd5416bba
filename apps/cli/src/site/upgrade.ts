/** `session-mesh upgrade`: gives one host after the other a package, and its Tomcats that jar. */
import type { Given } from "../commands/table.js";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { SITE_FILE } from "../host/layout.js";
import type { Host } from "../rollout/host.js";
import { loadSite } from "../rollout/site-file.js";
import { withHosts } from "./hosts.js";
import { readPackage } from "./own-package.js";
import { unlistedNodes, versionBetween } from "./setup-checks.js";
import { machineId } from "./steps/machine-facts.js";

export function upgradeSite(flags: Given<"upgrade">): Promise<void> {
  const site = loadSite(SITE_FILE, { ...flags, hosts: flags.hosts?.join(" ") });
  const next = readPackage(flags.package);
  const { version } = next;
  return withHosts("upgrade", site.hosts, async (hosts) => {
    await hosts.stage("next", next);
    const machines = await hosts.describe();
    const facts = await hosts.check((host) => hosts.ask(host, "inspectUpgrade", null));
    for (const [host, { versions }] of facts) {
      const installed = versions.find((each) => versionBetween(each, version));
      const values = installed && { installed, version, next: versionBetween(installed, version)! };
      if (values) hosts.addProblem(host, errorMessage("SM_SITE_VERSION_GAP", values));
    }
    hosts.requireNoProblem();

    const down = (await hosts.askAll(site))
      .filter((it) => it.verdict !== "serves")
      .map((it) => it.host);
    // A host that is down has no users. An older package takes this command from its own machine.
    const rank = (host: string): number =>
      down.includes(host) ? 0 : 1 + Number(machines.get(host)!.id === machineId());
    const names = site.hosts
      .filter((it) => !facts.get(it)!.isCurrent)
      .sort((a, b) => rank(a) - rank(b));
    const loop = hosts.loop(site, { override: "name one host at a time with --hosts" });
    await loop.watch.requireNoSpread(names);
    await loop.check(names);
    say(`No problem found. The package has version ${version}.`);
    for (const host of site.hosts) {
      const step = `has ${facts.get(host)!.versions[0]}, and will restart Tomcat with this package`;
      say(`${host}: ${names.includes(host) ? step : "has this package already"}.`);
    }
    if (site.hosts.length === 1) say(`Warning: with one host, its users may be interrupted.`);
    const unlisted = unlistedNodes(machines);
    if (unlisted) say(`Warning: not in hosts, and not upgraded: ${unlisted}`);
    if (flags.dryRun) return say("Nothing was changed.");

    const upgrade = async ({ name }: Host) => {
      await hosts.change(name, "upgrade", null);
      say(`${name}: has ${version}.`);
      return facts.get(name);
    };
    const awaitLock = ({ name }: Host) => hosts.ask(name, "awaitPackageLock", "next");
    await loop.run(names, upgrade, awaitLock);
    say(`Done. All hosts have ${version}.`);
  });
}
