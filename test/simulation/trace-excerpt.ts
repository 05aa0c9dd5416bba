/**
 * The lines of a trace that led to a failure: those of its session, its faults and its machines.
 */
import type { Override, Report, SwarmOptions } from "@session-mesh/sim";
import { failurePlace } from "../../apps/visualizer/src/model/failure-place.js";
import type { Simulation } from "./bundle.js";

/** How many lines a report shows. */
const LINES_MAX = 24;

const WIDTH_MAX = 160;

/** Matches the trace lines of faults and machines. */
const FAULT_LINE = /^ *[\d.]+ s {2}(?:- |\S+ +(?:starts|crashes|drains|drained|pauses|goes on)\b)/;

/** Returns no lines if the seed passes. */
export function traceExcerptOf(
  { runSeed }: Pick<Simulation, "runSeed">,
  seed: number,
  override?: Override<SwarmOptions>,
): string[] {
  const lines: string[] = [];
  const report: Report = runSeed(seed, { override, log: (line) => void lines.push(line) });
  if (!report.failure) return [];
  const { node, session } = failurePlace(report.failure);
  const names = session ?? (node === undefined ? "" : `  ${node} `);
  const told = lines.filter((line) => line.includes(names) || FAULT_LINE.test(line));
  return told.slice(-LINES_MAX).map((line) => shortened(line));
}

function shortened(line: string): string {
  return line.length > WIDTH_MAX ? `${line.slice(0, WIDTH_MAX - 1)}…` : line;
}
