/**
 * Measures convergence from outside: writes at one process, and polls all others until they show
 * it.
 *
 * The result is too high by up to one request (about a millisecond), plus any delay from the users,
 * who run in the same process.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "@session-mesh/rig";
import type { Tally } from "../outcome/tally.js";
import { peek } from "./direct.js";
import type { Server, Storefront } from "./storefront.js";

const PROBE_INTERVAL_MS = 100;
const PROBE_DEADLINE_MS = 10_000;

/** The dependencies of the prober. */
interface ProberOptions {
  /** The servers that are ready at the moment. */
  readonly servers: () => readonly Server[];
  readonly storefront: Storefront;
  /** Whether servers were apart at some time from `sinceMs` (of performance.now()) until now. */
  readonly wasCutSince: (sinceMs: number) => boolean;
  readonly tally: Tally;
  readonly isOver: () => boolean;
}

/** Probes until the run is over. */
export async function probe(options: ProberOptions): Promise<void> {
  const { servers, storefront, wasCutSince, tally, isOver } = options;
  let cookie: string | undefined;
  for (let round = 1; !isOver(); round += 1) {
    await sleep(PROBE_INTERVAL_MS);
    const ready = servers();
    const writer = ready[Math.floor(Math.random() * ready.length)];
    const startedAtMs = performance.now();
    if (!writer || ready.length < 2 || wasCutSince(startedAtMs)) continue;
    try {
      cookie ??= await logIn(writer, storefront);
      const others = ready.filter((server) => server !== writer);
      const note = String(round);
      const { status } = await send(`${writer.origin}/note`, { cookie, form: { note } });
      if (status !== 204) continue;
      const convergenceMs = await visibleAfterMs(others, cookie, note);
      if (!wasCutSince(startedAtMs)) tally.convergenceMs.add(convergenceMs);
    } catch {
      // A process exited during the probe, so there is no sample.
    }
  }
}

async function logIn({ origin }: Server, { sessionCookie }: Storefront): Promise<string> {
  const { headers } = await send(`${origin}/login`, { form: { user: "prober" } });
  const line = headers["set-cookie"]?.find((each) => each.startsWith(`${sessionCookie}=`));
  return line?.split(";", 1)[0] ?? "";
}

async function visibleAfterMs(
  others: readonly Server[],
  cookie: string,
  note: string,
): Promise<number> {
  const acknowledgedAtMs = performance.now();
  const elapsedMs = (): number => performance.now() - acknowledgedAtMs;
  const visible = others.map(async ({ origin }) => {
    while (elapsedMs() < PROBE_DEADLINE_MS) {
      if ((await peek(origin, cookie)).note === note) break;
    }
    return elapsedMs();
  });
  return Math.max(...(await Promise.all(visible)));
}
