/**
 * A client of the Redis port: bytes become commands, and replies leave in their order.
 *
 * A connection stops reading while its client does not read its replies, or while too many of them
 * wait.
 */
import type { Socket } from "node:net";
import {
  addressOf,
  clientOn,
  type ListenerCounts,
  type SocketListener,
} from "../listener/listener.js";
import type { Keyspace } from "../../keyspace/keyspace.js";
import { isLoopbackHost } from "../../runtime/loopback.js";
import type { Interpreter } from "../lua/interpreter.js";
import type { ScriptCache } from "../lua/script-cache.js";
import { nextIteration, sliceEndMs } from "../../runtime/slices.js";
import { CommandDecoder, ProtocolError, UNAUTHENTICATED } from "./command-decoder.js";
import {
  type Command,
  type CommandTable,
  frameLimitsOf,
  refusalOf,
  refusalOfName,
} from "./command.js";
import type { Call, Caller } from "./forwarding.js";
import type { RedisSettings } from "./redis-settings.js";
import type { ReplyCache } from "./reply-cache.js";
import type { ReplyEncoder } from "./reply-encoder.js";
import { ReplyQueue } from "./reply-queue.js";
import { error, type Outcome, type Protocol, refusal, type Reply } from "../reply.js";
import { type Route, routeOf, runRouted } from "./routing.js";
import type { Transaction } from "./transaction.js";

/** How much is encoded before it is written to the socket. */
const FLUSH_BYTES = 256 * 1024;

/** How much is read from a client while one of its commands waits for the peers. */
const READ_AHEAD_BYTES_MAX = 256 * 1024;

/** The most that one read of a socket returns. */
const READ_BYTES = 64 * 1024;

const NOT_AUTHENTICATED = error("NOAUTH Authentication required.");
const BROKEN = error("ERR internal error, see the log of session-mesh");
const NO_ROOM = refusal(
  "ERR too little memory for this many arguments beside those of other commands; " +
    "send fewer at a time, or give the sidecar more memory",
);

/** How many pipelined commands have their keys fetched while one waits for the peers. */
const PREFETCHED_MAX = 64;

/** What a connection and its commands use of `RedisServer`, which imports this module. */
export interface RedisListener extends SocketListener<Connection, RedisSettings> {
  readonly table: CommandTable<Connection>;
  readonly node: string;
  readonly startedAt: number;
  readonly encoder: ReplyEncoder;
  readonly replyCache: ReplyCache;
  readonly scripts: ScriptCache;
  readonly interpreter: Interpreter;
  hasRoomFor(argumentCount: number): boolean;
  callOf(caller: Caller, args: readonly Buffer[]): Call | Reply;
  noteNotExclusive(what: string, caller: Caller): void;
  noteRefusal(reply: Reply, commandName: string, client: string): void;
  recentCounts(): ListenerCounts;
  forgetCounts(): void;
}

/** One connection; it lives until its socket closes. */
export class Connection {
  db = 0;
  name = "";
  protocol: Protocol = 2;
  user = "";
  libraryName = "";
  libraryVersion = "";
  isNoEvict = false;
  isNoTouch = false;
  lastCommandName = "NULL";
  lastCommandAt: number;
  keyUsedAtMs: number = -Infinity;
  /** Exists from WATCH or MULTI on. */
  transaction: Transaction | undefined;
  readonly keyspace: Keyspace;
  readonly connectedAt: number;
  /** Since when a command is incomplete, in `performance.now()`; undefined when none is. */
  unfinishedSince: number | undefined;
  /** The value of `unfinishedSince` at the sweep that first found it late. */
  lateSince: number | undefined;
  readonly #socket: Socket;
  readonly #decoder: CommandDecoder;
  readonly #replies: ReplyQueue;
  #isAuthenticated = false;
  /** A command has not taken effect yet, so the next one must wait. */
  #isBlocked = false;
  /** The arguments of that command. For EXEC, they include those of its transaction. */
  #runningArgumentCount = 0;
  #isClosing = false;
  #hasEnded = false;
  #isResumeDue = false;
  /** A command of the current iteration has used a key. The clock is read once for a whole pipeline. */
  #hasUsedKey = false;
  #isTomcat = false;
  /** How many of the next commands have had their keys prefetched. */
  #prefetchedCount = 0;

