/** Debian's PostgreSQL with its default settings, in a temporary folder. */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chownSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, Program, scratchDirectory } from "@session-mesh/rig";
import { MICROS_PER_TICK } from "./workload.js";

const VERSIONS = "/usr/lib/postgresql";
const START_MS = 60_000;

export interface Postgres {
  readonly jdbcUrl: string;
  /** The processor time so far, of the server and of all processes that it has started. */
  cpuMicros(): number;
  stop(): Promise<void>;
}

/** Starts the newest version. Undefined if none is installed. */
export async function startPostgres(): Promise<Postgres | undefined> {
  const bin = (existsSync(VERSIONS) ? readdirSync(VERSIONS) : [])
    .sort((a, b) => Number(b) - Number(a))
    .map((version) => join(VERSIONS, version, "bin"))
    .find((folder) => existsSync(join(folder, "initdb")));
  if (!bin) return undefined;
  const { path: cwd, remove } = scratchDirectory();
  // PostgreSQL refuses to run as root.
  const idOf = (flag: string): number => Number(execFileSync("id", [flag, "postgres"]));
  const owner = process.getuid?.() === 0 ? { uid: idOf("-u"), gid: idOf("-g") } : undefined;
  if (owner) chownSync(cwd, owner.uid, owner.gid);
  const options = { cwd, ...owner };
  const [password, port] = [randomUUID(), await freePort()];
  writeFileSync(join(cwd, "password"), password);
  const access = ["--username=bench", "--pwfile=password", "--auth=scram-sha-256"];
  execFileSync(join(bin, "initdb"), ["-D", "data", "--lc-messages=C", ...access], options);
  const listen = ["-h", "127.0.0.1", "-p", String(port), "-k", cwd];
  const server = new Program(join(bin, "postgres"), ["-D", "data", ...listen], options);
  await server.until("it is ready", () => server.stderr.includes("ready to accept"), START_MS);
  return {
    jdbcUrl: `jdbc:postgresql://127.0.0.1:${port}/postgres?user=bench&password=${password}`,
    cpuMicros: () => cpuMicrosWithChildren(String(server.child.pid)),
    stop: () => server.stop("SIGINT").then(remove),
  };
}

/** Linux adds the time of a child that has ended to two further fields of its parent. */
function cpuMicrosWithChildren(parent: string): number {
  let ticks = 0;
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const fields = statOf(pid);
    if (pid !== parent && fields[1] !== parent) continue;
    for (const field of fields.slice(11, 15)) ticks += Number(field);
  }
  return ticks * MICROS_PER_TICK;
}

function statOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)!.split(" ");
  } catch {
    // The process has just ended.
    return [];
  }
}
