/**
 * Each integration on two processes, with no time-out changed. Tomcat's integration has its turn in
 * test/systems/tomcat/proxies.
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { Browser, freePort, runNode, whenOver } from "../../kit/index.js";
import { type Sidecar, startSidecars } from "../../kit/sidecars/sidecars.js";
import { ROOT } from "../../kit/sources.js";
import { startAppNodes } from "../../kit/nodes/app-nodes.js";
import { exchange } from "../../kit/sidecars/memcached-listener.js";
import { ask } from "../../kit/sidecars/raw-client.js";

interface Server {
  /** Reads the user's count, and writes and returns the next one. */
  click(): Promise<number>;
  signal(name: NodeJS.Signals): unknown;
}

async function adapter(): Promise<Server[]> {
  const user = new Browser();
  return (await startAppNodes(2)).map((node) => ({
    signal: (name) => node.signal(name),
    async click() {
      const count = Number((await node.read(user)).keys["count"] ?? 0) + 1;
      await node.write(user, { set: { count } });
      return count;
    },
  }));
}

async function store(): Promise<Server[]> {
  const app = join(ROOT, "test/processes/session-mesh/express-session/one-line.cjs");
  const user = new Browser();
  const ports = [await freePort(), await freePort()];
  const SESSION_MESH_SEEDS = ports.map((port) => `127.0.0.1:${port}`).join();
  const servers: Server[] = [];
  for (const port of ports) {
    const env = { SESSION_MESH_SEEDS, SESSION_MESH_LISTEN_PORT: String(port) };
    const program = runNode([app], { env: { ...env, NODE_ENV: "test" } });
    const url = `http://127.0.0.1:${await program.untilPrinted(/port (\d+)\./)}`;
    await program.untilAnswers(`${url}/readyz`, 200);
    servers.push({ click: () => user.json(url), signal: (name) => program.child.kill(name) });
  }
  return servers;
}

async function sidecars(
  get: (sidecar: Sidecar) => Promise<string>,
  set: (sidecar: Sidecar, value: string) => Promise<unknown>,
): Promise<Server[]> {
  const both = await startSidecars(2, { memcached: { listen: "127.0.0.1:0" } });
  whenOver(() => Promise.all(both.map((each) => each.stop())));
  return both.map((sidecar) => ({
    signal: (name) => process.kill(sidecar.pid, name),
    async click() {
      // In both protocols, the value is the second line.
      const count = Number((await get(sidecar)).split("\r\n")[1]) + 1;
      await set(sidecar, String(count));
      return count;
    },
  }));
}

const redis = () =>
  sidecars(
    ({ address }) => ask(address, "GET", "count"),
    ({ address }, value) => ask(address, "SET", "count", value),
  );

const memcached = () =>
  sidecars(
    ({ memcachedPort: port }) => exchange({ port }, "get count\r\n"),
    ({ memcachedPort: port }, value) =>
      exchange({ port }, `set count 0 0 ${value.length}\r\n${value}\r\n`),
  );

test.each(Object.entries({ adapter, store, redis, memcached }))(
  "P1, P5, P6: through the integration %s, no click is lost to a change of server, a freeze or a crash",
  async (_, start) => {
    const [one, two] = (await start()) as [Server, Server];
    let count = 0;
    const clickOn = async (...servers: Server[]): Promise<void> => {
      for (const server of servers) expect(await server.click()).toBe(++count);
    };
    for (let round = 0; round < 30; round++) await clickOn(one, two);
    two.signal("SIGSTOP");
    await clickOn(one, one, one);
    two.signal("SIGCONT");
    for (let round = 0; round < 10; round++) await clickOn(one, two);
    two.signal("SIGKILL");
    await clickOn(one, one);
  },
);
