/** Parses and validates the command line. */
import { parseArgs } from "node:util";
import { type ManagerName, MANAGERS } from "@session-mesh/rig/site";
import { LOAD_FLAGS, type LoadOptions, loadOptionsOf } from "../command-line.js";

/** The options of one run. */
export interface TomcatDemoOptions extends LoadOptions {
  /** The session managers to run, one after the other. */
  readonly managers: readonly ManagerName[];
  /** The shop's new version has the classes of the old one. */
  readonly hasSameClasses: boolean;
  /** The shop keeps its cart as one object, instead of a collection that merges. */
  readonly hasCartObject: boolean;
  /** The balancer keeps each session on one machine, also during the cut. */
  readonly isSticky: boolean;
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

/** Reads the command line. Undefined when only help was asked for; throws if it is invalid. */
export function readOptions(): TomcatDemoOptions | undefined {
  const { values } = parseArgs({
    options: {
      ...LOAD_FLAGS,
      manager: { type: "string", default: "mesh" },
      "same-classes": { type: "boolean" },
      "cart-object": { type: "boolean" },
      sticky: { type: "boolean" },
    },
  });
  if (values.help === true) return undefined;
  return {
    managers: managersOf(values.manager),
    hasSameClasses: values["same-classes"] === true,
    hasCartObject: values["cart-object"] === true,
    isSticky: values.sticky === true,
    ...loadOptionsOf(values, USERS_MAX),
  };
}

function managersOf(name: string): readonly ManagerName[] {
  if (name === "all") return MANAGERS;
  const found = MANAGERS.find((manager) => manager === name);
  if (found) return [found];
  throw new Error(`--manager must be one of ${MANAGERS.join(", ")}, all, not ${name}`);
}
