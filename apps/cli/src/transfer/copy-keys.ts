/** Copies strings, hashes and sets with their lifetimes between two servers of the Redis protocol. */
import type { ChainableCommander, Redis } from "ioredis";

/** How many keys a SCAN is asked for, and how many are copied together. */
const BATCH_KEYS = 200;

/**
 * A lifetime that shrinks by less than this does not count as shortened, since time passes during
 * the copy.
 */
const SHORTENED_MS_MIN = 600_000;

/** Reasons for skipped keys beyond this many count as one. */
const REASONS_MAX = 20;

/** The databases of a sidecar, and of a Redis with default settings. */
const DATABASE_COUNT = 16;

/** The two servers, and what the target cannot keep. */
export interface Ends {
  readonly from: Redis;
  readonly to: Redis;
  /** The target is a sidecar that had no keys, so there is nothing to replace. */
  readonly isEmptySidecar?: boolean;
  /** A larger value would close the connection. */
  readonly bytesMax: number;
  /** The most fields and values, or members, of one key. More would close the connection. */
  readonly partsMax: number;
  /** The target may cut a longer lifetime short. */
  readonly sureLifeMs: number;
}

/** What a copy has done so far. */
export class Tally {
  copied = 0;
  /** Keys that expired between the scan and their copy. */
  expired = 0;
  /** Keys without a lifetime, among the copied ones. */
  endless = 0;
  /** Keys that end earlier on the target, among the copied ones. */
  shortened = 0;
  /** Keys that the target refused, among the skipped ones. */
  refused = 0;
  /** By reason. Whole names are never shown, because they can be session ids. */
  readonly skipped: Map<string, { count: number; prefix: string }> = new Map();

  skip(reason: string, key: Buffer, count = 1): void {
    const isListed = this.skipped.has(reason) || this.skipped.size < REASONS_MAX;
    const name = isListed ? reason : "for other reasons";
    const prefix = /^[\w.-]{1,32}:/.exec(key.toString("latin1"))?.[0] ?? "";
    const known = this.skipped.get(name) ?? { count: 0, prefix };
    this.skipped.set(name, { ...known, count: known.count + count });
  }
}

/** The number of keys in each database that has any. A sidecar walks all its keys for each count. */
export async function countKeys(server: Redis): Promise<Map<number, number>> {
  const listed = [...(await server.info("keyspace")).matchAll(/^db(\d+):keys=(\d+)/gm)];
  const counts = new Map(listed.map(([, database, count]) => [Number(database), Number(count)]));
  if (counts.size > 0) return counts;
  // A server whose INFO lists no keys may have some, and must not be copied as empty.
  for (let database = 0; database < DATABASE_COUNT; database++) {
    if (!(await select(server, database))) continue;
    const count = await server.dbsize();
    if (count > 0) counts.set(database, count);
  }
  return counts;
}

/** Copies these databases, and yields after each batch. A key of the same name is replaced. */
export async function* copyKeys(
  ends: Ends,
  counts: ReadonlyMap<number, number>,
  tally: Tally,
): AsyncGenerator<void> {
  const { from, to } = ends;
  for (const [database, count] of counts) {
    await from.select(database);
    if (!(await select(to, database))) {
      tally.refused += count;
      tally.skip(`in database ${database}, which the target does not have`, Buffer.alloc(0), count);
      continue;
    }
    // One batch is read while the one before it is written, so both servers are busy.
    let earlier: Promise<unknown> | undefined;
    for await (const batch of batchesOf(from)) {
      const copying = Promise.all(batch.map((key) => copyKey(ends, key, tally)));
      // The rejection is thrown where the batch is awaited.
      copying.catch(() => {});
      await earlier;
      earlier = copying;
      yield;
    }
    await earlier;
  }
}

async function* batchesOf(server: Redis): AsyncGenerator<Buffer[]> {
  let cursor = "0";
  do {
    const [next, keys] = await server.scanBuffer(cursor, "COUNT", BATCH_KEYS);
    cursor = String(next);
    for (let at = 0; at < keys.length; at += BATCH_KEYS) yield keys.slice(at, at + BATCH_KEYS);
  } while (cursor !== "0");
}

