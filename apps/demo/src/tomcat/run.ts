/**
 * Runs the demo once with one session manager: starts site and users, plays the storyline, and
 * judges.
 */
import { join } from "node:path";
import type { Reaper } from "@session-mesh/rig";
import { MANAGER_TITLES, type ManagerName, Site } from "@session-mesh/rig/site";
import { isEnoughApart, type Verdict, verdicts } from "../outcome/promises.js";
import { type Report, reportOf } from "../outcome/report.js";
import { Tally } from "../outcome/tally.js";
import { Terminal } from "../outcome/terminal.js";
import { summaryLine, timesLine, verdictTable } from "../outcome/verdict-table.js";
import { live } from "../users/crowd.js";
import { readBack } from "../users/read-back.js";
import type { Compared } from "./comparison-table.js";
import type { TomcatDemoOptions } from "./options.js";
import { playStoryline } from "./storyline.js";
import { Routes } from "./routes.js";

/** The result of a run. */
export interface Outcome extends Compared {
  readonly verdicts: readonly Verdict[];
}

/** Runs the storyline with one session manager. The site still runs when it resolves. */
export async function run(
  manager: ManagerName,
  options: TomcatDemoOptions,
  { reaper, folder }: { reaper: Reaper; folder: string },
): Promise<Outcome> {
  const tally = new Tally();
  const report = (): Report => reportOf(tally);
  const line = (): string => summaryLine(report());
  const size = { ...options, hasJoins: false };
  const { isHeadless } = options;
  const terminal = new Terminal({ isHeadless, table: () => [line()], summary: line });
  const say = (text: string): void => terminal.say(text);
  terminal.print(`\n${MANAGER_TITLES[manager]}`);
  const { hasSameClasses, hasCartObject, isSticky } = options;
  const site = await Site.open({
    manager,
    hasSameClasses,
    hasCartObject,
    isSticky,
    folder: join(folder, manager),
    reaper,
    say,
  });
  const routing = isSticky ? "keeps each session on one" : "sends each request to the next one";
  say(`both machines serve; the balancer at ${site.haproxy.url} ${routing}`);
  if (manager === "mesh") say(`watch them: ${site.haproxy.adminUrl}/visualizer/#live`);
  terminal.start();
  const routes = new Routes(site, isSticky);
  await live({
    size,
    storefront: routes,
    routeOf: (userNumber) => routes.routeOf(userNumber),
    servers: () => site.servers(),
    tally,
    story: () =>
      playStoryline({
        site,
        routes,
        tally,
        say,
        isEnoughApart: () => isEnoughApart(tally, size),
      }),
  });
  say("the users stop; every session on both Tomcats is compared with what the users were told");
  await readBack({ processes: site.servers(), tally });
  terminal.stop();
  const memoryMb = site.memoryMb();
  const final = report();
  const judged = verdicts(final, tally, size);
  const table = verdictTable(judged, terminal.columnsMax);
  for (const text of ["", ...table, "", timesLine(final)]) terminal.print(text);
  for (const example of tally.examples) terminal.print(`  ! ${example}`);
  return { manager, report: final, tally, memoryMb, verdicts: judged };
}
