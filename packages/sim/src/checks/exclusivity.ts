/**
 * Exclusive commands on a few keys, from every node that is ready. Each reads a number and writes the
 * next one, so two that answer with the same number have both won.
 */
import { DECISION_DEADLINE_MS, type Millis, type Prng } from "@session-mesh/core";
import type { Scenario } from "../scenario.js";
import { sessionIdOf } from "../users/session-id.js";
import type { NodeRun } from "../world/node-run.js";

const KEY_COUNT = 6;

/** A script or a reserved key puts this much time between the read and the write. */
const DECISION_MS_MAX: Millis = 12;

/** Deadlines are noticed at the next tick. */
const WAIT_MS_MAX: Millis = DECISION_DEADLINE_MS + 500;

/** How the commands of one race ended. */
export interface RaceResult {
  answeredCount: number;
  /** Their clients got an error. */
  failedCount: number;
  /** The answers that an earlier command had already got. */
  readonly doubleWins: string[];
  /** The machines that decided. */
  readonly owners: Set<string>;
}

export class ExclusiveCommands {
  readonly #mesh: Scenario;
  readonly #random: Prng;
  /** For each process, which keys are in use. A node runs the commands of a key one by one. */
  readonly #hosts = new Map<NodeRun, boolean[]>();
  readonly #won = new Set<string>();
  #result: RaceResult = noResult();
  #openCount = 0;
  #runCount = 0;

  constructor(mesh: Scenario, random: Prng) {
    this.#mesh = mesh;
    this.#random = random;
  }

  /** Sends commands for `durationMs`, and waits for all answers. */
  race(durationMs: Millis): RaceResult {
    const mesh = this.#mesh;
    this.#result = noResult();
    for (const endMs = mesh.nowMs + durationMs; mesh.nowMs < endMs; mesh.run("10ms")) {
      const key = this.#random.range(0, KEY_COUNT);
      for (const run of mesh.cluster.runs()) {
        if (!this.#hosts.has(run)) this.#host(run);
        if (run.isServing && this.#openCount < 4 * KEY_COUNT) this.#request(run, key);
      }
    }
    const endMs = mesh.nowMs + WAIT_MS_MAX;
    while (this.#openCount > 0 && mesh.nowMs < endMs) mesh.run("10ms");
    this.#result.failedCount += this.#openCount;
    this.#openCount = 0;
    return this.#result;
  }

  /** How often a command was run, on all keys together. */
  total(): number {
    return this.#runCount;
  }

  #host(run: NodeRun): void {
    this.#hosts.set(run, []);
    run.onDecide = (id, [key = 0]) => this.#decide(run, id, key);
    run.input((replica) => replica.offerToDecide("offered"));
  }

  #request(run: NodeRun, key: number): void {
    this.#openCount += 1;
    const ticket = run.ticket((outcome) => {
      this.#openCount -= 1;
      if (outcome.kind !== "decision" || outcome.status !== "answered") {
        this.#result.failedCount += 1;
        return;
      }
      const win = `number ${outcome.answer.join(".")} of key ${key}`;
      this.#result.answeredCount += 1;
      if (this.#won.has(win)) this.#result.doubleWins.push(win);
      this.#won.add(win);
    }, WAIT_MS_MAX);
    const session = sessionIdOf(`lock ${key}`);
    run.input((replica) => replica.requestDecision(ticket, session, Uint8Array.of(key)));
  }

  #decide(run: NodeRun, id: number, key: number): void {
    const isBusy = this.#hosts.get(run) as boolean[];
    if (isBusy[key]) return run.later(1, () => this.#decide(run, id, key));
    isBusy[key] = true;
    this.#runCount += 1;
    const draft = this.#mesh.draft(run.machine, `lock ${key}`);
    const next = Number(draft.snapshot.value["number"] ?? 0) + 1;
    run.later(this.#random.range(0, DECISION_MS_MAX), () => {
      this.#mesh.commit(draft, (value) => Object.assign(value, { number: next }));
      isBusy[key] = false;
      this.#result.owners.add(run.machine);
      run.input((replica) => replica.finishDecision(id, Uint8Array.of(next >> 8, next)));
    });
  }
}

function noResult(): RaceResult {
  return { answeredCount: 0, failedCount: 0, doubleWins: [], owners: new Set() };
}
