/** Parses and validates the command line. */
import { parseArgs } from "node:util";
import { LOAD_FLAGS, type LoadOptions, loadOptionsOf, wholeNumber } from "./command-line.js";
import { isSabotage, SABOTAGES, type Sabotage } from "./sabotage.js";

/** The options of one run. */
export interface DemoOptions extends LoadOptions {
  readonly nodes: number;
  /** Keep running after the report, for manual use. */
  readonly isKept: boolean;
  /** The viewer controls the cluster. There is no storyline and no verdict. */
  readonly isPlayed: boolean;
  /** The visualizer shows what is in sessions. */
  readonly isRevealing: boolean;
  readonly sabotage: Sabotage | undefined;
}

/** The usage text, for `--help` and invalid options. */
export const USAGE: string = `npm run demo -- [options]
  --nodes N        app servers, at least 2            (3)
  --users N        concurrent users                   (12)
  --seconds N      minimum duration of the load       (30)
  --report FILE    write the results as JSON
  --headless       print lines only
  --keep           stay up afterwards; prints URLs
  --play           no storyline: cut, kill and deploy by yourself, in the visualizer
  --reveal         the visualizer shows the values of sessions too
  --sabotage NAME  break a promise on purpose: ${SABOTAGES.join(", ")}
`;

export const NODES_MAX = 9;
const USERS_MAX = 2_000;

/** Reads the command line. Undefined when only help was asked for; throws if it is invalid. */
export function readOptions(): DemoOptions | undefined {
  const { values } = parseArgs({
    options: {
      ...LOAD_FLAGS,
      nodes: { type: "string", default: "3" },
      keep: { type: "boolean" },
      play: { type: "boolean" },
      reveal: { type: "boolean" },
      sabotage: { type: "string" },
    },
  });
  if (values.help === true) return undefined;
  const { sabotage } = values;
  if (sabotage !== undefined && !isSabotage(sabotage)) {
    throw new Error(`--sabotage must be one of ${SABOTAGES.join(", ")}, not ${sabotage}`);
  }
  return {
    nodes: wholeNumber("nodes", values.nodes, { min: 2, max: NODES_MAX }),
    ...loadOptionsOf(values, USERS_MAX),
    isKept: values.keep === true,
    isPlayed: values.play === true,
    isRevealing: values.reveal === true,
    sabotage,
  };
}
