/**
 * The network: links that keep their frames in order or close, as TCP does, on paths that may be
 * cut in one direction or both, and slow.
 *
 * What is sent into a cut waits for the heal, as TCP sends again; what is in flight when a link is
 * reset is lost. A machine that loses power does not notify its peers. A link whose sender has more
 * waiting than its transport allows is closed.
 */
import type { Bytes, LinkId, Millis, Prng } from "@session-mesh/core";
import type { CrashOptions, Endpoint } from "./endpoint.js";
import { frameLine } from "../trace/frame-line.js";
import { LinkEnd, type Packet, type Sent } from "./link-end.js";
import { Paths, type PathSpeed, resendingMs } from "./paths.js";
import type { Simulator } from "./simulator.js";

/** The speed and the error rates of the network. */
export interface NetworkOptions extends PathSpeed {
  /** How likely a dial fails for no reason. */
  readonly dialFailureRate: number;
  /** What may wait on one link before its sender cuts it off. @default unbounded */
  readonly sendBufferBytesMax?: Bytes;
}

/** How long a dial into a cut takes to time out. */
const CONNECT_TIMEOUT_MS: Millis = 2_000;

const NOTHING_YET = {
  frames: 0,
  bytes: 0,
  lostFrames: 0,
  /** Arrived after a frame that was sent later, by another sender. */
  overtakenFrames: 0,
  /** Waited at a cut. */
  heldFrames: 0,
  /** Rejected by the receiving transport. */
  brokenFrames: 0,
  /** Links closed because their sender had too much waiting. */
  overfullLinks: 0,
  resets: 0,
  cuts: 0,
  failedDials: 0,
};

/** What has happened to the network so far, for reports and vacuity checks. */
export type NetworkCounts = { -readonly [name in keyof typeof NOTHING_YET]: number };

export class Network {
  readonly counts: NetworkCounts = { ...NOTHING_YET };
  options: NetworkOptions;
  readonly paths: Paths = new Paths();
  /** Sees every frame that is sent; returns what is sent instead, undefined for nothing. */
  tamper: ((frame: Uint8Array) => Uint8Array | undefined) | undefined;
  /** Called for every frame that is sent. */
  onSend: ((from: Endpoint, to: Endpoint, frame: Uint8Array) => void) | undefined;
  /** Called for every frame that arrives, before its receiver gets it. */
  onReceive: ((from: Endpoint, to: Endpoint, frame: Uint8Array) => void) | undefined;
  readonly #simulator: Simulator;
  readonly #random: Prng;
  readonly #listeners = new Map<string, Endpoint>();
  readonly #names = new Map<string, () => readonly string[]>();
  readonly #ends = new Map<LinkId, LinkEnd>();
  /** For each process, the most recently sent frame that it received, and on which link. */
  readonly #latest = new Map<Endpoint, { sentAtMs: Millis; end: LinkEnd }>();
  /** Processes that ended with their machines. */
  readonly #dark = new WeakSet<Endpoint>();
  readonly #cutAtMs = new Map<string, Millis>();
  #links = 0;

  constructor(simulator: Simulator, options: NetworkOptions) {
    this.#simulator = simulator;
    this.#random = simulator.fork();
    this.options = options;
  }

  /** Dialling `name` reaches one of the addresses that it leads to by then. */
  name(name: string, addresses: () => readonly string[]): void {
    this.#names.set(name, addresses);
  }

  listen(address: string, endpoint: Endpoint): void {
    this.#listeners.set(address, endpoint);
    // A restarted machine resets what is left of its old connections.
    for (const end of this.#ends.values()) {
      const isStale = end.peer.owner.machine === endpoint.machine && !end.peer.owner.isAlive;
      if (isStale) this.#enqueue(end.peer, { kind: "close", reason: "reset by a new process" });
    }
  }

  dial(from: Endpoint, address: string): void {
    const latencyMs = this.#latencyMs(this.options);
    const named = this.#names.get(address)?.() ?? [];
    const to = this.#listeners.get(named.length > 0 ? this.#random.pick(named) : address);
    const isFaulty = this.#random.chance(this.options.dialFailureRate);
    const isSilent = to !== undefined && this.#isSilent(from, to);
    if (to?.isAlive === true && !isSilent && !isFaulty) {
      this.#simulator.after(latencyMs, () => this.#open(from, to, address));
      return;
    }
    this.counts.failedDials += 1;
    const isSwallowed = isSilent && !isFaulty;
    const delayMs = isSwallowed ? CONNECT_TIMEOUT_MS : latencyMs * 2;
    const detail = isSwallowed ? "timed out" : "refused";
    const isNobodyThere = !isSwallowed && !isFaulty;
    this.#simulator.after(delayMs, () => from.dialFailed(address, { detail, isNobodyThere }));
  }

