/** A client that leaves with an unread reply resets its connection. Its last commands still run. */
import { expect, test, vi } from "vitest";
import { closedLater, whenOver } from "../../kit/index.js";
import { exchange, openMemcached } from "../../kit/sidecars/memcached-listener.js";
import { ask, frame, type Place, RawClient } from "../../kit/sidecars/raw-client.js";
import { openListener, type TestListener } from "../../kit/sidecars/redis-listener.js";

/** Sends a command in two parts while the node reads its links, as a quiet sidecar does. */
async function sendAndReset({ mesh }: TestListener, place: Place, command: string): Promise<void> {
  const client = await RawClient.open(place);
  vi.spyOn(mesh.records, "readLinksAfterPause").mockReturnValueOnce(new Promise(() => {}));
  for (const part of [command.slice(0, 5), command.slice(5)]) {
    client.send(part);
    // A reply on another connection shows that the server has read its sockets.
    await exchange(place, "version\r\n");
  }
  client.socket.resetAndDestroy();
}

test("a Redis write that waits for the links takes effect after a reset", async () => {
  const listener = closedLater(await openListener());
  const place = { port: listener.port };
  await sendAndReset(listener, place, frame("SET", "a", "1"));
  await expect.poll(() => ask(place, "GET", "a")).toBe("$1\r\n1\r\n");
});

test("a memcached write that waits for the links takes effect after a reset", async () => {
  const listener = closedLater(await openListener());
  const server = await openMemcached(listener);
  whenOver(() => server.close(0));
  const place = { port: server.port };
  await sendAndReset(listener, place, "set a 0 0 1\r\n1\r\n");
  await expect.poll(() => exchange(place, "get a\r\n")).toBe("VALUE a 0 1\r\n1\r\nEND\r\n");
});
