/** `session-mesh serve` as a process: how it starts, what it refuses, and how it leaves (P7). */
import { closeSync, existsSync, openSync, statSync, writeFileSync } from "node:fs";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { stoppedLater, tempFolder, whenOver } from "../../kit/cleanup.js";
import {
  SidecarProcess,
  type SidecarStart,
  startPatientSidecars,
} from "../../kit/sidecars/sidecars.js";
import { createAuthority } from "../../kit/networks/certificates.js";
import { ask, placeOf, RawClient } from "../../kit/sidecars/raw-client.js";

const PATIENCE = { timeout: 60_000 };
const ANY = { redis: { listen: "127.0.0.1:0" } };
const NO_DELAY = { drain: { readinessDelayMs: 0 } };

let directory: string;

beforeEach(() => {
  directory = tempFolder();
});

function serve(start: Omit<SidecarStart, "directory">): SidecarProcess {
  return stoppedLater(new SidecarProcess({ directory, ...start }));
}

describe("a starting sidecar", PATIENCE, () => {
  test("listens on the configured TCP port and unix socket, with the requested mode", async () => {
    const path = join(directory, "redis.sock");
    const serving = serve({
      config: { redis: { listen: ["127.0.0.1:0", { path, mode: "0660" }] }, admin: { port: 0 } },
    });
    const { redis, admin, node } = await serving.places();
    expect(await ask(placeOf(redis[0]), "PING")).toBe("+PONG\r\n");
    expect(await ask(placeOf(redis[1]), "PING")).toBe("+PONG\r\n");
    expect(statSync(path).mode & 0o777).toBe(0o660);
    expect((await fetch(`${admin}/readyz`)).status).toBe(200);
    const metrics = await (await fetch(`${admin}/metrics`)).text();
    expect(metrics).toMatch(/^session_mesh_redis_commands_total 4$/m);
    expect(metrics).toContain(`session_mesh_info{node="${node}"`);
  });

  test("refuses another keys.lifetimeMs once it has stored a key, and names the stored one", async () => {
    const storage = { dataDir: join(directory, "data") };
    const withLifetime = (lifetimeMs: number) =>
      serve({ config: { ...ANY, ...NO_DELAY, storage, keys: { lifetimeMs } } });
    const run = async (lifetimeMs: number, ...command: string[]): Promise<string> => {
      const serving = withLifetime(lifetimeMs);
      const reply = await ask(placeOf((await serving.places()).redis[0]), ...command);
      serving.child.kill("SIGTERM");
      await serving.exited;
      return reply;
    };
    await run(1_000_000, "GET", "key");
    await run(2_000_000, "SET", "key", "1");
    const refused = withLifetime(3_000_000);
    await refused.exited;
    expect(refused.stderr).toMatch(/`keys.lifetimeMs`.* 2000000,.*SM_CONFIG_LIFETIME_CHANGED/);
    expect(await run(2_000_000, "GET", "key")).toBe("$1\r\n1\r\n");
  });

  test.each(["SIGHUP", "SIGUSR1"] as const)("logs %s and serves on", async (signal) => {
    const serving = serve({ config: ANY });
    const { redis } = await serving.places();
    serving.child.kill(signal);
    await serving.until("it logs the signal", () => serving.stderr.includes(`Ignored ${signal}`));
    expect(await ask(placeOf(redis[0]), "PING")).toBe("+PONG\r\n");
    expect(serving.stderr).not.toContain("Debugger");
  });

  test("leaves no key, member or count of its warm-up", async () => {
    const serving = serve({ config: { ...ANY, admin: { port: 0 }, warmUpMs: 15_000 } });
    const { redis, admin } = await serving.places();
    const metrics = await (await fetch(`${admin}/metrics`)).text();
    expect(metrics).toMatch(/^session_mesh_redis_commands_total 0$/m);
    expect(metrics).not.toContain("warm-up");
    expect(await ask(placeOf(redis[0]), "DBSIZE")).toBe(":0\r\n");
  });

  test.runIf(existsSync("/dev/full"))("keeps serving when its log is on a full disk", async () => {
    const path = join(directory, "redis.sock");
    const output = openSync("/dev/full", "w");
    const serving = serve({ config: { redis: { listen: path, clientsMax: 10 ** 9 } }, output });
    await vi.waitFor(async () => expect(await ask({ path }, "PING")).toBe("+PONG\r\n"), 30_000);
    expect(await serving.stop("SIGTERM")).toBe(0);
    closeSync(output);
  });

  test("flags override environment variables, which override the file", async () => {
    const serving = serve({
      config: { ...ANY, node: "of-the-file", cluster: "of-the-file" },
      environment: {
        SESSION_MESH_NODE: "of-the-environment",
        SESSION_MESH_CLUSTER: "of-the-environment",
        SESSION_MESH_REDIS_PASSWORD: "sesame-open-sesame",
        SESSION_MESH_REDIS_DATABASESMAX: "1",
      },
      flags: ["--node", "of-the-flags", "--redis.databasesMax", "3"],
    });
    const { node, redis } = await serving.places();
    expect(node).toBe("of-the-flags");
    expect(serving.stderr).toContain("SESSION_MESH_REDIS_DATABASESMAX is ignored");
    const client = await RawClient.open(placeOf(redis[0]));
    client.send("SELECT 2\r\nAUTH sesame-open-sesame\r\nSELECT 2\r\nSELECT 3\r\nQUIT\r\n");
    expect((await client.untilClosed()).split("\r\n")).toEqual([
      "-NOAUTH Authentication required.",
      "+OK",
      "+OK",
      "-ERR DB index is out of range",
      "+OK",
      "",
    ]);
  });

  test("replaces a stale socket but refuses one that is in use", async () => {
    const path = join(directory, "redis.sock");
    const first = serve({ config: { redis: { listen: path } } });
    await first.places();
    const second = serve({ config: { redis: { listen: path } } });
    expect(await second.exited).toBe(1);
    expect(second.stderr).toMatch(/Cannot listen on .*redis.sock .*\(SM_REDIS_LISTEN\)/);
    const nowhere = serve({ config: { redis: { listen: join(directory, "missing", "sock") } } });
    expect(await nowhere.exited).toBe(1);
    expect(nowhere.stderr).toContain("its directory does not exist");
    await first.stop("SIGKILL");
    const { redis } = await serve({ config: { redis: { listen: path } } }).places();
    expect(await ask(placeOf(redis[0]), "PING")).toBe("+PONG\r\n");
  });
});

