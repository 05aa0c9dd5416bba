/** A program that runs beside the command, and whose input stays open. */
import type { Writable } from "node:stream";
import { type Result, start, type Started } from "./ssh.js";

const POLL_MS = 10;

/** A program that has lost its connection does not notice that its input has closed. */
const END_MS = 3_000;

const BEAT_MS = 10_000;

/** A script's wait for our end. A connection can die silently, so a minute without a beat counts too. */
export const WHILE_COMMAND_LIVES = "while timeout 60 sh -c 'read -r beat'; do :; done";

export class Conversation {
  readonly #program: Started;
  readonly #input: Writable;
  #hasEnded = false;

  constructor(words: readonly string[]) {
    this.#program = start(words, "nothing", "pipe");
    // A write after the program's end fails, which `hasEnded` tells.
    this.#input = this.#program.child.stdin!.on("error", () => {});
    this.#program.child.on("exit", () => this.#input.end());
    void this.#program.result.then(() => (this.#hasEnded = true));
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  say(line: string): void {
    this.#input.write(`${line}\n`);
  }

  /** Keeps a script in `WHILE_COMMAND_LIVES` until its input is closed. */
  keepBeating(): void {
    const beats = setInterval(() => this.say(""), BEAT_MS).unref();
    void this.#program.result.then(() => clearInterval(beats));
  }

  /** Undefined if the program ends without that output, or takes longer than `ms`. */
  async awaitOutput(pattern: RegExp, ms: number): Promise<RegExpExecArray | undefined> {
    const find = () => pattern.exec(this.#program.output.stdout) ?? undefined;
    for (const untilMs = performance.now() + ms; !find() && performance.now() < untilMs;)
      if (await this.endsWithin(POLL_MS)) break;
    return find();
  }

  async endsWithin(ms: number): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([this.#program.result, new Promise((ok) => (timer = setTimeout(ok, ms)))]);
    clearTimeout(timer);
    return this.#hasEnded;
  }

  /** Closes the program's input, and kills the program if that does not end it within `ms`. */
  async end(ms: number = END_MS): Promise<Result> {
    this.#input.end();
    if (!(await this.endsWithin(ms))) this.#program.child.kill("SIGKILL");
    return this.#program.result;
  }
}
