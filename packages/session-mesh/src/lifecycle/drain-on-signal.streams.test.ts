/** What a shutdown does with an open event stream. */
import { createServer, type ServerResponse } from "node:http";
import { expect, test, vi } from "vitest";
import { listenOnLoopback, startNode, whenOver } from "../../../../test/kit/index.js";
import { type DrainOnSignalOptions, drainOnSignal } from "./drain-on-signal.js";

/** Stops a lone node in development during a stream. Returns the body, or "cut off". */
async function stopDuringStream(
  begin: (response: ServerResponse) => unknown,
  options?: DrainOnSignalOptions,
): Promise<string> {
  const mesh = await startNode({ seeds: [] });
  const server = createServer((_, response) => {
    response.setHeader("content-type", "text/event-stream").flushHeaders();
    begin(response);
    process.emit("SIGUSR2");
  });
  const port = await listenOnLoopback(server);
  vi.stubEnv("NODE_ENV", "development");
  const exited = new Promise((exit) => {
    whenOver(drainOnSignal(mesh, server, { signals: ["SIGUSR2"], exit, ...options }));
  });
  const body = fetch(`http://127.0.0.1:${port}`)
    .then((response) => response.text())
    .catch(() => "cut off");
  await exited;
  return body;
}

test("a lone node in development finishes a stream that ends by itself", async () => {
  const body = await stopDuringStream((response) =>
    setTimeout(() => response.end("data: done\n\n"), 1_000),
  );
  expect(body).toBe("data: done\n\n");
});

test("the app's signal listener can end an endless stream", async () => {
  const body = await stopDuringStream((response) =>
    process.once("SIGUSR2", () => response.end("data: bye\n\n")),
  );
  expect(body).toBe("data: bye\n\n");
});

test("a short deadline cuts off an endless stream", async () => {
  const body = await stopDuringStream(() => {}, { deadlineMs: 500, readinessDelayMs: 0 });
  expect(body).toBe("cut off");
});
