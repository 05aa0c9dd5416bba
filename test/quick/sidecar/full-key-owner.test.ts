/** P14 for a login that creates its session with SET NX, which another sidecar may decide. */
import { expect, test, vi } from "vitest";
import { openListenerOn } from "../../kit/sidecars/redis-listener.js";
import { closedLater, CuttableNetwork, startNode, until, untilJoined } from "../../kit/index.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";

test("P14: Django's logins succeed on full sidecars, and visitors are refused", async () => {
  const network = new CuttableNetwork();
  const options = { limits: { sessionsBytesMax: 400_000 }, ackDeadlineMs: 10_000 };
  const open = async (node: string, seeds: string[]) => {
    const mesh = await startNode({ ...options, node, seeds, transport: network.transport(node) });
    return closedLater(await openListenerOn(mesh));
  };
  const here = await open("a", []);
  const there = await open("b", [here.mesh.address]);
  await untilJoined(here.mesh, there.mesh);
  const decided = vi.spyOn(there.server, "callOf");
  const client = await RespConnection.open(here);
  const create = (key: string, value: string) => client.call("SET", key, value, "NX", "EX", "1800");
  const carts = Array.from({ length: 20 }, (_, n) => `the cart of the user number ${n}.`);
  for (const [n, cart] of carts.entries()) await create(`old:${n}`, cart);
  await client.call("SET", "ballast", "x".repeat(402_000));
  await until("both are full", () => there.mesh.records.fill.sessionsBytesMax > 1);
  for (const [n, cart] of carts.entries()) {
    await client.call("GET", `old:${n}`);
    await expect(create(`visitor:${n}`, "an empty session")).rejects.toThrow("OOM");
    expect(await create(`new:${n}`, cart)).toBe("OK");
    await client.call("DEL", `old:${n}`);
  }
  const passed = decided.mock.calls.map(([, [, key]]) => String(key));
  expect(passed).toContainEqual(expect.stringMatching(/^new:/));
});
