/** Whether a running Tomcat can be connected without a restart. Nothing here changes it. */
import { dirname, join, resolve } from "node:path";
import { size } from "session-mesh/internal";
import { errorMessage } from "../../errors.js";
import { setupError } from "../../host/setup-error.js";
import { hasLocalSignOn } from "../install/install.js";
import { STANDARD_MANAGER } from "../keep/keep-sessions.js";
import { MESH_MANAGER } from "../keep/keeper.js";
import { resultOf, sharedValueWarnings, type Surveyed } from "../keep/survey-report.js";
import { expand, realOf, type RunningTomcat } from "../local/running-tomcat.js";
import { type Agent, obstaclesOf, withAgent } from "./agent.js";

/** What our Manager keeps for each session, besides the serialized values. */
const SESSION_BYTES = 6_000;

/** Encryption and signatures enlarge the values, and the survey may have seen only a sample. */
const VALUES_FACTOR = 1.5;

/** Before it calls a heap tight, the agent collects garbage, if a site of this size needs that. */
const USUAL_HOSTS = 4;

const SIGN_ON = "it has single sign-on";

export interface LiveFacts {
  /** Why only a restart can connect it. */
  readonly obstacle: string | undefined;
  /** The sessions that must move, and whether one of them holds anything. */
  readonly sessions: number;
  readonly hasUsers: boolean;
  /** The applications that run. None are known if the JVM loads no agent. */
  readonly running: readonly string[];
  readonly warnings: readonly string[];
  /** What its sessions add to the heap of each Tomcat of the site, and what its own heap can spare. */
  readonly heap: { readonly needBytes: number; readonly freeBytes: number };
}

/** Needs no sidecar. */
export function inspectLive(tomcat: RunningTomcat): Promise<LiveFacts> {
  const unknown = { sessions: 0, hasUsers: false, running: [], warnings: [] };
  return withAgent(
    tomcat,
    (agent) => inspectWith(agent, tomcat),
    (obstacle) => ({ ...unknown, obstacle, heap: { needBytes: 0, freeBytes: 0 } }),
  );
}

export async function inspectWith(agent: Agent, tomcat: RunningTomcat): Promise<LiveFacts> {
  requireLibOnClassPath(tomcat);
  const plain = agent.affected.filter(({ manager }) => manager !== MESH_MANAGER);
  const obstacles = new Set([
    // The file counts too, because the next start would have the valve.
    ...(hasLocalSignOn(tomcat.base) ? [SIGN_ON] : []),
    ...(await obstaclesOf(agent)),
    ...plain
      .filter(({ manager }) => manager !== STANDARD_MANAGER)
      .map(({ name, manager }) => `${name} has the Manager ${manager}`),
  ]);
  const surveys: Surveyed[] = [];
  for (const app of obstacles.size > 0 ? [] : plain.filter(({ sessions }) => sessions > 0)) {
    const lines = await agent.keeper.survey(app, new AbortController().signal);
    surveys.push(resultOf(app, false, lines));
  }
  for (const { name, values } of unshareableIn(surveys, ["error"]))
    obstacles.add(`${name} is <distributable/>, and cannot share ${values}`);
  const needBytes = Math.ceil(surveys.reduce((sum, each) => sum + heapBytesOf(each), 0));
  const [[freeBytes] = []] = await agent.ask(["heap", String(needBytes * USUAL_HOSTS)]);
  return {
    obstacle: obstacles.size > 0 ? [...obstacles].join(", and ") : undefined,
    sessions: plain.reduce((sum, { sessions }) => sum + sessions, 0),
    hasUsers: plain.some(({ hasValues }) => hasValues),
    running: agent.running.map(({ name }) => name),
    warnings: [
      ...surveys.flatMap(sharedValueWarnings),
      ...unshareableIn(surveys, ["lost", "login"]).map(
        ({ name, values }) =>
          `${name} cannot share ${values}. Users keep that for now, and lose it at a deploy or a failover. \`session-mesh tomcat check\` says why, until this Tomcat is connected.`,
      ),
    ],
    heap: { needBytes, freeBytes: Number(freeBytes) },
  };
}

function unshareableIn(surveys: readonly Surveyed[], effects: readonly string[]) {
  return surveys.flatMap(({ name, unshareable }) => {
    const values = unshareable
      .filter(({ effect }) => effects.includes(effect))
      .map(({ attribute, type }) => attribute ?? `a ${type}`);
    return values.length > 0 ? { name, values: [...new Set(values)].join(", ") } : [];
  });
}

const heapBytesOf = ({ sessions, tried, bytes }: Surveyed): number =>
  sessions * (SESSION_BYTES + (VALUES_FACTOR * bytes.total) / Math.max(1, tried));

/** `all` has the facts of each Tomcat that will be connected, because each caches all sessions. */
export function heapProblem(own: LiveFacts, all: readonly LiveFacts[]): string | undefined {
  const values = shortageOf(own, all);
  return values && errorMessage("SM_LIVE_HEAP", values);
}

export function shortageOf(
  { obstacle, heap }: LiveFacts,
  all: readonly LiveFacts[],
): { need: string; free: string } | undefined {
  const needBytes = all.reduce((sum, each) => sum + each.heap.needBytes, 0);
  if (obstacle !== undefined || needBytes <= heap.freeBytes) return undefined;
  return { need: size(needBytes), free: size(heap.freeBytes) };
}

/** The agent adds the jar by itself, so that only the next start would show this. */
function requireLibOnClassPath(tomcat: RunningTomcat): void {
  const loaded = tomcat.properties["common.loader"];
  if (loaded === undefined) return;
  const lib = join(tomcat.base, "lib");
  const folders = expand(tomcat, loaded)
    .split(",")
    .map((path) => path.trim().replaceAll('"', ""))
    .filter((path) => path.endsWith("*.jar"))
    .map((path) => realOf(resolve(tomcat.launch.cwd, dirname(path))));
  if (!folders.includes(realOf(lib))) throw setupError("SM_LIVE_LOADER", { jars: `${lib}/*.jar` });
}
