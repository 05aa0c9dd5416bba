/**
 * The memcached server and its connections: requests run in order, and replies leave in that order.
 * A connection stops reading while a request waits for the peers, or while too many replies wait.
 */
import type { Socket } from "node:net";
import { RecentMap } from "session-mesh/internal";
import { cacheSize } from "../../runtime/cache-sizes.js";
import { type OwnerReply, settled } from "../../keyspace/exclusive/exclusive-commands.js";
import {
  clientOn,
  type ListenerOptions,
  type ListenerBounds,
  SocketListener,
} from "../listener/listener.js";
import { keyIdOf, MEMCACHED_DB } from "../../keyspace/key.js";
import { type Deferred, error, OK, type Outcome, type Reply } from "../reply.js";
import { inSlices, nextIteration, sliceEndMs } from "../../runtime/slices.js";
import { binaryRequests, REQUEST_MAGIC } from "./binary.js";
import type { Client } from "../../keyspace/keyspace.js";
import { Input } from "./input.js";
import { Item, msUntil, type Usage } from "./item.js";
import {
  type Answer,
  type FailureEncoder,
  type Request,
  type Requests,
  type Statistics,
  VERSION,
} from "./request.js";
import { textRequests } from "./text.js";

/** How many pipelined requests have their keys fetched while one waits for the peers. */
const PREFETCHED_MAX = 64;

const USAGES_MAX = cacheSize(65_536);
/** The longest delay of a flush, which must fit into a timer. */
const FLUSH_DELAY_DAYS_MAX = 24;

export interface MemcachedSettings extends ListenerBounds {
  readonly valueBytesMax: number;
  readonly replyBacklogBytesMax: number;
  readonly repliesWaitingMax: number;
}

type ItemRequest = Extract<Request, { kind: "item" }>;

function bytesOf(answer: Answer): Buffer {
  return typeof answer === "string" ? Buffer.from(answer, "latin1") : answer;
}

export class MemcachedServer extends SocketListener<MemcachedConnection, MemcachedSettings> {
  readonly usages: RecentMap<string, Usage> = new RecentMap(USAGES_MAX);
  protected readonly fullReply = "ERROR Too many open connections\r\n";
  #delayedFlush: NodeJS.Timeout | undefined;
  #connectionsAtReset = 0;
  #flushCount = 0;

  constructor(options: ListenerOptions<MemcachedSettings>) {
    super(options);
    this.keyspace.exclusive.serve("memcached", (parts) => this.#decide(parts));
  }

  /** Runs a request that another sidecar has passed to this one. */
  async #decide(parts: readonly Buffer[]): Promise<OwnerReply> {
    const input = new Input();
    input.push(Buffer.concat(parts));
    const request = requestsOf(input, Number.POSITIVE_INFINITY).next().value as ItemRequest;
    const client = { clientId: this.keyspace.newForwardedClientId(), db: MEMCACHED_DB };
    let answer: Answer = "";
    try {
      const reply = await settled<Reply>(
        this.runOnItem(client, request, (given) => (answer = given)),
      );
      return reply.kind === "error"
        ? (reply as OwnerReply)
        : { kind: "encoded", bytes: bytesOf(answer) };
    } catch (failure) {
      this.onFailure(failure, "a forwarded memcached command");
      throw failure;
    } finally {
      this.keyspace.left(client.clientId);
    }
  }

  /**
   * Runs a request on its item. The outcome is OK or an error, and the protocol's answer goes to
   * `take`.
   */
  runOnItem(client: Client, request: ItemRequest, take: (answer: Answer) => void): Outcome {
    return this.keyspace.one(client, request.key, (key) => {
      take(request.run(new Item(key, request.key, this)));
      return OK;
    });
  }

  protected connect(clientId: number, socket: Socket): MemcachedConnection {
    return new MemcachedConnection(clientId, socket, this);
  }

