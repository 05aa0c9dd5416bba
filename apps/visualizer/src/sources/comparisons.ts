/** Has one node compare the sessions on the screen with its peers, which may not tell the page. */
import type { EventBody, SessionDescription } from "@session-mesh/core";
import type { Compared } from "../model/fact.js";
import { fingerhashOf } from "../model/view-model.js";
import { type Access, ask } from "./event-stream.js";
import { ANSWER_MS, type WatchedNode } from "./watched-node.js";

/** What a node accepts in one question, and how much of that goes to the urgent sessions. */
const ASKED_MAX = 200;
const URGENT_MAX = 150;

/** Further sessions stay uncompared. */
const SESSIONS_MAX = 20_000;

type Digest = SessionDescription["digest"] | null;

/** The answer of `/copies`. */
interface Answer {
  readonly node: string;
  readonly sessions: readonly string[];
  readonly digests: readonly Digest[];
  readonly peers: readonly {
    readonly node: string;
    readonly copies?: readonly { readonly digest: Digest; readonly isEqual: boolean }[];
  }[];
}

/** Sessions that have changed or differ come first. The others take turns. */
export class Comparisons {
  /** In the order of their turns, with the last result. The page keeps facts, so none is repeated. */
  readonly #all = new Map<string, string>();
  /** Counts the changes in who answers, after which each result is news again. */
  #epoch = 0;
  #answering = "";
  #urgent = new Set<string>();
  #isAsking = false;

  hear(event: EventBody): void {
    if (!("digest" in event) && event.type !== "session-destroyed") return;
    if (this.#all.size >= SESSIONS_MAX && !this.#all.has(event.session)) return;
    this.#all.set(event.session, "");
    this.#urgent.add(event.session);
  }

  /** Puts the sessions of a search before all others. */
  prefer(ids: readonly string[]): void {
    for (const id of ids) this.#all.delete(id);
    this.#urgent = new Set([...ids, ...this.#urgent]);
  }

  /** Makes each result news again, after the page has dropped the copies of a node. */
  repeat(): void {
    this.#epoch += 1;
  }

  /** Undefined if it does not ask. If the node does not answer, no peer has. */
  async next(from: WatchedNode, { token, signal }: Access): Promise<Compared | undefined> {
    const { status } = from;
    if (!status || this.#isAsking) return undefined;
    this.#isAsking = true;
    try {
      const url = new URL(`copies?sessions=${this.#due().join()}`, from.admin);
      const access = { token, signal: AbortSignal.any([signal, AbortSignal.timeout(ANSWER_MS)]) };
      return this.#take((await (await ask(url, access)).json()) as Answer);
    } catch {
      return this.#take({ node: status.node, sessions: [], digests: [], peers: [] });
    } finally {
      this.#isAsking = false;
    }
  }

  #due(): string[] {
    const due = new Set([...this.#urgent].slice(0, URGENT_MAX));
    for (const id of this.#all.keys()) if (due.add(id).size === ASKED_MAX) break;
    for (const id of due) this.#urgent.delete(id);
    return [...due];
  }

  #take({ node, sessions: ids, digests, peers: all }: Answer): Compared {
    const peers = all.filter(({ copies }) => copies);
    const names = peers.map((peer) => peer.node);
    if (this.#answering !== names.join()) this.#epoch += 1;
    this.#answering = names.join();
    const sessions = ids.map((id, index) => ({
      id,
      own: copyOf(digests[index]),
      theirs: peers.map(({ copies }) => copyOf(copies?.[index]?.digest)),
      unequal: peers.flatMap((peer) => (peer.copies?.[index]?.isEqual ? [] : peer.node)),
    }));
    const news = sessions.filter((session) => this.#note(session));
    return { type: "copies-compared", node, peers: names, sessions: news };
  }

  /** Moves a session to the end of the line. Returns whether its result is new. */
  #note({ id, own, theirs, unequal }: Compared["sessions"][number]): boolean {
    const result = [this.#epoch, own, ...theirs, ...unequal].join();
    const isNew = this.#all.get(id) !== result;
    this.#all.delete(id);
    if ([own, ...theirs].some((copy) => copy !== "destroyed")) this.#all.set(id, result);
    if (unequal.length > 0) this.#urgent.add(id);
    return isNew;
  }
}

/** A missing session and a tombstone look the same to a reader. */
function copyOf(digest: Digest | undefined): string {
  return digest ? fingerhashOf(digest) : "destroyed";
}
