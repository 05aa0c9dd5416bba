/** The table of sites. docs/guides/PROXIES.md shows it. */
import { apache, type Balancer, type Front, haproxy, nginx } from "./balancers.js";

export interface Row {
  readonly name: string;
  readonly balancer: Balancer;
  readonly hasChecks: boolean;
  /** Each gets a balancer and users of its own. They run at once, if Tomcat sees them alike. */
  readonly fronts: readonly Front[];
}

export const USUAL_CHECK = "option redispatch 1\ndefault-server check inter 2s fall 2 rise 2";

/** Like a cloud's balancer, which tries no other server. */
export const SLOW_CHECK = `retries 0\nhttp-check send hdr User-Agent HealthChecker
  default-server check inter 10s fall 3 rise 3`;

const TOLD = haproxy(`http-check send-state\n${USUAL_CHECK}`);

const checked = (name: string, balancer: Balancer, proxy: Front): Row => ({
  name,
  balancer,
  hasChecks: true,
  fronts: ["Tomcat", proxy],
});

const unchecked = (name: string, balancer: Balancer, proxy: Front): Row[] =>
  (["Tomcat", proxy] as const).map((front) => ({
    name,
    balancer,
    hasChecks: false,
    fronts: [front],
  }));

export const ROWS: readonly Row[] = [
  checked("HAProxy with send-state", TOLD, "Apache"),
  checked("HAProxy without send-state", haproxy(USUAL_CHECK), "nginx"),
  checked("a slow check", haproxy(SLOW_CHECK), "Apache"),
  ...unchecked("nginx", nginx, "Apache"),
  ...unchecked("Apache's balancer", apache, "nginx"),
];
