/** Runs the demo once: starts app servers, balancer and users, plays the storyline, and judges. */
import { writeFile } from "node:fs/promises";
import { ATTEMPTS_HEADER, Balancer, INTERRUPTED_HEADER, Network } from "@session-mesh/rig";
import { Auditor } from "./auditor.js";
import { Cluster } from "./cluster.js";
import { ControlServer } from "./control/control-server.js";
import { type DemoOptions, NODES_MAX } from "./options.js";
import { withoutAdvice } from "./outcome/planned-problems.js";
import { finalStage } from "./outcome/progress.js";
import { isEnoughApart, type Verdict, verdicts } from "./outcome/promises.js";
import { type Report, reportOf } from "./outcome/report.js";
import { Tally } from "./outcome/tally.js";
import { Terminal } from "./outcome/terminal.js";
import { summaryLine, timesLine, verdictTable } from "./outcome/verdict-table.js";
import { Partition } from "./partition.js";
import { SESSION_COOKIE } from "./shop.js";
import { playStoryline, show } from "./storyline.js";
import { liveTable } from "./table.js";
import { live } from "./users/crowd.js";
import { readBack } from "./users/read-back.js";
import type { Storefront } from "./users/storefront.js";

const BALANCER_PORT = 8080;
const JUDGED = "the demo is playing its own story; start it with --play to control it yourself";
const CHECKING = "The users stop. Every copy is compared with what its user was told.";
const STOREFRONT: Storefront = {
  sessionCookie: SESSION_COOKIE,
  doesWriteUnknown: true,
  attemptsOf: ({ headers }) => Number(headers[ATTEMPTS_HEADER] ?? 1),
  isInterrupted: (received) => received?.headers[INTERRUPTED_HEADER] === "yes",
};

/** The result of a run. */
interface Outcome {
  readonly verdicts: readonly Verdict[];
}

/** Runs the demo. The app servers still run when it resolves. */
export async function run(options: DemoOptions): Promise<Outcome> {
  const tally = new Tally();
  const report = (): Report => reportOf(tally);
  const isEnough = (): boolean => isEnoughApart(tally, size);
  const balancer = new Balancer();
  const { nodes, sabotage } = options;
  const size = { ...options, hasJoins: true };
  const controlServer = new ControlServer(report);
  const admin = await controlServer.listen(options.isRevealing);
  const log = (line: string): void =>
    terminal.say(`  | ${withoutAdvice(line, controlServer.stage)}`);
  // One more server joins during the storyline.
  const network = await Network.open(NODES_MAX + 1);
  const cluster = new Cluster({ nodes, sabotage, network, balancer, admin, log });
  controlServer.show(cluster);
  const terminal = new Terminal({
    isHeadless: options.isHeadless,
    table: () => liveTable(cluster, report()),
    summary: () => summaryLine(report()),
  });
  const say = (line: string): void => terminal.say(line);

  await balancer.listen(BALANCER_PORT);
  terminal.start();
  say(
    `${nodes} app servers start, each an Express process with session-mesh; the log of app-1 is shown`,
  );
  await cluster.start();
  say(`watch them: ${controlServer.url}`);
  say(`all are connected; the load balancer at ${balancer.url} sends each request to the next one`);

  const partition = new Partition(cluster, balancer);
  await live({
    size,
    storefront: STOREFRONT,
    routeOf: (userNumber) => partition.routeOf(userNumber),
    servers: () => cluster.processes.filter(({ status }) => status?.isReady),
    tally,
    isAudited: options.isPlayed,
    story: () => {
      if (options.isPlayed)
        return playedByVisitor(new Auditor(cluster, tally.ledgers, tally.retired), say);
      controlServer.refusal = JUDGED;
      const parts = { cluster, partition, tally, say, page: controlServer };
      return playStoryline({ ...parts, isEnoughApart: isEnough });
    },
  });

  say("the users stop; every session on every process is compared with what the users were told");
  await show(controlServer, "Check", CHECKING);
  await readBack({ processes: cluster.processes, tally });
  tally.degraded = cluster.degraded;
  terminal.stop();
  const final = report();
  const judged = verdicts(final, tally, size);
  print(terminal, judged, tally, nodes);
  if (options.reportFile !== undefined) {
    await writeFile(options.reportFile, `${JSON.stringify(final, null, 2)}\n`);
  }
  controlServer.tell(finalStage(judged, options.isKept));
  if (options.isKept) controlServer.refusal = undefined;
  if (options.isKept) printUrls(terminal, balancer, cluster, controlServer.url);
  else for (const open of [balancer, controlServer]) await open.close();
  partition.close();
  return { verdicts: judged };
}

function print(terminal: Terminal, judged: readonly Verdict[], tally: Tally, nodes: number): void {
  terminal.print("");
  for (const line of verdictTable(judged, terminal.columnsMax)) terminal.print(line);
  terminal.print("");
  terminal.print(timesLine(reportOf(tally)));
  const why = nodes > 2 ? "" : ": of two app servers, one is alone while the other is away";
  terminal.print(`${tally.degraded} responses had fewer acknowledgements than asked for${why}`);
  for (const example of tally.examples) terminal.print(`  ! ${example}`);
}

/** Runs until Ctrl-C. */
function playedByVisitor(auditor: Auditor, say: (line: string) => void): Promise<never> {
  say("you are in control: cut, kill, pause and deploy in the visualizer; press Ctrl-C to end");
  say("losses are counted by an audit, which runs whenever the cluster is whole again");
  return auditor.watch(say);
}

function printUrls(
  terminal: Terminal,
  balancer: Balancer,
  cluster: Cluster,
  pageUrl: string,
): void {
  terminal.print("");
  terminal.print(`The shop stays open at ${balancer.url} (through the balancer); directly:`);
  for (const { node, origin } of cluster.processes) terminal.print(`  ${node}  ${origin}`);
  terminal.print("Watch them, cut, kill, pause and deploy:");
  terminal.print(`  ${pageUrl}`);
  terminal.print("Ctrl-C ends it.");
}
