/** Whether another Tomcat takes an application's users while this one is out. */
import { type ApplicationRow, placeOf } from "session-mesh/internal";

const POLL_MS = 500;

/** The Manager's default of `noticeMs`. */
const NOTICE_MS = 7_000;

/** The cluster, as the sidecar of this machine sees it. */
export interface Spread {
  /** The application that is to be deployed, and the Tomcat that is to get it. */
  readonly name: string;
  readonly here: Pick<ApplicationRow, "node" | "tomcat">;
  /** Of all applications. */
  readonly rows: readonly ApplicationRow[];
  /** The nodes that have answered. */
  readonly answering: readonly string[];
}

/** What a deploy means for the users of this Tomcat. */
export interface Effect {
  /** Health checks arrive, and fail for the whole Tomcat while any application is replaced. */
  readonly hasChecks: boolean;
  readonly restarts: boolean;
  /** The page gives a server error already, so waiting would help nobody. */
  readonly isBroken: boolean;
}

/** `busy` names the Tomcats that will be back after their deploy. */
export type Turn =
  | { readonly kind: "go" | "last" }
  | { readonly kind: "wait"; readonly busy: readonly string[] };

export function turnOf(spread: Spread, { hasChecks, restarts, isBroken }: Effect): Turn {
  const { name, here, rows, answering } = spread;
  // A machine that answers and lacks the application is no part of its site.
  const site = rows.filter(
    (row) => row.name === name && !(row.state === "unknown" && answering.includes(row.node)),
  );
  const others = site.filter((row) => placeOf(row) !== placeOf(here));
  const servesHere = site.some((row) => !others.includes(row) && row.state === "serving");
  const takesUsers = (row: ApplicationRow): boolean => {
    if (hasChecks) return row.state === "serving" && !isDeploying(row, rows);
    if (restarts) return row.state === "serving";
    // Users wait in this Tomcat meanwhile, so only a release that fails would harm them.
    return row.state !== "failed" && row.state !== "gone";
  };
  if (!servesHere || others.length === 0 || others.some(takesUsers)) return { kind: "go" };
  const busy = [...new Set(others.filter((row) => isDeploying(row, rows)).map(placeOf))];
  if (busy.length === 0) return { kind: "last" };
  return isBroken ? { kind: "go" } : { kind: "wait", busy };
}

/** A jar or sidecar of 0.10 does not say, but the applications of that Tomcat show most of it. */
function isDeploying(row: ApplicationRow, all: readonly ApplicationRow[]): boolean {
  const isChanging = ({ state, forMs = Infinity }: ApplicationRow): boolean =>
    state === "starting" || state === "draining" || forMs < NOTICE_MS;
  return row.isDeploying ?? all.some((each) => placeOf(each) === placeOf(row) && isChanging(each));
}

/** What waiting needs. */
export interface Waiter {
  look(): Promise<Turn>;
  say(line: string): void;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  readonly signal: AbortSignal;
}

/** Returns false if this Tomcat is the last one, or still is after so many seconds. */
export async function awaitTurn(waiter: Waiter, seconds: number): Promise<boolean> {
  const untilMs = waiter.nowMs() + seconds * 1_000;
  let turn = await waiter.look();
  if (turn.kind === "wait") {
    waiter.say(`Waiting up to ${seconds} s for another deploy to end on ${turn.busy.join(", ")}.`);
  }
  while (turn.kind === "wait" && waiter.nowMs() < untilMs && !waiter.signal.aborted) {
    await waiter.sleep(POLL_MS);
    turn = await waiter.look();
  }
  return turn.kind === "go";
}
