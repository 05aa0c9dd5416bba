/**
 * Asks a host's Tomcat at its own Connector, through the ssh connection. The host needs only a shell
 * and bash, so this also works before the package is installed, and with that of any version.
 */
import { isIPv6 } from "node:net";
import { ROLL_HEADER } from "../tomcat/release/roll-facts.js";
import { asRoot, type Host } from "./host.js";
import { FIND_TOMCATS, LISTENERS, listenersIn, tomcatsIn } from "./host-tomcats.js";
import type { Connector, HostTomcat } from "./host-tomcats.js";
import type { Site } from "./site-file.js";
import { quoted } from "./ssh.js";
import { type Answer, CURL_EXIT, type Question, ROUTE } from "./web-probe.js";

const ANSWER_SECONDS = 30;
const SCRIPT_MS = (2 * ANSWER_SECONDS + 10) * 1_000;

/** A command can change Tomcat's port, so the search is repeated after this many misses. */
const MISSES_MAX = 10;

/** Where an account that cannot read server.xml finds Tomcat, and Spring Boot. */
const USUAL_PORT = 8_080;

/** The exit code of `timeout`. */
const TIMED_OUT = 124;

const PART = "session-mesh-part";

/** What a host tells from within. */
export interface Inside {
  /** For the question, and for all applications. Absent if no Tomcat was found. */
  readonly answers?: readonly [Answer, Answer];
  /** The ports on which any program listens. */
  readonly ports: readonly number[];
  /** False if the site file names a proxy, and that does not run. */
  readonly isProxyUp: boolean;
}

/** A shell's line that prints the head of Tomcat's response. Few hosts lack bash, but many curl. */
export function requestLine({ isTls, address, port }: Connector, path: string, site = ""): string {
  const headers = [`Host: ${site || "localhost"}`, `${ROLL_HEADER}: 1`];
  if (isTls) {
    const flags = `-q -gski --noproxy '*' ${headers.map((each) => `-H ${quoted(each)}`).join(" ")}`;
    const url = quoted(originOf({ isTls, address, port }) + path);
    return `timeout ${ANSWER_SECONDS} curl ${flags} ${url}`;
  }
  const talk = `exec 3<>"/dev/tcp/$1/$2" && shift 2 && printf '%s\\r\\n' "$@" '' >&3 && head -c 8192 <&3`;
  const words = [talk, "bash", address, String(port), `GET ${path} HTTP/1.0`, ...headers];
  return `timeout ${ANSWER_SECONDS} bash --norc -c ${words.map(quoted).join(" ")} 2>/dev/null`;
}

const originOf = ({ isTls, address, port }: Connector): string =>
  `${isTls ? "https" : "http"}://${isIPv6(address) ? `[${address}]` : address}:${port}`;

export class TomcatProbe {
  readonly #host: Host;
  readonly #site: Site;
  readonly #question: Question;
  #tomcats: readonly HostTomcat[] = [];
  #chosen: HostTomcat | undefined;
  #misses = 0;
  #hasAnswered = false;
  #isRefused = false;

  constructor(host: Host, site: Site, question: Question) {
    [this.#host, this.#site, this.#question] = [host, site, question];
  }

  /** The Tomcat that is asked, or else the only one of the host, which may have only AJP. */
  get tomcat(): HostTomcat | undefined {
    return this.#chosen ?? (this.#tomcats.length === 1 ? this.#tomcats[0] : undefined);
  }

  /** Undefined if the account runs no script, or the host is off. */
  async ask(): Promise<Inside | undefined> {
    const kind = this.#host.login?.kind ?? "foreign";
    if (this.#host.isForced || this.#isRefused || kind === "foreign") return undefined;
    if (!this.#chosen || this.#misses >= MISSES_MAX) await this.#search();
    const inside = this.#isRefused ? undefined : await this.#askAt(this.#chosen?.http[0]);
    this.#misses = inside?.answers?.[0].status === undefined ? this.#misses + 1 : 0;
    return inside;
  }

  /** A Tomcat stays chosen, so that no other one on its machine answers for it while it restarts. */
  async #search(): Promise<void> {
    const { sudo, proxy = "none", tomcat: base, port = USUAL_PORT } = this.#site;
    const mayBeRoot = sudo === true || proxy !== "none";
    const script = mayBeRoot ? `${asRoot(FIND_TOMCATS)} || { ${FIND_TOMCATS}; }` : FIND_TOMCATS;
    const reply = await this.#run(script);
    if (reply === undefined) return;
    this.#misses = 0;
    this.#tomcats = tomcatsIn(reply, this.#chosen?.base ?? base);
    const http = listenersIn(reply)
      .filter((each) => each.port === port)
      .map((each) => ({ ...each, isTls: false }));
    const guessed = { base: undefined, http, ports: [port] };
    const candidates = this.#tomcats.filter((each) => each.http.length > 0);
    if (candidates.length === 1) return void (this.#chosen = candidates[0]);
    if (candidates.length === 0 && http.length > 0 && !this.#chosen) candidates.push(guessed);
    let connected: HostTomcat | undefined;
    for (const each of candidates) {
      const [answer] = (await this.#askAt(each.http[0]))?.answers ?? [];
      if (answer?.header === undefined) continue;
      if (answer.status === 200) return void (this.#chosen = each);
      connected ??= each;
    }
    this.#chosen = connected ?? this.#chosen;
  }

  async #askAt(connector: Connector | undefined): Promise<Inside | undefined> {
    const { proxy = "none" } = this.#site;
    const { route, site } = this.#question;
    const paths = connector && route ? [...new Set([route, ROUTE])] : [];
    const parts = [
      LISTENERS,
      proxy === "none" ? "echo active" : `systemctl is-active -- ${quoted(proxy)}`,
      ...paths.map((path) => `${requestLine(connector!, path, site)}; printf '\\n%s\\n' $?`),
    ];
    const script = parts.join(`; echo ${PART}; `);
    const [listeners, state, ...responses] = (await this.#run(script))?.split(`${PART}\n`) ?? [];
    if (state === undefined || responses.length < paths.length) return undefined;
    const [main, all = main] = responses.map((text, at) =>
      answerIn(text, `${originOf(connector!)}${paths[at]} on ${this.#host.name}`),
    );
    return {
      ...(main && all && { answers: [main, all] }),
      ports: listenersIn(listeners!).map(({ port }) => port),
      isProxyUp: /^(active|reloading)$/m.test(state),
    };
  }

  async #run(script: string): Promise<string | undefined> {
    const { reply } = await this.#host.ask(script, { timeoutMs: SCRIPT_MS });
    this.#hasAnswered ||= reply !== undefined;
    this.#isRefused = !this.#hasAnswered;
    return reply;
  }
}

/** `text` is a response, and then a line with the exit code of its request. */
function answerIn(text: string, checkedUrl: string): Answer {
  const [head = ""] = text.split("\r\n\r\n");
  const status = /^HTTP\/[\d.]+ (\d{3})/.exec(head)?.[1];
  const hasTimedOut = Number(text.trim().split("\n").at(-1)) === TIMED_OUT;
  return {
    checkedUrl,
    peer: undefined,
    code: status ? 0 : hasTimedOut ? CURL_EXIT.timeout : CURL_EXIT.refused,
    status: status ? Number(status) : undefined,
    header: new RegExp(`^${ROLL_HEADER}:(.*)`, "im").exec(head)?.[1],
  };
}
