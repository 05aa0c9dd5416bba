/** Asks this machine's Tomcat about an application. */
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { text } from "node:stream/consumers";
import { finished } from "node:stream/promises";
import { setupError } from "../../host/setup-error.js";
import type { Application } from "../local/application.js";
import { type PageAnswer, fetchPage } from "./page.js";
import { readRollFacts, ROLL_HEADER, type RollFacts } from "./roll-facts.js";
import { stampOf } from "./war.js";

const ROUTE = "/META-INF/session-mesh/ready";
const ANSWER_MS = 5_000;

/** A page that has not ended by then counts by its status. */
const BODY_MS = 3_000;

/**
 * Every browser sends these, so applications read them without a test for null. The jar knows this
 * user agent.
 */
const BROWSER_HEADERS = {
  "user-agent": "session-mesh-deploy",
  accept: "*/*",
  "accept-language": "en",
};

/**
 * This header marks a request as a probe, not a health check. Its value identifies the expected
 * WAR.
 */
const PROBE = "session-mesh-probe";

/**
 * What Tomcat reports about an application in response to a probe.
 *
 * - `pausable`: it can pause at its stop and its start.
 * - `other-files`: it has not loaded the current WAR.
 * - `superseded`: a later parallel version gets the new users.
 * - `unwatched`: autoDeploy does not watch it.
 */
export type Finding = "pausable" | "other-files" | "superseded" | "unwatched";

/** What the readiness route says. */
export interface AppStatus {
  /** `silent`: Tomcat does not answer. `unknown`: it answers, but not for an application. */
  readonly state: "missing" | "starting" | "serving" | "failed" | "stopped" | "silent" | "unknown";
  /** Differs for each start of the application. */
  readonly startId?: string | undefined;
  readonly status?: number | undefined;
  readonly reason: string;
  /** Undefined if the readiness route does not answer for the application. */
  readonly findings?: readonly Finding[] | undefined;
}

export async function askAppStatus(app: Application): Promise<AppStatus> {
  const name = encodeURIComponent(app.host + app.path + app.version);
  const [connector] = app.connectors;
  if (connector === undefined) throw setupError("SM_RELEASE_NO_CONNECTOR", {});
  const asking = { host: app.host, [PROBE]: stampOf(app.war) };
  const response = await request(connector, `${ROUTE}?app=${name}`, asking, ANSWER_MS);
  if (!response) return { state: "silent", reason: "Tomcat does not answer" };
  const { statusCode: status, headers } = response;
  const [state, startId] = headers["session-mesh-application"]?.toString().split(" ") ?? [];
  if (state === undefined) {
    response.destroy();
    return { state: "unknown", status, reason: `the readiness route answers ${status}` };
  }
  const body = await text(response).catch(() => "");
  return {
    state: state as AppStatus["state"],
    startId,
    findings: headers[PROBE]?.toString().split(" ") as Finding[] | undefined,
    status,
    reason: body.trim().replace("not ready: ", ""),
  };
}

/** The `load-on-startup` servlets of the application's newest version. Empty unless it runs. */
export async function askServlets(app: Application): Promise<RollFacts["servlets"]> {
  const path = `${ROUTE}?app=${encodeURIComponent(app.host + app.path)}`;
  const asking = { host: app.host, [PROBE]: stampOf(app.war), [ROLL_HEADER]: "1" };
  const response = await request(app.connectors[0] ?? "", path, asking, ANSWER_MS);
  return readRollFacts(response?.destroy().headers[ROLL_HEADER]?.toString() ?? "").servlets;
}

/**
 * Whether Tomcat redirects `/shop` to `/shop/`. It does that only for a started application, and not
 * for one with a servlet at `/*`.
 */
export async function addsSlash(app: Application): Promise<boolean> {
  const path = encodeURI(app.path);
  const headers = { ...BROWSER_HEADERS, host: app.host };
  const response = await request(app.connectors[0] ?? "", path, headers, ANSWER_MS);
  return (
    response?.destroy().statusCode === 302 &&
    response.headers.location?.endsWith(`${path}/`) === true
  );
}

export function askPage(app: Application, page: string, timeoutMs: number): Promise<PageAnswer> {
  const cookies = new Map<string, string>();
  return fetchPage(app, page.replace(/[^!-~]+/g, encodeURI), async ({ connector, site }, path) => {
    const headers = {
      ...BROWSER_HEADERS,
      host: site ?? app.host,
      ...(site !== undefined && { "x-forwarded-proto": "https", "x-forwarded-for": "127.0.0.1" }),
      ...(cookies.size > 0 && { cookie: [...cookies.values()].join("; ") }),
    };
    const response = await request(connector, path, headers, Math.max(timeoutMs, ANSWER_MS));
    for (const line of response?.headers["set-cookie"] ?? []) {
      cookies.set(line.replace(/=.*/, ""), line.replace(/;.*/, ""));
    }
    const status = response && (await breaksOff(response)) ? 500 : response?.statusCode;
    return { status, location: response?.destroy().headers.location };
  });
}

/** Tomcat breaks a page off that fails after its status has been sent. */
async function breaksOff(response: IncomingMessage): Promise<boolean> {
  const isStream = response.headers["content-type"]?.startsWith("text/event-stream");
  if (response.statusCode !== 200 || isStream) return false;
  const signal = AbortSignal.timeout(BODY_MS);
  await finished(response.resume(), { signal }).catch(() => {});
  return !response.complete && !signal.aborted;
}

function request(
  connector: string,
  path: string,
  headers: Record<string, string>,
  timeoutMs: number,
): Promise<IncomingMessage | undefined> {
  const options = {
    path,
    headers,
    agent: false,
    signal: AbortSignal.timeout(Math.ceil(timeoutMs)),
    // The certificate is for the site's name, and the request does not leave this machine.
    rejectUnauthorized: false,
  };
  const get = connector.startsWith("https:") ? getHttps : getHttp;
  return new Promise((resolve) => {
    get(connector, options, resolve).on("error", () => resolve(undefined));
  });
}
