/** Parses and validates the command line. */
import { parseArgs } from "node:util";
import { type ManagerName, MANAGERS } from "@session-mesh/rig/site";
import { UsageError, wholeNumber } from "../options.js";

/** The options of one run. */
export interface TomcatDemoOptions {
  /** The session managers to run, one after the other. */
  readonly managers: readonly ManagerName[];
  /** The shop's new version has the classes of the old one. */
  readonly hasSameClasses: boolean;
  /** The shop keeps its cart as one object, instead of a collection that merges. */
  readonly hasCartObject: boolean;
  /** The balancer keeps each session on one machine, also during the cut. */
  readonly isSticky: boolean;
  readonly users: number;
  /** The minimum duration of the traffic. It goes on until the storyline ends. */
  readonly seconds: number;
  /** The file for the JSON report. */
  readonly reportFile: string | undefined;
  /** Print plain lines, without the live table. */
  readonly isHeadless: boolean;
}

/** The usage text, for `--help` and invalid options. */
export const USAGE: string = `npm run demo:tomcat -- [options]
  --manager NAME   session manager: ${MANAGERS.join(", ")}, or all (mesh)
  --same-classes   the new version of the shop has no new classes
  --cart-object    the cart is one object; its losses are reported, and do not fail the run
  --sticky         the balancer keeps each session on one machine, as in the Tomcat guide
  --users N        concurrent users                   (12)
  --seconds N      minimum duration of the load       (30)
  --report FILE    write the results as JSON
  --headless       print lines only
`;

const USERS_MAX = 500;
const SECONDS_MAX = 86_400;

/** Reads the command line. Undefined when only help was asked for; throws {@link UsageError}. */
export function readOptions(args: readonly string[]): TomcatDemoOptions | undefined {
  const values = parse(args);
  if (values.help === true) return undefined;
  return {
    managers: managersOf(values.manager),
    hasSameClasses: values["same-classes"] === true,
    hasCartObject: values["cart-object"] === true,
    isSticky: values.sticky === true,
    users: wholeNumber("users", values.users, { min: 1, max: USERS_MAX }),
    seconds: wholeNumber("seconds", values.seconds, { min: 1, max: SECONDS_MAX }),
    reportFile: values.report,
    isHeadless: values.headless === true || !process.stdout.isTTY,
  };
}

// oxlint-disable-next-line typescript/explicit-function-return-type -- reason: parseArgs infers it
function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        manager: { type: "string", default: "mesh" },
        "same-classes": { type: "boolean" },
        "cart-object": { type: "boolean" },
        sticky: { type: "boolean" },
        users: { type: "string", default: "12" },
        seconds: { type: "string", default: "30" },
        report: { type: "string" },
        headless: { type: "boolean" },
        help: { type: "boolean", short: "h" },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function managersOf(name: string): readonly ManagerName[] {
  if (name === "all") return MANAGERS;
  const found = MANAGERS.find((manager) => manager === name);
  if (found) return [found];
  throw new UsageError(`--manager must be one of ${MANAGERS.join(", ")}, all, not ${name}`);
}
