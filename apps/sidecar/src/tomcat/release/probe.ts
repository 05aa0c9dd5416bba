/** Asks this machine's Tomcat about an application. */
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { text } from "node:stream/consumers";
import { setupError } from "../../host/setup-error.js";
import { descendants } from "../install/xml.js";
import type { Application } from "./application.js";

const ROUTE = "/META-INF/session-mesh/ready";
const ANSWER_MS = 5_000;

/** What the readiness route says. */
export interface Standing {
  /** `silent`: Tomcat does not answer. `unknown`: it answers, but not for an application. */
  readonly state: "missing" | "starting" | "serving" | "failed" | "stopped" | "silent" | "unknown";
  /** Differs for each start of the application. */
  readonly mark?: string | undefined;
  readonly status?: number | undefined;
  readonly reason: string;
}

export async function askStanding(app: Application): Promise<Standing> {
  const name = encodeURIComponent(app.host + app.path + app.version);
  const response = await request(app, `${ROUTE}?app=${name}`, ANSWER_MS);
  if (!response) return { state: "silent", reason: "Tomcat does not answer" };
  const { statusCode: status, headers } = response;
  const [state, mark] = headers["session-mesh-application"]?.toString().split(" ") ?? [];
  if (state === undefined) {
    response.destroy();
    return { state: "unknown", status, reason: `the readiness route answers ${status}` };
  }
  const body = await text(response).catch(() => "");
  return {
    state: state as Standing["state"],
    mark,
    status,
    reason: body.trim().replace("not ready: ", ""),
  };
}

/** The status of a page; undefined if it does not answer in time. */
export async function askPage(
  app: Application,
  path: string,
  timeoutMs: number,
): Promise<number | undefined> {
  const response = await request(
    app,
    path.replace(/[^!-~]+/g, encodeURI),
    Math.max(timeoutMs, ANSWER_MS),
  );
  return response?.destroy().statusCode;
}

function request(
  app: Application,
  path: string,
  timeoutMs: number,
): Promise<IncomingMessage | undefined> {
  const { isTls, ...address } = connectorOf(app);
  const options = {
    ...address,
    path,
    headers: { host: app.host },
    agent: false,
    signal: AbortSignal.timeout(Math.ceil(timeoutMs)),
    // The certificate is for the site's name, and the request does not leave this machine.
    rejectUnauthorized: false,
  };
  return new Promise((resolve) => {
    (isTls ? getHttps : getHttp)(options, resolve).on("error", () => resolve(undefined));
  });
}

function connectorOf({ service }: Application): { host: string; port: number; isTls: boolean } {
  const all = descendants(service, "Connector")
    .map(({ attributes }) => attributes)
    .filter(({ protocol = "", port }) => !/ajp/i.test(protocol) && Number(port) > 0)
    .map(({ address = "0.0.0.0", port, SSLEnabled }) => ({
      host: ["0.0.0.0", "::"].includes(address) ? "127.0.0.1" : address,
      port: Number(port),
      isTls: SSLEnabled === "true",
    }));
  const found = all.find(({ isTls }) => !isTls) ?? all[0];
  if (found) return found;
  throw setupError("SM_RELEASE_NO_CONNECTOR", {});
}