describe("a misconfigured sidecar", PATIENCE, () => {
  test("exits 78 with the reason when the configuration file is invalid", async () => {
    const serving = serve({ config: { redis: { clientsMax: 0, listen: "nowhere" }, foo: 1 } });
    expect(await serving.exited).toBe(78);
    expect(serving.stderr.split("\n").filter(Boolean)).toEqual([
      expect.stringMatching(/^session-mesh: `redis.listen` \(.*json\) must be "127.0.0.1:6379"/),
      expect.stringMatching(
        /^session-mesh: `redis.clientsMax` .* must be a whole number of at least 1\./,
      ),
      expect.stringMatching(/^session-mesh: Unknown key `foo` .*Valid keys: node, zone, cluster/),
    ]);
  });

  test("exits 78 with the reason when mesh or admin settings are invalid", async () => {
    const serving = serve({ config: { ...ANY, admin: { host: "0.0.0.0", port: 0 } } });
    expect(await serving.exited).toBe(78);
    expect(serving.stderr).toContain("The admin server needs a `token` to listen on 0.0.0.0.");
  });

  test("exits 78 with the reason when a secret is given on the command line", async () => {
    const serving = serve({ flags: ["--redis.password", "sesame"] });
    expect(await serving.exited).toBe(78);
    expect(serving.stderr).toMatch(
      /Set the variable SESSION_MESH_REDIS_PASSWORD, or `redis.passwordFile`/,
    );
  });

  test("exits 78 with the reason when a flag is given twice", async () => {
    const serving = serve({ flags: ["--redis.listen", "127.0.0.1:1", "--redis.listen", "/a"] });
    expect(await serving.exited).toBe(78);
    expect(serving.stderr).toContain(
      "is given twice. Write a list with commas: `--redis.listen 127.0.0.1:1,/a`",
    );
  });

  test("exits 78 with the reason when a flag or command is unknown", async () => {
    const serving = serve({ flags: ["--redis.pasword", "sesame"] });
    expect(await serving.exited).toBe(78);
    expect(serving.stderr).toContain("unknown option '--redis.pasword'");
  });
});

