/** Connections to the sidecar's Redis and memcached servers, over streams in memory. */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { MemcachedServer } from "../../../../packages/sidecar/src/protocols/memcached/server.js";
import { createCommandTable } from "../../../../packages/sidecar/src/protocols/resp/commands/table.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import { RedisServer } from "../../../../packages/sidecar/src/protocols/resp/server.js";

export type Command = readonly (string | number)[];

/** Sends commands as one pipeline, and resolves with their replies. */
export type RedisConnection = (...commands: readonly Command[]) => Promise<unknown[]>;

/** Sends one request of the text protocol, and resolves with its reply. */
export type MemcachedConnection = (request: string) => Promise<string>;

const table = createCommandTable();

/** A client gets an error reply, which ends the run. */
const onFailure = (failure: unknown): void => console.error(failure);

/** Returns the function that opens a connection. */
export function startRedis(keyspace: Keyspace): () => RedisConnection {
  const settings = DEFAULT_REDIS_SETTINGS;
  const server = new RedisServer({ settings, table, keyspace, node: "node", onFailure });
  return () => {
    const exchange = connect((socket) => server["connect"](keyspace.newClientId(), socket));
    return async (...commands) => {
      const bulk = (word: string | number): string => `$${`${word}`.length}\r\n${word}\r\n`;
      const request = commands.map((words) => `*${words.length}\r\n${words.map(bulk).join("")}`);
      const isWhole = (text: string): boolean => repliesIn(text).length === commands.length;
      return repliesIn(await exchange(request.join(""), isWhole));
    };
  };
}

export function startMemcached(keyspace: Keyspace): () => MemcachedConnection {
  const settings = { ...DEFAULT_REDIS_SETTINGS, valueBytesMax: 2 ** 20 };
  const server = new MemcachedServer({ settings, keyspace, onFailure });
  return () => {
    const exchange = connect((socket) => server["connect"](keyspace.newClientId(), socket));
    return async (request) => {
      const reply = await exchange(`${request}\r\n`, (text) => text.endsWith("\r\n"));
      if (reply.includes("ERROR")) throw new Error(reply);
      return reply;
    };
  };
}

function connect(accept: (socket: Socket) => void) {
  let receive = (_text: string): void => {};
  const stream = new Duplex({
    read: () => {},
    write(bytes: Buffer, _encoding, done) {
      done();
      receive(bytes.toString("latin1"));
    },
  });
  accept(stream as Socket);
  return (request: string, isWhole: (reply: string) => boolean): Promise<string> =>
    new Promise((resolve, reject) => {
      let reply = "";
      receive = (text) => {
        try {
          if (isWhole((reply += text))) resolve(reply);
        } catch (error) {
          reject(error as Error);
        }
      };
      stream.push(request, "latin1");
    });
}

/**
 * Reads RESP2, or nothing while the last reply is incomplete. No value of the app has a line break.
 */
function repliesIn(text: string): unknown[] {
  const lines = text.split("\r\n").slice(0, -1);
  let at = 0;
  const next = (): unknown => {
    const line = lines[at++] ?? "+";
    const rest = line.slice(1);
    if (line.startsWith("-")) throw new Error(rest);
    if (line.startsWith("+")) return rest;
    if (line.startsWith(":")) return Number(rest);
    if (rest === "-1") return null;
    return line.startsWith("$") ? lines[at++] : Array.from({ length: Number(rest) }, next);
  };
  const replies: unknown[] = [];
  while (at < lines.length) replies.push(next());
  return at === lines.length ? replies : [];
}
