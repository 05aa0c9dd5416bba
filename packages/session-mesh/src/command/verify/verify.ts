/** `session-mesh verify`: visits a site as a few users before, during and after a deploy. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import { duration } from "../../messages/finding.js";
import { counted, type Outcome, printable, usageError } from "../output.js";
import { readCookieFile } from "./cookie-file.js";
import { type Cookie, BrowserCookies } from "./browser-cookies.js";
import { type Ending, Report, timeOf } from "./report.js";
import { Site } from "./site.js";
import { contains, LoggedInUser, type User, Visitor } from "./users.js";

/** A prime, so that a balancer that takes its servers in turn does not keep each user on one. */
const USERS = 7;
const VISITS_BEFORE = 3;

const PROGRESS_MS: Millis = 5_000;

/** How long open requests have after Ctrl-C. */
const GRACE_MS: Millis = 5_000;

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

const DOUBTS = {
  broken: "The site fails from the start, so no deploy was tested and no command was run.",
  passingIds:
    "Either its servers do not share sessions, or this page changes a cookie on purpose. For a login form, pass --cookie-file. If only one of the cookies is the session's, name it with --session-cookie.",
  early: "Interrupted during the first visits, so no deploy was tested and no command was run.",
  interrupted: "Interrupted, so a part of the deploy was not seen. The command may still run.",
  abandoned: "Some requests had no answer yet when the run was interrupted.",
  noSession:
    "Sessions were not tested: the page sets no cookie that would show a loss. Choose a page that starts a session, name its cookie with --session-cookie, or pass --cookie-file. PHP and ASP.NET need --cookie-file.",
  publicText:
    "The login was not tested: the page has the expected text without the cookie too. Expect a text that only this user is shown.",
};

interface VerifyOptions {
  readonly cookieFile?: string | undefined;
  readonly expect?: string | undefined;
  readonly sessionCookie?: string | undefined;
  readonly afterMs: Millis;
}