  /** Whether nothing answers a dial: no process, no kernel. */
  #isSilent(from: Endpoint, to: Endpoint): boolean {
    const isCut = this.isCut(from, to) || this.isCut(to, from);
    return isCut || this.#dark.has(to) || (to.isAlive && to.isPaused);
  }

  send(link: LinkId, frame: Uint8Array): void {
    const end = this.#ends.get(link);
    if (!end || end.isClosing) return;
    const sent = this.tamper ? this.tamper(frame) : frame;
    if (!sent) return;
    this.counts.frames += 1;
    this.counts.bytes += sent.length;
    this.onSend?.(end.owner, end.peer.owner, sent);
    this.#tellSent(end, sent);
    this.#enqueue(end, { kind: "frame", frame: sent });
    if (end.bufferedBytes <= (this.options.sendBufferBytesMax ?? Infinity)) return;
    this.counts.overfullLinks += 1;
    this.close(link, "the peer does not keep up");
  }

  receivedBytes(link: LinkId): Bytes | undefined {
    return this.#ends.get(link)?.peer.deliveredBytes(this.#simulator.nowMs);
  }

  /** Closes one end; the other learns of it after everything sent before. */
  close(link: LinkId, reason: string): void {
    const end = this.#ends.get(link);
    if (!end || end.isClosing) return;
    end.isClosing = true;
    this.#enqueue(end, { kind: "close", reason: `closed by the peer: ${reason}` });
    this.#simulator.after(this.#random.range(0, 3), () => this.#closed(end, reason));
  }

  /** A process ended. */
  died(endpoint: Endpoint, { silent = false, lossy = false }: CrashOptions = {}): void {
    this.#latest.delete(endpoint);
    if (silent) this.#dark.add(endpoint);
    for (const end of this.endsOf(endpoint)) {
      end.isClosing = true;
      this.#ends.delete(end.id);
      if (silent || lossy) this.counts.lostFrames += end.drop();
      if (!silent) this.#enqueue(end, { kind: "close", reason: "the process ended" });
    }
  }

  /** Breaks the links between two machines: what is in flight is lost. */
  reset(a: string, b: string): number {
    const ends = this.linksBetween(a, b);
    if (ends.length > 0) this.#simulator.tell({ type: "links-reset", a, b });
    for (const end of ends) {
      this.counts.resets += 1;
      for (const each of [end, end.peer]) this.breakOff(each, "connection reset");
    }
    return ends.length;
  }

  /** Breaks a link at one end. Only that end is told, and what it had sent is lost. */
  breakOff(end: LinkEnd, reason: string): void {
    this.counts.lostFrames += end.drop();
    end.isClosing = true;
    this.#simulator.after(this.#latencyMs(this.options), () => this.#closed(end, reason));
  }

  /** Delivers all frames from this end at once, and returns their number. */
  flush(end: LinkEnd): number {
    const frames = end.frameCount;
    for (let sent = end.take(Infinity); sent; sent = end.take(Infinity)) this.#deliver(end, sent);
    return frames;
  }

  /** Holds back all frames from this end until the stall is over. */
  stall(end: LinkEnd, isStalled: boolean): void {
    end.isStalled = isStalled;
    this.#pump(end);
  }

  /** The open ends on one machine of links that lead to another. */
  linksBetween(a: string, b: string): LinkEnd[] {
    return [...this.#ends.values()].filter(
      (end) => end.owner.machine === a && end.peer.owner.machine === b && !end.isClosing,
    );
  }

  /** Cuts the path from one machine to another; what is sent waits. */
  cut(from: string, to: string): void {
    this.counts.cuts += 1;
    if (!this.paths.isCut(from, to)) this.#cutAtMs.set(`${from}>${to}`, this.#simulator.nowMs);
    this.paths.cut(from, to);
    this.#simulator.tell({ type: "path-cut", from, to });
  }

  /** Undoes one cut of a path, or everything that was done to all of them. */
  heal(from?: string, to?: string): void {
    if (from !== undefined && to !== undefined) {
      this.paths.heal(from, to);
      if (!this.paths.isCut(from, to)) this.#simulator.tell({ type: "path-mended", from, to });
    } else {
      this.paths.healAll();
      for (const end of this.#ends.values()) {
        end.damageNext = undefined;
        this.#speedUp(end.peer);
      }
      this.#simulator.tell({ type: "path-mended" });
    }
    for (const end of [...this.#ends.values()]) {
      this.#pump(end);
      this.#pump(end.peer);
    }
  }

  /** For how long the path from one machine to another has been cut; 0 if it is not. */
  cutForMs(from: string, to: string): Millis {
    const cutAtMs = this.paths.isCut(from, to) ? this.#cutAtMs.get(`${from}>${to}`) : undefined;
    return cutAtMs === undefined ? 0 : this.#simulator.nowMs - cutAtMs;
  }

  isCut(from: Endpoint, to: Endpoint): boolean {
    return this.paths.isCut(from.machine, to.machine);
  }

  /** The open ends of a process. */
  endsOf(endpoint: Endpoint): LinkEnd[] {
    return [...this.#ends.values()].filter((end) => end.owner === endpoint);
  }

  #tellSent({ owner, peer }: LinkEnd, frame: Uint8Array): void {
    if (!this.#simulator.recorder) return;
    const [from, to] = [owner.machine, peer.owner.machine];
    const { code, bytes } = { code: frame[1] ?? 0, bytes: frame.length };
    this.#simulator.tell({ type: "frame-sent", from, to, code, bytes });
  }

  #open(from: Endpoint, to: Endpoint, address: string): void {
    if (!from.isAlive || !to.isAlive) {
      if (from.isAlive) from.dialFailed(address, { detail: "refused" });
      return;
    }
    const [near, far] = LinkEnd.pair(from, to, () => (this.#links += 1) as LinkId);
    this.#ends.set(near.id, near);
    this.#ends.set(far.id, far);
    near.dialled = address;
    this.#enqueue(far, { kind: "open", address });
    this.#simulator.after(CONNECT_TIMEOUT_MS, () => {
      if (near.dialled !== undefined) this.close(near.id, "the handshake timed out");
    });
    far.owner.linkOpened(far.id, undefined);
  }

  #enqueue(end: LinkEnd, packet: Packet): void {
    const { nowMs } = this.#simulator;
    const speed = this.paths.speedOf(end.owner.machine, end.peer.owner.machine) ?? this.options;
    const { bytesPerMs, jitterMs } = speed;
    const latencyMs = this.#latencyMs(speed) + resendingMs(speed, this.#random);
    const drawn = { latencyMs, jitterMs, bytesPerMs };
    const arrivesAtMs = end.push(packet, nowMs, drawn);
    this.#simulator.after(arrivesAtMs - nowMs, () => this.#pump(end));
  }

  /** A minute's worth of bytes can be queued behind a slow path when it heals. */
  #speedUp(end: LinkEnd): void {
    const { nowMs } = this.#simulator;
    for (const atMs of end.speedUp(nowMs, this.options)) {
      this.#simulator.after(atMs - nowMs, () => this.#pump(end));
    }
  }

  /** Delivers what is due. */
  #pump(end: LinkEnd): void {
    const { nowMs } = this.#simulator;
    while (end.due(nowMs)) {
      if (end.isStalled || this.isCut(end.owner, end.peer.owner)) {
        this.counts.heldFrames += 1;
        return;
      }
      this.#deliver(end, end.take(nowMs) as Sent);
    }
  }

  #deliver(from: LinkEnd, sent: Sent): void {
    const to = from.peer;
    if (this.#ends.get(to.id) !== to) return;
    const { packet } = sent;
    if (packet.kind === "close") this.#closed(to, packet.reason);
    else if (packet.kind === "broken") {
      this.counts.brokenFrames += 1;
      this.close(to.id, packet.reason);
    } else if (packet.kind === "open") {
      to.dialled = undefined;
      to.owner.linkOpened(to.id, packet.address);
    } else if (to.isClosing) {
      this.counts.lostFrames += 1;
    } else {
      this.#countOvertaken(to, sent);
      const { frame } = packet;
      this.#simulator.trace.frame(this.#simulator.nowMs, frame, () => ({
        where: to.owner.machine,
        what: `◀ ${from.owner.machine} ${frameLine(frame)}`,
      }));
      this.onReceive?.(from.owner, to.owner, frame);
      to.owner.receive(to.id, frame);
    }
  }

  #countOvertaken(end: LinkEnd, sent: Sent): void {
    const { sentAtMs } = sent;
    const latest = this.#latest.get(end.owner);
    if (!latest) this.#latest.set(end.owner, { sentAtMs, end });
    else if (latest.sentAtMs > sentAtMs) this.counts.overtakenFrames += Number(latest.end !== end);
    else {
      latest.sentAtMs = sentAtMs;
      latest.end = end;
    }
  }

  #closed(end: LinkEnd, reason: string): void {
    if (this.#ends.get(end.id) !== end) return;
    end.isClosing = true;
    this.#ends.delete(end.id);
    // A link that closes before it opened is reported as a failed dial.
    if (end.dialled !== undefined) end.owner.dialFailed(end.dialled, { detail: reason });
    else end.owner.linkClosed(end.id, reason);
  }

  #latencyMs({ latencyMs, jitterMs }: PathSpeed): Millis {
    return latencyMs + this.#random.range(0, jitterMs * 100 + 1) / 100;
  }
}
