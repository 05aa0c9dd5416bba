/** Checks what the nodes of one state would make of each other's copies. */
import { contrast, type Copy, isSame } from "./engine.js";
import { nodeName } from "./scopes.js";
import type { Steps } from "./steps.js";
import { checkRecentWrites, checkValue, type History } from "./value-laws.js";
import { type Law, Violation } from "./violation.js";

/** How often every node may get the copies of all others before they must agree. */
const ROUNDS_MAX = 4;

/** The checker for all states of one history. */
export class MergeLaws {
  /** How often a law was broken that the scope waives. */
  waivedCount = 0;
  /** How often a write was lost in one of the races of `known-losses.ts`. */
  excusedCount = 0;
  readonly #history: History;
  readonly #steps: Steps;
  /** Half of a copy is no state of the search, so its steps are kept apart. */
  readonly #interrupted: Steps;
  readonly #checked = new Set<Copy>();
  #agreed: string | undefined;

  constructor(history: History, steps: Steps, interrupted: Steps) {
    this.#history = history;
    this.#steps = steps;
    this.#interrupted = interrupted;
  }

  check(copies: readonly Copy[]): void {
    const { scope, operations } = this.#history;
    const join = (a: Copy, b: Copy): Copy => this.#join(a, b);
    for (const [node, a] of copies.entries()) {
      this.#checkCopy(a);
      for (const b of copies.slice(0, node)) {
        if (a.digest === b.digest) this.#expectSame("digests", "Under one digest", b, a);
        else this.#expectSame("order", "Merged in both directions", join(a, b), join(b, a));
      }
    }
    const [a, b, ...thirds] = copies as [Copy, Copy, ...Copy[]];
    if (scope.hasOldCopies) thirds.push(...operations.map(({ copy }) => copy));
    for (const c of thirds)
      this.#expectSame("order", "Three copies merged", join(join(a, b), c), join(a, join(b, c)));

    const agreed = this.#exchange(copies, this.#steps);
    if (scope.waitsMax > 0) checkRecentWrites(this.#history, agreed);
    this.#expectAgreed("order", "From here", agreed);
    if (!scope.hasParts) return;
    for (const to of copies.keys())
      for (const from of copies.keys()) this.#checkParts(copies, from, to);
  }

  #checkCopy(copy: Copy): void {
    if (this.#checked.has(copy)) return;
    this.#checked.add(copy);
    checkValue(this.#history, copy, () => (this.excusedCount += 1));
    this.#expectSame("idempotent", "Before and after", copy, this.#join(copy, copy));
  }

  #checkParts(copies: readonly Copy[], from: number, to: number): void {
    const { operations, nowMs } = this.#history;
    const [own, sent] = [copies[to]!, copies[from]!];
    if (from === to || sent.item?.kind !== "state") return;
    const delivery = `If ${nodeName(to)} gets the copy of ${nodeName(from)}`;
    const inParts = this.#steps.mergeParts(own, sent, nowMs);
    this.#expectSame("parts", `${delivery} whole and in parts`, this.#join(own, sent), inParts);

    const steps = this.#interrupted;
    for (const half of steps.mergeSomeParts(own, sent, nowMs)) {
      const afterDeltas = operations.map((operation) => steps.merge(half, operation, nowMs).copy);
      for (const copy of new Set([half, ...afterDeltas])) {
        const agreed = this.#exchange(copies.with(to, copy), steps);
        this.#expectAgreed("interrupted", `${delivery} only in part`, agreed);
      }
    }
  }

  /** Exchanges copies wherever digests differ, as anti-entropy does. Returns the agreed copy. */
  #exchange(start: readonly Copy[], steps: Steps): Copy {
    const copies = [...start];
    for (let round = 0; round <= ROUNDS_MAX; round++) {
      const first = copies[0]!;
      if (!copies.some((copy) => this.#isLive(copy))) return first;
      if (copies.every(({ digest }) => digest === first.digest)) {
        for (const copy of copies)
          this.#expectSame("digests", "After an exchange of copies", first, copy);
        return first;
      }
      for (const to of copies.keys()) {
        for (const sent of copies) {
          if (sent.digest !== copies[to]!.digest) copies[to] = this.#join(copies[to]!, sent, steps);
        }
      }
    }
    throw new Violation(
      "agreement",
      `The nodes keep ${copies.map(({ text }) => text).join(" and ")}.`,
    );
  }

  #join(own: Copy, sent: Copy, steps = this.#steps): Copy {
    return steps.merge(own, sent, this.#history.nowMs).copy;
  }

  #isLive({ endMs }: Copy): boolean {
    return endMs > this.#history.nowMs;
  }

  #expectAgreed(law: Law, when: string, copy: Copy): void {
    const text = this.#isLive(copy) ? copy.text : "absent";
    this.#agreed ??= text;
    if (text !== this.#agreed)
      this.#fail(law, `${when}, the nodes agree on ${text}, and otherwise on ${this.#agreed}.`);
  }

  #expectSame(law: Law, when: string, a: Copy, b: Copy): void {
    if (!isSame(a, b) && (this.#isLive(a) || this.#isLive(b)))
      this.#fail(law, `${when}: ${contrast(a, b)}.`);
  }

  #fail(law: Law, detail: string): void {
    if (!this.#history.scope.waives.includes(law)) throw new Violation(law, detail);
    this.waivedCount += 1;
  }
}
