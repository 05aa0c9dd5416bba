/** P7: one SIGTERM ends in a handover, whatever the other listeners of the signal do. */
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runNode, startNode } from "../kit/index.js";

const app = (seed: string, hook: string): string => `
  import { createServer } from "node:http";
  import { createMesh, drainOnSignal } from "session-mesh";
  const mesh = await createMesh({ seeds: ["${seed}"] });
  const server = createServer((_, res) => res.end()).listen(0, "127.0.0.1");
  const hook = (signal) => { console.log("hook, port open:", server.listening); ${hook} };
  process.on("SIGTERM", hook);
  drainOnSignal(mesh, { readinessDelayMs: 200 });
  process.once("SIGTERM", () => console.log("later hook"));
  process.on("SIGTERM", console.error);
  await mesh.sessions.create().commit({ acks: 0 });
  const timer = setInterval(() => {
    if (!mesh.readiness().ready || !mesh.sessions.hasPeers) return;
    clearInterval(timer);
    process.off("SIGTERM", console.error);
    console.log("ready");
  }, 20);
  process.on("exit", () => console.log("drained:", mesh.status().isDraining));
`;

test.each([
  ["only closes its server", "server.close();", 0],
  ["exits at once", "process.exit(143);", 0],
  ["sends the signal again", "process.off(signal, hook); process.kill(process.pid, signal);", 0],
  ["exits with a failure", "setTimeout(() => process.exit(3), 300);", 3],
  ["throws", "throw new Error();", 0],
])("a hook that %s", async (_, hook, code) => {
  const peer = await startNode();
  const cwd = fileURLToPath(new URL("..", import.meta.url));
  const program = runNode(["--input-type=module", "-e", app(peer.address, hook)], { cwd });
  await program.untilPrinted(/ready/);
  expect(await program.stop("SIGTERM"), program.output).toBe(code);
  expect(program.stdout).toBe("ready\nhook, port open: true\nlater hook\ndrained: true\n");
  expect(program.stderr).toEqual(
    hook.startsWith("throw") ? expect.stringContaining("SM_SIGNAL_LISTENER_FAILED") : "",
  );
  expect(peer.sessions.names()).toHaveLength(1);
});
