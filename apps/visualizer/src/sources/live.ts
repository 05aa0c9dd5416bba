/**
 * A live cluster, followed from any of its nodes: each tells where the admins of the others are, and
 * the page reads the event stream of each.
 *
 *   page ──events──▶ a     a says: b and c are members, and there are their admins
 *        ──events──▶ b, c  what b holds, only b knows; so a cut shows both of its sides
 *
 * Where it reaches only one, as through a tunnel, that node asks the others: for the verdict, for
 * a search, and for the hashes of their copies.
 *
 * All times are the page's, when it hears: the nodes' own clocks may differ.
 */
import type { EventBody, Millis } from "@session-mesh/core";
import type { DemoProgress } from "../model/demo-progress.js";
import { DeployLog } from "../model/deploy-log.js";
import type { Fact, StreamEvent } from "../model/fact.js";
import { cutsText, healthOf, type NodeStatus, type Verdict } from "../model/health.js";
import { Incidents } from "../model/incidents.js";
import type { Mark } from "../model/view-model.js";
import { Comparisons } from "./comparisons.js";
import { ask, type Access, readEvents } from "./event-stream.js";
import { adminAt, type LiveAddress } from "./live-address.js";
import { copiesIn, type Found, lookUp, type Query } from "./lookup.js";
import { observedAt } from "./observed-node.js";
import { PushedBytes } from "./pushed-bytes.js";
import type { Batch, CopyLook, Action, Source } from "./source.js";
import { Verdicts } from "./verdicts.js";
import { WatchedNode } from "./watched-node.js";

const ACTIONS: readonly Action["do"][] = [
  ...(["cut", "mend", "part", "heal", "add"] as const),
  ...(["kill", "start", "pause", "resume", "deploy"] as const),
];

/** A background page gets no frames. Waiting facts are flushed when there are this many. */
const WAITING_MAX = 20_000;

/** How long to collect new links before fetching the member list. */
const MEMBERS_DELAY_MS: Millis = 100;

const MARKS_MAX = 400;
const REFRESH_MS: Millis = 1_000;
const RETRY_MS: Millis = 1_000;

/** Schedules a callback, like `requestAnimationFrame`. */
type NextFrame = (draw: () => void) => void;

/** Follows the cluster at `address`, and emits one batch for each frame. */
export function live(address: LiveAddress, nextFrame: NextFrame): Source {
  return new Live(address, nextFrame);
}

class Live implements Source {
  readonly kind = "live";
  readonly #address: LiveAddress;
  readonly #nextFrame: NextFrame;
  readonly #nodes = new Map<string, WatchedNode>();
  readonly #pushed = new PushedBytes();
  readonly #end = new AbortController();
  readonly #access: Access;
  #receive: (batch: Batch) => void = () => undefined;
  readonly #incidents = new Incidents();
  readonly #verdicts = new Verdicts();
  readonly #comparisons = new Comparisons();
  readonly #deploys = new DeployLog();
  /** The nodes that the demo's supervisor has told to stop, until they have exited. */
  readonly #stopping = new Set<string>();
  /** The nodes that the demo's supervisor has paused. They cannot answer, and cannot change. */
  readonly #paused = new Set<string>();
  /** The admin servers that have not answered yet, and the members that are said to have them. */
  readonly #expected = new Map<string, string>();
  /** The nodes that are reported as not answering, until they answer. */
  readonly #unread = new Set<string>();
  /** The addresses in the page's own address at which a node has answered. */
  readonly #answered = new Set<string>();
  #health = healthOf([], 0);
  #demo: DemoProgress | undefined;
  #marks: readonly Mark[] = [];
  #timer: ReturnType<typeof setInterval> | undefined;
  #waiting: Fact[] = [];
  #isAskingMembers = false;
  #isOpening = true;

  constructor(address: LiveAddress, nextFrame: NextFrame) {
    this.#address = address;
    this.#nextFrame = nextFrame;
    this.#access = { token: address.token, signal: this.#end.signal };
  }

