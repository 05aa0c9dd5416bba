// An app without a server to pass in, and with shutdown hooks of its own. Arguments: a seed, a hook.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createMesh, drainOnSignal } from "session-mesh";

const HOOKS = {
  "only closes its server": () => server.close(),
  "exits at once": () => process.exit(143),
  "sends the signal again": (signal) => process.off(signal, hook).kill(process.pid, signal),
  "exits with a failure": () => setTimeout(() => process.exit(3), 300),
  "works for three seconds": () => void work(),
  "works after its server has closed": () => void server.close(work),
  "leaves an older interval running": () => void server.close(),
  "works with a callback"() {
    setTimeout(() => console.log("work done"), 6_000);
  },
  "saves a session later": () => void save(),
  "saves a session after older work": () => void older.then(save),
  "leaves a promise that nothing settles": () => void server.close(() => never.then(work)),
  "leaves a watchdog and an older interval"() {
    globalThis.watchdog = setTimeout(() => process.exit(1), 60_000).unref();
    server.close();
  },
  "waits for the handover": () => void awaitHandover(),
  async "delays before it closes its server"() {
    await sleep(3_000);
    if (server.listening) console.log("work done");
    server.close();
  },
  "never finishes": () => void sleep(600_000),
  throws() {
    throw new Error("the hook's own");
  },
};

const never = new Promise(() => {});

// As with Next's `after()`, the listener did not begin this work, and only waits for it.
const older = process.argv[3].includes("older work") && sleep(6_000);

async function work() {
  await sleep(3_000);
  console.log("work done");
  process.exit(143);
}

async function save() {
  await sleep(300);
  await mesh.sessions.create().commit({ acks: "all" });
  console.log("work done");
}

async function awaitHandover() {
  try {
    for (;;) await Promise.all([mesh.sessions.create().commit({ acks: 0 }), sleep(100)]);
  } catch (error) {
    if (error.message.includes("SM_MESH_CLOSED")) console.log("work done");
  }
}

if (process.argv[3].includes("interval")) setInterval(() => {}, 1_000);

function hook(signal) {
  console.log("hook, port open:", server.listening);
  HOOKS[process.argv[3]](signal);
}

// Waiting for the interval would outlast the test.
const deadlineMs = /never finishes|the handover/.test(process.argv[3]) ? 4_000 : 600_000;
const mesh = await createMesh({ seeds: [process.argv[2]], log() {} });
const server = createServer((_, res) => res.end()).listen(0, "127.0.0.1");
process.on("SIGTERM", hook);
// Bun does not report its servers.
const known = process.versions.bun && process.argv[3].includes("delays") ? server : undefined;
drainOnSignal(mesh, known, { readinessDelayMs: 200, deadlineMs });
process.once("SIGTERM", () => console.log("later hook"));
process.on("SIGTERM", console.error);
process.on("exit", () => console.log("drained:", mesh.status().isDraining));
await mesh.sessions.create().commit({ acks: 0 });
while (!mesh.readiness().ready || !mesh.sessions.hasPeers) await sleep(20);
// Without a request, drainOnSignal would not know the server.
if (process.argv[3].includes("delays")) await fetch(`http://127.0.0.1:${server.address().port}`);
process.off("SIGTERM", console.error);
console.log("ready");
