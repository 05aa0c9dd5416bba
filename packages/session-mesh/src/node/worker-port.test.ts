/**
 * What a worker does that gets no port of its own. What workers share:
 * test/processes/cluster/workers.test.ts.
 */
import cluster from "node:cluster";
import { expect, test, vi } from "vitest";
import { closedLater } from "../../../../test/kit/cleanup.js";
import { checkOptions } from "../settings/options.js";
import { openPort } from "../transports/own-port.js";
import { takeWorkerPort } from "./worker-port.js";

const HOST = "127.0.0.1";

test("a worker reports the ports and the remedy when all are taken", async () => {
  const first = 28_000 + (process.pid % 100) * 16;
  for (let port = first; port < first + 16; port++) {
    // Where another program is first, that does as well.
    await openPort({ host: HOST, port }).then(closedLater, () => {});
  }
  vi.stubEnv("pm_id", "0");
  const options = { listen: { port: first }, workerPorts: 16 };
  await expect(takeWorkerPort(checkOptions(options))).rejects.toThrow(
    new RegExp(`all ports from ${first} to ${first + 15} are in use. Raise \`workerPorts\``),
  );
  const seventeenth = await takeWorkerPort(checkOptions({ listen: { port: first }, log() {} }));
  closedLater(seventeenth!.server);
  expect(seventeenth!.options.listen).not.toMatchObject({ port: first });
});

test("a worker warns when its siblings cannot find it, unless it has seeds", async () => {
  const before = Object.getOwnPropertyDescriptor(cluster, "isWorker") as PropertyDescriptor;
  Object.defineProperty(cluster, "isWorker", { value: true, configurable: true });
  try {
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    expect(await takeWorkerPort(checkOptions({ log, seeds: [`${HOST}:7946`] }))).toBeUndefined();
    expect(lines).toEqual([]);
    expect(await takeWorkerPort(checkOptions({ log }))).toBeUndefined();
    expect(lines).toEqual([expect.stringContaining("Set `listen: { port: 7946 }`")]);
  } finally {
    Object.defineProperty(cluster, "isWorker", before);
  }
});
