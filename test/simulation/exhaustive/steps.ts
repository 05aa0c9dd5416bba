/** Takes single steps on the real code, caches their results, and checks the law `storage`. */
import { dominates, type Item } from "@session-mesh/core";
import {
  ABSENT,
  contrast,
  type Copy,
  Engine,
  isDestroyed,
  isSame,
  keyOfItem,
  type NodeState,
} from "./engine.js";
import { type Intent, prepare, type Request } from "./requests.js";
import type { Scope } from "./scopes.js";
import { Violation } from "./violation.js";

/** Beyond this many results, the caches are emptied. */
const RESULTS_MAX = 40_000;

/** A delta or a copy on its way to a node. */
interface Sent {
  readonly key: string;
  readonly item?: Item;
}

export interface Merged {
  readonly copy: Copy;
  readonly hasDropped?: boolean;
}

/** An operation of a history, with its delta, and its node's copy after it. */
export interface Committed extends Request, Intent, Required<Sent>, Merged {}

/** Whether a copy has merged an operation. */
export function includes({ revisions }: Copy, { item }: Committed): boolean {
  const commit = item.kind === "delta" ? item.commit : undefined;
  return commit !== undefined && dominates(revisions, [commit.author, commit.rev]);
}

/** The steps that have led to a copy, last first. */
interface Past {
  readonly step: () => unknown;
  readonly before: Past | undefined;
}

export class Steps {
  /** Whether each step is also checked by replaying its node's past, which takes most of the time. */
  replays = false;
  readonly #scope: Scope;
  readonly #engine = new Engine();
  readonly #copies = new Map<string, Copy>();
  readonly #results = new Map<string, unknown>();
  readonly #pasts = new WeakMap<Copy, Past>();

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  merge(copy: Copy, { key, item }: Sent, nowMs: number): Merged {
    if (!item) return { copy };
    return this.#cached(`${copy.key}<${key}`, nowMs, () => {
      const merged = this.#receive(copy, () => this.#engine.merge(item, nowMs));
      if ((isDestroyed(copy) || item.kind === "tombstone") && !isDestroyed(merged.copy))
        throw new Violation("logout", `A tombstone and a session merge to ${merged.copy.text}.`);
      return merged;
    });
  }

  /** The node's copy after all parts of `sent`. */
  mergeParts(copy: Copy, sent: Copy, nowMs: number): Copy {
    return this.#cached(`${copy.key} parts ${sent.key}`, nowMs, () => {
      const early = this.#engine.split(sent);
      const last = early.pop();
      return this.#receive(copy, () => this.#engine.mergeParts(early, last, nowMs)).copy;
    });
  }

  /** The node's possible copies if the parts of `sent` stop before the last. */
  mergeSomeParts(copy: Copy, sent: Copy, nowMs: number): Set<Copy> {
    return this.#cached(`${copy.key} some ${sent.key}`, nowMs, () => {
      const parts = this.#engine.split(sent);
      const copies = new Set<Copy>();
      for (let count = 1; count < parts.length; count++) {
        const step = (): void => this.#engine.mergeParts(parts.slice(0, count), undefined, nowMs);
        copies.add(this.#receive(copy, step).copy);
      }
      copies.delete(copy);
      return copies;
    });
  }

  /** Undefined if the request changes nothing. */
  commit(state: NodeState, request: Request): Committed | undefined {
    const { number, node, name, mode, read, nowMs } = request;
    const { copy, firstSeq, droppedMs } = state;
    const key = [copy.key, firstSeq, droppedMs, number, node, name, mode, read.key, nowMs].join();
    return this.#cached(key, nowMs, () => {
      const engine = this.#engine;
      const run = () => prepare(this.#scope, request, engine.read(), copy);
      engine.load(read);
      const prepared = run();
      if (!prepared) return undefined;
      const write = ({ commit } = prepared): Item | undefined => {
        engine.become(node, state, nowMs);
        return engine.commit(commit, name === "forget");
      };
      engine.load(copy);
      const item = write();
      if (!item) return undefined;
      // A replay reads again, so that the diff also runs on a packed session.
      const after = this.#capture(copy, () => write(mode === "current" ? run() : prepared));
      return { ...request, ...prepared.intent, item, key: keyOfItem(item), copy: after };
    });
  }

  #receive(copy: Copy, step: () => void): Merged {
    this.#engine.load(copy);
    step();
    if (this.#engine.holds(copy)) return { copy };
    return { hasDropped: this.#engine.hasDropped, copy: this.#capture(copy, step) };
  }

  /** The engine's copy, which `step` has just made of `before`. */
  #capture(before: Copy, step: Past["step"]): Copy {
    const observed = this.#engine.observe();
    const copy = this.#engine.store(this.#copies);
    if (!isSame(observed, copy))
      throw new Violation("storage", `Before and after a restart: ${contrast(observed, copy)}.`);
    const past = { step, before: this.#pasts.get(before) };
    if (copy !== ABSENT && !this.#pasts.has(copy)) this.#pasts.set(copy, past);
    if (this.replays) this.#replay(past, copy);
    return copy;
  }

  /** Plays a node's past without a restart: once always open, and once packed after each step. */
  #replay(past: Past, expected: Copy): void {
    const engine = this.#engine;
    const steps: Past["step"][] = [];
    for (let at: Past | undefined = past; at; at = at.before) steps.unshift(at.step);
    for (const form of ["open", "packed"]) {
      engine.load(ABSENT);
      for (const step of steps) {
        step();
        if (form === "open") engine.open();
        else engine.pack();
      }
      const observed = engine.observe();
      if (!isSame(observed, expected))
        throw new Violation(
          "storage",
          `Kept ${form}, and restarted: ${contrast(observed, expected)}.`,
        );
    }
  }

  #cached<T>(name: string, nowMs: number, compute: () => T): T {
    // The time of a merge matters only if sessions expire.
    const key = this.#scope.waitsMax > 0 ? name + nowMs : name;
    const known = this.#results.get(key);
    if (known !== undefined || this.#results.has(key)) return known as T;
    if (this.#results.size >= RESULTS_MAX) {
      this.#results.clear();
      this.#copies.clear();
    }
    const result = compute();
    this.#results.set(key, result);
    return result;
  }
}
