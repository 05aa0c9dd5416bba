/** Reads what the readiness route tells a request that has the header `Session-Mesh-Roll`. */
import { BALANCER_VERDICTS, readTraffic } from "@session-mesh/sidecar";
import { CHECKERS, type Traffic } from "session-mesh/internal";
import type { Server } from "../clearance/clearance.js";

export const ROLL_HEADER = "session-mesh-roll";

/** Applications, servlets and sidecars appear as digests of their names. */
export interface RollFacts extends Traffic, Pick<Server, "checks" | "checker" | "balancer"> {
  /** Differs for each running Tomcat. */
  readonly server: string | undefined;
  /** A removal has given it its own Manager back, so a restart logs its users out. */
  readonly hasOwnManager: boolean;
  /** The sidecar and the number of its peers. Tomcat tells them only while it is ready. */
  readonly node: string | undefined;
  readonly peers: number | undefined;
  /** An application whose files have changed is `starting` too, until Tomcat has tried them. */
  readonly applications: Readonly<Record<"serving" | "starting" | "failed", readonly string[]>>;
  /** The `load-on-startup` servlets. A `late` one failed at the start, and started at a request. */
  readonly servlets: Readonly<Record<"loaded" | "late" | "unloaded", readonly string[]>>;
}

/** The header has words such as `checks=regular peers=1 serving=0a1b2c3d`. */
export function readRollFacts(header: string): RollFacts {
  const words = header.split(/\s+/).map((word) => word.split("="));
  const all = (wanted: string): string[] =>
    words.flatMap(([name, value]) => (name === wanted && value ? value : []));
  return {
    ...readTraffic((name) => all(name)[0]),
    checks: (["regular", "stopped"] as const).find((each) => all("checks").includes(each)),
    balancer: BALANCER_VERDICTS.find((each) => all("balancer").includes(each)),
    checker: CHECKERS.find((each) => all("checker").includes(each)),
    server: all("server")[0],
    hasOwnManager: all("manager").includes("own"),
    node: all("node")[0],
    peers: all("peers").map(Number)[0],
    applications: { serving: all("serving"), starting: all("starting"), failed: all("failed") },
    servlets: { loaded: all("loaded"), late: all("late"), unloaded: all("unloaded") },
  };
}
