/**
 * The transaction of one connection: the keys it watches, and the commands queued since MULTI.
 *
 * EXEC fetches and reserves all their keys, and then runs the commands in isolation. An exclusive
 * transaction does so at a key owner, which compares the watched keys with their states at WATCH.
 */
import { type KeyId, keyIdOf } from "../../keyspace/key.js";
import { sharedStateOf, Watch } from "../../keyspace/watches.js";
import { type Steps, takeOver } from "../../runtime/slices.js";
import { databaseOf, keyIdsOf } from "./command-keys.js";
import {
  type Call,
  type Caller,
  forwardTransaction,
  type ClientSettings,
  type Target,
} from "./forwarding.js";
import {
  array,
  type Deferred,
  error,
  NULL_ARRAY,
  OK,
  type Outcome,
  refusal,
  type Reply,
  simple,
} from "../reply.js";
import { routeOfTransaction, syncedBy } from "./routing.js";

/** The estimated memory of an argument, a watched key or a reply, beside its bytes. */
const ITEM_BYTES = 128;

/** The commands that run at once between MULTI and EXEC. */
const IMMEDIATE = new Set(["multi", "exec", "discard", "watch", "reset", "quit"]);

const QUEUED = simple("QUEUED");
const ABORTED = error("EXECABORT Transaction discarded because of previous errors.");
const NOT_ALLOWED = error("ERR Command not allowed inside a transaction");
const REPLY_DROPPED = refusal(
  "ERR the command ran, but the replies of its transaction exceed `redis.clientsBytesMax`; " +
    "read less at a time, or raise it",
);

type TransactionCaller = Caller & { transaction?: Transaction | undefined };

/** Runs a transaction that another sidecar has passed to this one. */
export function decideTransaction(
  caller: Caller,
  words: readonly Buffer[],
  { watched = [], lengths = [] }: ClientSettings,
): Outcome {
  const transaction = new Transaction(caller, new Map(watched));
  transaction.isOpen = true;
  let at = 0;
  for (const length of lengths) {
    const call = caller.listener.callOf(caller, words.slice(at, (at += length)));
    if ("kind" in call) transaction.abort();
    else transaction.queue(call);
  }
  return transaction.executeHere();
}

/** EXEC, DISCARD, UNWATCH and RESET end it; the connection then starts another one. */
export class Transaction {
  /** Whether MULTI was sent. */
  isOpen = false;
  heldBytes = 0;
  /** The arguments of all queued commands. */
  argumentCount = 0;
  readonly queued: Call[] = [];
  readonly #connection: TransactionCaller;
  readonly #watch = new Watch();
  /** The keys that are watched or named by a queued command. */
  readonly #ids: Set<KeyId>;
  /** The states in which another sidecar has watched keys. */
  readonly #expected: ReadonlyMap<KeyId, string>;
  /** The database after the last queued SELECT. */
  #db: number | undefined;
  #isAborted = false;
  #hasEnded = false;

  constructor(connection: TransactionCaller, expected: ReadonlyMap<KeyId, string> = new Map()) {
    this.#connection = connection;
    this.#expected = expected;
    this.#ids = new Set(expected.keys());
  }

