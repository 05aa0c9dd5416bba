/** Sidecars whose directories were marked on a machine with another address. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { scratchDirectory } from "../../kit/folders.js";
import { freePort, until } from "../../kit/index.js";
import { RespConnection } from "../../kit/resp-connection.js";
import { type SidecarConfig, startSidecar } from "../../kit/sidecars.js";

const TIMEOUT = { timeout: 180_000 };

function newHome(): string {
  const { path, remove } = scratchDirectory();
  onTestFinished(remove);
  return path;
}

function markAsFormerly(node: string, home: string): void {
  const stamp = { node, address: "127.0.0.9", machineId: "another" };
  writeFileSync(join(home, "machine.json"), JSON.stringify(stamp));
}

async function start(node: string, home: string, config: SidecarConfig = {}) {
  const sidecar = await startSidecar({
    node,
    listen: { port: await freePort() },
    peersFile: join(home, "peers.json"),
    storage: { dataDir: join(home, "data") },
    secret: "5f1c7d0e9b3a48c6a2e47d19b08c3f65",
    idKey: "c83b1e7a60d94f25b7a1e04c9d3f8b52",
    admin: { port: 0 },
    ...config,
  });
  const client = await RespConnection.open(sidecar.address);
  const stop = async (): Promise<void> => {
    client.close();
    await sidecar.stop();
  };
  onTestFinished(stop);
  const peers = async () => ((await client.call("MESH.INFO")) as unknown[]).at(-1);
  const untilPeers = (count: number) =>
    until(`${node} has ${count} peers`, async () => (await peers()) === count);
  return { ...sidecar, client, stop, peers, untilPeers };
}

/** Machine a has no seeds, as after `init`, and remembers b. */
async function twoMachines() {
  const home = newHome();
  writeFileSync(join(home, "peers.json"), "{}");
  const a = await start("a", home);
  const b = await start("b", newHome(), { seeds: [a.mesh] });
  await until("a remembers b", () => readFileSync(join(home, "peers.json"), "utf8") !== "{}");
  return { a, b, home };
}

test("P3: a machine that has moved rejoins, and learns of a logout", TIMEOUT, async () => {
  const { a, b, home } = await twoMachines();
  await a.client.call("SET", "ada", "in");
  await until("b has ada", async () => (await b.client.call("GET", "ada")) !== null);
  await a.stop();
  await b.client.call("DEL", "ada");
  markAsFormerly("a", home);
  const moved = await start("a", home);
  await moved.untilPeers(1);
  await until("ada is out", async () => (await moved.client.call("GET", "ada")) === null);
});

test.each(["a", "staging"])("a clone named %s stays apart and unready", TIMEOUT, async (name) => {
  const { b, home } = await twoMachines();
  const copy = newHome();
  cpSync(join(home, "peers.json"), join(copy, "peers.json"));
  markAsFormerly("a", copy);
  const clone = await start(name, copy, { seeds: [b.mesh] });
  const readyz = () => fetch(new URL("/readyz", clone.admin));
  await until("it knows", async () => /copy of one that is/.test(await (await readyz()).text()));
  expect([(await readyz()).status, await clone.peers()]).toEqual([503, 0]);
  // By then another node would blame the network for its missing peer.
  await sleep(6_000);
  const { problems } = (await (await readyz()).json()) as { problems: { id: string }[] };
  expect(problems.map(({ id }) => id)).toEqual(["machine-copied", "node-not-ready"]);
});

test("P11: a renamed clone that has been a member stays one", TIMEOUT, async () => {
  const { a, home } = await twoMachines();
  await a.stop();
  markAsFormerly("b", home);
  const again = await start("a", home);
  await again.untilPeers(1);
});
