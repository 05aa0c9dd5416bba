/** Load on the first of two Tomcats that share their sessions, by wrk. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Browser } from "../tomcat/browser.js";
import type { Tomcat } from "../tomcat/tomcats.js";
import type { Load } from "./result.js";
import { cpuMicrosOf } from "./workload.js";

const CONNECTIONS = 8;
const SESSIONS = 64;

/** Requests with the sessions of many users in turn. */
export class TomcatLoad {
  readonly #tomcats: readonly Tomcat[];
  readonly #pids: readonly number[];
  readonly #directory = mkdtempSync(join(tmpdir(), "session-mesh-wrk-"));
  readonly #users: Browser[] = [];

  /** `pids`: of the processes beside the Tomcats. */
  constructor(tomcats: readonly Tomcat[], pids: readonly number[]) {
    this.#tomcats = tomcats;
    this.#pids = [...tomcats.map(({ child }) => child.pid as number), ...pids];
  }

  /** Logs the users in. */
  async begin(): Promise<void> {
    const [first] = this.#tomcats as [Tomcat];
    while (this.#users.length < SESSIONS) {
      const user = new Browser();
      await user.get(first, "count?name=n");
      this.#users.push(user);
    }
    const ids = this.#users.map(({ id }) => `"JSESSIONID=${id}"`);
    const script = `local ids = { ${ids.join(", ")} }
local at = 0
request = function()
  at = at % #ids + 1
  return wrk.format("GET", nil, { ["Cookie"] = ids[at] })
end
`;
    writeFileSync(join(this.#directory, "ids.lua"), script);
    await this.#checkSharing();
  }

  /** Asks for so long; every answer has to be a good one. */
  async run(path: string, seconds: number): Promise<Load> {
    const [first] = this.#tomcats as [Tomcat];
    const before = cpuMicrosOf(this.#pids);
    const how = ["-t1", `-c${CONNECTIONS}`, `-d${seconds}s`, "-s", "ids.lua"];
    const wrk = spawn("wrk", [...how, first.url + path], { cwd: this.#directory });
    let said = "";
    wrk.stdout.on("data", (chunk: Buffer) => (said += chunk.toString()));
    await once(wrk, "close");
    const rate = Number(/Requests\/sec:\s*([\d.]+)/.exec(said)?.[1]);
    if (!(rate > 0) || said.includes("Non-2xx")) throw new Error(`wrk says:\n${said}`);
    const requests = Number(/(\d+) requests in/.exec(said)?.[1]);
    return { rate, cpuMicros: (cpuMicrosOf(this.#pids) - before) / requests };
  }

  /** Ends it; what the first Tomcat wrote has to be at the other one. */
  async end(): Promise<void> {
    rmSync(this.#directory, { recursive: true, force: true });
    await this.#checkSharing();
  }

  /** Tomcats that share nothing would be fast, and no fair comparison. */
  async #checkSharing(): Promise<void> {
    for (const user of this.#users.slice(0, 5)) {
      const pages = await Promise.all(this.#tomcats.map((each) => user.get(each, "get?name=n")));
      const [here, there] = pages.map(({ text }) => text);
      if (!/^\d+$/.test(here ?? "") || here !== there) {
        throw new Error(`a session says ${here} on one Tomcat and ${there} on the other`);
      }
    }
  }
}
