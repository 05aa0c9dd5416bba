/** Runs one step on a host, as root, in a transient unit that outlives the ssh connection. */
import { createInterface } from "node:readline";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { afterMark, type Host } from "../rollout/host.js";
import { STEP_UNIT as UNIT } from "../rollout/proxy-script.js";
import { causeOf, quoted, type Result, type Started } from "../rollout/ssh.js";
import { isAdminPath } from "../tomcat/local/application.js";
import { MARK, type Message, NOTE, programOf, STEP_VARIABLE } from "./stage.js";

/** The step of an interrupted run goes on by itself, and must end first. */
export const AWAIT_EARLIER_STEP: string = `until [ "$(systemctl show -p ActiveState --value ${UNIT})" = inactive ]; do sleep 1; done`;

/** Covers an installation and Tomcat's start. */
const RECOVERY_SECONDS = 900;

/** A problem of one host. Its message has a remedy. */
export class HostProblem extends Error {
  readonly host: string;

  constructor(host: string, message: string) {
    super(message);
    this.host = host;
  }
}

/** What ssh or the host has said last, and what that means. */
export function reasonOf(result: Result): string {
  const last = result.stderr.trim().split("\n").at(-1);
  return [last, causeOf(result, "")].join(" ").trim().replace(/\.$/, "");
}

export class RemoteStep {
  readonly #host: string;
  readonly #name: string;
  readonly #ssh: Started;
  readonly #lines: AsyncIterator<string>;
  /** A login script may print anything before. */
  #hasBegun = false;

  constructor(host: Host, name: string, plan: unknown) {
    const program = (step: string) => `/usr/bin/env ${STEP_VARIABLE}=${step} ${programOf("own")}`;
    const words = [
      `exec systemd-run --quiet --pipe --wait --collect --unit=${UNIT}`,
      // If the step is killed, dpkg may end its work, and `recover` starts what is stopped.
      `-p KillMode=process -p TimeoutStopSec=${RECOVERY_SECONDS}`,
      `-p ${quoted(`ExecStopPost=/bin/sh -c "test ! -e ${NOTE} || exec ${program("recover")}"`)} ${program(name)}`,
    ];
    [this.#host, this.#name] = [host.name, name];
    this.#ssh = host.startAsRoot(`${AWAIT_EARLIER_STEP}; ${words.join(" ")}`);
    const lines = createInterface({ input: this.#ssh.child.stdout! });
    void this.#ssh.result.then(() => lines.close());
    this.#lines = lines[Symbol.asyncIterator]();
    this.send(plan);
  }

  send(value: unknown): void {
    this.#ssh.child.stdin!.write(`${JSON.stringify(value)}\n`);
  }

  /** The step's next value. Meanwhile, its other lines are shown. */
  async next<Value>(): Promise<Value> {
    for (let each = await this.#lines.next(); !each.done; each = await this.#lines.next()) {
      const line = each.value;
      const json = afterMark(line, MARK);
      if (json === undefined) {
        const shown = this.#hasBegun && shownOf(line);
        if (shown) say(`${this.#host}: ${shown}`);
        continue;
      }
      const message = parse(json);
      this.#hasBegun = true;
      if (message && "value" in message) return message.value as Value;
      if (message && "error" in message) {
        await this.end();
        throw new HostProblem(this.#host, message.error);
      }
    }
    const values = { step: this.#name, reason: reasonOf(await this.end()) };
    throw new HostProblem(this.#host, errorMessage("SM_SITE_STEP", values));
  }

  end(): Promise<Result> {
    this.#ssh.child.stdin!.end();
    return this.#ssh.result;
  }
}

/** A lost connection can cut a line off. The parser's error would quote it, token and all. */
function parse(json: string): Message | undefined {
  try {
    return JSON.parse(json) as Message;
  } catch {
    return undefined;
  }
}

const CHANGED_FILE = /^(Wrote|Created|Removed|  The Connector on) |^Nothing changed\.$/;
const ADMIN_APP = /(^|\/)\/?(host-)?manager(\.xml)?[ :/]/;
const IS_WELL =
  / (serves\.|will save|\w+ed (\d+) of \2 |there was no|no session had|keeps its own|has a <Manager>)/;

/** Leaves out the list of changed files, and Tomcat's two admin applications while they are well. */
export function shownOf(line: string): string | undefined {
  if (CHANGED_FILE.test(line) || (ADMIN_APP.test(line) && IS_WELL.test(line))) return undefined;
  const [, waiting, names = ""] = /^(Waiting up to \d+ s for )(\/.*)/.exec(line) ?? [];
  if (!waiting) return line;
  const others = names.split(", ").filter((name) => !isAdminPath(name));
  return others.length > 0 ? waiting + others.join(", ") : undefined;
}