  watch(names: readonly Buffer[]): Outcome {
    const { db, keyspace } = this.#connection;
    const ids = names.map((name) => keyIdOf(db, name));
    const added = ids.filter((id) => !this.#ids.has(id));
    const refused = this.#admit(added, sizeOfAll(added));
    if (refused) {
      // EXEC must not run unguarded if the client overlooks the error.
      this.#isAborted = true;
      return refused;
    }
    // A write that was answered before WATCH must not make EXEC fail at the owner.
    const effect = this.#ids.size === 1 ? "claims" : "reads";
    const decided = added.filter((id) => keyspace.exclusive.runsAtOwner(id, effect));
    const start = (): Outcome =>
      keyspace.exclusively(this.#connection, added, this.#watchAll(added));
    return keyspace.exclusive.syncWithOwners(decided)?.then(start) ?? start();
  }

  *#watchAll(ids: readonly KeyId[]): Steps<Reply> {
    const { keyspace } = this.#connection;
    for (const id of ids) {
      if (this.#hasEnded) break;
      keyspace.watches.add(this.#watch, id, keyspace.key(id));
      yield;
    }
    return OK;
  }

  /** Queues a command and returns its reply. Undefined if the command has to run now. */
  queue(next: Call): Reply | undefined {
    const { command, args } = next;
    if (!this.isOpen || IMMEDIATE.has(command.name)) return undefined;
    if (this.#isAborted) return QUEUED;
    const { settings } = this.#connection.listener;
    const db = this.#db ?? this.#connection.db;
    const refused = command.name.startsWith("mesh.")
      ? NOT_ALLOWED
      : this.#admit(keyIdsOf(command, args, { db, settings }), sizeOfAll(args));
    if (refused) {
      this.abort();
      return refused;
    }
    if (command.name === "select") this.#db = databaseOf(args[1], settings) ?? this.#db;
    this.queued.push({ ...next, args: args.map((arg) => Buffer.from(arg)) });
    this.argumentCount += args.length;
    return QUEUED;
  }

  /** Makes EXEC fail, because a command after MULTI was refused. */
  abort(): void {
    if (this.isOpen) this.#isAborted = true;
  }

  execute(): Outcome {
    if (this.#isAborted) return this.executeHere();
    const connection = this.#connection;
    const watched = [...this.#watch.sharedStates.keys()];
    const content = { calls: this.queued, ids: [...this.#ids], watched };
    const target = routeOfTransaction(connection, content);
    return connection.keyspace.exclusive.syncedWith(syncedBy(connection, content, target), () =>
      target && !this.#hasChanged(target.id) ? this.#executeAt(target) : this.executeHere(),
    );
  }

  #executeAt(target: Target): Outcome {
    const outcome = forwardTransaction(this.#connection, target, {
      calls: this.queued,
      watched: this.#watch.sharedStates,
      runHere: () => this.executeHere(),
    });
    if (outcome instanceof Promise) return outcome.finally(() => this.end());
    this.end();
    return outcome;
  }

  /**
   * Also checks the local watches, which notice writes that the owner cannot see, such as a SET
   * of the same bytes.
   */
  #hasChanged(id: KeyId): boolean {
    const watch = this.#watch;
    return watch.states.has(id) && watch.hasChanged(id, this.#connection.keyspace.key(id));
  }

  executeHere(): Outcome {
    const connection = this.#connection;
    if (!this.#isAborted) {
      const hasScript = this.queued.some(({ command }) => /^(eval|script)/.test(command.name));
      const scope = hasScript ? "open" : "fixed";
      return connection.keyspace.atomically(connection, this.#ids, this.#run(), scope);
    }
    this.end();
    return ABORTED;
  }

  end(): void {
    this.#hasEnded = true;
    this.#connection.keyspace.watches.remove(this.#watch);
    this.#connection.transaction = undefined;
  }

  *#run(): Steps<Reply | Deferred> {
    const connection = this.#connection;
    const mayRun = yield* this.#isUnchanged();
    this.end();
    if (!mayRun) return NULL_ARRAY;
    const results: (Reply | Deferred)[] = [];
    let spareBytes = connection.listener.settings.clientsBytesMax;
    for (const { command, run, args } of this.queued) {
      let result = yield* takeOver(run(args));
      // A failure is reported when the replies are collected, possibly in a later slice.
      if (result.kind === "deferred") result.reply.catch(() => {});
      else {
        spareBytes -= sizeOfReply(result);
        if (spareBytes < 0) result = REPLY_DROPPED;
        connection.noteRefusal(result, command.name);
      }
      results.push(result);
      yield;
    }
    if (results.every((result) => result.kind !== "deferred")) return array(results);
    return { kind: "deferred", reply: collect(results) };
  }

  *#isUnchanged(): Steps<boolean> {
    for (const id of this.#watch.states.keys()) {
      // A connection that has closed meanwhile no longer hears of writes to its watched keys.
      if (this.#hasEnded) return false;
      if (this.#hasChanged(id)) return false;
      yield;
    }
    for (const [id, state] of this.#expected) {
      if (sharedStateOf(this.#connection.keyspace.key(id)) !== state) return false;
      yield;
    }
    return true;
  }

  /** Accounts for more keys and bytes, or returns the error for the bound that they exceed. */
  #admit(ids: readonly KeyId[], bytes: number): Reply | undefined {
    const { transactionMax, clientsBytesMax } = this.#connection.listener.settings;
    const added = new Set(ids.filter((id) => !this.#ids.has(id)));
    if (this.queued.length >= transactionMax)
      return tooLarge("commands", "transactionMax", transactionMax);
    if (this.#ids.size + added.size > transactionMax)
      return tooLarge("keys", "transactionMax", transactionMax);
    if (this.heldBytes + bytes > clientsBytesMax) {
      return tooLarge("bytes", "clientsBytesMax", clientsBytesMax);
    }
    for (const id of added) this.#ids.add(id);
    this.heldBytes += bytes;
    return undefined;
  }
}

async function collect(results: readonly (Reply | Deferred)[]): Promise<Reply> {
  const replies: Reply[] = [];
  for (const result of results) {
    replies.push(result.kind === "deferred" ? await result.reply : result);
  }
  return array(replies);
}

function sizeOfAll(items: readonly (Buffer | string)[]): number {
  return items.reduce((sum, item) => sum + item.length + ITEM_BYTES, 0);
}

function sizeOfReply(reply: Reply): number {
  if ("items" in reply) return reply.items.reduce((sum, item) => sum + sizeOfReply(item), 0);
  if ("text" in reply) return ITEM_BYTES + reply.text.length;
  return ITEM_BYTES + (reply.kind === "bulk" ? reply.value.length : 0);
}

function tooLarge(what: string, bound: string, value: number): Reply {
  return refusal(
    `ERR the transaction has more ${what} than \`redis.${bound}\` of ${value}; ` +
      "split it, or raise the bound",
  );
}
