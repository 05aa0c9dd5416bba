/** The bytes that a client has sent. Its readers are generators that yield while they need more. */

/** Yields until enough bytes have arrived. */
export type Parsing<T> = Generator<undefined, T>;

export const NOTHING: Buffer = Buffer.alloc(0);

export class Input {
  /** A command has begun and is not complete. */
  isUnfinished = false;
  #buffer = NOTHING;
  #start = 0;
  #end = 0;
  #lineBytes = 0;

  /** Includes the line of a command that is still running. */
  get heldBytes(): number {
    return this.length + this.#lineBytes;
  }

  get length(): number {
    return this.#end - this.#start;
  }

  /** Never overwrites bytes that were handed out. */
  push(chunk: Buffer): void {
    const { length } = this;
    if (length === 0) return this.#use(chunk, chunk.length);
    if (this.#end + chunk.length > this.#buffer.length) {
      const grown = Buffer.allocUnsafe(2 * length + chunk.length);
      this.#buffer.copy(grown, 0, this.#start, this.#end);
      this.#use(grown, length);
    }
    this.#end += chunk.copy(this.#buffer, this.#end);
  }

  /** Waits for the next command, and returns its first byte without consuming it. */
  *begin(): Parsing<number> {
    this.isUnfinished = false;
    this.#lineBytes = 0;
    while (this.length === 0) yield;
    this.isUnfinished = true;
    return this.#buffer.readUInt8(this.#start);
  }

  *bytes(count: number): Parsing<Buffer> {
    while (this.length < count) yield;
    return this.#take(count);
  }

  /** Discards bytes as they arrive. */
  *skip(count: number): Parsing<void> {
    for (let left = count; ; yield) {
      left -= this.#take(Math.min(left, this.length)).length;
      if (left === 0) return;
    }
  }

  /** A line without its end, one character for each byte. Undefined if it is too long. */
  *line(bytesMax: number): Parsing<string | undefined> {
    for (let searched = 0; ; yield) {
      const at = this.#buffer.subarray(this.#start, this.#end).indexOf(0x0a, searched);
      searched = this.length;
      if ((at < 0 ? searched : at) > bytesMax) return undefined;
      if (at < 0) continue;
      this.#lineBytes = at;
      const line = this.#take(at + 1);
      return line.toString("latin1", 0, line[at - 1] === 0x0d ? at - 1 : at);
    }
  }

  #take(count: number): Buffer {
    const bytes = this.#buffer.subarray(this.#start, this.#start + count);
    this.#start += count;
    if (this.length === 0) this.#use(NOTHING, 0);
    return bytes;
  }

  #use(buffer: Buffer, end: number): void {
    this.#buffer = buffer;
    this.#start = 0;
    this.#end = end;
  }
}
