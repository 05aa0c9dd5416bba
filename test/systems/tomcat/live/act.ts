/** Calls one function of apps/cli/src/tomcat/live on a test machine, as a step of a command does. */
import { connectLive } from "../../../../apps/cli/src/tomcat/live/connect.js";
import {
  disconnectLive,
  finishRemoval,
  removalObstacle,
} from "../../../../apps/cli/src/tomcat/live/disconnect.js";
import { heapProblem, inspectLive } from "../../../../apps/cli/src/tomcat/live/inspect.js";
import { liveStateOf } from "../../../../apps/cli/src/tomcat/live/state.js";
import { findRunningTomcat } from "../../../../apps/cli/src/tomcat/local/running-tomcat.js";

/** With the heap's verdict on a site of three such Tomcats. */
async function inspect(base: string): Promise<object> {
  const facts = await inspectLive(await findRunningTomcat(base, "setup"));
  return { ...facts, problem: heapProblem(facts, [facts, facts, facts]) };
}

const ACTS = { connectLive, disconnectLive, finishRemoval, inspect, liveStateOf, removalObstacle };

export type Act = keyof typeof ACTS;

const [name, base] = process.argv.slice(2) as [Act, string];
try {
  process.stdout.write(`${JSON.stringify(await ACTS[name](base))}\n`);
} catch (error) {
  process.stdout.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}
