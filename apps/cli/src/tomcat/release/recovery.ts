/** Waits for the applications to serve again after `install` or `uninstall` restarts Tomcat. */
import { setupError } from "../../host/setup-error.js";
import { type PageAnswer, isError, judgePage, type Page, works } from "./page.js";
import type { AppStatus } from "./probe.js";
import { LAUNCH_MS } from "./war-replacement.js";

const POLL_MS = 500;

/** The result of probing one application. */
export interface AppObservation {
  readonly appStatus: AppStatus;
  /** Whether ordinary HTTP responses show that it is deployed, without the readiness route. */
  readonly isMapped: boolean;
  /** Its front page. */
  readonly path: string;
  readonly answer?: PageAnswer | undefined;
}

/** Access to a restarted Tomcat, with a clock that tests can replace. */
export interface RestartedTomcat {
  /** Probes the named applications. Returns undefined if Tomcat is not running. */
  poll(
    names: readonly string[],
    timeoutMs: number,
  ): Promise<ReadonlyMap<string, AppObservation> | undefined>;
  /** Whether the readiness route should exist after the restart. False after `uninstall`. */
  readonly keepsRoute: boolean;
  /** Where its log is, and the errors in it since the restart. */
  readonly log: string;
  errors(): string[];
  /** A progress counter. The timeout restarts whenever it changes. */
  progress?(): number;
  say(line: string): void;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

/** An application's state after the restart. `late` means that polling continues. */
type RecoveryOutcome =
  | { readonly kind: "serves" | "unknown" }
  | { readonly kind: "late" | "failed"; readonly reason: string };

const hasStarted = ({ appStatus, isMapped }: AppObservation): boolean =>
  appStatus.state === "serving" || (appStatus.state === "unknown" && isMapped);

function outcomeOf(
  before: AppObservation,
  now: AppObservation | undefined,
  keepsRoute: boolean,
): RecoveryOutcome {
  if (!now) return { kind: "late", reason: "Tomcat does not have it" };
  const { state, status, reason } = now.appStatus;
  const late = { kind: "late", reason } as const;
  if (state === "silent" || state === "starting") return late;
  if (!hasStarted(before) && !hasStarted(now)) return { kind: "unknown" };
  if (state === "failed" || state === "stopped") return { kind: "failed", reason };
  // Another program may have taken the port.
  const needsRoute = state !== "unknown" || (keepsRoute && before.appStatus.state !== "unknown");
  if (needsRoute && (state !== "serving" || status !== 200)) return late;
  // Without our valve, a root application may answer the route itself, as with a redirect.
  const answersAsBefore = status !== 404 && status === before.answer?.status;
  if (!hasStarted(now) && !keepsRoute && answersAsBefore) return { kind: "unknown" };
  if (!hasStarted(now) && before.isMapped) return { kind: "late", reason: "it does not answer" };
  if (hasStarted(before) && works(before.answer)) {
    const page: Page = { path: before.path, isNamed: false, before: before.answer };
    const verdict = judgePage(page, now.answer ?? { status: undefined });
    if (verdict.kind === "fails") return { kind: "late", reason: verdict.text };
  }
  const isBroken = now.answer !== undefined && isError(now.answer.status);
  return { kind: hasStarted(now) && !isBroken ? "serves" : "unknown" };
}

/** Throws if an application that served before is not back in time. It never stops Tomcat. */
export async function awaitRecovery(
  tomcat: RestartedTomcat,
  before: ReadonlyMap<string, AppObservation>,
  seconds: number,
): Promise<void> {
  const awaited = new Map(
    [...before].filter(([, { appStatus }]) => ["serving", "unknown"].includes(appStatus.state)),
  );
  for (const [name, { appStatus }] of before) {
    if (!awaited.has(name))
      tomcat.say(
        `Cannot tell whether ${name} will serve. Before the restart: ${appStatus.reason}.`,
      );
  }
  if (awaited.size === 0) return;
  tomcat.say(`Waiting up to ${seconds} s for ${[...awaited.keys()].join(", ")}`);
  let untilMs = tomcat.nowMs() + seconds * 1_000;
  let progress = tomcat.progress?.();
  const reasons: string[] = [];
  for (let ranAtMs = tomcat.nowMs(); awaited.size > 0;) {
    await tomcat.sleep(POLL_MS);
    const now = await tomcat.poll([...awaited.keys()], untilMs - tomcat.nowMs());
    if (now) ranAtMs = tomcat.nowMs();
    const latest = tomcat.progress?.();
    if (latest !== progress) [progress, untilMs] = [latest, tomcat.nowMs() + seconds * 1_000];
    const isOver = tomcat.nowMs() > Math.min(untilMs, ranAtMs + LAUNCH_MS);
    for (const [name, earlier] of awaited) {
      const outcome: RecoveryOutcome = now
        ? outcomeOf(earlier, now.get(name), tomcat.keepsRoute)
        : { kind: "late", reason: "Tomcat has ended" };
      if (outcome.kind === "late" && !isOver) continue;
      awaited.delete(name);
      if ("reason" in outcome) reasons.push(`${name}: ${outcome.reason}`);
      else if (outcome.kind === "serves") tomcat.say(`${name} serves.`);
      else tomcat.say(`Cannot tell whether ${name} serves as it did before. Try one of its pages.`);
    }
  }
  if (reasons.length === 0) return;
  for (const line of tomcat.errors()) tomcat.say(`  ${line}`);
  throw setupError("SM_SETUP_TOMCAT_DOWN", { reasons: reasons.join("; "), log: tomcat.log });
}
