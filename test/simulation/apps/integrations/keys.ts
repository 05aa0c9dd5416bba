/** The app with its sessions in keys of the sidecar: in a hash, a string or a memcached item. */
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import type { Server } from "../server.js";
import { type App, type AppOptions, marksOf, NO_SESSION, type SentRequest } from "./app.js";
import { type Command, startMemcached, startRedis } from "./connections.js";

/** What one request does with its key, on a connection of its own. */
interface Access {
  read(): Promise<string[]>;
  /** `marks` are those that it has read, and the new one last. */
  write(marks: readonly string[]): Promise<unknown>;
  remove(): Promise<unknown>;
}

type Accessor = (key: string, request: SentRequest) => Access;

function appOn(start: (keyspace: Keyspace, options: AppOptions) => Accessor) {
  return ({ mesh }: Server, options: AppOptions): App => {
    const acks = options.keyAcks;
    const keyspace = new Keyspace(mesh, { acks, merge: [{ keys: "json:*", format: "json" }] });
    const accessTo = start(keyspace, options);
    return async (request) => {
      const id = request.id ?? mesh.sessions.createId();
      const access = accessTo(id, request);
      const marks = marksOf(await access.read());
      if (marks.length === 0 && request.action !== "login") return NO_SESSION;
      const shown = { id, marks, isStale: false, cookie: id };
      await request.think();
      if (request.action === "view") return shown;
      const degradedBefore = keyspace.counts.degradedCount;
      await (request.action === "logout"
        ? access.remove()
        : access.write([...marks, request.mark]));
      // These clients are not told how many nodes confirmed.
      const degraded = acks !== "all" || keyspace.counts.degradedCount > degradedBefore;
      return { ...shown, confirmed: { acks: 0, degraded } };
    };
  };
}

const jsonOf = (marks: readonly string[]): string =>
  JSON.stringify(Object.fromEntries(marks.map((mark) => [mark, true])));

const namesIn = (json: unknown): string[] =>
  typeof json === "string" ? Object.keys(JSON.parse(json) as object) : [];

/** As Spring Session does it. */
export const hashApp = appOn((keyspace, { idleMs }) => {
  const connect = startRedis(keyspace);
  return (id, request) => {
    const send = connect();
    const key = `hash:${id}`;
    const all: Command = ["HGETALL", key];
    const reads = [
      async () => (await send(all))[0],
      async () => (await send(all))[0],
      async () => (await send(["HKEYS", key]))[0],
      async () => ((await send(["MULTI"], all, ["EXEC"]))[2] as unknown[])[0],
      async () => ((await send(["EXISTS", key]))[0] === 1 ? (await send(all))[0] : []),
    ];
    return {
      read: () => request.oneOf(reads)() as Promise<string[]>,
      write: () => send(["HSET", key, request.mark, "yes"], ["PEXPIRE", key, idleMs]),
      remove: () => send(["DEL", key]),
    };
  };
});

/** As connect-redis does it, with `keys.merge`. */
export const stringApp = appOn((keyspace, { idleMs }) => {
  const connect = startRedis(keyspace);
  return (id, request) => {
    const send = connect();
    const key = `json:${id}`;
    const reads = [
      async () => (await send(["GET", key]))[0],
      async () => ((await send(["MGET", key, "other"]))[0] as unknown[])[0],
    ];
    return {
      read: async () => namesIn(await request.oneOf(reads)()),
      write: (marks) => send(["SET", key, jsonOf(marks), "PX", idleMs]),
      remove: () => send(["DEL", key]),
    };
  };
});

/** As connect-memcached does it, with `keys.merge`. */
export const memcachedApp = appOn((keyspace, { idleMs }) => {
  const connect = startMemcached(keyspace);
  return (id, request) => {
    const send = connect();
    const key = `json:${id}`;
    return {
      async read() {
        const reply = await send(request.oneOf([`get ${key}`, `gets ${key}`, `mg ${key} v`]));
        return namesIn(/^\{.*\}/m.exec(reply)?.[0]);
      },
      write(marks) {
        const value = jsonOf(marks);
        return send(`set ${key} 0 ${idleMs / 1_000} ${value.length}\r\n${value}`);
      },
      remove: () => send(`delete ${key}`),
    };
  };
});
