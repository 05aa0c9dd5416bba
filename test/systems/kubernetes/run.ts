/** `npm run test:kubernetes`: the manifests on a real cluster, under users. */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type Cluster, type Folder, FOLDERS, Installation, type Tally } from "./installation.js";

const USAGE = `Usage: npm run test:kubernetes -- --context NAME [--registry HOST] [FOLDER...]

  --context NAME   a context of kubectl, such as kind-mesh. The current one is never assumed
  --registry HOST  where the images of test/systems/kubernetes/images.sh are; default: registry.example.org
  FOLDER           some of ${Object.keys(FOLDERS).join(", ")}; default: all

It works only in namespaces that it creates, and deletes them at the end.`;

/** CoreDNS keeps an answer for 30 s, and a node asks every 10 s. */
const DNS_CACHE_MS = 45_000;

const { cluster, folders } = readCommandLine();
for (const folder of folders) {
  const [live, staging] = [new Installation(cluster, folder), new Installation(cluster, folder)];
  const remove = () => Promise.all([live.remove(), staging.remove()]);
  const interrupt = () => void remove().finally(() => process.exit(130));
  process.once("SIGINT", interrupt).once("SIGTERM", interrupt);
  console.log(`${folder}, in ${live.namespace} and ${staging.namespace}`);
  try {
    await live.create(2);
    await live.addUsers();
    await play(folder, live, staging);
  } catch (error) {
    report(folder, false, `${textOf(error)}${await live.logs().catch(() => "")}`);
  }
  await remove();
  process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
}

async function play(folder: Folder, live: Installation, staging: Installation): Promise<void> {
  const unnoticed = async (name: string, action: () => Promise<void>): Promise<void> => {
    const tally = await live.underUsers(action);
    report(name, tally.failed + tally.lost + tally.stale === 0, tally);
  };
  await unnoticed("rollout", () => live.roll());
  await unnoticed("scaling up", () => live.scale(3));
  await unnoticed("eviction", () => live.evict());
  await unnoticed("scaling down", () => live.scale(1));
  // These manifests have neither a volume nor a successor that starts in time.
  if (folder !== "library") {
    // Requests may fail until the successor is ready, so only the last visits must succeed.
    const tally = await live.underUsers(() => live.evict());
    report("eviction of the only pod", tally.lost + tally.failedLast === 0, tally);
  }

  await sleep(DNS_CACHE_MS);
  const tally = await live.underUsers(async () => {
    await staging.create(1);
    // Before the users visit it: a new node marks its answers to unknown ids as stale.
    await Promise.all([live.status(), staging.status()]);
    report("status", true, "no problem in either namespace");
  }, staging.url);
  const isReused = [...staging.addresses].some((address) => live.addresses.has(address));
  const name = `another namespace, at ${isReused ? "a reused" : "a new"} address, knows no user`;
  report(name, tally.failed === 0 && tally.lost === tally.users, tally);
}

function report(name: string, isRight: boolean, detail: Tally | string): void {
  const text = typeof detail === "string" ? detail : JSON.stringify(detail);
  console.log(`  ${isRight ? "ok" : "FAILED"} ${name}: ${text}`);
  if (!isRight) process.exitCode = 1;
}

function textOf(error: unknown): string {
  const { code, message, stdout = "" } = error as Error & { code?: string; stdout?: string };
  return code === "ENOENT" ? "kubectl is not installed." : message + stdout;
}

function readCommandLine(): { cluster: Cluster; folders: Folder[] } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { context: { type: "string" }, registry: { type: "string" } },
    });
    const { context, registry = "registry.example.org" } = values;
    if (!context) throw new Error("Name the cluster with --context.");
    const unknown = positionals.find((name) => !Object.hasOwn(FOLDERS, name));
    if (unknown !== undefined) throw new Error(`deploy/kubernetes has no folder "${unknown}".`);
    const names = positionals.length > 0 ? positionals : Object.keys(FOLDERS);
    return { cluster: { context, registry }, folders: names as Folder[] };
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`);
    process.exit(2);
  }
}