const NO_DATABASE = /out of range|cluster mode/;

/** False if the server has no such database. */
function select(server: Redis, database: number): Promise<boolean> {
  return server.select(database).then(
    () => true,
    (error: Error) => (NO_DATABASE.test(error.message) ? false : Promise.reject(error)),
  );
}

async function copyKey(ends: Ends, key: Buffer, tally: Tally): Promise<void> {
  const { from, to, bytesMax, partsMax, sureLifeMs } = ends;
  gather(from);
  const [string, leftMs] = await Promise.all([stringAt(from, key), from.pttl(key)]);
  const askedAtMs = performance.now();
  const type = string === undefined ? await from.type(key) : "string";
  const read = READS[type];
  if (!read && type !== "none") return tally.skip(`of type ${type}`, key);
  const value = string ?? (read && ((await from.callBuffer(read, key)) as Value["value"] | null));
  const lifeMs = leftMs === -1 ? undefined : Math.ceil(leftMs - (performance.now() - askedAtMs));
  if (!value || (Array.isArray(value) && value.length === 0) || (lifeMs ?? 1) <= 0) {
    tally.expired += 1;
    return;
  }
  if ([value].flat().reduce((sum, part) => sum + part.length, 0) > bytesMax) {
    tally.refused += 1;
    return tally.skip(`that are larger than \`redis.bulkBytesMax\` (${bytesMax} bytes)`, key);
  }
  if (Array.isArray(value) && value.length > partsMax) {
    tally.refused += 1;
    return tally.skip("with more fields or members than `redis.argumentsMax` allows", key);
  }
  const refusal = await write(ends, key, { type, value, lifeMs }).catch((error: Error) => {
    if (error.name !== "ReplyError") throw error;
    return error;
  });
  if (refusal) {
    tally.refused += 1;
    return tally.skip(`that were refused (${refusal.message})`, key);
  }
  tally.copied += 1;
  if (lifeMs === undefined) tally.endless += 1;
  else if (lifeMs > sureLifeMs && (await to.pttl(key)) < lifeMs - SHORTENED_MS_MIN)
    tally.shortened += 1;
}

/** Sends the commands of this event-loop iteration in one write. ioredis' own option for that breaks `call`. */
function gather({ stream }: Redis): void {
  if (stream.writableCorked > 0) return;
  stream.cork();
  process.nextTick(() => stream.uncork());
}

/** Most keys are strings, so their type is not asked first. Undefined for another type. */
function stringAt(server: Redis, key: Buffer): Promise<Buffer | null | undefined> {
  return server
    .getBuffer(key)
    .catch((error: Error) =>
      error.message.startsWith("WRONGTYPE") ? undefined : Promise.reject(error),
    );
}

/** The command that reads a whole value of each type that a sidecar has. */
const READS: Readonly<Record<string, string>> = { string: "GET", hash: "HGETALL", set: "SMEMBERS" };

interface Value {
  readonly type: string;
  /** For a hash, its fields and values alternate. */
  readonly value: Buffer | Buffer[];
  readonly lifeMs: number | undefined;
}

/** Returns the error of a command within the transaction, if one failed. */
async function write(
  { to, isEmptySidecar }: Ends,
  key: Buffer,
  { type, value, lifeMs }: Value,
): Promise<Error | void> {
  gather(to);
  if (!Array.isArray(value)) {
    return void (await to.call("SET", [
      key,
      value,
      ...(lifeMs === undefined ? [] : ["PX", lifeMs]),
    ]));
  }
  const command = type === "hash" ? "HSET" : "SADD";
  if (isEmptySidecar) {
    // A sidecar runs one transaction at a time, and stores its DEL too (bench: transfer).
    const writing = to.call(command, [key, ...value]);
    return void (await Promise.all([writing, lifeMs !== undefined && to.pexpire(key, lifeMs)]));
  }
  const transaction: ChainableCommander = to.multi().del(key);
  transaction.call(command, [key, ...value]);
  if (lifeMs !== undefined) transaction.pexpire(key, lifeMs);
  return (await transaction.exec())?.find(([error]) => error)?.[0] ?? undefined;
}
