/** The version cookies that a sidecar gives Tomcat's users. */
import { expect, test, vi } from "vitest";
import { openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { closedLater, CuttableNetwork } from "../../kit/index.js";
import { connectTo, type RespConnection } from "../../kit/sidecars/resp-connection.js";

test("P5: after ten parallel writes in a cut, only the side that lacks them is stale", async () => {
  const network = new CuttableNetwork();
  const listeners = await openLinkedListeners(network);
  listeners.forEach(closedLater);
  const [near, far] = [await connectTo(listeners[0]), await connectTo(listeners[1])];
  const call = (client: RespConnection, line: string) => client.say(line) as Promise<unknown[]>;
  await vi.waitUntil(() => listeners.every(({ mesh }) => mesh.readiness().ready), 10_000);
  await call(near, "MESH.SAVE s 1800000 create SET 1 a 0");
  network.cut(["memory://a"]);
  await vi.waitUntil(() => listeners.every(({ mesh }) => mesh.records.isAnyoneMissing), 10_000);
  const cookies: string[] = [];
  // No request brings the cookie of an earlier response.
  for (let n = 1; n <= 10; n++) {
    const [, name, value] = await call(near, `MESH.SAVE s 1800000 update SET 1 a ${n}`);
    cookies.push(`${String(name)}=${String(value)}`);
  }
  const load = `MESH.LOAD s TOKENS 10 ${cookies.join(" ")}`;
  expect([(await call(near, load))[3], (await call(far, load))[3]]).toEqual([0, 1]);
});
