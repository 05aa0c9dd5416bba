/**
 * A Redis server of our own on a free port of loopback, stopped by its process id.
 *
 * From the Debian package `redis-server`; where there is none, benchmarks that need it are left out.
 */
import { spawn, spawnSync } from "node:child_process";
import { freePort } from "@session-mesh/rig";

/** A running server. */
export interface RedisServer {
  readonly url: string;
  readonly pid: number;
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** Starts a server without persistence; undefined where redis-server is not installed. */
export async function startRedis(...more: string[]): Promise<RedisServer | undefined> {
  if (spawnSync("redis-server", ["--version"]).status !== 0) return undefined;
  const port = await freePort();
  const args = ["--port", String(port), "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"];
  const server = spawn("redis-server", [...args, ...more], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.stdout.on("data", (chunk: Buffer) => {
      if (chunk.includes("Ready to accept connections")) resolve();
    });
  });
  const ended = new Promise<void>((resolve) => server.once("exit", () => resolve()));
  return {
    url: `redis://127.0.0.1:${port}`,
    pid: server.pid as number,
    stop: (signal) => {
      server.kill(signal);
      return ended;
    },
  };
}