  constructor(
    readonly clientId: number,
    socket: Socket,
    readonly listener: RedisListener,
  ) {
    this.#socket = socket;
    this.keyspace = listener.keyspace;
    this.#decoder = new CommandDecoder(UNAUTHENTICATED, (count) => listener.hasRoomFor(count));
    this.#replies = this.#createReplies();
    this.connectedAt = Date.now();
    this.lastCommandAt = this.connectedAt;
    this.isAuthenticated = listener.settings.password === undefined;
    if (!this.isHandshakeDone) this.unfinishedSince = performance.now();
    socket.on("data", (chunk: Buffer) => this.#onData(chunk));
    socket.on("drain", () => this.#resume());
    socket.on("end", () => this.end());
    socket.on("close", () => this.transaction?.end());
  }

  /** Computed on demand, because it takes a system call. */
  get remote(): string {
    return addressOf(this.#socket.remoteAddress, this.#socket.remotePort);
  }

  get local(): string {
    return addressOf(this.#socket.localAddress, this.#socket.localPort);
  }

  get isAuthenticated(): boolean {
    return this.#isAuthenticated;
  }

  set isAuthenticated(value: boolean) {
    this.#isAuthenticated = value;
    this.#decoder.limits = value ? frameLimitsOf(this.listener.settings) : UNAUTHENTICATED;
  }

  /**
   * A client that needs no password may stay silent, since pools connect long before their first
   * command.
   */
  get isHandshakeDone(): boolean {
    return this.#isAuthenticated;
  }

  get receivedBytes(): number {
    return this.#decoder.heldBytes + this.#decoder.argumentBytes;
  }

  get backlogBytes(): number {
    return this.#socket.writableLength + this.#replies.heldBytes;
  }

  /** Bytes in and out together. */
  get heldBytes(): number {
    return this.receivedBytes + this.backlogBytes + (this.transaction?.heldBytes ?? 0);
  }

  /** The arguments of its commands that are being received, are queued or are running. */
  get heldArgumentCount(): number {
    const queuedCount = this.transaction?.argumentCount ?? 0;
    return this.#decoder.expectedCount + Math.max(queuedCount, this.#runningArgumentCount);
  }

  /**
   * Whether the client is at `port` of this machine with no proxy in between. Linux then delivers what
   * is written during the system call.
   */
  isDirectFrom(port: number): boolean {
    const { remoteAddress = "", remotePort } = this.#socket;
    const isLocal = process.platform === "linux" && isLoopbackHost(remoteAddress);
    return isLocal && remotePort === port && !this.#hasEnded;
  }

  /** Writes a status line at once, outside the order of replies. */
  push(text: string): void {
    if (this.#socket.writable) this.#socket.write(`+${text}\r\n`);
  }

  /** How a log line names this client. */
  get description(): string {
    return [clientOn(this.#socket), this.name, this.libraryName].filter(Boolean).join(" ");
  }

  noteRefusal(reply: Reply, commandName: string): void {
    if (reply.kind !== "error" || !this.#isAuthenticated) return;
    this.listener.noteRefusal(reply, commandName, this.description);
  }

  closeAfterReply(): void {
    this.#isClosing = true;
  }

  /** Closes at once; replies that wait are lost. */
  destroy(): void {
    this.#isClosing = true;
    this.#socket.destroy();
  }

  /** Closes once all received commands are answered. */
  end(): void {
    this.#hasEnded = true;
    this.keyspace.sessions.leases.unwatch(this.clientId);
    this.#endWhenAnswered();
  }

  #onData(chunk: Buffer): void {
    this.#decoder.push(chunk);
    const readingLinks = !this.#isBlocked && this.keyspace.mesh.records.readLinksAfterPause();
    if (readingLinks) this.#blockUntil(readingLinks);
    if (this.#isBlocked && this.receivedBytes > READ_AHEAD_BYTES_MAX) this.#socket.pause();
    this.#run();
    // Node would go on to read 2 MB in this iteration, which can be 200,000 arguments.
    if (chunk.length >= READ_BYTES) this.#letOthersGo();
  }

  /** Starts every command that is complete and may start, and sends what is ready. */
  #run(): void {
    let started = 0;
    const endMs = sliceEndMs();
    while (!this.#isBlocked && !this.#isClosing && this.#hasSpace()) {
      const frame = this.#decoder.peek(this.listener.table.cacheable);
      if (frame === undefined || !this.#answerFromCache(frame)) {
        const args = this.#decoder.next();
        if (args === undefined) break;
        if (args instanceof ProtocolError) {
          this.#fail(args);
          break;
        }
        this.#start(args, frame);
        if (this.#decoder.heldBytes > 0 && performance.now() >= endMs) this.#letOthersGo();
      }
      started++;
    }
    this.#flush();
    if (started > 0) this.lastCommandAt = Date.now();
    if (this.#hasUsedKey) this.keyUsedAtMs = performance.now();
    this.#hasUsedKey = false;
    this.#noteUnfinished(started > 0);
    if (this.#hasEnded) this.#endWhenAnswered();
  }

  /** Continues a long pipeline in a later iteration. */
  #letOthersGo(): void {
    if (!this.#isBlocked) this.#blockUntil(nextIteration());
  }

  #blockUntil(done: Promise<unknown>): void {
    this.#isBlocked = true;
    void done.then(() => this.#unblock());
  }

  #unblock(): void {
    this.#isBlocked = false;
    this.#runningArgumentCount = 0;
    this.#resume();
  }

  #hasSpace(): boolean {
    const { replyBacklogBytesMax, repliesWaitingMax } = this.listener.settings;
    if (this.listener.encoder.pendingBytes > FLUSH_BYTES) this.#flush();
    const hasSpace =
      this.#socket.writableLength <= replyBacklogBytesMax &&
      this.#replies.heldBytes <= replyBacklogBytesMax &&
      this.#replies.length < repliesWaitingMax;
    if (!hasSpace) this.#socket.pause();
    return hasSpace;
  }

  #answerFromCache(frame: string): boolean {
    if (!this.#isAuthenticated || this.#replies.length > 0 || this.transaction?.isOpen)
      return false;
    const cached = this.listener.replyCache.find(frame, this);
    if (!cached) return false;
    this.#decoder.skip();
    this.listener.counts.commandCount++;
    this.lastCommandName = cached.commandName;
    this.#noteUse(cached.commandName, true);
    this.listener.encoder.repeat(cached.text);
    return true;
  }

  #start(args: readonly Buffer[], frame: string | undefined): void {
    const { counts, table } = this.listener;
    counts.commandCount++;
    if (this.#prefetchedCount > 0) this.#prefetchedCount--;
    const found = table.lookUp(args);
    if ("kind" in found) {
      if (isBrowser(args[0])) return this.#refuse();
      return this.#reject(args, found);
    }
    this.lastCommandName = found.name;
    const refused =
      this.#isAuthenticated || found.flags.includes("no_auth")
        ? refusalOf(
            found,
            { args, argumentCount: this.#decoder.argumentCount },
            this.listener.settings,
          )
        : NOT_AUTHENTICATED;
    if (refused) return this.#reject(args, refused);
    if (args.length < this.#decoder.argumentCount) return this.#reject(args, NO_ROOM);
    this.#noteUse(found.name, found.firstKey > 0 || found.name.startsWith("eval"));
    const queued = this.transaction?.queue({
      command: found,
      args,
      run: this.#call.bind(this, found),
    });
    if (queued) this.#replies.add(queued, this.protocol);
    else {
      const argumentCount = args.length + (this.transaction?.argumentCount ?? 0);
      const route = routeOf(this, found, args);
      const outcome = this.#call(found, args, route);
      this.#isBlocked = this.#replies.take(outcome, this.protocol, found.name);
      if (this.#isBlocked) {
        this.#runningArgumentCount = argumentCount;
        this.#prefetch();
      } else if (frame !== undefined && found.isCacheable && !route) {
        this.listener.replyCache.keep(frame, this, { commandName: found.name, outcome });
      }
    }
  }

  /**
   * A stop does not wait for Tomcat, which waits for the next sidecar itself. It reaches its keys
   * with MESH.* and HGET.
   */
  #noteUse(commandName: string, hasKeys: boolean): void {
    if (commandName.startsWith("mesh.")) {
      if (!this.#isTomcat) this.keyUsedAtMs = -Infinity;
      this.#isTomcat = true;
    } else if (hasKeys && !(this.#isTomcat && commandName === "hget")) this.#hasUsedKey = true;
  }

  /** A refused command fails the open transaction, and a refused EXEC ends it. */
  #reject(args: readonly Buffer[], refused: Reply): void {
    const isExec = args[0]?.toString("latin1", 0, 5).toLowerCase() === "exec";
    if (isExec && refused.kind === "error") {
      this.transaction?.end();
      const reason = refused.text.replace(/^ERR /, "");
      const reply = error(`EXECABORT Transaction discarded because of: ${reason}`);
      return this.#replies.add(reply, this.protocol);
    }
    this.transaction?.abort();
    this.#replies.add(refused, this.protocol);
  }

  /** Lets a pipeline of misses cost one exchange with the peers instead of one each. */
  #prefetch(): void {
    if (this.#prefetchedCount > 0) return;
    const upcoming = this.#decoder.upcoming(PREFETCHED_MAX);
    this.#prefetchedCount = upcoming.length;
    for (const { name, firstArgument } of upcoming) {
      const isKey = this.listener.table.find(name)?.firstKey === 1 && !refusalOfName(firstArgument);
      if (isKey) this.keyspace.prefetch(this.db, firstArgument);
    }
  }

  #call(found: Command<Connection>, args: readonly Buffer[], route?: Route): Outcome {
    // Commands other than MESH.* wait for reserved keys within the keyspace.
    const isOfSession = found.firstKey === 1 && found.name.startsWith("mesh.");
    const released = isOfSession && this.keyspace.released(this, args[1] as Buffer);
    if (released) return released.then(() => this.#call(found, args));
    try {
      if (!route) return found.run(args, this);
      const run = (given: readonly Buffer[]): Outcome => found.run(given, this);
      return runRouted(this, { command: found, args, run }, route);
    } catch (failure) {
      return this.#broken(failure, found.name);
    }
  }

  #createReplies(): ReplyQueue {
    return new ReplyQueue({
      encoder: this.listener.encoder,
      onReady: () => this.#resumeSoon(),
      onEffect: () => this.#unblock(),
      onError: (reply, commandName) => {
        this.listener.counts.errorReplyCount++;
        this.noteRefusal(reply, commandName || this.lastCommandName);
      },
      onFailure: (failure, commandName) => this.#broken(failure, commandName),
    });
  }

  /** Acknowledgements arrive in batches, so their replies share one write. */
  #resumeSoon(): void {
    if (this.#isResumeDue) return;
    this.#isResumeDue = true;
    process.nextTick(() => {
      this.#isResumeDue = false;
      this.#resume();
    });
  }

  #broken(failure: unknown, commandName: string): Reply {
    this.listener.onFailure(failure, commandName);
    return BROKEN;
  }

  #refuse(): void {
    this.listener.counts.closedByBound.frame++;
    this.destroy();
  }

  #fail(failed: ProtocolError): void {
    this.listener.counts.closedByBound.frame++;
    const text = `ERR ${failed.text}`;
    if (this.#isAuthenticated && /invalid (multi)?bulk length/.test(text)) {
      const reason = `${text}; see \`redis.bulkBytesMax\` and \`redis.argumentsMax\``;
      this.listener.refused.note({ name: "", client: clientOn(this.#socket), reason });
    }
    this.#replies.add(error(text), this.protocol);
    this.#isClosing = true;
  }

  #resume(): void {
    if (this.#socket.destroyed) return;
    this.#replies.sendReady();
    if (this.#socket.isPaused() && !this.#isBlocked) this.#socket.resume();
    this.#run();
  }

  #flush(): void {
    const socket = this.#socket;
    this.listener.encoder.sendTo(socket);
    if (this.#isClosing && this.#replies.length === 0) socket.destroySoon();
  }

  /** A command that is incomplete because we do not read is not the client's fault. */
  #noteUnfinished(hasStarted: boolean): void {
    const isOurs = this.#isBlocked || this.#isClosing || this.#socket.isPaused();
    if (isOurs || (!this.#decoder.isUnfinished && this.isHandshakeDone))
      this.unfinishedSince = undefined;
    else if (this.isHandshakeDone && (hasStarted || this.unfinishedSince === undefined)) {
      this.unfinishedSince = performance.now();
    }
  }

  #endWhenAnswered(): void {
    if (this.#isBlocked || this.#replies.length > 0 || this.#socket.isPaused()) return;
    // Once both directions are empty, no shutdown has to precede the close.
    if (this.#socket.readableEnded && this.#socket.writableLength === 0) this.#socket.destroy();
    else this.#socket.destroySoon();
  }
}

/** A web page can post a form to this port, whose lines would run as commands. */
function isBrowser(commandName: Buffer | undefined): boolean {
  return commandName !== undefined && /^(post|host:)$/i.test(commandName.toString("latin1", 0, 6));
}
