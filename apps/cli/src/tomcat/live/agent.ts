/** The command's side of the jar's `LiveCommands`, which has the requests and their answers. */
import { setupError } from "../../host/setup-error.js";
import { readJar } from "../install/plans.js";
import { namesWithOwnManager } from "../keep/keep-sessions.js";
import { Keeper, type ListedApplication, NoAgent } from "../keep/keeper.js";
import { findVersion } from "../local/find.js";
import { lock } from "../local/lock.js";
import type { RunningTomcat } from "../local/running-tomcat.js";
import { WAIT_SECONDS } from "../release/war-replacement.js";

/** The end of a removal, and the start of many Managers, can take minutes. */
const ANSWER_SECONDS = 600;

const failure = (reason: string): Error => setupError("SM_LIVE_FAILED", { reason });

/** The keeper, loaded as a Java agent. */
export interface Agent {
  readonly keeper: Keeper;
  /** All applications that run, and those of them that take their Manager from the global file. */
  readonly running: readonly ListedApplication[];
  readonly affected: readonly ListedApplication[];
  /** Returns the fields of each line of the answer, without its first word. */
  ask(request: readonly string[], last?: string): Promise<string[][]>;
}

/** A text of `context.xml` as a field of a request. */
export const fieldOfXml = (text: string): string => Buffer.from(text, "latin1").toString("base64");

export const needsRestart = (base: string, reason: string): Error =>
  setupError("SM_LIVE_NEEDS_RESTART", { base, reason });

/** If the JVM loads no agent, `otherwise` gets the reason. */
export async function withAgent<Result>(
  tomcat: RunningTomcat,
  work: (agent: Agent) => Promise<Result>,
  otherwise = (reason: string): Result => {
    throw needsRestart(tomcat.base, reason);
  },
): Promise<Result> {
  lock(tomcat.base);
  const jar = readJar(`session-mesh-tomcat${findVersion(tomcat.base).line}.jar`);
  const keeper = new Keeper(tomcat, failure, { mustAttach: true });
  try {
    const running = await keeper.deploy(jar, WAIT_SECONDS, new AbortController().signal);
    const own = namesWithOwnManager(tomcat);
    keeper.tell("except", ...own);
    return await work({
      keeper,
      running,
      affected: running.filter(({ name }) => !own.has(name)),
      async ask(request, last = "done") {
        const lines = await keeper.ask(["live", ...request], last, ANSWER_SECONDS);
        return lines.map((fields) => fields.slice(1));
      },
    });
  } catch (error) {
    if (error instanceof NoAgent) return otherwise(error.message);
    throw error;
  } finally {
    keeper.remove();
  }
}

/** The reasons that only the JVM knows, of why its Managers cannot change while it runs. */
export const obstaclesOf = async (agent: Agent): Promise<string[]> =>
  (await agent.ask(["obstacles"])).flat();
