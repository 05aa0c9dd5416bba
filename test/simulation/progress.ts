/** Shows how far a run of many seeds is: in place on a terminal, and as occasional lines in a log. */

type Output = Pick<NodeJS.WriteStream, "write"> & { readonly isTTY?: boolean };

const TERMINAL_INTERVAL_MS = 500;
const LOG_INTERVAL_MS = 10_000;

const CLEAR_LINE = "\r\x1b[K";

/** The progress of one part of a run. It follows the clock, so a slow seed does not look like a hang. */
export class Progress implements Disposable {
  readonly #title: string;
  readonly #total: number;
  readonly #output: Output;
  readonly #isInPlace: boolean;
  readonly #timer: NodeJS.Timeout;
  readonly #startedAtMs = performance.now();
  #doneCount = 0;
  #failedCount = 0;

  /** `total` is infinite if only time limits the run. */
  constructor(title: string, total: number, output: Output = process.stdout) {
    this.#title = title;
    this.#total = total;
    this.#output = output;
    this.#isInPlace = output.isTTY === true && process.env["TERM"] !== "dumb";
    const intervalMs = this.#isInPlace ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS;
    this.#timer = setInterval(() => this.#show(), intervalMs).unref();
    this.#show();
  }

  /** A seed has ended. `failure` is its report, if it broke a promise. */
  ended(failure?: string): void {
    this.#doneCount += 1;
    if (failure === undefined) return;
    this.#failedCount += 1;
    this.#output.write(`${this.#isInPlace ? CLEAR_LINE : ""}${failure}\n`);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#show();
    if (this.#isInPlace) this.#output.write("\n");
  }

  #show(): void {
    const of = Number.isFinite(this.#total) ? ` of ${this.#total}` : "";
    const seconds = Math.round((performance.now() - this.#startedAtMs) / 1_000);
    const line = `${this.#title}: ${this.#doneCount}${of} seeds, ${this.#failedCount} failed, ${seconds} s`;
    this.#output.write(this.#isInPlace ? CLEAR_LINE + line : `${line}\n`);
  }
}
