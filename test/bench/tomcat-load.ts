/** Load on the first of two Tomcats that share their sessions, by wrk. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Tomcat } from "../tomcat/tomcats.js";
import type { Load } from "./result.js";
import { cpuMicrosOf } from "./workload.js";

const CONNECTIONS = 8;

export interface Traffic {
  /** How many of the users are active. */
  readonly users: number;
  readonly writeShare: number;
}

/** Requests of users who are drawn at random. */
export class TomcatLoad {
  readonly #tomcats: readonly Tomcat[];
  readonly #pids: readonly number[];
  readonly #directory = mkdtempSync(join(tmpdir(), "session-mesh-wrk-"));
  readonly #cookies: string[] = [];

  /** `pids`: of the processes beside the Tomcats. */
  constructor(tomcats: readonly Tomcat[], pids: readonly number[]) {
    this.#tomcats = tomcats;
    this.#pids = [...tomcats.map(({ child }) => child.pid as number), ...pids];
  }

  /** Logs so many users in. */
  async begin(users: number): Promise<void> {
    const [first] = this.#tomcats as [Tomcat];
    let left = users;
    const logIn = async (): Promise<void> => {
      while (left-- > 0) {
        const [response] = (await once(get(`${first.url}/do/count?name=n`), "response")) as [
          IncomingMessage,
        ];
        const cookies = response.resume().headers["set-cookie"] ?? [];
        this.#cookies.push(/JSESSIONID=[^;]+/.exec(cookies.join(";"))![0]);
      }
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, logIn));
    const script = `local cookies = { "${this.#cookies.join('", "')}" }
local users, writeShare
init = function(args)
  users, writeShare = tonumber(args[1]), tonumber(args[2])
  math.randomseed(os.time())
end
request = function()
  local path = math.random() < writeShare and "/do/count?name=n" or "/do/get?name=n"
  return wrk.format("GET", path, { ["Cookie"] = cookies[math.random(users)] })
end
`;
    writeFileSync(join(this.#directory, "ids.lua"), script);
    await this.#checkSharing();
  }

  /** Asks for so long; every answer has to be a good one. */
  async run({ users, writeShare }: Traffic, seconds: number): Promise<Load> {
    const [first] = this.#tomcats as [Tomcat];
    const before = cpuMicrosOf(this.#pids);
    const how = ["-t1", `-c${CONNECTIONS}`, `-d${seconds}s`, "-s", "ids.lua"];
    const wrk = spawn("wrk", [...how, first.url, "--", String(users), String(writeShare)], {
      cwd: this.#directory,
    });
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
    for (const cookie of this.#cookies.slice(0, 5)) {
      const pages = this.#tomcats.map(({ url }) =>
        fetch(`${url}/do/get?name=n`, { headers: { cookie } }),
      );
      const [here, there] = await Promise.all(pages.map(async (page) => (await page).text()));
      if (!/^\d+$/.test(here ?? "") || here !== there) {
        throw new Error(`a session says ${here} on one Tomcat and ${there} on the other`);
      }
    }
  }
}
