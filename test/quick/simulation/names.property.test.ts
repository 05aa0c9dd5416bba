/**
 * One name that is used again and again, as clients of other languages do: whatever happens meanwhile,
 * nothing of a session that had expired shows in the next one, and all nodes agree.
 */
import { type Scenario, scenario } from "@session-mesh/sim";
import * as fc from "fast-check";
import { expect, test } from "vitest";

const NODES = ["n1", "n2", "n3"] as const;
const IDLE_MS = 60_000;
const MARGIN_MS = 5_000;
/** A touch counts until the end of its quantum, a twentieth of the idle time. */
const DEAD_AFTER_MS = 1.1 * IDLE_MS + 2 * MARGIN_MS;
const LIMITS = { idleMs: IDLE_MS, clockMarginMs: MARGIN_MS, goneAfterMs: 60_000 };

interface Step {
  readonly does: "write" | "wait" | "cut" | "pause" | "deploy" | "heal";
  readonly node: (typeof NODES)[number];
  readonly seconds: number;
}

const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.record({
    // What is named twice is drawn twice as often.
    does: fc.constantFrom(
      "write",
      "write",
      "write",
      "wait",
      "wait",
      "cut",
      "pause",
      "deploy",
      "heal",
    ),
    node: fc.constantFrom(...NODES),
    seconds: fc.nat(120),
  }),
  { maxLength: 25 },
);

/** A cluster in which one name is used, and what was written under it. */
class OneName {
  readonly mesh: Scenario;
  readonly #paused = new Set<string>();
  #current: string[] = [];
  /** Written before everybody had called the session over. */
  readonly former = new Set<string>();
  #writtenAtMs = Number.POSITIVE_INFINITY;

  constructor(seed: number) {
    this.mesh = scenario({ nodes: NODES.length, seed, limits: LIMITS });
  }

  take({ does, node, seconds }: Step, i: number): void {
    const others = NODES.filter((other) => other !== node);
    if (does === "wait") this.mesh.run(`${seconds}s`);
    else if (does === "heal") this.heal();
    else if (this.#paused.has(node)) return;
    else if (does === "cut") this.mesh.partition([node], others);
    else if (does === "deploy") this.mesh.deploy(node);
    else if (does === "write") this.#write(node, `w${i}`);
    else {
      this.mesh.pause(node);
      this.#paused.add(node);
    }
  }

  heal(): void {
    for (const node of this.#paused) this.mesh.resume(node);
    this.#paused.clear();
    this.mesh.heal();
  }

  shown(): string[] {
    const read = this.mesh.read("n1", "ada");
    return read.status === "found" ? Object.keys(read.value) : [];
  }

  /**
   * As an integration does: peers are asked for what is not here, and an expired session is let be.
   */
  #write(node: string, name: string): void {
    const { mesh } = this;
    if (mesh.read(node, "ada").status === "absent") mesh.pull(node, "ada");
    if (mesh.read(node, "ada").status === "expired") return;
    const isOld = mesh.nowMs > this.#writtenAtMs + DEAD_AFTER_MS;
    if (isOld && NODES.every((each) => mesh.read(each, "ada").status !== "found")) {
      for (const each of this.#current) this.former.add(each);
      this.#current = [];
    }
    mesh.write(node, "ada", { [name]: 1 });
    this.#current.push(name);
    this.#writtenAtMs = mesh.nowMs;
  }
}

test("P4: a reused id shows nothing of its expired session under random operations", () => {
  fc.assert(
    fc.property(steps, fc.nat(1_000), (script, seed) => {
      const name = new OneName(seed);
      script.forEach((step, i) => name.take(step, i));
      name.heal();
      name.mesh.settle({ within: "90s" });
      expect(name.shown().filter((each) => name.former.has(each))).toEqual([]);
    }),
    { numRuns: 300 },
  );
});
