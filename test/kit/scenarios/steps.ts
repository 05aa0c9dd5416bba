/** The words in which the table is written, and what a driver must be able to do. */
import type { JsonValue, JsonObject } from "@session-mesh/core";

export type DriverName = "simulator" | "processes" | "Express" | "Redis";

/** Every session ends after this long without a request. */
export const IDLE_MS = 10 * 60_000;

export interface Row {
  /** Begins with the promises and merge rules that the row holds: `P3, M9: ...`. */
  readonly name: string;
  /** The nodes that run at the start. */
  readonly nodes: readonly string[];
  readonly hasStorage?: boolean;
  readonly steps: readonly (Step | readonly Step[])[];
  /** The drivers that cannot express the row, each with the reason. */
  readonly except?: Partial<Record<Exclude<DriverName, "simulator">, string>>;
}

export interface Step {
  /** The step in words, for the report of a failure. */
  readonly text: string;
  run(driver: Driver): unknown;
  /** What `run` must return. */
  readonly expected?: JsonValue;
}

/** What one request does to its session. Paths are names joined by dots. */
export type Edit =
  | { readonly kind: "set"; readonly values: JsonObject }
  | { readonly kind: "delete"; readonly path: string }
  | { readonly kind: "push"; readonly path: string; readonly item: JsonValue }
  | { readonly kind: "increment"; readonly path: string; readonly by: number };

type Result<Value = void> = Value | Promise<Value>;

/** What users do. Each call returns with the response, and renews the idle time. */
export interface Requests {
  /** The user's session, or `{}` if there is none. */
  read(node: string, user: string): Result<JsonObject>;
  edit(node: string, user: string, edit: Edit): Result;
  /** Returns once the request has read its session. It makes its edit at `finishEdit`. */
  beginEdit(node: string, user: string, edit: Edit): Result;
  finishEdit(): Result;
  /** The user keeps the old id, as someone would who had copied the cookie. */
  logOut(node: string, user: string): Result;
  /** Moves the session's data to a new id, which `successor` gets. */
  regenerate(node: string, user: string, successor: string): Result;
}

/** What happens to the nodes. */
export interface Machines {
  /** Returns as soon as the node takes requests. It has its former storage, if the row has any. */
  start(node: string): Result;
  /** Stops a node as a deploy does. Returns whether it reported that nothing is lost. */
  stop(node: string): Result<boolean>;
  crash(nodes: readonly string[]): Result;
  /** Cuts every node off from every other. */
  partition(): Result;
  /** Ends a partition, if any, and returns when all nodes are linked and hold the same sessions. */
  converge(): Result;
  wait(ms: number): Result;
}

export type Driver = Requests & Machines;

/** The steps of one user, who has one session id. */
export class User {
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  sets(node: string, values: JsonObject): Step {
    return this.#edit(node, `sets ${JSON.stringify(values)}`, { kind: "set", values });
  }

  deletes(node: string, path: string): Step {
    return this.#edit(node, `deletes ${path}`, { kind: "delete", path });
  }

  pushes(node: string, path: string, item: JsonValue): Step {
    return this.#edit(node, `pushes ${JSON.stringify(item)} to ${path}`, {
      kind: "push",
      path,
      item,
    });
  }

  increments(node: string, path: string, by: number): Step {
    return this.#edit(node, `increments ${path} by ${by}`, { kind: "increment", path, by });
  }

  /** A request that reads its session before the step `meanwhile`, and writes after it. */
  setsSlowly(node: string, values: JsonObject, { meanwhile }: { meanwhile: Step }): Step[] {
    const edit: Edit = { kind: "set", values };
    return [
      this.#step(node, "begins a slow request", (it) => it.beginEdit(node, this.#name, edit)),
      meanwhile,
      this.#step(node, `finishes it by setting ${JSON.stringify(values)}`, (it) => it.finishEdit()),
    ];
  }

  logsOut(node: string): Step {
    return this.#step(node, "logs out", (it) => it.logOut(node, this.#name));
  }

  getsNewId(node: string, successor: User): Step {
    const run = (it: Driver) => it.regenerate(node, this.#name, successor.#name);
    return this.#step(node, `gets the new id "${successor.#name}"`, run);
  }

  /** One request to each node, without a retry. The order within a list does not count. */
  sees(nodes: string | readonly string[], expected: JsonObject): Step[] {
    return [nodes].flat().map((node) => ({
      ...this.#step(node, "reads the session", (it) => it.read(node, this.#name)),
      expected,
    }));
  }

  seesNothing(nodes: string | readonly string[]): Step[] {
    return this.sees(nodes, {});
  }

  #edit(node: string, text: string, edit: Edit): Step {
    return this.#step(node, text, (it) => it.edit(node, this.#name, edit));
  }

  #step(node: string, text: string, run: Step["run"]): Step {
    return { text: `on ${node}, ${this.#name} ${text}`, run };
  }
}

export const partition: Step = { text: "the network is cut", run: (it) => it.partition() };
export const heal: Step = { text: "the network heals", run: (it) => it.converge() };
export const settle: Step = { text: "the nodes converge", run: (it) => it.converge() };

export function start(...nodes: string[]): Step[] {
  return nodes.map((node) => ({ text: `${node} starts`, run: (it) => it.start(node) }));
}

export function stop(node: string): Step {
  const text = `${node} shuts down and reports that all sessions are safe`;
  return { text, run: (it) => it.stop(node), expected: true };
}

export function crash(...nodes: string[]): Step {
  return { text: `a crash ends ${nodes.join(", ")}`, run: (it) => it.crash(nodes) };
}

export function waitMinutes(minutes: number): Step {
  return { text: `${minutes} min pass`, run: (it) => it.wait(minutes * 60_000) };
}

/** Describes how a step's result differs from the expected one, if it does. */
export function mismatchOf({ expected }: Step, result: unknown): string | undefined {
  if (expected === undefined || sorted(result) === sorted(expected)) return undefined;
  return `expected ${sorted(expected)}, but got ${sorted(result)}`;
}

/** The steps up to the one that failed, and its problem. */
export function failureText(steps: readonly Step[], index: number, problem: string): string {
  const lines = steps.slice(0, index + 1).map(({ text }, at) => `  ${at + 1}. ${text}`);
  return [`Step ${index + 1} failed: ${problem}`, ...lines].join("\n");
}

function sorted(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sorted).sort().join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${sorted(field)}`);
  return `{${fields.sort().join(", ")}}`;
}
