/**
 * Forwards TCP on loopback and holds each chunk back, as a network does: `relay-process PORT`. Each
 * message from the parent sets for how many milliseconds.
 */
import { connect, createServer, type Socket } from "node:net";

const target = Number(process.argv[2]);
const held: { dueMs: number; to: Socket; chunk: Buffer }[] = [];
let holdMs = 0;

/** Node's timers have whole milliseconds, and waking from a sleep is inexact, so this polls. */
function pass(): void {
  while (held[0] && held[0].dueMs <= performance.now()) {
    const { to, chunk } = held.shift()!;
    to.write(chunk);
  }
  if (held.length > 0) setImmediate(pass);
}

function forward(from: Socket, to: Socket): void {
  from.on("data", (chunk: Buffer) => {
    if (held.push({ dueMs: performance.now() + holdMs, to, chunk }) === 1) setImmediate(pass);
  });
  from.on("error", () => to.destroy());
  from.on("close", () => to.destroy());
}

const server = createServer({ noDelay: true }, (near) => {
  const far = connect({ port: target, host: "127.0.0.1", noDelay: true });
  forward(near, far);
  forward(far, near);
});
server.listen(0, "127.0.0.1", () => process.send?.((server.address() as { port: number }).port));
process.on("message", (wantedMs: number) => process.send?.((holdMs = wantedMs)));
process.on("disconnect", () => process.exit(0));
