/** Connects a running Tomcat. The command can die at any point, and its next run continues. */
import { existsSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Changes, say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { readMachineConfig } from "../../machine/machine.js";
import { sayAdvice } from "../install/install.js";
import { forgetChange, recordChange } from "../install/instance-records.js";
import { type InstallPlan, planInstall } from "../install/plans.js";
import { amount, number } from "../keep/adoption.js";
import { accessForTomcat } from "../local/find.js";
import { expand, findRunningTomcat, type RunningTomcat } from "../local/running-tomcat.js";
import { descendants, parseRoot } from "../local/xml.js";
import { refuseOtherKeys } from "../namesakes.js";
import { refuseSharedLogins } from "../shared-logins.js";
import { type Agent, fieldOfXml, needsRestart, withAgent } from "./agent.js";
import { inspectWith, shortageOf } from "./inspect.js";
import { liveStateOf } from "./state.js";

const POLL_MS = 250;
const PROGRESS_MS = 3_000;

/** Tomcat spares a session with a running request for 20 s. */
const STALL_SECONDS = 60;

const REPORT_SECONDS = 15;

/** Returns when all sessions have moved. `wait` is how many seconds the move may stand still. */
export async function connectLive(
  base: string,
  { wait = STALL_SECONDS }: { readonly wait?: number | undefined } = {},
): Promise<{ moved: number }> {
  if (liveStateOf(base) === "connected") return { moved: 0 };
  const tomcat = await findRunningTomcat(base, "setup");
  const plan = planInstall(base, readMachineConfig().redis, accessForTomcat(base, undefined));
  if (plan.isFirst) {
    await refuseSharedLogins(base);
    await refuseOtherKeys(base, plan.key.used);
  }
  return withAgent(tomcat, async (agent) => {
    const facts = await inspectWith(agent, tomcat);
    if (facts.obstacle !== undefined) throw needsRestart(base, facts.obstacle);
    const shortage = shortageOf(facts, [facts]);
    if (shortage) throw setupError("SM_LIVE_HEAP", shortage);

    const changes = new Changes();
    await startManagers(agent, tomcat, plan, changes);
    recordChange(base, "connecting");
    plan.writeSettings(changes);
    // The agent goes by the file, and would also switch if this process ended here.
    await agent.keeper.ask(["written"], "done", Math.max(wait, STALL_SECONDS));
    const moved = await followMove(agent, wait);
    await awaitReports(base, agent.affected.length);
    forgetChange(base);
    sayAdvice(base, plan);
    return { moved };
  });
}

/** Starts our Managers beside Tomcat's own. After a refusal, the files are as they were. */
async function startManagers(
  agent: Agent,
  tomcat: RunningTomcat,
  plan: InstallPlan,
  changes: Changes,
): Promise<void> {
  const { files, jarFile } = plan;
  const added = [files.key, files.password, jarFile].filter((file) => !existsSync(file));
  const xml = fieldOfXml(plan.after);
  const latePorts = descendants(parseRoot(plan.server, files.server), "Connector")
    .filter(({ attributes }) => attributes["bindOnInit"]?.toLowerCase() === "false")
    .map(({ attributes }) => expand(tomcat, attributes["port"] ?? ""));
  try {
    plan.writeSecrets(changes);
    await agent.ask(["prove", xml]);
    plan.writeJar(changes);
    await agent.ask(["connect", xml, jarFile, ...latePorts], "prepared");
  } catch (error) {
    for (const file of added) rmSync(file, { force: true });
    throw error;
  }
}

interface Move {
  readonly name: string;
  readonly moved: number;
  readonly left: number;
  readonly unmovable: number;
  readonly lastError: string;
}

const sumOf = (moves: readonly Move[], key: "moved" | "left"): number =>
  moves.reduce((sum, each) => sum + each[key], 0);

const lineOf = ({ name, moved, left, unmovable }: Move): string =>
  `${name}: moved ${number(moved)} of ${amount(moved + left + unmovable)}`;

/** Prints the progress, and returns how many sessions have moved. */
async function followMove(agent: Agent, seconds: number): Promise<number> {
  const said = new Set<string>();
  let [leftBefore, movedAtMs, saidAtMs] = [Infinity, performance.now(), performance.now()];
  for (; ; await sleep(POLL_MS)) {
    const moves = (await agent.ask(["progress"])).map(
      ([name = "", moved, left, unmovable, lastError = ""]): Move => ({
        name,
        moved: Number(moved),
        left: Number(left),
        unmovable: Number(unmovable),
        lastError,
      }),
    );
    const [left, nowMs] = [sumOf(moves, "left"), performance.now()];
    if (left === 0 || nowMs - saidAtMs >= PROGRESS_MS) {
      saidAtMs = nowMs;
      for (const line of moves.map(lineOf)) if (!said.has(line) && said.add(line)) say(line);
    }
    if (left === 0) {
      for (const { name, unmovable, lastError } of moves.filter((each) => each.unmovable > 0))
        say(
          `Warning: ${name} keeps ${amount(unmovable)} to itself until its next deploy: ${lastError}`,
        );
      return sumOf(moves, "moved");
    }
    if (left < leftBefore) [leftBefore, movedAtMs] = [left, nowMs];
    if (nowMs - movedAtMs > seconds * 1_000) {
      const reason = moves.find((each) => each.lastError)?.lastError ?? "requests are using them";
      throw setupError("SM_LIVE_STALLED", { left: amount(left), seconds, reason });
    }
  }
}

/** `status` and `deploy` know a Tomcat only from its reports. */
async function awaitReports(base: string, count: number): Promise<void> {
  for (const untilMs = performance.now() + REPORT_SECONDS * 1_000; ; await sleep(POLL_MS)) {
    const { facts } = await findRunningTomcat(base, "setup");
    if (facts.length >= Math.min(1, count)) return;
    if (performance.now() > untilMs)
      throw setupError("SM_LIVE_FAILED", { reason: "the sidecar has no report from Tomcat" });
  }
}