  /** Removes all items, now or at `exptime`. It replaces a flush that is still to come. */
  flush(exptime: number): Outcome {
    const delayMs = msUntil(exptime, this.keyspace.nowMs());
    if (delayMs > FLUSH_DELAY_DAYS_MAX * 86_400_000) {
      return error(`delay flush_all by at most ${FLUSH_DELAY_DAYS_MAX} days`);
    }
    this.#flushCount++;
    clearTimeout(this.#delayedFlush);
    if (delayMs <= 0) return this.keyspace.flush(MEMCACHED_DB, OK);
    this.#delayedFlush = setTimeout(() => {
      Promise.resolve()
        .then(() => this.keyspace.flush(MEMCACHED_DB, OK))
        .then((outcome) => (outcome.kind === "deferred" ? outcome.reply : outcome))
        .catch((failure: unknown) => this.onFailure(failure, "flush_all"));
    }, delayMs).unref();
    return OK;
  }

  /** Undefined for an unknown group. */
  async statistics(group: string): Promise<Statistics | undefined> {
    const { clientsMax, valueBytesMax } = this.settings;
    switch (group) {
      case "":
        return [
          ["pid", process.pid],
          ["uptime", Math.floor(process.uptime())],
          ["time", Math.floor(this.keyspace.nowMs() / 1_000)],
          ["version", VERSION],
          ["max_connections", clientsMax],
          ["curr_connections", this.clients.size],
          ["total_connections", this.counts.connectionCount - this.#connectionsAtReset],
          ["cmd_flush", this.#flushCount],
          ["curr_items", await this.#countItems()],
        ];
      case "items": {
        const count = await this.#countItems();
        return count === 0 ? [] : [["items:1:number", count]];
      }
      case "settings":
        return [
          ["maxconns", clientsMax],
          ["tcpport", this.port],
          ["item_size_max", valueBytesMax],
          ["evictions", "off"],
          ["cas_enabled", "yes"],
          ["flush_enabled", "yes"],
        ];
      case "slabs":
        return [["active_slabs", 0]];
      case "detail on":
      case "detail off":
      case "detail dump":
        return [];
      case "reset":
        this.#flushCount = 0;
        this.#connectionsAtReset = this.counts.connectionCount;
        return [];
      default:
        return undefined;
    }
  }

  async #countItems(): Promise<number> {
    return inSlices(this.keyspace.walk(MEMCACHED_DB));
  }
}

/** A reply in the queue. It may leave once the peers have acknowledged its write. */
interface Slot {
  answer: Answer;
  isReady: boolean;
}

/** The first byte of a connection selects its protocol. */
function* requestsOf(input: Input, valueBytesMax: number): Requests {
  const decode = (yield* input.begin()) === REQUEST_MAGIC ? binaryRequests : textRequests;
  yield* decode(input, valueBytesMax);
}

class MemcachedConnection {
  readonly db: number = MEMCACHED_DB;
  unfinishedSince: number | undefined;
  lateSince: number | undefined;
  keyUsedAtMs: number = -Infinity;
  /** There is no handshake: pools connect long before their first command. */
  readonly isHandshakeDone = true;
  readonly #socket: Socket;
  readonly #server: MemcachedServer;
  readonly #input = new Input();
  readonly #requests: Requests;
  readonly #prefetched: Request[] = [];
  readonly #slots: Slot[] = [];
  #slotsBytes = 0;
  #isBlocked = false;
  #isClosing = false;
  #hasEnded = false;
  #isRunDue = false;

  constructor(
    readonly clientId: number,
    socket: Socket,
    server: MemcachedServer,
  ) {
    this.#socket = socket;
    this.#server = server;
    this.#requests = requestsOf(this.#input, server.settings.valueBytesMax);
    socket.on("data", (chunk: Buffer) => {
      if (this.#isClosing) return;
      this.#input.push(chunk);
      const readingLinks = !this.#isBlocked && server.keyspace.mesh.records.readLinksAfterPause();
      if (readingLinks) this.#blockUntil(readingLinks);
      this.#run();
      if (!this.#mayStart && !this.#isClosing) socket.pause();
    });
    socket.on("drain", () => this.#run());
    socket.on("end", () => this.end());
  }

  get heldBytes(): number {
    return this.#input.heldBytes + this.#slotsBytes + this.#socket.writableLength;
  }

  end(): void {
    this.#hasEnded = true;
    this.#run();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  get #mayStart(): boolean {
    const { replyBacklogBytesMax, repliesWaitingMax } = this.#server.settings;
    const { writableLength, writableNeedDrain } = this.#socket;
    return (
      !this.#isBlocked &&
      !this.#isClosing &&
      !(writableNeedDrain && writableLength > replyBacklogBytesMax) &&
      this.#slotsBytes <= replyBacklogBytesMax &&
      this.#slots.length < repliesWaitingMax
    );
  }

  #run(): void {
    const socket = this.#socket;
    if (!socket.writable) return;
    const endMs = sliceEndMs();
    socket.cork();
    for (this.#send(); this.#mayStart; this.#send()) {
      const request = this.#prefetched.shift() ?? this.#requests.next().value;
      if (!request) break;
      this.unfinishedSince = undefined;
      this.#start(request);
      if (!this.#isBlocked && performance.now() >= endMs) this.#blockUntil(nextIteration());
    }
    const needsInput = this.#mayStart;
    socket.uncork();
    if (needsInput) {
      if (this.#input.isUnfinished) this.unfinishedSince ??= performance.now();
      socket.resume();
    }
    const isDone = this.#isClosing || (this.#hasEnded && needsInput && socket.readableLength === 0);
    if (isDone && this.#slots.length === 0) socket.destroySoon();
  }

  #start(request: Request): void {
    const server = this.#server;
    server.counts.commandCount++;
    switch (request.kind) {
      case "item":
        return this.#startOnItem(request);
      case "flush":
        return this.#take(
          Promise.resolve().then(() => server.flush(request.exptime)),
          this.#add(request.answer),
          request.refuse,
        );
      case "stats":
        return this.#blockUntil(
          server.statistics(request.group).then((rows) => this.#add(request.run(rows), true)),
        );
      default:
        if (request.kind === "error") server.counts.errorReplyCount++;
        if (request.refused) this.#noteRefusal(request.refused.name, request.refused.reason);
        if (request.kind === "garbage") server.counts.closedByBound.frame++;
        this.#isClosing = request.kind === "quit" || request.kind === "garbage";
        this.#add(request.answer, true);
    }
  }

  #startOnItem(request: ItemRequest): void {
    this.keyUsedAtMs = performance.now();
    const slot = this.#add("");
    let outcome: Outcome;
    try {
      outcome = this.#runOnItem(request, (answer) => this.#fill(slot, answer));
    } catch (failure) {
      outcome = this.#broken(failure);
    }
    this.#take(outcome, slot, request.refuse);
    if (this.#isBlocked) this.#prefetch();
  }

  #runOnItem(request: ItemRequest, fill: (answer: Answer) => void): Outcome {
    const { exclusive } = this.#server.keyspace;
    const { sent } = request;
    const runHere = (): Outcome => this.#server.runOnItem(this, request, fill);
    if (!sent || !exclusive.mayInvolveOwner(sent.effect)) return runHere();
    const { effect, bytes: parts } = sent;
    const id = keyIdOf(this.db, request.key);
    if (exclusive.mayRelease(id, effect)) return exclusive.syncedWith([id], runHere);
    if (!exclusive.runsAtOwner(id, effect)) return runHere();
    const take = (decided: OwnerReply): Reply => {
      if (decided.kind === "error") return decided;
      fill(decided.bytes);
      return OK;
    };
    return exclusive.run({
      protocol: "memcached",
      id,
      effect,
      runHere,
      parts,
      take,
      isOneWrite: true,
    });
  }

  /** Sends a reply once the keyspace has its result, or replaces it with the refusal. */
  #take(outcome: Outcome, slot: Slot, refuse: FailureEncoder): void {
    const takeLater = (pending: Promise<Reply | Deferred>): Promise<void> =>
      pending
        .catch((failure: unknown) => this.#broken(failure))
        .then((next) => this.#take(next, slot, refuse));
    if (outcome instanceof Promise) return this.#blockUntil(takeLater(outcome));
    if (outcome.kind === "deferred")
      return void takeLater(outcome.reply).then(() => this.#runSoon());
    if (outcome.kind === "error") {
      this.#server.counts.errorReplyCount++;
      if (outcome.refusal) this.#noteRefusal("write", outcome.text);
      this.#fill(slot, refuse(outcome.text));
    }
    slot.isReady = true;
  }

  /** Lets a pipeline of misses cost one exchange with the peers instead of one each. */
  #prefetch(): void {
    if (this.#prefetched.length > 0) return;
    while (this.#prefetched.length < PREFETCHED_MAX) {
      const request = this.#requests.next().value;
      if (!request) return;
      this.#prefetched.push(request);
      if (request.kind === "item") this.#server.keyspace.prefetch(this.db, request.key);
    }
  }

  #blockUntil(done: Promise<unknown>): void {
    this.#isBlocked = true;
    done
      .then(() => {
        this.#isBlocked = false;
        this.#run();
      })
      .catch((failure: unknown) => {
        this.#broken(failure);
        this.destroy();
      });
  }

  /** Acknowledgements arrive in batches, so their replies share one write. */
  #runSoon(): void {
    if (this.#isRunDue) return;
    this.#isRunDue = true;
    process.nextTick(() => {
      this.#isRunDue = false;
      this.#run();
    });
  }

  #add(answer: Answer, isReady = false): Slot {
    const slot = { answer, isReady };
    this.#slots.push(slot);
    this.#slotsBytes += answer.length;
    return slot;
  }

  #fill(slot: Slot, answer: Answer): void {
    this.#slotsBytes += answer.length - slot.answer.length;
    slot.answer = answer;
  }

  #send(): void {
    while (this.#slots[0]?.isReady) {
      const { answer } = this.#slots.shift() as Slot;
      this.#slotsBytes -= answer.length;
      if (answer.length > 0) this.#socket.write(answer, "latin1");
    }
  }

  #noteRefusal(name: string, reason: string | undefined): void {
    this.#server.refused.note({ name, client: `${clientOn(this.#socket)} of memcached`, reason });
  }

  #broken(failure: unknown): Reply {
    this.#server.onFailure(failure, "a memcached command");
    return error("internal error, see the log of session-mesh");
  }
}
