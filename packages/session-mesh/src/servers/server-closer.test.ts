/** Closing a server that has fallen behind, as one does that is short of CPU. */
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { listenOnLoopback } from "../../../../test/kit/index.js";
import { ServerCloser } from "./server-closer.js";

test("connections that wait to be accepted are answered before the port closes", async () => {
  const server = createServer((_request, response) => response.end());
  const closer = new ServerCloser(server);
  await listenOnLoopback(server);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ask = (): Promise<unknown> =>
    new Promise((resolve) => {
      const request = get(url, { agent: false }, (answer) => resolve(answer.resume().statusCode));
      request.on("error", ({ message }) => resolve(message));
    });
  // A drain closes its server from a timer.
  await sleep(0);
  const answers = [ask(), ask(), ask(), ask()];
  await closer.close(10_000);
  expect(await Promise.all(answers)).toEqual([200, 200, 200, 200]);
});
