/**
 * Tries every sequence of operations on one session, up to a depth.
 *
 * A history stands for all states that deliveries can lead to, in any order and with any repetition.
 * They are finite, because equal stored records are one state. The search checks each of them, and
 * tries each next operation on each of them.
 */
import { ABSENT, IDLE_MS, isDestroyed, START_MS } from "./engine.js";
import { MergeLaws } from "./merge-laws.js";
import { type Mode, MODES, type Request } from "./requests.js";
import { ACTIONS, nodeName, parseScope, type Scope, stepName, WAIT } from "./scopes.js";
import { after, emptyState, eventsOn, keyOfState, type State, storyOf } from "./states.js";
import { type Committed, Steps } from "./steps.js";
import type { History } from "./value-laws.js";
import { type Law, Violation } from "./violation.js";

/** After this time, a deletion is old enough to be forgotten under the default limits. */
const FORGET_MS = 14 * 60_000;
/** One wait leaves a session live, and two in a row let it expire. */
const WAIT_MS = 0.6 * IDLE_MS;
/** A defect can make each merge give a new state. */
const STATES_PER_HISTORY_MAX = 200_000;

export interface Job {
  readonly scope: string;
  readonly depth: number;
  /** Only these steps are tried, with all deliveries between them. */
  readonly history?: readonly string[] | undefined;
}

export interface Failure {
  readonly law: Law;
  readonly detail: string;
  readonly story: readonly string[];
  readonly history: readonly string[];
}

export interface Result {
  depth: number;
  histories: number;
  states: number;
  /** The histories in which a law was broken that the scope waives. */
  waived: number;
  /** The histories in which a write was lost in one of the races of `known-losses.ts`. */
  excused: number;
  /** Whether any history had all steps of the job's, or all operations that the scope requires. */
  isReached: boolean;
  failure?: Failure;
}

/** Searches one depth after another, so that a failure has the fewest operations. */
export function search(job: Job, onProgress?: (result: Result) => void): Result {
  const scope = parseScope(job.scope);
  if (typeof scope === "string") throw new Error(scope);
  for (let depth = job.history ? job.depth : 1; ; depth++) {
    const result = new Search(scope, { ...job, depth }, onProgress).run();
    if (result.failure || depth >= job.depth) return result;
  }
}

/** A history, with the names of its operations and waits. */
interface Branch extends History {
  readonly path: readonly string[];
}

class Search {
  readonly #scope: Scope;
  readonly #job: Job;
  readonly #onProgress: ((result: Result) => void) | undefined;
  readonly #steps: Steps;
  readonly #interrupted: Steps;
  readonly #result: Result;
  /** Where the search is, for the report of a failure. */
  #at: { path: readonly string[]; state: State; node?: number; event?: string };

