/** Two sidecars with `keys.merge`, and connections to either port as session modules use them. */
import { keyIdOf, MEMCACHED_DB } from "../../../../packages/sidecar/src/keyspace/key.js";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { createRig } from "../../../../packages/sidecar/src/keyspace/model/rig.suite.js";
import { PATIENT } from "../../../kit/index.js";
import { startMemcached, startRedis } from "../../../simulation/apps/integrations/connections.js";

export const PORTS = ["Redis", "memcached"] as const;

/** An attribute with the value 0 is left out. */
export type Session = Readonly<Record<string, number>>;

export interface Connection {
  read(key: string): Promise<Session | undefined>;
  /** Reads and renews in one command. */
  fetch(key: string): Promise<Session | undefined>;
  write(key: string, session: Session): Promise<unknown>;
  renew(key: string): Promise<unknown>;
  remove(key: string): Promise<unknown>;
}

export type Site = Awaited<ReturnType<typeof startSite>>;

export async function startSite(port: (typeof PORTS)[number], format: "json" | "php" = "json") {
  const log: string[] = [];
  const merge = ["sess:*", "other:*"].map((keys) => ({ keys, format }));
  const rig = await createRig(2, {
    merge,
    mesh: { ...PATIENT, log: (line) => void log.push(line) },
  });
  const keyspaces = [...rig.keyspaces];
  const encode = (session: Session): string => {
    const entries = Object.entries(session).filter(([, value]) => value !== 0);
    if (format === "json") return JSON.stringify(Object.fromEntries(entries));
    return entries.map(([name, value]) => `${name}|i:${value};`).join("");
  };
  const decode = (text: unknown): Session | undefined => {
    if (typeof text !== "string") return undefined;
    const fields = [...text.matchAll(/(\w+)(?:":|\|i:)(\d+)/g)];
    return Object.fromEntries(fields.map(([, name, value]) => [name, Number(value)]));
  };
  const openerOf = (keyspace: Keyspace): (() => Connection) => {
    if (port === "Redis") {
      const connect = startRedis(keyspace);
      return (send = connect()) => ({
        read: async (key) => decode((await send(["GET", key]))[0]),
        fetch: async (key) => decode((await send(["GETEX", key, "EX", 600]))[0]),
        write: (key, session) => send(["SET", key, encode(session), "EX", 600]),
        renew: (key) => send(["EXPIRE", key, 600]),
        remove: (key) => send(["DEL", key]),
      });
    }
    const connect = startMemcached(keyspace);
    return (send = connect()) => ({
      // Unlike that of `get`, this reply always arrives in one piece.
      read: async (key) => decode((await send(`mg ${key} v`)).match(/^VA .*\r\n(.*)/)?.[1]),
      fetch: async (key) => decode((await send(`mg ${key} v T600`)).match(/^VA .*\r\n(.*)/)?.[1]),
      write: (key, session, text = encode(session)) =>
        send(`set ${key} 0 600 ${text.length}\r\n${text}`),
      renew: (key) => send(`touch ${key} 600`),
      remove: (key) => send(`delete ${key}`),
    });
  };
  const openers = keyspaces.map(openerOf);
  return {
    /** New connections reach a sidecar that has the same keys, and knows no client. */
    restart(sidecar: number): void {
      keyspaces[sidecar] = new Keyspace(rig.meshes[sidecar]!, { merge });
      openers[sidecar] = openerOf(keyspaces[sidecar]);
    },
    connect: (sidecar = 0): Connection => openers[sidecar]!(),
    /** What a sidecar holds. Unlike a client's read, this leaves no reading. */
    held(key: string, sidecar = 1): Session | undefined {
      const id = keyIdOf(port === "Redis" ? 0 : MEMCACHED_DB, Buffer.from(key));
      const { bytes } = keyspaces[sidecar]!.key(id);
      return decode(bytes && Buffer.from(bytes).toString());
    },
    warnings: (): string[] => log.filter((line) => line.includes("SM_MERGE_POOLED")),
  };
}

export function withoutZeros(session: Session): Session {
  return Object.fromEntries(Object.entries(session).filter(([, value]) => value !== 0));
}
