/**
 * The timeline's labels for faults, deploys, heals and violations. Simultaneous facts, such as the
 * cuts of a partition, share one mark.
 */
import type { Fact } from "./fact.js";
import type { Mark } from "./view-model.js";

/** Older marks are dropped. */
const MARKS_MAX = 400;

export class Marks {
  readonly all: Mark[] = [];
  readonly #started = new Set<string>();
  readonly #sides: () => readonly (readonly string[])[];

  /** `sides` says which nodes reach one another, by groups. */
  constructor(sides: () => readonly (readonly string[])[]) {
    this.#sides = sides;
  }

  /** Call it after the mesh scene has applied the fact. */
  receive(fact: Fact): void {
    const { atMs } = fact;
    switch (fact.type) {
      case "node-started": {
        const isFirst = !this.#started.has(fact.node);
        this.#started.add(fact.node);
        return isFirst ? undefined : this.#add({ atMs, kind: "heal", text: `${fact.node} starts` });
      }
      case "node-crashed":
        return this.#add({
          atMs,
          kind: "fault",
          text: `${fact.node} ${fact.silent ? "loses power" : "is killed"}`,
        });
      case "node-draining":
        return this.#add({ atMs, kind: "deploy", text: `${fact.node} drains` });
      case "node-paused":
        return this.#add({ atMs, kind: "fault", text: `${fact.node} stands still` });
      case "node-resumed":
        return this.#add({ atMs, kind: "heal", text: `${fact.node} goes on` });
      case "path-cut":
        return this.#add({ atMs, kind: "fault", text: this.#parted(`${fact.from} – ${fact.to}`) });
      case "path-mended":
        return this.#add({ atMs, kind: "heal", text: this.#healed(fact.from, fact.to) });
      case "note":
        // A random fault. Faults that have their own facts are marked already.
        if (fact.node !== "-" || this.all.at(-1)?.atMs === atMs) return;
        return this.#add({ atMs, kind: kindOf(fact.text), text: fact.text });
      case "violation":
        return this.#add({
          atMs,
          kind: "violation",
          text: `${fact.checker}: ${fact.detail}`,
          ...(fact.values && { values: fact.values }),
        });
    }
  }

  #add(mark: Mark): void {
    const last = this.all.at(-1);
    const isSame = last?.atMs === mark.atMs && last.kind === mark.kind;
    if (isSame && isOfNetwork(last.text) && isOfNetwork(mark.text)) this.all.pop();
    this.all.push(mark);
    if (this.all.length > MARKS_MAX * 2) this.all.splice(0, MARKS_MAX);
  }

  #parted(path: string): string {
    const sides = this.#sides();
    return sides.length > 1 ? `parted: ${sidesText(sides)}` : `cut: ${path}`;
  }

  #healed(from: string | undefined, to: string | undefined): string {
    const sides = this.#sides();
    if (sides.length > 1) return `parted: ${sidesText(sides)}`;
    return from === undefined || to === undefined
      ? "the network heals"
      : `reconnected: ${from} – ${to}`;
  }
}

function sidesText(sides: readonly (readonly string[])[]): string {
  return sides.map((side) => side.join(" ")).join(" | ");
}

function isOfNetwork(text: string): boolean {
  return /^(parted|cut): /.test(text);
}

function kindOf(text: string): Mark["kind"] {
  if (/^(heals|has converged)/.test(text)) return "heal";
  return /deploy|upgrade|downgrade|scale/.test(text) ? "deploy" : "fault";
}