  /** The demo refuses actions while it plays its storyline. */
  get actions(): ReadonlySet<Action["do"]> {
    const isFree = !this.#demo || this.#demo.end?.staysUp;
    return new Set(this.#address.supervisor && isFree ? ACTIONS : []);
  }

  start(receive: (batch: Batch) => void): void {
    this.#receive = receive;
    for (const admin of this.#address.admins) this.#follow(admin);
    if (this.#address.supervisor) void this.#followSupervisor(this.#address.supervisor);
    this.#timer = setInterval(() => this.#refresh(), REFRESH_MS);
    this.#next();
  }

  act(action: Action): void {
    const { supervisor } = this.#address;
    if (!supervisor) return;
    const access = { token: supervisor.key, signal: this.#end.signal };
    const body = JSON.stringify(action);
    ask(new URL("actions", supervisor.url), access, { method: "POST", body }).catch(
      (error: unknown) => this.#mark({ atMs: Date.now(), kind: "fault", text: textOf(error) }),
    );
  }

  setPace(): void {
    // A live source always runs in real time.
  }

  async look(session: string): Promise<readonly CopyLook[]> {
    const reached = [...this.#nodes.values()].filter(({ status }) => status !== undefined);
    return Promise.all(reached.map((node) => this.#lookAt(node, session)));
  }

  async search(query: Query): Promise<Found> {
    const reached = this.#address.via ? [] : [...this.#nodes.values()];
    const admins = reached.flatMap(({ admin, status }) => (status ? admin : []));
    const found = await lookUp(admins, query, this.#access);
    if ("error" in found) return found;
    // In a large cluster, the page has not heard of a session that has not changed.
    const sessions = copiesIn(found);
    for (const session of sessions) this.#emit(session);
    this.#comparisons.prefer(sessions.map(({ id }) => id));
    await this.#compare();
    return found;
  }

  readonly address = (): undefined => undefined;

  stop(): void {
    clearInterval(this.#timer);
    this.#end.abort();
  }

  #follow(admin: string, member?: string): void {
    if (this.#nodes.has(admin)) return;
    if (member !== undefined) this.#expected.set(admin, member);
    const node = new WatchedNode(admin, {
      emit: (streamEvent) => this.#emit(streamEvent),
      met: (met, status) => this.#met(met, status),
      changed: () => this.#assess(),
      canGiveUp: () => this.#health.members.some(({ status }) => status),
    });
    this.#nodes.set(admin, node);
    void node.follow({ ...this.#access, via: this.#address.via }).then(() => {
      // Keep the second address of a followed process, so that it is not tried again.
      const isDouble = this.#isFollowed(node.writer, node);
      if (!isDouble) this.#nodes.delete(admin);
      this.#expected.delete(admin);
    });
  }

  #met(node: WatchedNode, { writer, members }: NodeStatus): boolean {
    if (this.#address.admins.includes(node.admin)) this.#answered.add(node.admin);
    this.#expected.delete(node.admin);
    if (this.#isFollowed(writer, node)) return false;
    this.#followAll(members);
    void this.#askMembers();
    return true;
  }

  #isFollowed(writer: number | undefined, except: WatchedNode): boolean {
    const others = [...this.#nodes.values()].filter((other) => other !== except);
    return others.some(({ status }) => status !== undefined && status.writer === writer);
  }

  #followAll(members: NodeStatus["members"]): void {
    for (const { node, adminUrl, state } of members) {
      // A member that seems down may run on the other side of a cut.
      const isThere = state !== "left" && state !== "gone";
      if (isThere && this.#address.via) this.#follow(observedAt(node), node);
      else if (isThere && adminUrl !== undefined && URL.canParse(adminUrl)) {
        this.#follow(adminAt(adminUrl), node);
      }
    }
  }

  #emit(streamEvent: StreamEvent): void {
    if (streamEvent.type === "event") this.#look(streamEvent.node, streamEvent.event);
    else this.#note(streamEvent);
    this.#waiting.push({ atMs: Date.now(), ...streamEvent });
    if (this.#waiting.length >= WAITING_MAX) this.#flush();
  }

  #note(streamEvent: StreamEvent): void {
    switch (streamEvent.type) {
      case "node-started":
        this.#unread.delete(streamEvent.node);
        return this.#comparisons.repeat();
      case "node-unread":
        this.#unread.add(streamEvent.node);
        this.#paused.delete(streamEvent.node);
        return this.#comparisons.repeat();
      case "node-paused":
        return void this.#paused.add(streamEvent.node);
      case "node-resumed":
        return void this.#paused.delete(streamEvent.node);
    }
  }

  #look(node: string, event: EventBody): void {
    this.#comparisons.hear(event);
    if (event.type === "link-opened") {
      if (this.#address.via) this.#follow(observedAt(event.peer), event.peer);
      else void this.#askMembers();
    }
    const frame = this.#pushed.frameOf(node, event);
    if (frame) this.#waiting.push({ atMs: Date.now(), ...frame });
  }

  /** A new node may have linked. Its peers know the URL of its admin server. */
  async #askMembers(): Promise<void> {
    if (this.#isAskingMembers) return;
    this.#isAskingMembers = true;
    await new Promise((resolve) => setTimeout(resolve, MEMBERS_DELAY_MS));
    this.#isAskingMembers = false;
    this.#refresh();
  }

  #refresh(): void {
    this.#assess();
    if (this.#address.via) return;
    void this.#askVerdict();
    void this.#compare();
    for (const node of this.#nodes.values()) {
      void node.refresh(this.#access).then(() => {
        this.#followAll(node.status?.members ?? []);
        if (!this.#paused.has(node.status?.node ?? "")) node.dropIfSilent();
      });
    }
  }

  async #askVerdict(): Promise<void> {
    await this.#verdicts.refresh([...this.#nodes.values()], this.#access);
    const verdict = this.#verdict();
    this.#deploys.record(verdict === "none" ? undefined : verdict, Date.now());
  }

  async #compare(): Promise<void> {
    const from = [...this.#nodes.values()].find(({ status }) => status);
    const knowsAll = this.#health.members.every(
      ({ status, state }) => status?.held || state === "left",
    );
    const compared = from && !knowsAll && (await this.#comparisons.next(from, this.#access));
    if (compared) this.#emit(compared);
  }

  #assess(): void {
    for (const node of this.#nodes.values()) {
      if (this.#stopping.has(node.status?.node ?? "")) node.markLeaving();
    }
    // A node behind a cut would be shown as down until its own answer comes.
    this.#isOpening &&= [...this.#nodes.values()].some(({ isAwaited }) => isAwaited);
    if (this.#isOpening) return;
    const before = this.#health;
    this.#health = healthOf(
      [...this.#nodes.values()].map(({ observation }) => observation),
      Date.now(),
      before,
    );
    for (const { name: node, isUnlisted } of this.#health.members) {
      const isNews = isUnlisted && !before.members.some((it) => it.name === node && it.isUnlisted);
      // No node will report it, so it would be drawn as it was last seen.
      if (isNews) this.#emit({ type: "node-ended", node });
    }
    this.#reportUnanswered();
    const verdict = this.#verdict();
    const marks = this.#incidents.update(
      this.#health,
      Date.now(),
      verdict === "none" ? undefined : verdict,
    );
    for (const mark of marks) this.#mark(mark);
    // A supervisor reports the cuts that it makes.
    if (this.#address.supervisor || cutsText(before) === cutsText(this.#health)) return;
    for (const [type, { cuts }] of [
      ["path-mended", before],
      ["path-cut", this.#health],
    ] as const) {
      for (const [from, to] of cuts) {
        this.#emit({ type, from, to });
        this.#emit({ type, from: to, to: from });
      }
    }
  }

  /** A member that the page reads under another address, as through a tunnel, does answer. */
  #reportUnanswered(): void {
    for (const [admin, node] of this.#expected) {
      if (!this.#nodes.get(admin)?.observation.failure) continue;
      this.#expected.delete(admin);
      const isRead = [...this.#nodes.values()].some(({ status }) => status?.node === node);
      if (isRead || this.#unread.has(node) || this.#paused.has(node)) continue;
      this.#emit({ type: "node-unread", node });
    }
  }

  #verdict(): Verdict | "none" | undefined {
    return this.#address.via ? "none" : this.#verdicts.of([...this.#nodes.values()]);
  }

  #mark(mark: Mark): void {
    this.#marks = [...this.#marks, mark].toSorted((a, b) => a.atMs - b.atMs).slice(-MARKS_MAX);
  }

  async #lookAt(node: WatchedNode, session: string): Promise<CopyLook> {
    const name = node.status?.node ?? node.admin;
    if (!node.status?.isRevealing) return { node: name, status: "hidden" };
    try {
      const answer = await ask(new URL(`sessions/${session}`, node.admin), this.#access);
      return { node: name, ...((await answer.json()) as Omit<CopyLook, "node">) };
    } catch {
      return { node: name, status: "unreachable" };
    }
  }

  async #followSupervisor({ url, key }: { url: string; key: string }): Promise<void> {
    const { signal } = this.#end;
    while (!signal.aborted) {
      const emit = ({ data }: { data: unknown }): void => {
        const told = data as StreamEvent | DemoProgress;
        if (told.type === "demo-progress") this.#demo = told;
        else if (told.type === "node-ended") this.#stopping.delete(told.node);
        else if (told.type === "node-draining") {
          this.#stopping.add(told.node);
          this.#assess();
        } else this.#emit(told);
      };
      await readEvents(new URL("trace-events", url), { token: key, signal }, emit).catch(() => {});
      this.#stopping.clear();
      // A demo that was interrupted is at no step.
      if (!this.#demo?.end) this.#demo = undefined;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  #next(): void {
    if (this.#end.signal.aborted) return;
    this.#nextFrame(() => {
      this.#flush();
      this.#next();
    });
  }

  #flush(): void {
    const facts = this.#waiting;
    this.#waiting = [];
    const isLast = this.#demo?.end?.staysUp === false;
    if (!this.#end.signal.aborted)
      this.#receive({
        nowMs: Date.now(),
        facts,
        isLast,
        live: {
          health: this.#health,
          verdict: this.#verdict(),
          unanswered: this.#address.admins.filter((admin) => !this.#answered.has(admin)),
          marks: this.#marks,
          deploys: this.#deploys,
          demo: this.#demo,
        },
      });
    if (isLast) this.stop();
  }
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
