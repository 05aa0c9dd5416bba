/** Leases of sessions, as a session module sees them. */
import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, test, vi } from "vitest";
import { openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { CuttableNetwork, whenOver } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

/** Two nodes with the session `s`, and a watcher at the near one. */
async function start(ttlMs = 1_800_000) {
  const network = new CuttableNetwork();
  const [near, far] = await openLinkedListeners(network);
  whenOver(() => Promise.all([near.close(), far.close()]));
  const clients = [await connectTo(near), await connectTo(far)] as const;
  const socket = connect(near.port, "127.0.0.1");
  whenOver(() => socket.destroy());
  await once(socket, "connect");
  let heard = "";
  socket.on("data", (chunk) => (heard += String(chunk)));
  const port = socket.localPort as number;
  const watch = async (): Promise<string> => {
    socket.write(`MESH.WATCH ${port} LONG\r\n`);
    await vi.waitUntil(() => heard.includes("*"), { interval: 1, timeout: 10_000 });
    const text = heard;
    heard = "";
    return text;
  };
  const here = (line: string) => clients[0].say(line) as Promise<unknown[]>;
  const there = (line: string) => clients[1].say(line);
  await vi.waitUntil(() => near.mesh.readiness().ready && far.mesh.readiness().ready, 10_000);
  await watch();
  // A lease ends with the step of the idle time, so the last seconds of a step would shorten it.
  const stepMs = ttlMs / 20;
  await vi.waitUntil(() => Date.now() % stepMs < stepMs * 0.97, 10_000);
  const version = (await here(`MESH.SAVE s ${ttlMs} create SET 1 a 1`))[6];
  const lease = async (command = "MESH.LOAD s", numbers = "7 0") =>
    (await here(`${command} LEASE ${port} ${numbers}`))[7];
  return { network, near, far, here, there, watch, lease, version };
}

// Other systems refuse MESH.WATCH.
describe.runIf(process.platform === "linux")("a lease", () => {
  test.each(["MESH.SAVE s 1800000 update SET 1 a 2", "MESH.DESTROY s", "EXPIRE s 5"])(
    "P3, P5: ends with %s on either node",
    async (command) => {
      for (const side of ["here", "there"] as const) {
        const nodes = await start();
        expect(await nodes.lease()).toBeGreaterThan(1_000);
        await nodes[side](command);
        expect(await nodes.watch()).toBe("+CHANGED\r\n*2\r\n:1000\r\n:7\r\n");
      }
    },
  );

  test("P5: ends before the peer has its acknowledgement", async () => {
    const { near, far, here, there } = await start();
    const order: string[] = [];
    near.keyspace.sessions.leases.watch(0, 1, () => order.push("signal"));
    await here("MESH.LOAD s LEASE 1 7 0");
    far.mesh.on("event", (event) => event.type === "acks-settled" && order.push("ack"));
    await there("HSET s a 2");
    expect(order).toEqual(["signal", "ack"]);
  });

  test("is renewed by its holder's write without a signal", async () => {
    const { lease, watch, version } = await start();
    await lease();
    expect(
      await lease(`MESH.SAVE s 1800000 update VERSION ${version} SET 1 a 2`, "8 7"),
    ).toBeGreaterThan(1_000);
    expect(await watch()).toBe("*1\r\n:1000\r\n");
  });

  test("is refused for an old version, a missing session and unchecked tokens", async () => {
    const { lease } = await start();
    expect(await lease("MESH.SAVE s 1800000 update VERSION 1.1 SET 1 a 2")).toBe(0);
    expect(await lease("MESH.LOAD missing")).toBe(0);
    expect(await lease("MESH.LOAD s TOKENS 1 mesh-token-more=1")).toBe(0);
    expect(await lease()).toBeGreaterThan(1_000);
  });

  test("ends when its holder asks for another without giving it up", async () => {
    const { lease, watch } = await start();
    await lease();
    expect(await lease("MESH.LOAD s", "8 0")).toBeGreaterThan(1_000);
    expect(await watch()).toBe("+CHANGED\r\n*2\r\n:1000\r\n:7\r\n");
  });

  test("P4: does not outlast the step in which the idle time is renewed", async () => {
    const { lease } = await start(10_000);
    expect(await lease()).toBeLessThanOrEqual(500);
  });

  test("P5: ends when a member is lost, and is refused for what that member lacks", async () => {
    const { network, near, here, lease, watch } = await start();
    await lease();
    network.cut(["memory://a"]);
    await vi.waitUntil(() => near.mesh.records.isAnyoneMissing, 10_000);
    expect(await watch()).toBe("+CHANGED\r\n*2\r\n:1000\r\n:7\r\n");
    await here("HSET s a 2");
    expect(await lease()).toBe(0);
  });

  test("is not available to a module that would not report its uses", async () => {
    const { here } = await start();
    await expect(here("MESH.WATCH 1")).rejects.toThrow("send MESH.WATCH port LONG");
  });

  test("is not available through a proxy", async () => {
    const { here } = await start();
    await expect(here("MESH.WATCH 1 LONG")).rejects.toThrow("direct loopback connection");
    expect((await here("MESH.LOAD s LEASE 1 7 0"))[7]).toBe(0);
  });
});
