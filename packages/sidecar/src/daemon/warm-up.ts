/**
 * Lets V8 compile the path of a write before clients use it. Otherwise the first thousands of
 * writes of a process take up to twice as long as later ones.
 *
 * Two nodes of a cluster of their own exchange made-up sessions in memory. They open no port and no
 * file, and share nothing with the real node but code.
 */
import { once } from "node:events";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { createMemoryNetwork, createMesh, type Mesh } from "session-mesh";
import { Keyspace } from "../keyspace/keyspace.js";
import { createCommandTable } from "../protocols/resp/commands/table.js";
import { DEFAULT_REDIS_SETTINGS } from "../protocols/resp/redis-settings.js";
import { Connection } from "../protocols/resp/connection.js";
import { RedisServer } from "../protocols/resp/server.js";

/** More sessions than this make the first real ones no faster. */
export const WARM_UP_SESSIONS = 2_000;
/** One session in this many is also read, changed and deleted. */
const VISITED_EVERY = 15;

/** Runs while `isNeeded` says so. Resolves with the number of sessions that were stored. */
export async function warmUp(isNeeded: () => boolean): Promise<number> {
  if (!isNeeded()) return 0;
  const network = createMemoryNetwork();
  const nodes: Mesh[] = [];
  try {
    for (const node of ["warm-up-1", "warm-up-2"]) {
      const seeds = nodes.map(({ address }) => address);
      const transport = network.transport(node);
      nodes.push(await createMesh({ node, seeds, transport, log: () => {} }));
    }
    while (isNeeded() && !nodes.every(({ records }) => records.isCaughtUp)) await sleep(1);
    return await writeSessions(nodes.map(connectTo), isNeeded);
  } finally {
    await Promise.all(nodes.map((node) => node.close({ drain: false })));
  }
}

/** Sends a Redis command, and resolves with the bytes of its reply. */
type WarmUpClient = (...args: string[]) => Promise<string>;

async function writeSessions(clients: WarmUpClient[], isNeeded: () => boolean): Promise<number> {
  let storedCount = 0;
  for (let i = 0; i < WARM_UP_SESSIONS && isNeeded(); i++) {
    // The nodes take turns, because V8 would otherwise optimize for the closures of a single
    // writer.
    const call = clients[i % clients.length] as WarmUpClient;
    const key = `sess:${i}`;
    if ((await call("SET", key, '{"views":1}', "EX", "1800")) === "+OK\r\n") storedCount += 1;
    if (i % VISITED_EVERY > 0) continue;
    await call("GET", key);
    await call("SET", key, '{"views":2}', "EX", "1800");
    await call("DEL", key);
  }
  return storedCount;
}

function connectTo(mesh: Mesh): WarmUpClient {
  const listener = new RedisServer({
    settings: DEFAULT_REDIS_SETTINGS,
    table: createCommandTable(),
    keyspace: new Keyspace(mesh),
    node: mesh.node,
    onFailure: () => {},
  });
  const stream = new Duplex({
    read: () => {},
    write: (reply: Buffer, _encoding, done) => {
      done();
      stream.emit("reply", reply);
    },
  });
  // These commands use nothing of a socket but its stream.
  const connection = new Connection(listener.keyspace.newClientId(), stream as Socket, listener);
  listener.clients.set(connection.clientId, connection);
  return async (...args) => {
    const replied = once(stream, "reply");
    const bulks = args.map((text) => `$${text.length}\r\n${text}\r\n`);
    stream.push(`*${args.length}\r\n${bulks.join("")}`);
    return String((await replied)[0]);
  };
}
