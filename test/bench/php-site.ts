/**
 * A PHP site that counts a user's views in its session, served by PHP's own server: requests a second
 * with its sessions in a sidecar, and where they are compared with.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { aimedAt, recipeBlocks } from "../sidecar/interop/recipe.js";
import { type AppProcess, startApp } from "../kit/app-process.js";
import { scratchDirectory } from "../kit/folders.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { interleave, load } from "./workload.js";

const ROUNDS = 5;
const DURATION_MS = 2_000;
const USERS = 4;
const SITE = `<?php
session_start();
$_SESSION['views'] = ($_SESSION['views'] ?? 0) + 1;
session_write_close();
echo $_SESSION['views'];
`;

/** A server of Redis' protocol, and the processes that it consists of. */
export interface Store {
  readonly port: number;
  readonly pids: readonly number[];
}

/** Requests a second on both, and the stores' processor time. Empty without PHP or phpredis. */
export async function phpBench(store: Store, redis: Store, target?: number): Promise<Result[]> {
  if (spawnSync("php", ["-r", "exit(extension_loaded('redis') ? 0 : 1);"]).status !== 0) return [];
  const scratch = scratchDirectory();
  const [ours, theirs] = await Promise.all(
    [store, redis].map(({ port }) => startSite(scratch.path, port)),
  );
  try {
    const loads = await interleave(
      ROUNDS,
      () => loadOf(ours as AppProcess, store),
      () => loadOf(theirs as AppProcess, redis),
    );
    const name = "PHP requests that write their session";
    return [compareLoads(name, loads, { peerName: "PHP on redis-server", target })];
  } finally {
    await Promise.all([ours, theirs].map((site) => site?.stop()));
    scratch.remove();
  }
}

function startSite(scratch: string, port: number): Promise<AppProcess> {
  const directory = join(scratch, String(port));
  mkdirSync(directory);
  const [ini = ""] = recipeBlocks("PHP", "ini");
  writeFileSync(join(directory, "sessions.ini"), aimedAt({ port }, ini));
  const index = join(scratch, "index.php");
  writeFileSync(index, SITE);
  return startApp({
    program: "php",
    args: (own) => ["-S", `127.0.0.1:${own}`, index],
    env: { PHP_INI_SCAN_DIR: `:${directory}`, PHP_CLI_SERVER_WORKERS: "4" },
  });
}

/** Users whose sessions are there already, a request of each at a time. */
async function loadOf({ origin }: AppProcess, { pids }: Store): Promise<Load> {
  const cookies = await Promise.all(Array.from({ length: USERS }, () => newSession(origin)));
  const request = async (index: number): Promise<void> => {
    const response = await fetch(origin, { headers: { cookie: cookies[index % USERS] ?? "" } });
    if (!/^\d+$/.test(await response.text())) throw new Error("no count of views");
  };
  return load(request, { inFlight: USERS, durationMs: DURATION_MS, pids });
}

async function newSession(origin: string): Promise<string> {
  const response = await fetch(origin);
  await response.text();
  return (response.headers.getSetCookie()[0] ?? "").split(";")[0] ?? "";
}