/** Without a command, it runs until Ctrl-C. Progress and the command's output go to standard error. */
export async function verify(
  address: string,
  command: readonly string[],
  options: VerifyOptions,
): Promise<Outcome> {
  if (!/^https?:\/\//i.test(address) || !URL.canParse(address))
    throw usageError("SM_CLI_VERIFY_URL", {});
  const url = new URL(address);
  const { cookieFile, expect } = options;
  if ((cookieFile ?? expect) !== undefined && !expect?.trim())
    throw usageError("SM_CLI_VERIFY_TEXT", {});
  const login = cookieFile === undefined ? undefined : await readCookieFile(cookieFile, url);
  const run = new Run(url, options);
  const interrupt = (): void => run.interrupt();
  const progress = setInterval(() => say(`So far: ${run.report.summary()}`), PROGRESS_MS);
  for (const signal of SIGNALS) process.on(signal, interrupt);
  try {
    return run.report.outcome(await run.play(command, login));
  } finally {
    clearInterval(progress);
    for (const signal of SIGNALS) process.off(signal, interrupt);
  }
}

class Run {
  readonly report: Report;
  readonly #options: VerifyOptions;
  readonly #site: Site;
  readonly #interruption = new AbortController();
  readonly #abandon = new AbortController();
  readonly #doubts = new Set<string>();
  #phase: "before" | "during" | "over" = "before";

  constructor(url: URL, options: VerifyOptions) {
    this.#options = options;
    this.#site = new Site(url, this.#abandon.signal);
    this.report = new Report(this.#site);
  }

  interrupt(): void {
    this.#interruption.abort();
    setTimeout(() => this.#abandon.abort(), GRACE_MS).unref();
  }

  async play(command: readonly string[], login: Cookie[] | undefined): Promise<Ending> {
    const { signal } = this.#interruption;
    const users = await this.#chooseUsers(login);
    say(`Visiting ${this.#site.url.origin} as ${counted(users.length, "user")}.`);
    for (let i = 0; i < VISITS_BEFORE && !this.report.hasAnomaly && !signal.aborted; i++) {
      await Promise.all(users.map((user) => this.#visit(user)));
      this.report.signs = [...new Set(users.flatMap(({ signs }) => [...signs]))];
    }
    if (this.report.hasLoss) return { hasBegun: false, doubts: [DOUBTS.broken, DOUBTS.passingIds] };
    if (this.report.hasAnomaly) return { hasBegun: false, doubts: [DOUBTS.broken] };
    if (signal.aborted) return { hasBegun: false, doubts: [DOUBTS.early] };
    if (this.report.signs.length === 0) this.#doubts.add(DOUBTS.noSession);
    for (const doubt of this.#doubts) say(doubt);

    this.#phase = "during";
    const visits = users.map((user) => this.#keepVisiting(user));
    const commandExitCode = await this.#awaitDeploy(command);
    this.#phase = "over";
    await Promise.all(visits);
    return { hasBegun: true, doubts: [...this.#doubts], commandExitCode };
  }

  /** One visit without the login shows whether the text proves it, and whether others get a page. */
  async #chooseUsers(login: Cookie[] | undefined): Promise<User[]> {
    const { expect, sessionCookie } = this.#options;
    const jarOf = (cookies: Cookie[]): BrowserCookies => new BrowserCookies(cookies, sessionCookie);
    const visitors = (length: number, text?: string): User[] =>
      Array.from({ length }, () => new Visitor(jarOf([]), text, this.report.isLoginTested));
    if (!login || !expect) return visitors(USERS, expect);
    const page = await this.#site.visit(jarOf([]));
    if (!page) return [];
    const { status, failure } = page;
    if (failure && (status === 0 || status >= 500))
      this.report.add({ kind: "failed", status, reason: `${failure} without the cookie` });
    if (!failure && contains(page, expect)) {
      this.#doubts.add(DOUBTS.publicText);
      return visitors(USERS, expect);
    }
    this.report.isLoginTested = true;
    return [new LoggedInUser(jarOf(login), expect, status), ...visitors(failure ? 0 : USERS - 1)];
  }

  async #keepVisiting(user: User): Promise<void> {
    while (this.#phase === "during") await this.#visit(user);
    // The last visit may have begun before the deploy ended.
    await this.#visit(user);
  }

  async #visit(user: User): Promise<void> {
    const page = await this.#site.visit(user.jar);
    if (!page) this.#doubts.add(DOUBTS.abandoned);
    else for (const anomaly of user.judge(page, this.#phase === "before")) this.report.add(anomaly);
  }

  /** Returns the command's exit code. Ctrl-C reaches the command through its terminal. */
  async #awaitDeploy([program, ...words]: readonly string[]): Promise<number | undefined> {
    const { signal } = this.#interruption;
    if (program === undefined) {
      say("The site works. Deploy now, and press Ctrl-C when that is done.");
      await once(signal, "abort");
      return undefined;
    }
    say("The site works. Running the command.");
    const { afterMs } = this.#options;
    let exitCode: number | undefined;
    try {
      const child = spawn(program, words, { stdio: [0, 2, 2] });
      child.unref();
      const [code, killer] = await once(child, "exit", { signal });
      exitCode = code ?? undefined;
      if (code !== 0) this.#doubts.add(`The command failed with ${killer ?? `exit code ${code}`}.`);
      say(`The command has ended. Visiting for another ${duration(afterMs)}.`);
      await delay(afterMs, undefined, { signal });
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const shell = process.platform === "win32" ? "cmd /c" : "sh -c";
      const unstarted = `The command could not start (${code}). Check its path and its rights. A line for the shell needs \`${shell}\`.`;
      this.#doubts.add(signal.aborted ? DOUBTS.interrupted : unstarted);
    }
    return exitCode;
  }
}

function say(line: string): void {
  process.stderr.write(`${timeOf(new Date())}  ${printable(line)}\n`);
}
