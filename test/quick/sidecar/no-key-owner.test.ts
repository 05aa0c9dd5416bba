/** An exclusive command is answered even if the sidecars cannot agree on its key owner. */
import { expect, test, vi } from "vitest";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { startCluster, until, whenOver } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

test("a command that finds no key owner in time gets TRYAGAIN, and never runs", async () => {
  // The silent peer stays in reach, but does not confirm that the listener's node decides.
  const cluster = await startCluster({ mesh: { limits: { suspectFloorMs: 600_000 } } });
  const mesh = cluster.nodes[0]!;
  cluster.stall(mesh);
  const listener = await openListenerOn(mesh);
  whenOver(() => listener.server.close(0));
  const client = await connectTo(listener);
  const request = vi.spyOn(mesh.records.decisions, "request");
  let reply: unknown;
  void client.call("SET", "lock", "first", "NX").then(
    (value) => (reply = value),
    (error: Error) => (reply = error.message),
  );
  await until("the command waits", () => request.mock.calls.length > 0);

  await cluster.clock.advance(16_000);
  expect(await until("it is answered", () => reply, 10_000)).toMatch(/^TRYAGAIN .* not run/);
  await cluster.heal();
  expect(await client.call("SET", "lock", "second", "NX")).toBe("OK");
});