describe("a sidecar that is stopped", PATIENCE, () => {
  test("P7: replicates unshared sessions and answers all clients before exiting 0", async () => {
    const staying = serve({ config: { ...ANY } });
    const stays = await staying.places();
    const leaving = serve({
      config: { ...ANY, ...NO_DELAY, seeds: [stays.mesh], admin: { port: 0 } },
    });
    const leaves = await leaving.places();
    await vi.waitFor(async () => expect(await membersOf(leaves.admin)).toBe(2));
    const client = await RawClient.open(placeOf(leaves.redis[0]));
    client.send("SET greeting hello\r\nGET greeting\r\n");
    expect(await client.until("hello\r\n")).toBe("+OK\r\n$5\r\nhello\r\n");
    const stopped = leaving.stop("SIGTERM");
    await leaving.untilAnswers(`${leaves.admin}/readyz`, 503);
    client.send("QUIT\r\n");
    expect(await client.untilClosed()).toBe("+OK\r\n$5\r\nhello\r\n+OK\r\n");
    expect(await stopped).toBe(0);
    expect(await ask(placeOf(stays.redis[0]), "GET", "greeting")).toBe("$5\r\nhello\r\n");
  });

  test("P7: a node without peers exits 1 when it holds a key, and 0 when it holds none", async () => {
    const holding = serve({ config: { ...ANY, ...NO_DELAY } });
    await ask(placeOf((await holding.places()).redis[0]), "SET", "k", "v");
    expect(await holding.stop("SIGTERM")).toBe(1);
    expect(holding.stderr).toContain("1 session may be lost");
    const empty = serve({ config: { ...ANY, ...NO_DELAY } });
    await empty.places();
    expect(await empty.stop("SIGTERM")).toBe(0);
  });

  test("a client that keeps an idle connection does not hold it up", async () => {
    const serving = serve({ config: { ...ANY, ...NO_DELAY } });
    const { redis } = await serving.places();
    const idle = connect({ ...placeOf(redis[0]), allowHalfOpen: true });
    idle.write("PING\r\n");
    await once(idle, "data");
    const startedAtMs = performance.now();
    expect(await serving.stop("SIGTERM")).toBe(0);
    expect(performance.now() - startedAtMs).toBeLessThan(10_000);
    idle.destroy();
  });

  test("does not log a bug when a client still waits for a silent peer at shutdown", async () => {
    const silent = serve({ config: ANY });
    const serving = serve({
      config: {
        ...ANY,
        seeds: [(await silent.places()).mesh],
        admin: { port: 0 },
        ackDeadlineMs: 30_000,
        drain: { readinessDelayMs: 0, deadlineMs: 5_000 },
        limits: { suspectFloorMs: 30_000 },
      },
    });
    const { admin, redis } = await serving.places();
    await vi.waitFor(async () => expect(await membersOf(admin)).toBe(2));
    silent.child.kill("SIGSTOP");
    const place = placeOf(redis[0]);
    const client = await RawClient.open(place);
    client.send("SET k v\r\n");
    await vi.waitFor(async () => expect(await ask(place, "EXISTS", "k")).toBe(":1\r\n"));
    expect(await serving.stop("SIGTERM")).toBe(1);
    expect(serving.stderr).not.toContain("a bug");
    expect(client.received).toBe("");
  });

  test("reports not ready but keeps serving during the load balancer's grace period", async () => {
    const other = serve({ config: ANY });
    const serving = serve({
      config: {
        ...ANY,
        seeds: [(await other.places()).mesh],
        admin: { port: 0 },
        drain: { readinessDelayMs: 60_000, deadlineMs: 90_000 },
      },
    });
    const { admin, redis } = await serving.places();
    await vi.waitFor(async () => expect((await fetch(`${admin}/readyz`)).status).toBe(200));
    await vi.waitFor(async () => expect(await membersOf(admin)).toBe(2));
    serving.child.kill("SIGTERM");
    await vi.waitFor(async () => expect((await fetch(`${admin}/readyz`)).status).toBe(503));
    expect(await ask(placeOf(redis[0]), "PING")).toBe("+PONG\r\n");
    serving.child.kill("SIGTERM");
    expect(await serving.exited).toBe(1);
    expect(serving.stderr).toContain("Received SIGTERM again");
  });

  test("P10: restores its keys from storage after a kill", async () => {
    const storage = { dataDir: join(directory, "data") };
    // After the deadline the reply no longer waits for the disk, and a busy disk misses the default.
    const config = { ...ANY, node: "a", storage, ackDeadlineMs: 20_000 };
    const first = serve({ config });
    const place = placeOf((await first.places()).redis[0]);
    expect(await ask(place, "SET", "k", "v")).toBe("+OK\r\n");
    await first.stop("SIGKILL");
    const { redis } = await serve({ config }).places();
    expect(await ask(placeOf(redis[0]), "GET", "k")).toBe("$1\r\nv\r\n");
  });
});

test("the sidecar reads secrets from files", PATIENCE, async () => {
  const [passwordFile, idKeyFile] = [join(directory, "password"), join(directory, "id-key")];
  writeFileSync(passwordFile, "sesame-open-sesame\n");
  writeFileSync(idKeyFile, "a-key-of-a-cluster\n");
  const config = { redis: { listen: "127.0.0.1:0", passwordFile }, idKeyFile };
  const { redis } = await serve({ config }).places();
  expect(await ask(placeOf(redis[0]), "AUTH", "sesame-open-sesame")).toBe("+OK\r\n");
  expect(await ask(placeOf(redis[0]), "AUTH", "sesame")).toMatch(/^-WRONGPASS/);
});

test("sidecars replicate over TLS when caFile names their own authority", async () => {
  const authority = createAuthority("mesh authority");
  const { key, cert } = authority.issue("127.0.0.1");
  const fileOf = (name: string, pem: string): string => {
    writeFileSync(join(directory, name), pem);
    return join(directory, name);
  };
  const tls = {
    keyFile: fileOf("key.pem", key),
    certFile: fileOf("cert.pem", cert),
    caFile: fileOf("ca.pem", authority.cert),
    requestCert: true,
  };
  const sidecars = await startPatientSidecars(2, { listen: { port: 0, tls } });
  for (const { stop } of sidecars) whenOver(stop);
  const [a, b] = sidecars;
  expect(a!.mesh).toMatch(/^wss:/);
  await ask(a!.address, "SET", "k", "v");
  expect(await ask(b!.address, "GET", "k")).toBe("$1\r\nv\r\n");
});

async function membersOf(admin: string | undefined): Promise<number> {
  const status = (await (await fetch(`${admin}/members`)).json()) as {
    members: { isLinked: boolean }[];
  };
  return status.members.filter((member) => member.isLinked).length + 1;
}
