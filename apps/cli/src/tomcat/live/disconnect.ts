/**
 * Disconnects a running Tomcat, in two steps. After the first, its own Manager takes each session
 * out of the mesh when its user comes. After the second, it needs no sidecar.
 */
import { Changes, say } from "../../host/changes.js";
import { recordChange } from "../install/instance-records.js";
import { filesOf, planRemoval } from "../install/plans.js";
import { STANDARD_MANAGER } from "../keep/keep-sessions.js";
import { managersOf } from "../local/context-xml.js";
import { findRunningTomcat, processesOf } from "../local/running-tomcat.js";
import { type Agent, fieldOfXml, needsRestart, obstaclesOf, withAgent } from "./agent.js";
import { liveStateOf } from "./state.js";

const mayRunOurManager = (base: string): boolean =>
  liveStateOf(base) !== "plain" && processesOf(base).length > 0;

/** Why only a restart can disconnect this Tomcat. It changes nothing. */
export async function removalObstacle(base: string): Promise<string | undefined> {
  if (!mayRunOurManager(base) || liveStateOf(base) === "leaving") return undefined;
  const tomcat = await findRunningTomcat(base, "remove");
  return withAgent(
    tomcat,
    (agent) => obstacleOf(agent, base),
    (reason) => reason,
  );
}

async function obstacleOf(agent: Agent, base: string): Promise<string | undefined> {
  const former = managersOf(planRemoval(base).after, filesOf(base).context)
    .map(({ attributes }) => attributes["className"] ?? STANDARD_MANAGER)
    .filter((name) => name !== STANDARD_MANAGER);
  const reasons = [
    ...(await obstaclesOf(agent)),
    ...former.map((name) => `its own Manager is ${name}`),
  ];
  return reasons.length > 0 ? reasons.join(", and ") : undefined;
}

/**
 * Returns how many sessions of this Tomcat's applications the mesh still has, and their longest idle
 * timeout, which is 0 if some never expire. A further call only returns new figures.
 */
export async function disconnectLive(base: string): Promise<{ left: number; idleSeconds: number }> {
  const plan = planRemoval(base);
  let rows: string[][] = [];
  if (mayRunOurManager(base)) {
    rows = await withAgent(await findRunningTomcat(base, "remove"), async (agent) => {
      const obstacle = liveStateOf(base) === "leaving" ? undefined : await obstacleOf(agent, base);
      if (obstacle !== undefined) throw needsRestart(base, obstacle);
      recordChange(base, "leaving");
      const request = ["disconnect", fieldOfXml(plan.after)];
      await agent.ask(request);
      plan.restoreSettings(new Changes());
      // An application may have been deployed with the former file meanwhile.
      return agent.ask(request);
    });
  } else {
    if (liveStateOf(base) !== "plain") recordChange(base, "leaving");
    plan.restoreSettings(new Changes());
  }
  // An application without shared sessions must not decide.
  const timeouts = rows.filter(([, left]) => Number(left) > 0).map((row) => Number(row[2]));
  return {
    left: rows.reduce((sum, [, left]) => sum + Number(left), 0),
    idleSeconds: timeouts.includes(0) ? 0 : Math.max(0, ...timeouts),
  };
}

/**
 * Also removes what an interrupted setup has left in a plain Tomcat. Of the sessions that are still
 * in the mesh, Tomcat keeps those that it has served.
 */
export async function finishRemoval(base: string): Promise<void> {
  await disconnectLive(base);
  if (mayRunOurManager(base))
    await withAgent(await findRunningTomcat(base, "remove"), (agent) => agent.ask(["finish"]));
  const [plan, changes] = [planRemoval(base), new Changes()];
  plan.removeFiles(changes);
  plan.finish(changes);
  for (const line of plan.notes) say(line);
}
