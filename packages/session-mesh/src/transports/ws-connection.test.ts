/** A peer that sends much, as when a node joins, lets other work run. */
import { once } from "node:events";
import { expect, test } from "vitest";
import { WebSocket } from "ws";
import { createWebSocketTransport } from "./ws.js";

const FRAMES = 100;
const FRAME_BYTES = 40_000;

test("a connection takes only a few large frames per iteration, however many are waiting", async () => {
  const transport = createWebSocketTransport(
    { host: "127.0.0.1", port: 0 },
    { frameBytesMax: FRAME_BYTES },
  );
  let taken = 0;
  const takenInIteration = [0];
  const address = await transport.listen((connection) => {
    connection.trust();
    const received = (): void => {
      taken += 1;
      takenInIteration[0] = (takenInIteration[0] ?? 0) + 1;
    };
    return { received, closed: () => {} };
  });
  const socket = new WebSocket(address);
  await once(socket, "open");
  for (let frame = 0; frame < FRAMES; frame++) socket.send(Buffer.alloc(FRAME_BYTES));
  while (taken < FRAMES) {
    takenInIteration.unshift(0);
    await new Promise((resolve) => setImmediate(resolve));
  }
  socket.terminate();
  await transport.close();
  // The fourth passes the limit, and the chunk that ends it can end others.
  expect(Math.max(...takenInIteration)).toBeLessThanOrEqual(6);
});

test("a reason is cut at a character where a close frame is full, and reaches the peer", async () => {
  const transport = createWebSocketTransport(
    { host: "127.0.0.1", port: 0 },
    { frameBytesMax: 100 },
  );
  const address = await transport.listen((connection) => {
    connection.close(`${"x".repeat(122)}ü, and more`);
    return { received: () => {}, closed: () => {} };
  });
  const [code, reason] = (await once(new WebSocket(address), "close")) as [number, Buffer];
  expect([code, reason.toString()]).toEqual([4_000, "x".repeat(122)]);
  await transport.close();
});
