/** Asks a host's web server from this machine. curl knows the system's certificate authorities. */
import { readRollFacts, ROLL_HEADER, type RollFacts } from "../tomcat/release/roll-facts.js";
import type { Site } from "./site-file.js";
import { addressOf, bracketed, NOT_FOUND, run } from "./ssh.js";

export const ROUTE = "/META-INF/session-mesh/ready";

const CURL = ["curl", "-q", "-gs", "--noproxy", "*", "--connect-timeout", "5", "-m", "30"];
const ANSWER = [
  "-D",
  "-",
  "-o",
  "/dev/null",
  "-w",
  "|%{http_code} %{time_namelookup} %{remote_ip}:%{remote_port}",
];

export const CURL_EXIT = { unresolved: 6, refused: 7, timeout: 28, untrusted: 60 };

/** curl's exit codes for a connection that ends early, as it does while a server starts or stops. */
const BROKEN_OFF = [16, 18, 35, 52, 55, 56, 92];

/** What to ask each host for. */
export interface Question {
  /** A path, `:PORT/PATH`, or a URL. */
  readonly page: string;
  /** The `Host` header, or empty. */
  readonly site: string;
  /** The readiness route with its query. Undefined if the site file names a page instead. */
  readonly route: string | undefined;
  /** The web server's port, if the route is asked. */
  readonly port: number;
}

/** The response to one request. */
export interface Answer {
  readonly checkedUrl: string;
  /** The address and port that have answered. */
  readonly peer: string | undefined;
  /** The exit code of curl. */
  readonly code: number;
  readonly status: number | undefined;
  readonly header: string | undefined;
}

/** A host's answer. */
export interface HostState {
  readonly host: string;
  /** `unclear`: the answer does not depend on whether the host serves, as with a wrong setting. */
  readonly verdict: "serves" | "down" | "unclear";
  /** Undefined without a response. */
  readonly status: number | undefined;
  /** What was seen, as a sentence without its period. */
  readonly seen: string;
  /** What to do about an unclear answer. */
  readonly remedy: string;
  /** What tells its server from others: the URL, the address that answered, and Tomcat's own id. */
  readonly identities: readonly string[];
  /** Whether Tomcat's readiness route has answered. */
  readonly hasFacts: boolean;
  /** The facts about the applications that the page names, and those about all applications. */
  readonly main: RollFacts;
  readonly all: RollFacts;
}

/** Without `app` and `page`, it asks for the readiness of the whole Tomcat. */
export function questionOf({ app, page, site = "", port }: Omit<Site, "hosts">): Question {
  const query = app ? `?app=${encodeURIComponent(app).replaceAll("%2F", "/")}` : "";
  const path = page ?? ROUTE + query;
  const [, scheme, name = "", portOfSite] = /^(https?:\/\/)?([^:]*)(?::(\d+))?/.exec(site) ?? [];
  const chosenPort = port ?? (scheme && portOfSite);
  const origin = `${scheme ? scheme + name : ""}${chosenPort ? `:${chosenPort}` : ""}`;
  return {
    // Another kind of page has its own port or origin.
    page: path.startsWith("/") ? origin + path : path,
    site: site.slice(scheme?.length),
    route: page ? undefined : path,
    port: Number(chosenPort || (scheme === "https://" ? 443 : 80)),
  };
}

export const namesApplication = ({ page }: Question): boolean => /[?&]app=/.test(page);

export async function askWebServer(host: string, { page, site }: Question): Promise<HostState> {
  let address = addressOf(host);
  let answer = await request(address, page, site);
  if (answer.isUnresolved) {
    // Such a name may be an alias of ssh's configuration.
    const alias = /^hostname (.+)/m.exec((await run(["ssh", "-G", host])).stdout)?.[1];
    if (alias && alias !== address) answer = await request((address = alias), page, site);
  }
  const isAboutSome = answer.header !== undefined && page.includes(`${ROUTE}?`);
  const second = isAboutSome ? await request(address, page.replace(/\?.*/, ""), site) : answer;
  return stateOf(host, answer, second);
}

