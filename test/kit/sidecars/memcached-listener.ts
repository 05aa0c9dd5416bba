/** A memcached port on a node of this process. */
import {
  type MemcachedSettings,
  MemcachedServer,
} from "../../../packages/sidecar/src/protocols/memcached/server.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import type { TestListener } from "./redis-listener.js";
import { type Place, RawClient } from "./raw-client.js";

export async function openMemcached(
  { keyspace, failures }: Pick<TestListener, "keyspace" | "failures">,
  settings: Partial<MemcachedSettings> = {},
): Promise<MemcachedServer> {
  const server = new MemcachedServer({
    settings: { ...DEFAULT_REDIS_SETTINGS, valueBytesMax: 1_048_576, ...settings },
    keyspace,
    onFailure: (failure) => failures.push(failure),
  });
  await server.listen({ host: "127.0.0.1", port: 0 });
  return server;
}

/** Sends bytes on a new connection, ends it, and returns everything that the server sent. */
export async function exchange(place: Place, bytes: string): Promise<string> {
  const client = await RawClient.open("port" in place ? { port: place.port } : place);
  client.socket.end(bytes, "latin1");
  return client.untilClosed();
}
