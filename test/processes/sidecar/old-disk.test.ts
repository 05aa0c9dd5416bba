/** A sidecar starts from a snapshot of its disk, after one of its keys expired and was set again. */
import { cpSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePort, runNode, tempFolder, until } from "../../kit/index.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";
import { BUILT, startSidecar } from "../../kit/sidecars/sidecars.js";

/** For this long after it has dropped a key, a node writes to it under a new writer id. */
const GONE_AFTER_MS = 15_000;

async function run(...args: string[]): Promise<string> {
  const program = runNode([...BUILT, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  return `${await program.exited} ${program.output}`;
}

async function start(config: Record<string, unknown>) {
  const sidecar = await startSidecar(config, BUILT);
  const client = await RespConnection.open(sidecar.address);
  const stop = async (): Promise<void> => {
    client.close();
    await sidecar.stop();
  };
  onTestFinished(stop);
  const get = async (): Promise<string> => String(await client.call("GET", "key"));
  const metrics = async (): Promise<string> =>
    (await fetch(`http://${sidecar.admin!.replace("http://", "")}/metrics`)).text();
  return { ...sidecar, client, stop, get, metrics };
}

/** Returns node a, which has the key's second value, and the configuration of b on its old disk. */
async function beforeTheRestore(pauseMs = GONE_AFTER_MS) {
  const folder = tempFolder();
  vi.stubEnv("SESSION_MESH_CONTROL_DIR", join(folder, "control"));
  const configOf = async (node: string, disk: string, seeds: string[] = []) => ({
    node,
    seeds,
    listen: { port: await freePort() },
    redis: { listen: "127.0.0.1:0" },
    admin: { port: 0 },
    storage: { dataDir: join(folder, disk) },
    secret: "5f1c7d0e9b3a48c6a2e47d19b08c3f65",
    idKey: "c83b1e7a60d94f25b7a1e04c9d3f8b52",
    ackDeadlineMs: 10_000,
    limits: {
      clockMarginMs: 2_000,
      auditIntervalMs: 1_000,
      collectIntervalMs: 500,
      goneAfterMs: GONE_AFTER_MS,
    },
  });
  const a = await start(await configOf("a", "a"));
  const config = await configOf("b", "b", [a.mesh]);
  const b = await start(config);
  await until("a has a peer", async () => /peers_linked 1/.test(await a.metrics()));
  await a.client.call("SET", "key", "first", "EX", "86400");
  const filter = (path: string): boolean => !statSync(path).isSocket();
  cpSync(join(folder, "b"), join(folder, "snapshot"), { recursive: true, filter });
  await a.client.call("EXPIRE", "key", "1");
  for (const { metrics } of [a, b]) {
    await until("it is dropped", async () => /collected_total\{\S+\} 1/.test(await metrics()));
  }
  await sleep(pauseMs);
  await a.client.call("SET", "key", "second", "EX", "600");
  await b.stop();
  return { a, folder, config: { ...config, storage: { dataDir: join(folder, "snapshot") } } };
}

test("the difference is reported, and the log line's command ends the key", async () => {
  const { a, config } = await beforeTheRestore();
  const b = await start(config);
  const line = await until("a reports it", () => /.*SM_COPIES_DIFFER.*/.exec(a.log())?.[0]);
  expect([await a.get(), await b.get()]).toEqual(["second", "first"]);
  expect(line).not.toMatch(/first|second|\bkey\b/);
  await until("it is found again", async () => /differing_total [2-9]/.test(await a.metrics()));
  expect(a.log().match(/SM_COPIES_DIFFER/g)).toHaveLength(1);
  expect(await run("status", "--node", "a", "--wait", "60")).toMatch(/^0 /);

  const command = /`session-mesh (.*?)`/.exec(line)![1]!.split(" ");
  expect(await run(...command, "--node", "a")).toMatch(/^0 Ended 1 session\. All nodes/);
  expect([await a.get(), await b.get()]).toEqual(["null", "null"]);
  expect(await run(...command, "--node", "a")).toMatch(/^1 No session found/);
  expect(await run("logout", "--id=a-cookie", "--node", "a")).toMatch(/^78 .*SM_CLI_ID/);
  expect(await run(...command, "--user", "ada")).toMatch(/^78 .*SM_CLI_ID/);
  await b.client.call("SET", "key", "third");
  expect(await a.get()).toBe("third");
});

test("a key that was set again soon after its expiry does not differ", async () => {
  const { a, config } = await beforeTheRestore(0);
  const b = await start(config);
  await until("b has the new value", async () => (await b.get()) === "second");
  expect(await a.get()).toBe("second");
});

test("after refill, the machine starts without its old sessions", async () => {
  const { a, folder, config } = await beforeTheRestore();
  writeFileSync(join(folder, "b.json"), JSON.stringify(config));
  expect(await run("refill", "--alone", "--config", join(folder, "b.json"))).toMatch(/^0 /);
  const b = await start(config);
  await until("b has the key", async () => (await b.get()) !== "null");
  expect([await a.get(), await b.get()]).toEqual(["second", "second"]);
});
