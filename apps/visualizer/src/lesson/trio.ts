/** Three real replicas with one session, and a log of what they send and conclude. */
import {
  assert,
  decodeFrame,
  type JsonObject,
  type JsonValue,
  type MemberState,
  type Message,
  type Millis,
} from "@session-mesh/core";
import { type NodeRun, type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { areEqual, type Copy, entriesIn, type Entry } from "./copy.js";

export const NODES = ["n1", "n2", "n3"] as const;

const NETWORK = { latencyMs: 15, jitterMs: 0 };

/** The longest wait for a condition, in virtual time. A repair takes about ten seconds. */
const WAIT_MS_MAX: Millis = 60_000;

/** A message that a replica has sent. */
export interface Sent {
  readonly atMs: Millis;
  readonly from: string;
  readonly to: string;
  readonly message: Message;
  readonly bytes: number;
  /** It was sent into a cut. */
  readonly isBlocked: boolean;
  /** The entries of the commits that it carries. */
  readonly entries: readonly Entry[];
}

/** A node's new opinion of another. */
export interface Opinion {
  readonly atMs: Millis;
  readonly node: string;
  readonly member: string;
  readonly state: MemberState;
}

/** A push that was taken off the network. It can be delivered any number of times. */
export interface Held {
  readonly from: string;
  readonly to: string;
  readonly entries: readonly Entry[];
  readonly deliver: () => void;
}

interface Commit {
  readonly writerId: number;
  readonly rev: number;
  readonly entries: readonly Entry[];
}

export class Trio {
  /** In order of time. */
  readonly log: (Sent | Opinion)[] = [];
  readonly #scenario: Scenario;
  readonly #commits: Commit[] = [];
  readonly #session: string;

  /**
   * Starts the nodes, and waits until all have a session with these fields. Each example needs its
   * own session: all runs draw the same writer ids, so their checksums would otherwise coincide.
   */
  constructor(session: string, fields: JsonObject) {
    this.#session = session;
    this.#scenario = scenario({ nodes: NODES.length, network: NETWORK });
    const { network, cluster } = this.#scenario;
    network.onSend = (from, to, frame) => {
      const message = decodeFrame(frame);
      assert(message.type !== "decode-error", "a replica sent a malformed frame");
      this.log.push({
        atMs: this.nowMs,
        from: from.machine,
        to: to.machine,
        message,
        bytes: frame.length,
        isBlocked: network.isCut(from, to),
        entries: this.#entriesOf(message),
      });
    };
    cluster.onEvent(({ machine: node }, event) => {
      if (event.type !== "member-changed") return;
      this.log.push({ atMs: this.nowMs, node, member: event.member, state: event.to });
    });
    // Clocks lag by the latency and are rounded down. This makes them show whole seconds.
    this.run(50).set("n3", fields).run(1_000);
  }

  get nowMs(): Millis {
    return this.#scenario.nowMs;
  }

  run(durationMs: Millis): this {
    this.#scenario.run(`${durationMs}ms`);
    return this;
  }

  /** Runs until a condition holds, or gives up. The captions report what is true then. */
  until(isMet: () => boolean): this {
    const untilMs = this.nowMs + WAIT_MS_MAX;
    for (let seen = -1; this.nowMs < untilMs; this.run(5)) {
      // A copy changes only on a message, and each such message is answered.
      if (seen !== this.log.length && isMet()) break;
      seen = this.log.length;
    }
    return this;
  }

  untilEqual(): this {
    return this.until(() => areEqual(this.copies()));
  }

  set(node: string, fields: JsonObject): this {
    return this.change(node, (value) => Object.assign(value, fields));
  }

  /** Commits what a request does to the session's plain data. */
  change(node: string, change: (value: Record<string, JsonValue>) => void): this {
    return this.#commit(node, () => this.#scenario.change(node, this.#session, change));
  }

  count(node: string, field: string, by: number): this {
    return this.#commit(node, () => this.#scenario.increment(node, this.#session, field, by));
  }

  logOut(node: string): this {
    this.#scenario.destroy(node, this.#session);
    return this;
  }

  setClock(node: string, aheadMs: Millis): this {
    this.#scenario.clock(node, `${aheadMs}ms`);
    return this;
  }

  /** Cuts n1 off from the others. */
  cut(): this {
    this.#scenario.partition(NODES.slice(0, 1), NODES.slice(1));
    return this;
  }

  heal(): this {
    this.#scenario.heal();
    return this;
  }

  /** Takes the push of a node's latest changes off the network, on its way to each peer. */
  hold(from: string): Held[] {
    this.run(1);
    const peers = NODES.filter((node) => node !== from);
    return peers.map((to) => {
      const [end] = this.#scenario.network.linksBetween(from, to);
      const [frame, ...more] =
        end?.frames.filter((each) => decodeFrame(each).type === "push") ?? [];
      assert(end !== undefined && frame !== undefined && more.length === 0, "expected one push");
      end.drop();
      const entries = this.#entriesOf(decodeFrame(frame) as Message);
      return { from, to, entries, deliver: () => this.#runOn(to).receive(end.peer.id, frame) };
    });
  }

  /** What a node's clock shows now. */
  clockOf(node: string): Millis {
    return this.#runOn(node).wallMs();
  }

  /** How many changes a node has made. */
  changesOf(node: string): number {
    return this.#runOn(node).replica.seq;
  }

  copies(): Copy[] {
    return NODES.map((node) => this.copyOn(node));
  }

  copyOn(node: string): Copy {
    const { replica } = this.#runOn(node);
    const id = sessionIdOf(this.#session);
    const [look, read] = [replica.look(id), replica.read(id)];
    const checksum = replica.status().fingerprint;
    if (look.status !== "held" || read.status !== "found") {
      const isLoggedOut = read.status === "destroyed";
      return { node, isLoggedOut, value: {}, entries: [], lacks: [], checksum };
    }
    const { value } = read;
    const entries = entriesIn(look.root, value, (writerId) => this.#nameOf(writerId));
    const lacks = this.#commits
      .filter(({ writerId, rev }) => rev > countOf(writerId, read.revisions))
      .flatMap((commit) => commit.entries);
    return { node, isLoggedOut: false, value, entries, lacks, checksum };
  }

  #commit(node: string, commit: () => void): this {
    const before = new Set(this.copyOn(node).entries.map(({ id }) => id));
    commit();
    const { last } = this.#scenario;
    assert(last.status === "committed", `${node} committed nothing: ${last.status}`);
    const entries = this.copyOn(node).entries.filter(({ id }) => !before.has(id));
    this.#commits.push({ writerId: this.#runOn(node).config.writer, rev: last.rev, entries });
    return this;
  }

  #entriesOf(message: Message): Entry[] {
    if (message.type !== "push") return [];
    return message.items.flatMap((item) => {
      if (item.kind !== "delta" || !item.commit) return [];
      const { author, rev } = item.commit;
      const commit = this.#commits.find((each) => each.writerId === author && each.rev === rev);
      return commit?.entries ?? [];
    });
  }

  #nameOf(writerId: number): string {
    return NODES.find((node) => this.#runOn(node).config.writer === writerId) ?? "?";
  }

  #runOn(node: string): NodeRun {
    const run = this.#scenario.cluster.runOn(node);
    assert(run !== undefined, `${node} is down`);
    return run;
  }
}

/** A version vector is flat: writer, count, writer, count. */
function countOf(writerId: number, revisions: readonly number[]): number {
  const at = revisions.findIndex((each, index) => index % 2 === 0 && each === writerId);
  return at < 0 ? 0 : (revisions[at + 1] ?? 0);
}
