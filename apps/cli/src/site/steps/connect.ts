/** The steps of `setup` that change a host: `init` or `join`, and then Tomcat's connection. */
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { askCluster, findLocalNodes } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { CONFIG_FILE, TOKEN_FILE } from "../../host/layout.js";
import { setupError } from "../../host/setup-error.js";
import { listenProblem } from "../../machine/address.js";
import { installAndWatch } from "../../tomcat/connect.js";
import { keepingSessions } from "../../tomcat/keep/keep-sessions.js";
import { connectLive } from "../../tomcat/live/connect.js";
import { requireUnit } from "./machine-facts.js";
import { installedProgram, runCommand } from "./package.js";
import { guarded, noteSaving } from "./recovery.js";

const POLL_MS = 500;
const SIDECARS_SECONDS = 120;

/** Without a token, it creates the cluster, unless the host has one. */
export async function startSidecar(plan: {
  address: string;
  token: string | undefined;
}): Promise<{ token: string }> {
  if (existsSync(CONFIG_FILE)) runCommand(installedProgram(), ["init"]);
  else {
    say(plan.token ? "Joining the cluster" : "Creating the cluster");
    // A Redis server may have the usual port.
    const ports = ["--redis-port", await freePort(6_379), "--admin-port", await freePort(9_464)];
    const words = [plan.token ? "join" : "init", "--address", plan.address, ...ports];
    runCommand(installedProgram(), words, { input: plan.token ?? "" });
  }
  return { token: readFileSync(TOKEN_FILE, "utf8") };
}

async function freePort(usual: number): Promise<string> {
  let port = usual;
  while ((await listenProblem("127.0.0.1", port)) === "EADDRINUSE") port += 1;
  return String(port);
}

interface Connection {
  readonly base: string;
  /** How many sidecars the cluster must have. */
  readonly machines: number;
  readonly wait: number | undefined;
}

export async function connectRunning({ base, machines, wait }: Connection): Promise<void> {
  await awaitSidecars(machines);
  await connectLive(base, wait ? { wait } : {});
}

interface Restart extends Connection {
  /** The administrator has said whether requests are held. */
  readonly mayHaveUsers: boolean;
  readonly keepSessions: boolean;
  readonly discardSessions: boolean;
}

export async function connectByRestart(plan: Restart): Promise<void> {
  const { base, keepSessions, mayHaveUsers } = plan;
  await awaitSidecars(plan.machines);
  const tomcats = [{ base, unit: requireUnit(base), mustRun: true }];
  // The command has asked whether this host may go down.
  const flags = {
    directory: base,
    restart: true,
    alone: true,
    ...(plan.wait && { wait: plan.wait }),
  };
  const hold = async (hasUsers: boolean): Promise<void> => {
    if (hasUsers && !mayHaveUsers) throw setupError("SM_SITE_NEW_SESSIONS", {});
  };
  await guarded({ kind: "connect", tomcats }, async () => {
    if (plan.discardSessions) await installAndWatch(flags);
    else
      await keepingSessions({ ...flags, keepSessions, hold, onSave: noteSaving }, async (kept) => {
        await installAndWatch(flags, kept);
      });
  });
}

/** Sessions are adopted only while all sidecars are ready. */
async function awaitSidecars(count: number): Promise<void> {
  for (const untilMs = performance.now() + SIDECARS_SECONDS * 1_000; ; await sleep(POLL_MS)) {
    const [own] = (await findLocalNodes()).nodes.filter(({ report }) => report.applications);
    const members = own ? (await askCluster(own.target)).members : [];
    const ready = members.filter(({ report }) => report?.isReady);
    if (ready.length >= count) return;
    const nodes = members.filter((each) => !ready.includes(each)).map(({ node }) => node);
    const values = {
      seconds: SIDECARS_SECONDS,
      nodes: nodes.join(" ") || "those of the other hosts",
    };
    if (performance.now() > untilMs) throw setupError("SM_SITE_SIDECARS", values);
  }
}
