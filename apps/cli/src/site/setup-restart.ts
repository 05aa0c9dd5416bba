/** The part of `setup` for Tomcats that cannot be connected while they run. */
import type { Given } from "../commands/table.js";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { confirms } from "../machine/input.js";
import type { Site } from "../rollout/site-file.js";
import { holdText } from "./balancer.js";
import type { Hosts } from "./hosts.js";
import { proxyForRestart } from "./restart-proxy.js";
import type { Plan, PlannedHost } from "./setup-plan.js";

type Flags = Given<"setup">;

const NO_HOLD =
  "No session needs a hold. Other requests can fail in a restart, unless the load balancer tries another host.";

interface Restarts {
  readonly isHeld: boolean;
  /** What the administrator has chosen for the site file. */
  readonly settings: Pick<Site, "proxy">;
  /** What the restarts cost the users, as a clause. */
  readonly harm: string | undefined;
  run(): Promise<void>;
}

const users = (count: number): string => `${count} ${count === 1 ? "user" : "users"}`;

/** Asks its questions before the first change. Undefined if no Tomcat restarts. */
export async function prepareRestarts(
  hosts: Hosts,
  { site, all }: Plan,
  flags: Flags,
): Promise<Restarts | undefined> {
  const due = all.filter(({ tomcat }) => tomcat.whyRestart);
  if (due.length === 0) return undefined;
  const proxies = new Map(due.map((host) => [host.name, host.proxies]));
  const { proxy, settings } = await proxyForRestart(hosts, site, proxies, flags.dryRun);
  const isHeld = await settleHold(hosts, due, flags);

  const plain = new Set(due.map(({ name }) => name));
  const loop = hosts.loop({ ...site, proxy }, { plain, holdsRequests: isHeld });
  const run = () =>
    loop.run([...plain], async ({ name }) => {
      await hosts.change(name, "connectByRestart", {
        base: due.find((each) => each.name === name)!.tomcat.base,
        machines: all.length,
        mayHaveUsers: isHeld || !flags.hold,
        keepSessions: flags.keepSessions === true,
        discardSessions: flags.discardSessions === true,
        wait: site.wait,
      });
      plain.delete(name);
    });
  return { isHeld, settings, harm: harmOf(due, flags), run };
}

const usersOn = (due: readonly PlannedHost[]): number =>
  due.reduce((sum, { tomcat }) => sum + (tomcat.hasUsers ? tomcat.sessions : 0), 0);

/** No command can see whether HAProxy holds requests. Throws unless the administrator decides. */
async function settleHold(
  hosts: Hosts,
  due: readonly PlannedHost[],
  flags: Flags,
): Promise<boolean> {
  const count = usersOn(due);
  if (flags.discardSessions)
    say("Warning: --discard-sessions logs out all users of these Tomcats.");
  else if (count === 0 && !flags.held) say(NO_HOLD);
  else if (!flags.hold)
    say(
      `Warning: without a hold, up to ${users(count)} may be logged out by a click during the restart.`,
    );
  if (flags.held) return true;
  if (flags.discardSessions || count === 0 || !flags.hold) return false;

  say(
    `\nUp to ${users(count)} may be logged out, unless the load balancer makes them wait for their own Tomcat.`,
  );
  say(holdText());
  if (flags.dryRun) return true;
  if (!(await confirms("Reload HAProxy. Does it run with these lines now?")))
    hosts.addProblem(undefined, errorMessage("SM_SITE_HOLD", {}));
  hosts.requireNoProblem();
  return true;
}

function harmOf(due: readonly PlannedHost[], flags: Flags): string | undefined {
  if (flags.discardSessions) return "the users of the restarted Tomcats were logged out";
  if (flags.hold) return undefined;
  const count = usersOn(due);
  const who = count > 0 ? `up to ${users(count)}` : "new users";
  return `${who} may have been logged out: those who clicked while their Tomcat restarted`;
}