  constructor(scope: Scope, job: Job, onProgress: ((result: Result) => void) | undefined) {
    this.#scope = scope;
    this.#job = job;
    this.#onProgress = onProgress;
    this.#steps = new Steps(scope);
    this.#interrupted = new Steps(scope);
    this.#result = {
      depth: job.depth,
      histories: 0,
      states: 0,
      waived: 0,
      excused: 0,
      isReached: false,
    };
    this.#at = { path: [], state: emptyState(scope.nodeCount) };
  }

  run(): Result {
    try {
      const start = { scope: this.#scope, operations: [], path: [], nowMs: START_MS };
      this.#tryOperation(start, [this.#at.state], 0, "create");
      return this.#result;
    } catch (error) {
      const { law, message } =
        error instanceof Violation ? error : new Violation("throws", `${(error as Error).stack}`);
      const { path, state, node, event } = this.#at;
      const story = [
        ...storyOf(state),
        ...(node === undefined ? [] : [`${nodeName(node)} ${event}`]),
      ];
      return { ...this.#result, failure: { law, detail: message, story, history: path } };
    }
  }

  #explore(branch: Branch, starts: readonly State[]): void {
    const { scope, operations, path, nowMs } = branch;
    const { depth, history } = this.#job;
    this.#setReplays(operations.length - 1);
    let states = this.#deliver(branch, starts);
    this.#check(branch, states);
    if (operations.length > depth) return;
    if (path.length === 0 && !scope.startsUnshared)
      states = states.filter(({ nodes }) => nodes.every(({ copy }) => copy !== ABSENT));

    const isWanted = (step: string): boolean => !history || history[path.length] === step;
    // B and C are alike until B has written.
    const writerCount = history || operations.some(({ node }) => node === 1) ? scope.nodeCount : 2;
    for (let node = 0; node < writerCount; node++) {
      for (const name of scope.operations) {
        const step = stepName(node, name);
        const atMs = nowMs + (name === "forget" ? FORGET_MS : scope.stepMs);
        if (isWanted(step))
          this.#tryOperation({ ...branch, path: [...path, step], nowMs: atMs }, states, node, name);
      }
    }
    if (isWanted(WAIT) && path.filter((step) => step === WAIT).length < scope.waitsMax) {
      const event = "60% of the idle time passes";
      const later = states.map((before) => ({
        nodes: before.nodes,
        event,
        before,
        length: before.length + 1,
      }));
      this.#explore({ ...branch, path: [...path, WAIT], nowMs: nowMs + WAIT_MS }, later);
    }
  }

  /** Replaying the deepest level would take three times as long as the whole search. */
  #setReplays(operationCount: number): void {
    this.#steps.replays = operationCount < this.#job.depth;
  }

  /** An operation has different results in different states, and each result begins a history. */
  #tryOperation(branch: Branch, states: readonly State[], node: number, name: string): void {
    const { scope, operations, path, nowMs } = branch;
    const number = operations.length;
    const description = scope.data.edits[name]?.description ?? ACTIONS[name];
    const results = new Map<string, { operation: Committed; starts: State[] }>();
    this.#setReplays(number);
    for (const state of states) {
      const own = state.nodes[node]!;
      for (const mode of modesOf(branch, state, node, name)) {
        const earlier = mode === "overlap" ? operations.at(-1)!.read : ABSENT;
        const request = {
          number,
          node,
          name,
          mode,
          nowMs,
          read: mode === "current" ? own.copy : earlier,
        };
        const isHopeless = unmetCount(scope, [...operations, request]) > this.#job.depth - number;
        if (isHopeless && !this.#job.history) continue;
        const event = `${description}${MODES[mode]} (change ${number})`;
        this.#at = { path, state, node, event };
        const operation = this.#steps.commit(own, request);
        if (!operation) continue;
        const { item, copy, text } = operation;
        if (mode !== "overlap" && copy.text !== text)
          throw new Violation("own", `The request left ${text}, and the node shows ${copy.text}.`);
        const key = operation.key + request.read.key + copy.key;
        if (!results.has(key)) results.set(key, { operation, starts: [] });
        const seq = item.kind === "delta" && item.commit ? number + 1 : 0;
        results.get(key)!.starts.push(after(state, node, event, operation, seq));
      }
    }
    for (const { operation, starts } of results.values())
      this.#explore({ ...branch, operations: [...operations, operation] }, starts);
  }

  /** All states that deliveries lead to, those with the shortest story first. */
  #deliver(branch: Branch, starts: readonly State[]): State[] {
    const states = new Map<string, State>();
    const byLength: (State[] | undefined)[] = [];
    const add = (state: State) => (byLength[state.length] ??= []).push(state);
    starts.forEach(add);
    for (const candidates of byLength) {
      for (const state of candidates ?? []) {
        const key = keyOfState(state);
        if (states.has(key)) continue;
        if (states.set(key, state).size > STATES_PER_HISTORY_MAX)
          throw new Violation(
            "agreement",
            `Deliveries lead to more than ${STATES_PER_HISTORY_MAX} states.`,
          );
        for (const [node, { copy }] of state.nodes.entries()) {
          for (const [event, happen] of eventsOn(node, state, branch, this.#steps)) {
            this.#at = { path: branch.path, state, node, event };
            const merged = happen();
            if (merged.copy.key !== copy.key) add(after(state, node, event, merged));
          }
        }
      }
    }
    return [...states.values()];
  }

  #check(branch: Branch, states: readonly State[]): void {
    const { scope, operations, path } = branch;
    const laws = new MergeLaws(branch, this.#steps, this.#interrupted);
    for (const state of states) {
      this.#at = { path, state };
      laws.check(state.nodes.map(({ copy }) => copy));
    }
    const result = this.#result;
    const { history } = this.#job;
    result.histories += 1;
    result.states += states.length;
    if (laws.waivedCount > 0) result.waived += 1;
    if (laws.excusedCount > 0) result.excused += 1;
    result.isReached ||= history
      ? path.length === history.length
      : unmetCount(scope, operations) === 0;
    this.#onProgress?.(result);
  }
}

/** How many of the operations that a scope requires are still missing after the creation. */
function unmetCount({ requires }: Scope, [, ...requests]: readonly Request[]): number {
  const isMet = (need: string): boolean =>
    requests.some(
      ({ name, mode, read }) =>
        need === name || need === mode || (need === "new" && read === ABSENT),
    );
  return requires.filter((need) => !isMet(need)).length;
}

/** The ways in which a node can run an operation in a state. */
function modesOf(
  { scope, operations, nowMs }: History,
  { nodes }: State,
  node: number,
  name: string,
): Mode[] {
  const last = operations.at(-1);
  if (!last) return ["new"];
  const { copy } = nodes[node]!;
  if (isDestroyed(copy)) return [];
  if (
    name === "forget" &&
    !scope.forgetsEarly &&
    nodes.some((other) => other.copy.digest !== copy.digest)
  )
    return [];
  const isEdit = name in scope.data.edits;
  if (copy.endMs > nowMs) {
    // A key has no assignments (M14), so such an edit only serves to create it.
    if (scope.isKey && scope.data.edits[name]?.isAssignment) return [];
    const mayOverlap = scope.hasOverlaps && isEdit && last.node === node && last.read !== ABSENT;
    return mayOverlap ? ["current", "overlap"] : ["current"];
  }
  if (!isEdit) return name === "del" && copy !== ABSENT ? ["current"] : [];
  // Only the sidecar's clients create a session under an id that is known to have ended.
  if (!scope.isKey) return ["provisional"];
  if (scope.waitsMax === 0) return ["new"];
  return nodes.some((other) => other.copy.endMs > nowMs) ? ["provisional"] : ["new", "provisional"];
}
