/** A command that the sidecar refuses shows in its log, its metrics and its problems. */
import { createAdmin } from "session-mesh/admin";
import { expect, test } from "vitest";
import { registerListenerMetrics } from "../../../packages/sidecar/src/protocols/listener/listener-metrics.js";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { closedLater, CuttableNetwork, startNode } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

async function start() {
  const lines: string[] = [];
  const mesh = await startNode({
    transport: new CuttableNetwork().transport("a"),
    limits: { sessionBytesMax: 4_096 },
    log: (line) => line.includes("SM_COMMAND_REFUSED") && lines.push(line),
  });
  const listener = closedLater(await openListenerOn(mesh));
  const client = await connectTo(listener);
  const send = (...args: string[]): Promise<unknown> => client.call(...args).catch(() => {});
  return { listener, lines, send };
}

test("logs the first refusal of a command with its client and usual sender, and counts all", async () => {
  const { listener, lines, send } = await start();
  const admin = closedLater(createAdmin(listener.mesh));
  registerListenerMetrics(admin.registry, listener.server);
  await send("CLIENT", "SETNAME", "worker");
  await send("LPUSH", "queue", "secret");
  await send("lpush", "queue", "secret");
  expect(lines).toEqual([expect.stringMatching(/LPUSH from 127.0.0.1:\d+ worker .*job queues/)]);
  expect(lines[0]).not.toContain("secret");
  expect(listener.mesh.problems.list()).toMatchObject([{ id: "command-refused" }]);
  expect(await admin.registry.metrics()).toMatch(/redis_refused_total\{command="lpush".*\} 2/);
});

test("sees refusals within scripts and transactions, and no error that Redis sends too", async () => {
  const { listener, send } = await start();
  const large = "x".repeat(5_000);
  await send(
    "EVAL",
    "redis.pcall('zadd', 'k', 1, 1) redis.pcall('sadd', 'k', ARGV[1])",
    "0",
    large,
  );
  for (const command of [["MULTI"], ["APPEND", "k", large], ["EXEC"]]) await send(...command);
  await send("SET", "k", large);
  await send("CLIENT", "TRACKING", "on");
  await send("GET");
  await send("SENTINEL", "MASTERS");
  await send("CLUSTER", "NODES");
  await send("SUBSCRIBE", "__Booksleeve_MasterChanged");
  await send("INCRBY", "k", "x");
  expect([...listener.server.refused.counts.keys()]).toEqual([
    "zadd",
    "sadd",
    "append",
    "set",
    "client|tracking",
  ]);
});

test("keeps a bounded number of names, and none that is malformed", async () => {
  const { listener, lines, send } = await start();
  await send("a\nb");
  for (let n = 1; n <= 100; n++) await send(n.toString(2).replace(/./g, (bit) => "xy"[+bit] ?? ""));
  expect(listener.server.refused.counts.size).toBe(64);
  expect(listener.server.refused.counts.get("other")).toBe(38);
  expect(lines.join()).not.toContain("\n");
});
