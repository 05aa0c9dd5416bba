/** Holds requests back, so that they overlap whatever the machine's speed. */
export class Gate {
  readonly #waiting: (() => void)[] = [];

  /** How many wait. */
  get count(): number {
    return this.#waiting.length;
  }

  wait(): Promise<void> {
    return new Promise((go) => void this.#waiting.push(go));
  }

  /** Lets only the latest one pass. */
  openLast(): void {
    this.#waiting.pop()?.();
  }

  open(): void {
    for (const go of this.#waiting.splice(0)) go();
  }
}
