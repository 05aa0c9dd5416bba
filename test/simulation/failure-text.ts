/** The report of a failed seed: the promise, time, node, session and a command to repeat it. */
import type { Override, SeedResult, SwarmOptions } from "@session-mesh/sim";
import { failurePlace } from "../../apps/visualizer/src/model/failure-place.js";
import { suiteAddress } from "../../apps/visualizer/src/sources/suite-address.js";
import { descriptionOf } from "./checker-descriptions.js";

type Failed = Pick<SeedResult, "seed" | "failure">;

/** How a run was made, beside its seed. */
export interface RunSettings {
  readonly override?: Override<SwarmOptions> | undefined;
  readonly canary?: string | undefined;
  readonly isApps?: boolean;
}

/** The command that runs a seed again. */
export function replayCommand(seed: number, { override, canary, isApps }: RunSettings): string {
  return [
    `npm run sim -- --seed ${seed}${isApps ? " --apps" : ""}`,
    ...(canary === undefined ? [] : [`--canary ${canary}`]),
    ...(override && Object.keys(override).length > 0
      ? [`--override '${JSON.stringify(override)}'`]
      : []),
  ].join(" ");
}

/** A moment shortly before the failure, from which one sees it come. */
const WATCHED_MS = 3_000;

/** How to see a failing run: by its address or, where a defect was built in, from a recording. */
function watchText({ seed, failure }: Failed, { override, canary }: RunSettings): string {
  if (canary !== undefined) return "add --record FILE, and open the file in npm run visualizer";
  const atMs = (failure?.atMs ?? 0) - WATCHED_MS;
  return `npm run visualizer, then open /${suiteAddress({ seed, override, atMs })}`;
}

/** The report of a failed run. */
export function failureText(report: Failed, terms: RunSettings): string {
  const { seed, failure } = report;
  if (!failure) return "";
  const { node, session } = failurePlace(failure);
  return [
    `FAILED   ${failure.checker}: ${failure.detail}`,
    `  promise  ${descriptionOf(failure.checker) ?? "(see docs/internals/SIMULATOR.md)"}`,
    `  when     ${(failure.atMs / 1_000).toFixed(3)} s of virtual time`,
    `  node     ${node ?? "- (the whole cluster)"}`,
    `  session  ${session ?? "- (none in particular)"}`,
    `  replay   ${replayCommand(seed, terms)}`,
    ...(terms.isApps ? [] : [`  watch    ${watchText(report, terms)}`]),
    ...(terms.canary === undefined
      ? [
          `  label    product fault, known limit or checker's error: see docs/internals/SIMULATOR.md`,
        ]
      : []),
  ].join("\n");
}
