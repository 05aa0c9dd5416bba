/** Sidecars that start at another address than before: machines that have moved, and clones. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterReport } from "session-mesh/internal";
import { describe, expect, test } from "vitest";
import { freePort, tempFolder, until, whenOver } from "../../kit/index.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";
import { type SidecarConfig, startSidecar } from "../../kit/sidecars/sidecars.js";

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
    drain: { readinessDelayMs: 0 },
    ...config,
  });
  const client = await RespConnection.open(sidecar.address);
  const stop = async (signal?: NodeJS.Signals): Promise<void> => {
    client.close();
    await sidecar.stop(signal);
  };
  whenOver(() => stop());
  const peers = async () => ((await client.call("MESH.INFO")) as unknown[]).at(-1);
  const untilPeers = (count: number) =>
    until(`${node} has ${count} peers`, async () => (await peers()) === count);
  const remembered = (): string[] =>
    Object.keys(JSON.parse(readFileSync(join(home, "peers.json"), "utf8")));
  /** `knowsMembers` is what `--keep-sessions` needs. */
  const certainty = async () => {
    const cluster = await fetch(new URL("/cluster", sidecar.admin));
    const { members } = (await cluster.json()) as ClusterReport;
    const { knowsMembers } = members.find(({ isSelf }) => isSelf)!.report!;
    const [, , , stale] = (await client.call("MESH.LOAD", "an old cookie")) as unknown[];
    return { knowsMembers, isStale: stale === 1 };
  };
  return { ...sidecar, client, stop, peers, untilPeers, remembered, certainty };
}

/** Machine a has no seeds, as after `init`, and remembers b. */
async function twoMachines() {
  const home = tempFolder();
  writeFileSync(join(home, "peers.json"), "{}");
  const a = await start("a", home);
  const b = await start("b", tempFolder(), { seeds: [a.mesh] });
  await until("a remembers b", () => readFileSync(join(home, "peers.json"), "utf8") !== "{}");
  return { a, b, home };
}

test("P3: a machine that has moved rejoins, and learns of a logout", async () => {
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

test.each(["a", "staging"])("a clone named %s stays apart and unready", async (name) => {
  const { b, home } = await twoMachines();
  const copy = tempFolder();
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

test("P11: a renamed clone that has been a member stays one", async () => {
  const { a, home } = await twoMachines();
  await a.stop();
  markAsFormerly("b", home);
  const again = await start("a", home);
  await again.untilPeers(1);
});

describe("the old address of a machine that has moved", () => {
  const SOON = { timeout: 30_000 };
  const CERTAIN = { knowsMembers: true, isStale: false };

  /** Each keeps its address, unless `moved` starts it. Only b has a seed. */
  async function pair() {
    const machineOf = async (node: string, seeds: string[]) => {
      const [home, listen] = [tempFolder(), { port: await freePort() }];
      writeFileSync(join(home, "peers.json"), "{}");
      const again = () => start(node, home, { listen, seeds });
      const moved = async () => ((listen.port = await freePort()), again());
      return { ...(await again()), again, moved };
    };
    const a = await machineOf("a", []);
    const b = await machineOf("b", [a.mesh]);
    await until("they remember each other", () => [a, b].every((it) => it.remembered().length));
    return { a, b };
  }

  test("causes no warning at a later start", async () => {
    const { a, b } = await pair();
    await b.stop("SIGTERM");
    const moved = await b.moved();
    await a.untilPeers(1);
    await a.stop("SIGTERM");
    const restarted = await a.again();
    await expect.poll(restarted.certainty, SOON).toEqual(CERTAIN);
    expect(restarted.remembered()).toEqual([moved.mesh]);
  });

  test("is kept until that machine connects, by a sidecar that was off during the move", async () => {
    const { a, b } = await pair();
    await b.stop("SIGTERM");
    await a.stop("SIGTERM");
    const restarted = await a.again();
    await sleep(3_000);
    expect(await restarted.certainty()).toEqual({ knowsMembers: false, isStale: true });
    expect(restarted.remembered()).toEqual([b.mesh]);
    const moved = await b.moved();
    await expect.poll(restarted.certainty, SOON).toEqual(CERTAIN);
    await expect.poll(restarted.remembered, SOON).toEqual([moved.mesh]);
  });

  test("still counts where it is a configured seed", async () => {
    const { a, b } = await pair();
    await a.stop("SIGTERM");
    await b.stop("SIGTERM");
    const [moved, restarted] = [await a.moved(), await b.again()];
    await expect.poll(restarted.remembered, SOON).toEqual([moved.mesh]);
    await expect.poll(moved.certainty, SOON).toEqual(CERTAIN);
    expect(await restarted.certainty()).toMatchObject({ knowsMembers: false });
  });
});