/** `answer` is about the applications that the question names, and `second` about all. */
export function stateOf(host: string, answer: Answer, second: Answer): HostState {
  const main = readRollFacts(answer.header ?? "");
  return {
    host,
    identities: [answer.checkedUrl, answer.peer, main.server].filter((each) => each !== undefined),
    // A deploy may have begun between the two requests.
    ...judge(second.status === 503 ? { ...answer, status: 503 } : answer),
    hasFacts: answer.header !== undefined,
    main,
    all: second === answer ? main : readRollFacts(`${answer.header ?? ""} ${second.header ?? ""}`),
  };
}

export function stoppedState(host: string): HostState {
  const checkedUrl = `Tomcat on ${host}`;
  const none = { checkedUrl, peer: undefined, status: undefined, header: undefined };
  const answer = { ...none, code: CURL_EXIT.refused };
  return stateOf(host, answer, answer);
}

async function request(
  name: string,
  page: string,
  site: string,
): Promise<Answer & { isUnresolved: boolean }> {
  const address = bracketed(name);
  const isUrl = !/^[/:]/.test(page);
  const url = isUrl ? page : `http://${address}${page}`;
  // An empty port in the target means that of the URL.
  const target = /:\d+$/.test(address) ? `::${address}` : `::${address}:`;
  const { code, stdout } = await run([
    ...CURL,
    "-H",
    `${ROLL_HEADER}: 1`,
    ...(site ? ["-H", `Host: ${site}`] : []),
    ...(isUrl ? ["--connect-to", target] : []),
    ...ANSWER,
    url,
  ]);
  const [status, lookup = "", peer] = stdout.slice(stdout.lastIndexOf("|") + 1).split(" ");
  return {
    checkedUrl: isUrl ? `${page} on ${address}` : url,
    peer: code === 0 ? peer : undefined,
    code,
    status: code === 0 ? Number(status) : undefined,
    header: new RegExp(`^${ROLL_HEADER}:(.*)`, "im").exec(stdout)?.[1],
    // DNS lacks the name, or was too slow to deny it.
    isUnresolved:
      code === CURL_EXIT.unresolved || (code === CURL_EXIT.timeout && !/[1-9]/.test(lookup)),
  };
}

function judge({ checkedUrl, code, status }: Answer) {
  const down = (seen: string) => ({ verdict: "down" as const, status, seen, remedy: "" });
  const unclear = (seen: string, remedy: string) =>
    ({ verdict: "unclear", status, seen, remedy }) as const;
  if (status !== undefined) {
    const seen = `${checkedUrl} answers ${status}`;
    if (status >= 200 && status < 300) return { ...down(seen), verdict: "serves" as const };
    if (status >= 500) return down(seen);
    // A proxy answers so with or without its Tomcat.
    if (status < 400 || status === 401 || status === 403)
      return unclear(seen, "Exempt that path, or give site as an https URL.");
    return unclear(seen, "Set site to the site's name, or page to a page that it has.");
  }
  if (code === CURL_EXIT.refused) return down(`${checkedUrl} accepts no connection`);
  if (code === CURL_EXIT.timeout) return down(`${checkedUrl} does not answer in time`);
  if (BROKEN_OFF.includes(code)) return down(`${checkedUrl} ends the connection without an answer`);
  if (code === CURL_EXIT.unresolved)
    return unclear(`the name in ${checkedUrl} cannot be resolved`, "Check hosts.");
  if (code === NOT_FOUND) return unclear("curl is missing", "Install it on this machine.");
  if (code === CURL_EXIT.untrusted) {
    const seen = `curl does not trust the certificate of ${checkedUrl}`;
    return unclear(seen, "Check the name in site, or set CURL_CA_BUNDLE.");
  }
  return unclear(`curl fails with exit code ${code} for ${checkedUrl}`, "Check hosts and page.");
}
